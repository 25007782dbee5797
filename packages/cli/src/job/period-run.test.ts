import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, type Hex, RetryableError } from "@quorate/core";
import { assertCode, testHash } from "@quorate/testkit";
import { type PeriodPorts, runPeriod } from "./period-run.ts";
import type { Run } from "./series.ts";

const certificate = { file: "2027-05.json", sentence: "Accepted" };
const OLD = testHash(99);

/** Each job costs 100. `endings` has the error code of each job that gives no result, by job ID. */
function createPeriod(endings: Readonly<Record<Hex, string>>, earlier?: Run, changes: Partial<PeriodPorts> = {}) {
  const state = { run: earlier, spent: [] as bigint[] };
  const ports: PeriodPorts = {
    request: async (spent) => ({ jobId: testHash(state.spent.push(spent)), cost: String(spent), state: "begun" }),
    isUnpaid: async () => false,
    settle: async (jobId) => ({ cost: 100n, isAccepted: endings[jobId] !== "JOB_INCONCLUSIVE" }),
    publish: async (jobId) => {
      const code = endings[jobId];
      if (code === undefined) return certificate;
      throw new (code === "RESULT_NOT_DELIVERED" ? RetryableError : FatalError)(code, "No result.");
    },
    save: (run) => {
      state.run = run;
    },
    ...changes,
  };
  return { state, run: () => runPeriod(state.run, ports) };
}

for (const code of ["JOB_REPORTED", "JOB_FAILED", "JOB_INCONCLUSIVE"]) {
  test(`after ${code}, the next run requests another job and counts both against the budget`, async () => {
    const { state, run } = createPeriod({ [testHash(1)]: code });
    await assertCode(run(), code);
    assert.deepEqual(state.run, { jobId: testHash(1), cost: "100", state: "no result" });
    assert.equal(await run(), "done");
    assert.deepEqual(state, {
      spent: [0n, 100n],
      run: { jobId: testHash(2), cost: "200", state: "accepted", certificate },
    });
  });
}

test("a period that a release left stuck after a reported job gets a new job at once, and its cost counts once", async () => {
  for (const earlier of [
    { jobId: OLD, cost: "100", state: "accepted" },
    { jobId: OLD, cost: "0", state: "begun" },
  ] as const) {
    const { state, run } = createPeriod({ [OLD]: "JOB_REPORTED" }, earlier);
    assert.equal(await run(), "done");
    assert.deepEqual([state.spent, state.run?.cost], [[100n], "200"]);
  }
});

test("a budget that's used up stops the retry, and the period stays open for a larger one", async () => {
  const request = () => Promise.reject(new FatalError("BUDGET_EXCEEDED", "Nothing was requested."));
  const { state, run } = createPeriod(
    { [OLD]: "JOB_REPORTED" },
    { jobId: OLD, cost: "0", state: "begun" },
    { request },
  );
  await assertCode(run(), "BUDGET_EXCEEDED");
  assert.deepEqual(state.run, { jobId: OLD, cost: "100", state: "no result" });
});

test("a result that hasn't arrived isn't paid for again", async () => {
  const earlier = { jobId: OLD, cost: "100", state: "accepted" } as const;
  const { state, run } = createPeriod({ [OLD]: "RESULT_NOT_DELIVERED" }, earlier);
  await assertCode(run(), "RESULT_NOT_DELIVERED");
  assert.deepEqual(state, { run: earlier, spent: [] });
});

test("a job that was never paid for is replaced, at no cost", async () => {
  const { state, run } = createPeriod({}, { jobId: OLD, cost: "0", state: "begun" }, { isUnpaid: async () => true });
  assert.equal(await run(), "done");
  assert.deepEqual([state.run?.jobId, state.run?.cost], [testHash(1), "100"]);
});

test("a past period without data gets its paid result, and no new job", async () => {
  const earlier = { jobId: OLD, cost: "0", state: "begun" } as const;
  assert.equal(await createPeriod({}, earlier, { request: undefined }).run(), "done");
  assert.equal(await createPeriod({ [OLD]: "JOB_REPORTED" }, earlier, { request: undefined }).run(), "given up");
});
