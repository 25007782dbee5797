import assert from "node:assert/strict";
import { once } from "node:events";
import { type TestContext, test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { Client, InMemoryTransport } from "@modelcontextprotocol/client";
import { type Connection, FatalError, type JobRequest, RetryableError } from "quorate/sdk";
import { loadProgram } from "quorate/sdk/node";
import { createServer } from "../src/server.ts";

const JOB = { id: "answer", program: "main.js", files: { "main.js": "print(6 * 7)" } };
const POLL = { id: JOB.id };
const OUTPUT = { jobId: "0x01", bytes: Buffer.from("42\n"), verified: true, cost: 3n, warnings: [], tables: [] };

type Options = { signal: AbortSignal; confirm?(proposal: object): boolean };
type Work = (request: JobRequest, options: Options) => Promise<object>;

const untilStopped: Work = (_request, { signal }) => once(signal, "abort").then(() => Promise.reject(signal.reason));

/** Connects a client to a server whose jobs the test controls. */
async function start(t: TestContext, work: Work, waitMs = 1) {
  const calls = {
    runJob: t.mock.fn(work),
    resumeRun: t.mock.fn(async (_id: string, _options: Options) => OUTPUT),
    getRun: async () => ({ status: "unpaid" }),
    cancelRun: t.mock.fn(async () => {}),
  };
  const quorate = { ...calls, estimateJob: work, formatAmount: String, token: { decimals: 2 } };
  const server = createServer(quorate as unknown as Connection, { maxPrice: "1", waitMs });
  t.mock.method(console, "error", () => undefined);

  const client = new Client({ name: "test", version: "1.0.0" });
  const [near, far] = InMemoryTransport.createLinkedPair();
  await Promise.all([server.connect(far), client.connect(near)]);
  t.after(() => client.close());

  async function run(input: Record<string, unknown>, name = "run_job"): Promise<Record<string, unknown>> {
    const { isError, structuredContent } = await client.callTool({ name, arguments: input });
    return { isError, ...(structuredContent as object) };
  }

  /** Makes a call, and returns the function that cancels it. */
  async function begin(input: Record<string, unknown>, name = "run_job") {
    const stop = new AbortController();
    const call = client.callTool({ name, arguments: input }, { signal: stop.signal });
    await nextTurn();

    return async () => {
      stop.abort();
      await assert.rejects(call);
      await nextTurn();
    };
  }

  const isStopped = () => calls.runJob.mock.calls[0]?.arguments[1].signal.aborted;
  return { ...calls, client, run, begin, isStopped };
}

test("a slow job says that it's running, and its id gets its result", async (t) => {
  let finish = (_output: object) => {};
  const { runJob, run } = await start(t, () => new Promise((resolve) => (finish = resolve)));

  assert.equal((await run(JOB)).status, "running");
  assert.equal((await run(JOB)).status, "running");
  assert.equal((await run({ ...JOB, args: ["other"] })).code, "RUN_ID_REUSED");
  assert.equal((await run(POLL, "wait_for_result")).status, "running");
  finish(OUTPUT);

  assert.equal((await run(POLL, "wait_for_result")).text, "42\n");
  assert.equal(runJob.mock.callCount(), 1);
});

test("a call can't choose the price, the providers or a path", async (t) => {
  const { runJob, run } = await start(t, async () => OUTPUT);
  for (const extra of [{ maxPrice: "9" }, { preferred: [] }, { data: ".env" }, { localFiles: true }])
    assert.equal((await run({ ...JOB, ...extra })).isError, true);

  await run(JOB);
  const requests = runJob.mock.calls.map((call) => call.arguments[0]);
  assert.deepEqual(requests, [{ ...JOB, maxPrice: "1", localFiles: false }]);
});

test("an error says whether to retry, and a retry runs again", async (t) => {
  const { runJob, run } = await start(t, async () => OUTPUT);
  runJob.mock.mockImplementationOnce(() => Promise.reject(new RetryableError("TOO_FEW_OFFERS", "Try later.")));

  const { isError, code, retryable } = await run(JOB);
  assert.deepEqual([isError, code, retryable], [true, "TOO_FEW_OFFERS", true]);
  assert.equal((await run(JOB)).status, "done");
});

test("a result comes with its caveats", async (t) => {
  const caveats = { confirmed: false, dishonest: ["0x02"], tables: [{ description: "Left out: notes" }] };
  const { run } = await start(t, async () => ({ ...OUTPUT, ...caveats }));

  const { confirmed, dishonest, tables } = await run(JOB);
  assert.deepEqual([confirmed, dishonest, tables], [false, ["0x02"], ["Left out: notes"]]);
});

test("an error that nobody picked up isn't reported an hour later", async (t) => {
  let fail = (_error: Error) => {};
  const { runJob, run } = await start(t, async () => OUTPUT);
  runJob.mock.mockImplementationOnce(() => new Promise((_, reject) => (fail = reject)));
  assert.equal((await run(JOB)).status, "running");

  t.mock.timers.enable({ apis: ["setTimeout"] });
  fail(new RetryableError("TOO_FEW_OFFERS", "Try later."));
  await nextTurn();
  t.mock.timers.tick(3_600_000);
  t.mock.timers.reset();

  assert.equal((await run(JOB)).status, "done");
});

test("a preview says why providers would decline", async (t) => {
  const reasons = ["The price is too low."];
  const { run } = await start(t, async () => ({ maxTotal: 8n, providers: { reasons }, warnings: [], tables: [] }));

  const { likelyCost, declines } = await run({ program: JOB.program, files: JOB.files }, "preview_job");
  assert.deepEqual([likelyCost, declines], ["unknown", reasons]);
});

test("a poll after a restart resumes the job, within today's maximum price", async (t) => {
  const { resumeRun, run } = await start(t, untilStopped);
  assert.equal((await run(POLL, "wait_for_result")).text, "42\n");

  const [id, options] = resumeRun.mock.calls[0]?.arguments ?? [];
  const confirmed = [100n, 101n].map((priceCeiling) => options?.confirm?.({ request: { priceCeiling } }));
  assert.deepEqual([id, confirmed], [JOB.id, [true, false]]);
});

test("a job stops when the last call that waits for it is canceled, even a poll", async (t) => {
  const { cancelRun, begin, isStopped } = await start(t, untilStopped, 600_000);
  const cancelCall = await begin(JOB);
  const cancelPoll = await begin(POLL, "wait_for_result");

  await cancelCall();
  assert.equal(isStopped(), false);
  await cancelPoll();
  assert.deepEqual([isStopped(), cancelRun.mock.callCount()], [true, 1]);
});

test("a corrected job starts once the canceled one is cleaned up", async (t) => {
  let finishCleanup = () => {};
  const { runJob, cancelRun, run, begin } = await start(t, async () => OUTPUT, 600_000);
  runJob.mock.mockImplementationOnce(untilStopped);
  cancelRun.mock.mockImplementation(() => new Promise((resolve) => (finishCleanup = resolve)));
  const cancel = await begin(JOB);
  await cancel();

  const corrected = run({ ...JOB, args: ["corrected"] });
  await nextTurn();
  assert.equal(runJob.mock.callCount(), 1);

  finishCleanup();
  assert.equal((await corrected).status, "done");
});

test("a job stops when the client leaves, and stays resumable", async (t) => {
  const { cancelRun, client, run, isStopped } = await start(t, untilStopped);
  assert.deepEqual([(await run(JOB)).status, isStopped()], ["running", false]);

  await client.close();
  await nextTurn();
  assert.deepEqual([isStopped(), cancelRun.mock.callCount()], [true, 0]);
});

test("long output is cut between characters, with a notice", async (t) => {
  const text = "€".repeat(100_000);
  const { runJob, run } = await start(t, async () => ({ ...OUTPUT, text, bytes: Buffer.from(text), providers: {} }));

  for (const reply of [await run(JOB), await run({ program: JOB.program, files: JOB.files }, "preview_job")]) {
    assert.equal(reply.text, "€".repeat(6_666));
    assert.match(`${reply.cut}`, /20000 of 300000 bytes/);
  }

  runJob.mock.mockImplementation(() => Promise.reject(new FatalError("PREVIEW_FAILED", `${text}KeyError`)));
  assert.match(`${(await run(JOB)).message}`, /^€+\n\[92008 characters cut\]\n€+KeyError$/);
});

test("a draw takes its name, and its example has no seed", async (t) => {
  const { runJob, run } = await start(t, async () => OUTPUT);
  const draw = { name: "May" };
  await run({ ...JOB, draw });
  assert.deepEqual(runJob.mock.calls[0]?.arguments[0].draw, draw);

  const programs = (await run({}, "list_programs")).programs as { name: string; example: { options: object } }[];
  assert.deepEqual(programs.find(({ name }) => name === "draw")?.example.options, { seats: "2" });
});

test("the SDK's advice names the tools and their arguments", async (t) => {
  const load: Work = async ({ program, files, localFiles, settings }) => ({
    ...OUTPUT,
    warnings: (await loadProgram({ program, files, localFiles, settings })).notes,
  });
  const { run } = await start(t, load, 600_000);
  const table = {
    program: "totals",
    files: { "t.csv": "Group,Amount,Status\nAda,1,paid\nBo,2,refunded\nAda,4,paid\n" },
  };

  for (const [job, advice] of [
    [table, /"Status" isn't used.*pass it as table\.mapping/s],
    [{ ...table, settings: { typo: "1" } }, /See: list_programs$/],
    [{ program: "other.js" }, /pass its content in files/],
    [{ program: "a.txt", files: { "a.txt": "1" } }, /give program the right extension/],
  ] as const) {
    const { message, warnings } = await run({ ...JOB, ...job });
    assert.match(`${message ?? warnings}`, advice);
  }
});
