// What a backend stored with releases f63ebccb, d86bb7be and b11844bdd.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { jobMarketAbi } from "@quorate/abi";
import type { FatalError } from "@quorate/core";
import { postgresStore } from "@quorate/postgres";
import { type Connection, checkCertificate, encodeCertificate, type JobRequest, parseCertificate } from "@quorate/sdk";
import { listRuns, type RunOptions } from "@quorate/sdk/internal/jobs";
import { connect, type LoadedProgram, loadProgram } from "@quorate/sdk/node";
import { fakeClock, startLimitedNode } from "@quorate/testkit";
import { encodeFunctionData, type Hex, pad } from "viem";
import { privateKeyToAccount } from "viem/accounts";
import { reserveDailyBudget } from "../../../packages/sdk/src/jobs/pricing/daily-budget.ts";
import { type StoredRelease, unpackForTest } from "../../support/released.ts";
import { newDatabase, sql } from "../cluster/servers.ts";

type StoredRun = { readonly request: JobRequest; readonly jobId: Hex };

const RESERVATION = { at: 1_798_846_553_334, escrow: 385_500n };

/** The 16 words of a `JobState`, with only its phase set. */
const ACCEPTED_JOB = pad(pad("0x02"), { dir: "right", size: 16 * 32 });
const UNPAID_JOB = pad("0x00", { size: 16 * 32 });

const readJson = (...path: readonly string[]) => JSON.parse(readFileSync(join(...path), "utf8"));

/** Replays a sample's chain, with the states of its jobs, and returns the options of `connect`. */
async function startEndpoint(t: TestContext, folder: string, privateKey: Hex, jobs: Readonly<Record<Hex, Hex>>) {
  // A store on a local chain belongs to that chain's first block.
  const answers = readJson(folder, "rpc.json");
  for (const [jobId, state] of Object.entries(jobs))
    answers[encodeFunctionData({ abi: jobMarketAbi, functionName: "jobState", args: [jobId as Hex] })] = state;

  const chain = await startLimitedNode({}, async (method, [call]) => {
    const answer = answers[method === "eth_call" ? (call as { data: Hex }).data : method];
    return answer ?? Promise.reject({ code: -32_601, message: `${method} wasn't recorded` });
  });
  t.after(() => chain.close());

  const network = { ...readJson(folder, "network.json"), rpc: [chain.url], relays: [chain.url] };
  return { network, wallet: privateKeyToAccount(privateKey), home: folder };
}

async function openSample(t: TestContext) {
  const folder = join(unpackForTest(t, "f63ebccb", "backend"), "backend");
  const expected = readJson(folder, "expected.json");
  return {
    folder,
    expected,
    options: await startEndpoint(t, folder, expected.privateKey, { [expected.files.jobId]: ACCEPTED_JOB }),
  };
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

/** Loads totals with a mapping whose filter doesn't say whether it's public, as the error proposes. */
async function loadWithProposal(data: string, mapping: string): Promise<LoadedProgram> {
  const error = await loadProgram({ program: "totals", data, table: { mapping } }).then(
    () => assert.fail("It didn't ask."),
    (thrown: FatalError) => thrown,
  );
  assert.match(error.message, /doesn't say whether it's public/);
  return await loadProgram({ program: "totals", data, table: { mapping: JSON.parse(String(error.details?.mapping)) } });
}

test("a table mapping of f63ebccb selects the same rows", async (t) => {
  const { folder } = await openSample(t);
  const mapping = join(folder, "mappings/totals-45392547b9b6.json");
  const { files } = await loadWithProposal(join(folder, "gifts.csv"), mapping);

  assert.equal(new TextDecoder().decode(files.get("gifts.csv")), "group,amount\nNorth,25\nSouth,30\nNorth,5\n");
});

function unpackRequester(t: TestContext, release: StoredRelease): string {
  return join(unpackForTest(t, release, "requester"), "requester");
}

/** Opens that directory on the day it was written, because the budget and a run without an id expire. */
async function openRuns(t: TestContext, release: StoredRelease) {
  const folder = unpackRequester(t, release);
  const { privateKey, madeAt, runs } = readJson(folder, "runs.json");
  t.mock.timers.enable({ apis: ["Date"], now: madeAt });

  const jobs = Object.entries<StoredRun>(runs).map(([name, { jobId }]) => [
    jobId,
    name === "unpaid" ? UNPAID_JOB : ACCEPTED_JOB,
  ]);
  const options = await startEndpoint(t, folder, privateKey, Object.fromEntries(jobs));
  const warnings: string[] = [];
  const quorate = await connect({
    ...options,
    directory: join(folder, "file-store"),
    dailyJobBudget: "20",
    onWarning: (warning) => warnings.push(warning),
  });
  return { quorate, runs, warnings, folder };
}

/** Repeats a call, and stops it once it has found its run. */
async function assertResumed(quorate: Connection, { request, jobId }: StoredRun): Promise<void> {
  const stop = new AbortController();
  const onEvent: RunOptions["onEvent"] = (event) => event.type === "resumed" && stop.abort(event.jobId);
  await assert.rejects(quorate.runJob(request, { signal: stop.signal, onEvent }));

  assert.equal(stop.signal.reason, jobId);
  assert.match((await quorate.client.keyStore.get(jobId))?.packageKey ?? "", /^0x[0-9a-f]{64}$/);
}

test("a directory of d86bb7be keeps each run's status, and an erased id never pays", async (t) => {
  const { quorate, runs } = await openRuns(t, "d86bb7be");
  const { jobId, cost } = runs.finished;

  assert.partialDeepStrictEqual(await quorate.getRun("finished"), { status: "finished", jobId, cost: BigInt(cost) });
  assert.partialDeepStrictEqual(await quorate.getRun("open"), { status: "settled", jobId: runs.open.jobId });
  assert.partialDeepStrictEqual(await quorate.getRun("erased"), { status: "erased" });
  await assert.rejects(quorate.runJob(runs.erased.request), { code: "RUN_ERASED" });
});

test("a repeated call finds its run of d86bb7be, with its keys and its warning", async (t) => {
  const { quorate, runs, warnings } = await openRuns(t, "d86bb7be");

  // Its columns were guessed, which would stop a new job.
  await assertResumed(quorate, runs.finished);
  assert.match(warnings.pop() ?? "", /was paid for .* read differently/);
  assert.deepEqual(warnings.splice(0), runs.finished.warnings);

  // These are scripts, whose package has a launcher now.
  for (const run of [runs.open, runs.withoutId]) {
    await assertResumed(quorate, run);
    assert.match(warnings.splice(0).join("\n"), new RegExp(`^Job ${run.jobId} was paid for .* read differently.*$`));
  }
});

test("the ledger of d86bb7be counts its open, finished and erased jobs", async (t) => {
  const { client } = (await openRuns(t, "d86bb7be")).quorate;
  const left = 20_000_000n - 4n * RESERVATION.escrow;

  await reserveDailyBudget(client, { escrow: left }, {});
  await assert.rejects(reserveDailyBudget(client, { escrow: left + 1n }, {}), { code: "DAILY_BUDGET_SPENT" });
});

test("the table mappings of d86bb7be select the same rows", async (t) => {
  const folder = unpackRequester(t, "d86bb7be");
  for (const [file, mapping, rows] of [
    ["weights.csv", "home/mappings/totals-4ebaf33a45ba.json", "Pool,1.25\nPark,2.50\nHall,07.125"],
    ["gifts.csv", "work/gifts.mapping.json", "Pool,25\nPark,40\nPark,15\nPark,32\nPool,11"],
    ["gifts.csv", "work/private.mapping.json", "Pool,25\nPark,40\nPark,15\nPark,32"],
  ] as const) {
    const [data, path] = [join(folder, "work", file), join(folder, mapping)];
    const { files } = await (file === "gifts.csv"
      ? loadWithProposal(data, path)
      : loadProgram({ program: "totals", data, table: { mapping: path } }));
    assert.equal(new TextDecoder().decode(files.get(file)), `group,amount\n${rows}\n`);
  }
});

test("the certificates of d86bb7be fit their table and their rules, and are written back unchanged", async (t) => {
  const folder = unpackRequester(t, "d86bb7be");
  const { rules } = readJson(folder, "expected/gifts-rules.json");
  const table = readFileSync(join(folder, "work/gifts.csv"));

  for (const [name, required] of Object.entries({ gifts: { rules, table }, private: { table }, python: {} })) {
    const text = readFileSync(join(folder, `work/${name}.certificate.json`), "utf8");
    const certificate = parseCertificate(text);
    assert.deepEqual(JSON.parse(encodeCertificate(certificate)), JSON.parse(text));

    const { chainId, market } = certificate;
    const { verdict, sentence } = await checkCertificate(text, { accepts: { chainId, market, ...required } });
    assert.equal(verdict, "unanchored", sentence);
  }
});

test("a directory of b11844bdd keeps each run's status and keys, and an erased id never pays", async (t) => {
  const { quorate, runs } = await openRuns(t, "b11844bdd");

  for (const id of ["python", "stv", "project"]) {
    const { jobId, cost } = runs[id];
    assert.partialDeepStrictEqual(await quorate.getRun(id), { status: "finished", jobId, cost: BigInt(cost) });
  }
  assert.partialDeepStrictEqual(await quorate.getRun("open"), { status: "settled", jobId: runs.open.jobId });
  assert.partialDeepStrictEqual(await quorate.getRun("unpaid"), { status: "unpaid" });
  assert.match((await quorate.client.keyStore.get(runs.unpaid.jobId))?.packageKey ?? "", /^0x[0-9a-f]{64}$/);

  assert.partialDeepStrictEqual(await quorate.getRun("erased"), { status: "erased" });
  assert.equal(await quorate.client.keyStore.get(runs.erased.jobId), undefined);
  await assert.rejects(quorate.runJob(runs.erased.request), { code: "RUN_ERASED" });
});

test("a repeated call finds its run of b11844bdd, whatever today's defaults are", async (t) => {
  const { quorate, runs, warnings, folder } = await openRuns(t, "b11844bdd");

  // The project's call has relative paths.
  const cwd = process.cwd();
  process.chdir(join(folder, "work/split"));
  t.after(() => process.chdir(cwd));

  for (const name of ["python", "stv", "project", "open", "withoutId"]) await assertResumed(quorate, runs[name]);
  assert.partialDeepStrictEqual(warnings, runs.stv.warnings);
});

test("the ledger of b11844bdd counts its two open and four settled jobs", async (t) => {
  const { client } = (await openRuns(t, "b11844bdd")).quorate;
  const left = 20_000_000n - 6n * RESERVATION.escrow;

  await reserveDailyBudget(client, { escrow: left }, {});
  await assert.rejects(reserveDailyBudget(client, { escrow: left + 1n }, {}), { code: "DAILY_BUDGET_SPENT" });
});

test("the table mappings of b11844bdd select the same rows, and leave nothing to confirm", async (t) => {
  const folder = unpackRequester(t, "b11844bdd");
  for (const [program, file, mapping, rows, settings] of [
    ["totals", "gifts.csv", "totals-858e6ac1a019", 4, undefined],
    ["stv", "export.csv", "stv-7feb200f47fc", 5, { winners: "1", candidates: "Ada; Bela; Chidi" }],
  ] as const) {
    const table = { mapping: join(folder, `home/mappings/${mapping}.json`) };
    const { tables } = await loadProgram({ program, settings, data: join(folder, "work", file), table });
    assert.equal(tables?.[0]?.rows, rows);
  }
});

test("a certificate of b11844bdd fits its table and its rules", async (t) => {
  const folder = unpackRequester(t, "b11844bdd");
  const { rules } = readJson(folder, "expected/gifts-rules.json");
  const text = readFileSync(join(folder, "work/gifts.certificate.json"), "utf8");
  const { chainId, market } = parseCertificate(text);

  const accepts = { chainId, market, rules, table: readFileSync(join(folder, "work/gifts.csv")) };
  const { verdict, sentence } = await checkCertificate(text, { accepts });
  assert.equal(verdict, "unanchored", sentence);
});
