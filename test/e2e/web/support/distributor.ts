// A funded RewardDistributor, whose lists real jobs compute.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fuelFor, termsOf } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { newestEngine } from "@quorate/sandbox/internal";
import { publishRewardLink } from "@quorate/sdk";
import type { JobClient } from "@quorate/sdk/jobs";
import { makePackage } from "@quorate/sdk/steps";
import { type Address, bytesToHex, erc20Abi, getAddress, type Hex } from "viem";
import { generatePrivateKey, privateKeyToAddress } from "viem/accounts";
import { root } from "../../../../scripts/lib/workspace.ts";
import type { JobMarket } from "./local-market.ts";
import { marketClient, seedRequester } from "./seed.ts";

const ARTIFACT = join(root, "artifacts/contracts/examples/RewardDistributor.sol/RewardDistributor.json");
const TIMEOUT_MS = 120_000;

export const newAddress = (): Address => privateKeyToAddress(generatePrivateKey());

/** Deploys a distributor that holds 100 test dollars. */
export async function seedDistributor(market: JobMarket, { objectionTime }: { readonly objectionTime: number }) {
  const sponsorKey = generatePrivateKey();
  const sponsor = privateKeyToAddress(sponsorKey);
  await market.fund(sponsor, 1);
  const client = marketClient(market, market.network.market, sponsorKey);
  const { wallet } = client;
  assert.ok(wallet?.account);
  const sender = { account: wallet.account, chain: wallet.chain };
  const mined = (hash: Hex) => market.client.waitForTransactionReceipt({ hash });

  const { abi, bytecode } = JSON.parse(readFileSync(ARTIFACT, "utf8"));
  const times = { objectionTime, decisionTime: 3_600, claimTime: 31_536_000 };
  const rules = { market: market.network.market, token: market.token, sponsor, quorum: 2, bond: 1n, ...times };
  const providers = [...market.providers.map(({ provider }) => provider), newAddress(), newAddress(), newAddress()];
  const deployed = await mined(await wallet.deployContract({ ...sender, abi, bytecode, args: [rules, providers] }));
  const distributor = getAddress(deployed.contractAddress as Address);
  await market.fund(distributor, 100);

  const call = async (functionName: string, args: readonly unknown[] = []) =>
    mined(await wallet.writeContract({ ...sender, address: distributor, abi, functionName, args }));

  const { sdk } = await seedRequester(market);
  const source = (await findProgram("reward-root")?.source()) ?? assert.fail("no reward-root");
  let file: string | undefined;

  return {
    distributor,
    sponsor,
    /** Sends a call from the sponsor. */
    call,

    /** Has a list computed, proposes its root, and returns its certificate. */
    async propose(args: readonly string[], lists: Readonly<Record<string, string>>) {
      const limits = { fuel: fuelFor(20_000), memoryBytes: 64 * 1024 ** 2, outputBytes: 65_536, wallTimeMs: 20_000 };
      const engine = newestEngine("quickjs");
      const manifest = { version: 1, engine, program: "reward-root.js", args, env: {}, limits } as const;
      const prepared = makePackage({ manifest, files: { "reward-root.js": source, ...lists } });
      const wishes = { token: market.token, priceCeiling: 150_000_000n, seats: 3, spares: 0 };
      const { jobId, request } = await sdk.requestJob({ prepared, wishes });
      await call("agreeOn", [request.contentHash]);

      const offers = [];
      for await (const offer of sdk.collectOffers(jobId, { timeoutMs: TIMEOUT_MS })) {
        offers.push(offer);
        if ((await sdk.selectOffers(jobId, offers)).complete) break;
      }
      await sdk.openJob(jobId, await sdk.selectOffers(jobId, offers));
      const { selection, packageKey } = (await sdk.resume(jobId)).record;
      assert.ok(selection);
      await call("register", [request, termsOf(request, selection.spares, selection.offers)]);

      for await (const _ of sdk.watchJob(jobId, { signal: AbortSignal.timeout(TIMEOUT_MS) }));
      const certificate = await sdk.certify(jobId, { shows: "everything" });
      await call("propose", [jobId, packageKey, bytesToHex(certificate.result)]);
      return certificate;
    },

    /** Puts a list in whole test dollars on the members' link, and returns the link. */
    async addToLink(text: string): Promise<string> {
      const publisher = { client, relays: market.relays, requester: sdk } as JobClient;
      const list = { text, decimals: 6 };
      const published = await publishRewardLink(publisher, { distributor, app: market.url, file, list });
      file = published.file;
      return published.url;
    },

    getBalance: (account: Address): Promise<bigint> =>
      market.client.readContract({ address: market.token, abi: erc20Abi, functionName: "balanceOf", args: [account] }),
  };
}
