import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, type Hex, RetryableError } from "@quorate/core/internal";
import { assertCode, testHash } from "@quorate/testkit";
import type { PeriodState } from "../storage/series-store.ts";
import { type PeriodPorts, runPeriod } from "./run-period.ts";

const OLD = testHash(99);

/** Each run costs 100. `endings` has the error code of each job that gives no result, by job ID. */
function createPeriod(
  endings: Readonly<Record<Hex, string>>,
  earlier?: PeriodState,
  changes: Partial<PeriodPorts> = {},
) {
  const state = { run: earlier, spent: [] as bigint[] };
  const finish = async (jobId: Hex) => {
    const code = endings[jobId];
    if (code === undefined) return jobId;
    throw new (code === "RESULT_NOT_DELIVERED" ? RetryableError : FatalError)(code, "No result.");
  };
  const ports: PeriodPorts = {
    request: async (spent) => testHash(state.spent.push(spent)),
    isUnpaid: async () => false,
    finish,
    getCost: async () => 100n,
    certify: async (jobId) => void (await finish(jobId)),
    save: async (run) => {
      state.run = run;
    },
    ...changes,
  };
  return { state, run: () => runPeriod(state.run, ports) };
}

for (const code of ["JOB_REPORTED", "JOB_FAILED", "JOB_INCONCLUSIVE", "RESULT_WRONG"]) {
  test(`after ${code}, the next run requests another job and counts both against the budget`, async () => {
    const { state, run } = createPeriod({ [testHash(1)]: code });
    await assertCode(run(), code);
    assert.deepEqual(state.run, { jobId: testHash(1), cost: 100n, state: "no result" });
    assert.equal(await run(), "done");
    assert.deepEqual(state, {
      spent: [0n, 100n],
      run: { jobId: testHash(2), cost: 200n, state: "certified" },
    });
  });
}

test("retries a period that is stuck on a report, and counts its cost once", async () => {
  for (const earlier of [
    { jobId: OLD, cost: 100n, state: "accepted" },
    { jobId: OLD, cost: 0n, state: "begun" },
  ] as const) {
    const { state, run } = createPeriod({ [OLD]: "JOB_REPORTED" }, earlier);
    assert.equal(await run(), "done");
    assert.deepEqual([state.spent, state.run?.cost], [[100n], 200n]);
  }
});

test("a budget that's used up stops the retry, and the period stays open for a larger one", async () => {
  const request = () => Promise.reject(new FatalError("BUDGET_EXCEEDED", "Nothing was requested."));
  const { state, run } = createPeriod({ [OLD]: "JOB_REPORTED" }, { jobId: OLD, cost: 0n, state: "begun" }, { request });
  await assertCode(run(), "BUDGET_EXCEEDED");
  assert.deepEqual(state.run, { jobId: OLD, cost: 100n, state: "no result" });
});

test("a result that hasn't arrived isn't paid for again", async () => {
  const earlier = { jobId: OLD, cost: 100n, state: "accepted" } as const;
  const { state, run } = createPeriod({ [OLD]: "RESULT_NOT_DELIVERED" }, earlier);
  await assertCode(run(), "RESULT_NOT_DELIVERED");
  assert.deepEqual(state, { run: earlier, spent: [] });
});

test("a job that was never paid for is replaced, at no cost", async () => {
  const { state, run } = createPeriod({}, { jobId: OLD, cost: 0n, state: "begun" }, { isUnpaid: async () => true });
  assert.equal(await run(), "done");
  assert.deepEqual([state.run?.jobId, state.run?.cost], [testHash(1), 100n]);
});

test("a past period without data gets its paid result, and no new job", async () => {
  const earlier = { jobId: OLD, cost: 0n, state: "begun" } as const;
  assert.equal(await createPeriod({}, earlier, { request: async () => undefined }).run(), "done");
  assert.equal(
    await createPeriod({ [OLD]: "JOB_REPORTED" }, earlier, { request: async () => undefined }).run(),
    "no data",
  );
});
