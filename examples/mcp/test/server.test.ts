import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { Client, InMemoryTransport } from "@modelcontextprotocol/client";
import { type Connection, RetryableError } from "quorate/sdk";
import { createServer } from "../src/server.ts";

const JOB = { id: "answer", program: "main.js", files: { "main.js": "print(6 * 7)" } };
const OUTPUT = { jobId: "0x01", bytes: Buffer.from("42\n"), verified: true, cost: 3n, warnings: [], tables: [] };

/** Connects a client to a server whose jobs the test controls. */
async function start(t: TestContext, work: () => Promise<object>) {
  const runJob = t.mock.fn((_request: object) => work());
  const server = createServer({ runJob, estimateJob: work, formatAmount: String } as unknown as Connection, {
    maxPrice: "1",
    waitMs: 1,
  });
  t.mock.method(console, "error", () => undefined);

  const client = new Client({ name: "test", version: "1.0.0" });
  const [near, far] = InMemoryTransport.createLinkedPair();
  await Promise.all([server.connect(far), client.connect(near)]);
  t.after(() => client.close());

  async function run(input: Record<string, unknown>, name = "run_job"): Promise<Record<string, unknown>> {
    const { isError, structuredContent } = await client.callTool({ name, arguments: input });
    return { isError, ...(structuredContent as object) };
  }
  return { runJob, run };
}

test("a slow job says that it's running, and the same call gets its result", async (t) => {
  let finish = (_output: object) => {};
  const { runJob, run } = await start(t, () => new Promise((resolve) => (finish = resolve)));

  assert.equal((await run(JOB)).status, "running");
  assert.equal((await run(JOB)).status, "running");
  finish(OUTPUT);

  assert.equal((await run(JOB)).text, "42\n");
  assert.equal(runJob.mock.callCount(), 1);
});

test("a call can't choose the price, the providers or a path", async (t) => {
  const { runJob, run } = await start(t, async () => OUTPUT);
  for (const extra of [{ maxPrice: "9" }, { preferred: [] }, { data: ".env" }, { localFiles: true }])
    assert.equal((await run({ ...JOB, ...extra })).isError, true);

  await run(JOB);
  const requests = runJob.mock.calls.map((call) => call.arguments[0]);
  assert.deepEqual(requests, [{ ...JOB, maxPrice: "1", localFiles: false, draw: undefined }]);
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
  await new Promise(setImmediate);
  t.mock.timers.tick(3_600_000);
  t.mock.timers.reset();

  assert.equal((await run(JOB)).status, "done");
});

test("a preview says why providers would decline", async (t) => {
  const reasons = ["The price is too low."];
  const { run } = await start(t, async () => ({ maxTotal: 8n, providers: { reasons }, tables: [] }));

  const { likelyCost, declines } = await run({ program: JOB.program, files: JOB.files }, "preview_job");
  assert.deepEqual([likelyCost, declines], ["unknown", reasons]);
});
