// Two of a distributor's providers, who settle a job with a root that the list doesn't give.
import { rewardDistributorAbi } from "@quorate/abi";
import { openingOf, termsOf, type Vote } from "@quorate/core/internal";
import { sendCall } from "@quorate/sdk/actions";
import { revealJob } from "@quorate/sdk/internal/actions";
import { type Address, concat, encodeFunctionData, type Hex, hexToBytes, keccak256, parseEther, toHex } from "viem";
import { memoryRelays } from "../../../packages/sdk/src/testing/memory-relays.ts";
import { collect, connectChain, jobOptions, requesterOf, smallPackage } from "../../integration/sdk/fixture.ts";
import { getPlace, placed, scriptedProviders } from "../../integration/sdk/scripted-provider.ts";
import type { Market } from "./treasury.ts";

/** Test accounts 0 and 1 mint and request. */
const ACCOUNTS = [2, 3];

export type Colluders = {
  readonly addresses: readonly Address[];
  /** Proposes a false root for the agreed list, with its true total. */
  proposeFalseRoot(distributor: Address, total: bigint): Promise<void>;
};

export async function createColluders({ rpc, market, token }: Market): Promise<Colluders> {
  const chain = connectChain(rpc, market, token, "hardhat");
  for (const index of [0, 1, ...ACCOUNTS])
    await chain.test.setBalance({ address: chain.account(index).address, value: parseEther("1") });

  const relays = memoryRelays(chain.domain);
  const providers = await scriptedProviders(chain, relays, ACCOUNTS);
  const addresses = providers.map(({ address }) => address);
  const client = chain.client(1);
  await chain.mint(chain.account(1).address, 10_000_000n);

  async function proposeFalseRoot(distributor: Address, total: bigint): Promise<void> {
    const abi = rewardDistributorAbi;
    const call = (data: Hex) => sendCall(client, { to: distributor, data, value: 0n });
    const contentHash = await chain.public.readContract({ address: distributor, abi, functionName: "agreedContent" });

    const requester = requesterOf(chain, relays, addresses);
    const wishes = jobOptions(chain, { seats: 2, quorum: 2 });
    const { jobId, request } = await requester.requestJob({ prepared: { ...smallPackage(), contentHash }, wishes });
    for (const provider of providers) await provider.offer({ jobId, request });
    const selection = await requester.selectOffers(jobId, await collect(requester, jobId, providers.length));
    await requester.openJob(jobId, selection);

    const { record } = await requester.resume(jobId);
    const terms = termsOf(request, 0, record.selection?.offers ?? []);
    await call(encodeFunctionData({ abi, functionName: "register", args: [request, terms] }));

    const result = concat([keccak256(toHex("everything for us")), toHex(total, { size: 32 })]);
    const votes: [number, Vote][] = [];
    for (const provider of providers) {
      const place = getPlace(record, provider.address);
      const vote = provider.vote(jobId, hexToBytes(record.packageKey), hexToBytes(result));
      await provider.commit(terms, place, vote);
      votes.push([place, vote]);
    }
    const openings = votes.map(([place, vote]) => openingOf(place, vote));
    await revealJob(client, { jobId, terms, commitments: placed(votes, chain), openings });

    await call(encodeFunctionData({ abi, functionName: "propose", args: [jobId, record.packageKey, result] }));
  }

  return { addresses, proposeFalseRoot };
}
