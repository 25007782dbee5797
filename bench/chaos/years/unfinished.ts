// Work that members leave behind when they go away.
import assert from "node:assert/strict";
import { jobMarketAbi as abi, queryMarketAbi } from "@quorate/abi";
import { commitmentOf, Outcome, openingOf, termsOf } from "@quorate/core/internal";
import { createWalletClient, type Hex, http, isAddressEqual, keccak256, stringToHex } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { type Member, PRESET } from "../succession/market.ts";
import { askQuery, waitFor } from "./roles.ts";
import { killAgents, type Owner, type World, writeProgram } from "./world.ts";

/** Requests a job, and waits until four providers have offered. Returns its ID. */
export async function collectOffers(requester: Member, number: number, flags = ""): Promise<Hex> {
  const line = `quorate job request ${writeProgram(requester, number)} --price 1 ${flags} --json`;
  const { jobId } = JSON.parse(await requester.run(line));

  const countOffers = async (): Promise<number> =>
    JSON.parse(await requester.run(`quorate job offers ${jobId} --json`)).offers.length;
  await waitFor("four offers", async () => (await countOffers()) >= 4);
  return jobId;
}

export async function getSettlement({ chain, address }: World, jobId: Hex): Promise<{ refunded: bigint } | undefined> {
  const filter = { address, abi, eventName: "JobSettled", args: { jobId }, fromBlock: 0n, strict: true } as const;
  return (await chain.public.getContractEvents(filter))[0]?.args;
}

/** Casts a wrong vote with a provider's own key, so that its bond goes on hold. Its agent never learns of it. */
export async function voteWrongly(world: World, { address: provider, privateKey }: Owner, jobId: Hex): Promise<void> {
  const { chain, address } = world;
  const wallet = createWalletClient({ account: privateKeyToAccount(privateKey), transport: http(chain.url) });
  const market = { address, abi, chain: null } as const;
  const filter = { address, abi, args: { jobId }, fromBlock: 0n, strict: true } as const;

  const [opened = assert.fail()] = await chain.public.getContractEvents({ ...filter, eventName: "JobOpened" });
  const terms = termsOf(opened.args.request, opened.args.spares, opened.args.places);
  const place = terms.places.findIndex((each) => isAddressEqual(each.provider, provider));
  const wrong = keccak256(stringToHex("wrong"));
  const vote = { jobId, provider, outcome: Outcome.Ok, resultHash: wrong, salt: wrong };
  const commitment = commitmentOf(vote, { chainId: PRESET.chainId, market: address });
  await wallet.writeContract({ ...market, functionName: "commit", args: [jobId, terms, place, commitment] });

  const commitments = await waitFor("all commitments", async () => {
    const placed = await chain.public.getContractEvents({ ...filter, eventName: "CommitmentPlaced" });
    return placed.length === terms.seats && placed.map(({ args }) => args);
  });
  // The other reveals may land first, and this one then settles the job, which its estimate wouldn't cover.
  const args = [jobId, terms, commitments, [openingOf(place, vote)]] as const;
  await wallet.writeContract({ ...market, functionName: "reveal", args, gas: 2_000_000n });

  await waitFor("the settlement", () => getSettlement(world, jobId));
  assert.ok(await chain.public.readContract({ address, abi, functionName: "onProbation", args: [provider] }));
}

/** Kills the data provider and the asker once a query is paid for. Returns the query's ID on chain. */
export async function abandonQuery(
  world: World,
  id: string,
  url: string,
  { asker, subject, provider }: Readonly<Record<"asker" | "subject" | "provider", Member>>,
): Promise<Hex> {
  const { chain, queryMarket: address } = world;
  const fromBlock = await chain.public.getBlockNumber();
  const filter = { address, abi: queryMarketAbi, eventName: "QuestionAsked", fromBlock, strict: true } as const;

  const killOnPayment = async (): Promise<Hex> => {
    const { args } = await waitFor("the payment", async () => (await chain.public.getContractEvents(filter))[0]);
    await killAgents(world, [provider]);
    return args.id;
  };
  const [queryId, asking] = await Promise.all([killOnPayment(), askQuery(id, url, asker, subject)]);
  await asking.kill();
  return queryId;
}
