// What a backend stored with release f63ebccb.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import { postgresStore } from "@quorate/postgres";
import type { Connection } from "@quorate/sdk";
import { listRuns } from "@quorate/sdk/jobs";
import { connect, loadProgram } from "@quorate/sdk/node";
import { fakeClock, startLimitedNode } from "@quorate/testkit";
import { encodeFunctionData, type Hex, pad } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { reserveDailyBudget } from "../../../packages/sdk/src/jobs/pricing/daily-budget.ts";
import { unpackForTest } from "../../support/released.ts";
import { newDatabase, sql } from "../cluster/servers.ts";

const RESERVATION = { at: 1_798_846_553_334, escrow: 385_500n };

/** The 16 words of a `JobState`, with only its phase set. */
const ACCEPTED_JOB = pad(pad("0x02"), { dir: "right", size: 16 * 32 });

async function openSample(t: TestContext) {
  const folder = join(unpackForTest(t, "f63ebccb", "backend"), "backend");
  const readJson = (name: string) => JSON.parse(readFileSync(join(folder, name), "utf8"));
  const expected = readJson("expected.json");

  // A store on a local chain belongs to that chain's first block. The budget also asks whether its job was paid for.
  const readJobState = encodeFunctionData({
    abi: jobMarketAbi,
    functionName: "jobState",
    args: [expected.files.jobId],
  });
  const answers = { ...readJson("rpc.json"), [readJobState]: ACCEPTED_JOB };
  const chain = await startLimitedNode({}, async (method, [call]) => {
    const answer = answers[method === "eth_call" ? (call as { data: Hex }).data : method];
    return answer ?? Promise.reject({ code: -32_601, message: `${method} wasn't recorded` });
  });
  t.after(() => chain.close());

  const network = { ...readJson("network.json"), rpc: [chain.url], relays: [chain.url] };
  return { folder, expected, options: { network, wallet: privateKeyToAccount(expected.privateKey), home: folder } };
}

async function assertPaidJob({ client }: Connection, { jobId, cost }: { jobId: Hex; cost: string }): Promise<void> {
  assert.partialDeepStrictEqual(await listRuns(client.runStore), [
    { attempts: [{ jobId, end: { cost: BigInt(cost) } }] },
  ]);
  assert.match((await client.keyStore.get(jobId))?.packageKey ?? "", /^0x[0-9a-f]{64}$/);
}

test("a PostgreSQL store of f63ebccb keeps its job, its checks and its query", async (t) => {
  const { folder, expected, options } = await openSample(t);
  const url = await newDatabase();
  await sql(url, readFileSync(join(folder, "store.sql"), "utf8"));
  const store = postgresStore(url);
  t.after(() => store.close());

  const quorate = await connect({ ...options, store });
  await assertPaidJob(quorate, expected.postgres);
  assert.equal((await quorate.queries.queryStore.list()).length, 1);

  const checks = (await quorate.listChecks()).map(({ id, status }) => `${id} ${status}`);
  assert.match(checks.sort().join(), /^loan-1 yes,loan-2 (pending|expired)$/);
});

test("a directory of f63ebccb keeps its job, which still counts against that day's budget", async (t) => {
  const { folder, expected, options } = await openSample(t);
  const quorate = await connect({ ...options, directory: join(folder, "file-store"), dailyJobBudget: "1" });
  await assertPaidJob(quorate, expected.files);

  const client = { ...quorate.client, clock: fakeClock(RESERVATION.at + 1_000) };
  const left = 1_000_000n - RESERVATION.escrow;
  await reserveDailyBudget(client, { escrow: left }, {});
  await assert.rejects(reserveDailyBudget(client, { escrow: left + 1n }, {}), { code: "DAILY_BUDGET_SPENT" });
});

test("a table mapping of f63ebccb selects the same rows", async (t) => {
  const { folder } = await openSample(t);
  const mapping = join(folder, "mappings/totals-45392547b9b6.json");
  const { files } = await loadProgram({ program: "totals", data: join(folder, "gifts.csv"), table: { mapping } });

  assert.equal(new TextDecoder().decode(files.get("gifts.csv")), "group,amount\nNorth,25\nSouth,30\nNorth,5\n");
});
