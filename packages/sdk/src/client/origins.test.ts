// Origins in draws, batches and series, up to the point where they would be paid for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { createPublicClient, custom } from "viem";
import type { EventsRecipe } from "../chain/origins/recipe.ts";
import { createJobClient } from "../jobs/client.ts";
import { memoryKeyStore } from "../jobs/steps/storage/key-store.ts";
import { parseTrustPolicy } from "../market/trust/policy.ts";
import { memoryRunStore } from "../store/run-store.ts";
import { memoryRelays } from "../testing/memory-relays.ts";
import { changeLogs, createArchive, FINAL_BLOCK, makeTransfer, TOKEN, TRANSFER } from "../testing/origin-chain.ts";
import type { ConnectionContext } from "./context.ts";
import { createJobCalls, type JobCalls } from "./jobs.ts";

const recipe: EventsRecipe = {
  version: 1,
  kind: "events",
  chainId: 31_337,
  contract: TOKEN,
  event: TRANSFER,
  fromBlock: 10,
};
const job = { program: "main.js", files: { "main.js": "" }, origins: [recipe], maxPrice: "1" };

/** `ends` gets the last block of each request for logs. */
function connect(ends: number[] = []): JobCalls {
  const archive = changeLogs(createArchive([makeTransfer(10, 0, 1, 5)]), (logs, { to }) => {
    ends.push(to);
    return logs;
  });
  const transport = custom({ request: async (call) => archive(call) }, { retryCount: 0 });
  const chain = { chainId: 31_337, market: testAddress(1), wallet: { account: { address: testAddress(3) } } };
  const trustPolicy = parseTrustPolicy({ version: 1, accept: "anyone" });
  const client = createJobClient({
    client: { ...chain, public: createPublicClient({ transport }) } as never,
    relays: memoryRelays(chain),
    keyStore: memoryKeyStore(),
    runStore: memoryRunStore(),
    trustPolicy,
  });
  const context = {
    token: { address: testAddress(2), symbol: "tUSD", decimals: 6 },
    market: { trustPolicy },
    jobs: {},
    warn: assert.fail,
  };
  return createJobCalls(context as unknown as ConnectionContext, () => client);
}

test("a draw and a batch need a block, because they have to continue with the same data", async () => {
  const draw = { program: "draw", origins: [recipe], maxPrice: "1", draw: { name: "May" } };
  await assert.rejects(connect().runJob(draw), { code: "ORIGIN_INVALID", message: /^A draw needs the same data/ });
  const batch = { ...job, tasks: [{ args: ["1"] }] };
  await assert.rejects(connect().runBatch(batch), { code: "ORIGIN_INVALID", message: /^A batch needs the same data/ });
});

test("a series fetches its data up to the latest final block before it spends anything", async () => {
  const ends: number[] = [];
  const series = { id: "holders", every: "month", budget: "0.01", getJob: () => job } as const;
  await assert.rejects(connect(ends).runSeries(series, { onCertificate: () => assert.fail() }), {
    code: "BUDGET_EXCEEDED",
  });
  assert.equal(Math.max(...ends), FINAL_BLOCK);
});
