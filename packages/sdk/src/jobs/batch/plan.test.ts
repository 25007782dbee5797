import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { planRound } from "./plan.ts";
import { drawSample, findNextCheck } from "./sample.ts";
import { type Attempt, type Batch, getBatchProgress } from "./state.ts";

/** A first panel costs at most 300. */
const options = { token: testAddress(1), priceCeiling: 100n, carrierFee: 0n, spares: 0 };
const providers = Array.from({ length: 8 }, (_, index) => testAddress(10 + index));
const panel = providers.slice(0, 3);

function settle(
  outcome: NonNullable<Attempt["end"]>["outcome"],
  cost: bigint,
  changes: Partial<Attempt> = {},
): Attempt {
  const end = { outcome, cost, panel, dishonest: outcome === "wrong" ? panel : [], unable: [] };
  return { jobId: testHash(1), panel: "first", maxCost: 300n, isOpened: true, end, agreed: panel, ...changes };
}

function createBatch(...parts: Attempt[][]): Batch {
  const fixed = {
    version: 1,
    key: "batch-1",
    fingerprint: "",
    token: options.token,
    perJob: 1,
    lostEarlier: 0n,
  } as const;
  return {
    ...fixed,
    taskCount: parts.length,
    parts,
    secondPanel: true,
    maxTotal: 0n,
    candidates: [],
    leftOut: {},
    isFinished: false,
  };
}

function plan(batch: Batch, numbers: number[], maxTotal: bigint, secondPanel = true): unknown {
  const { steps, obstacles } = planRound(batch, numbers, {
    options,
    secondPanel,
    maxTotal,
    getCandidates: () => providers,
  });
  return [steps.map(({ number, request }) => [number, request?.options.seats ?? 3]), Object.fromEntries(obstacles)];
}

test("a job is requested again up to the total, and not for one unit more", () => {
  const batch = createBatch([settle("result", 275n)], [settle("reported", 25n, { isReplaced: true })]);
  assert.deepEqual(plan(batch, [1], 600n, false), [[[1, 3]], {}]);
  assert.deepEqual(plan(batch, [1], 599n, false), [[], { 1: "budget" }]);
});

test("second panels share what is left after open jobs and first panels", () => {
  const open: Attempt = { jobId: testHash(2), panel: "first", maxCost: 300n };
  const batch = createBatch([settle("inconclusive", 0n)], [settle("inconclusive", 0n)], [], [open]);
  assert.deepEqual(plan(batch, [0, 1, 2], 1_100n), [
    [
      [2, 3],
      [0, 5],
    ],
    { 1: "budget" },
  ]);
});

test("neither a failing program nor a second panel gets another panel", () => {
  const batch = createBatch(
    [settle("failed", 0n)],
    [settle("inconclusive", 0n, { failsLocally: true })],
    [settle("inconclusive", 0n, { panel: "second" })],
  );
  assert.deepEqual(plan(batch, [0, 1, 2], 10_000n), [[], {}]);
});

test("checks a result that a dishonest provider agreed on, or reruns the job if it can't", () => {
  const other = settle("result", 300n, { check: "skipped", isCollected: true });
  const batch = createBatch([settle("wrong", 300n, { check: "done" })], [other]);
  assert.equal(findNextCheck(batch)?.number, 1);
  other.check = "undecided";
  assert.deepEqual(plan(batch, [1], 10_000n), [[[1, 5]], {}]);
  const { costs, checked, lost } = getBatchProgress(batch);
  assert.deepEqual([costs, checked, lost], [{}, 0, 600n]);
});

test("the sample has its share of the jobs and every provider, and any job can be in it", () => {
  const drawn = new Set<number>();
  for (let draw = 0; draw < 500; draw++) {
    const batch = createBatch(
      ...Array.from({ length: 20 }, (_, n) => [settle("result", 1n, n ? {} : { agreed: providers })]),
    );
    drawSample(batch, 0.1);
    const due = batch.parts.flatMap(([attempt], number) => (attempt?.check === "due" ? [number] : []));
    assert.ok(due.includes(0) && due.length >= 2 && due.length <= 3);
    for (const number of due) drawn.add(number);
  }
  assert.equal(drawn.size, 20);
});

test("a later call with a higher rate adds to the sample, and one with the same rate doesn't", () => {
  const batch = createBatch(...Array.from({ length: 20 }, () => [settle("result", 1n)]));
  const sizes = [0.1, 0.1, 0.5, 0.1, 1].map((rate) => {
    drawSample(batch, rate);
    return batch.parts.flat().filter(({ check }) => check === "due").length;
  });
  assert.deepEqual(sizes, [2, 2, 10, 10, 20]);
});
