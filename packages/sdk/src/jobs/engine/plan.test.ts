import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress, testHash } from "@quorate/testkit";
import { getBatchProgress } from "../batch/progress.ts";
import { type Facts, planSteps } from "./plan.ts";
import { drawSample, findNextCheck } from "./sample.ts";
import type { Attempt, RunState } from "./state.ts";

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

function createBatch(...parts: Attempt[][]): RunState {
  return {
    version: 2,
    key: "batch-1",
    fingerprint: "",
    createdAt: 0,
    secondPanel: true,
    maxTotal: 10_000n,
    via: "relays",
    public: false,
    preferred: [],
    candidates: [],
    parts,
    split: { token: options.token, taskCount: parts.length, perJob: 1, leftOut: {}, lostEarlier: 0n },
  };
}

function plan(state: RunState, facts: Partial<Facts> = {}): string[] {
  const steps = planSteps(state, {
    options,
    sampleRate: 0,
    concurrency: 8,
    running: new Set(),
    collected: new Map(),
    problems: new Map(),
    shortages: new Map(),
    survey: { candidates: providers, funds: 10_000n },
    ...facts,
  });
  return steps.map((step) => {
    const seats = step.type === "request" ? `${step.options.seats ?? 3} seats` : undefined;
    const obstacle = step.type === "giveUp" ? step.obstacle : undefined;
    return [step.type, step.part, seats, obstacle].filter((word) => word !== undefined).join(" ");
  });
}

const requested: Attempt = { jobId: testHash(2), panel: "first", maxCost: 300n };

test("each part goes on from its saved stage, before any new request", () => {
  const batch = createBatch([], [requested], [{ ...requested, isOpened: true }], [settle("result", 300n)]);
  assert.deepEqual(plan(batch), ["open 1", "settle 2", "collect 3", "request 0 3 seats"]);
  assert.deepEqual(plan(batch, { concurrency: 2, running: new Set([{ type: "open", part: 1 }]) }), ["settle 2"]);
});

test("a job is requested again up to the total, and not for one unit more", () => {
  const batch = createBatch([settle("reported", 25n, { isReplaced: true })]);
  assert.deepEqual(plan({ ...batch, maxTotal: 325n }), ["request 0 3 seats"]);
  assert.deepEqual(plan({ ...batch, maxTotal: 324n }), ["giveUp 0"]);
});

test("a request counts against the total exactly once, whether it's still queued or already saved", () => {
  const running = new Set([{ type: "request", part: 0, options } as const]);
  for (const attempts of [[], [requested]]) {
    const batch = createBatch(attempts, []);
    assert.deepEqual(plan({ ...batch, maxTotal: 600n }, { running }), ["request 1 3 seats"]);
    assert.deepEqual(plan({ ...batch, maxTotal: 599n }, { running }), []);
  }
});

test("second panels wait for first panels and checks, and share what is left", () => {
  const split = settle("inconclusive", 0n);
  assert.deepEqual(plan(createBatch([split], [])), ["request 1 3 seats"]);
  assert.deepEqual(plan(createBatch([{ ...split, check: "due" }]), { sampleRate: 0.1 }), ["check 0"]);

  const batch = createBatch([split], [split]);
  assert.deepEqual(plan(batch, { survey: undefined }), ["survey"]);
  assert.deepEqual(plan({ ...batch, maxTotal: 800n }), ["request 0 5 seats", "request 1 3 seats"]);
  assert.deepEqual(plan({ ...batch, maxTotal: 199n }), ["giveUp 0 budget", "giveUp 1 budget"]);
});

test("a second panel shrinks to the funds and the providers that offered, and needs a newcomer", () => {
  const batch = createBatch([settle("inconclusive", 0n)]);
  const offered = (count: number) => ({ shortages: new Map([[0, { offered: providers.slice(0, count) }]]) });
  assert.deepEqual(plan(batch, { survey: { candidates: providers, funds: 399n } }), ["request 0 3 seats"]);
  assert.deepEqual(plan(batch, offered(4)), ["request 0 4 seats"]);
  assert.deepEqual(plan(batch, offered(3)), ["giveUp 0 providers"]);
});

test("neither a failing program nor a second panel gets another panel", () => {
  const batch = createBatch(
    [settle("failed", 0n)],
    [settle("inconclusive", 0n, { failsLocally: true })],
    [settle("inconclusive", 0n, { panel: "second" })],
  );
  assert.deepEqual(plan(batch), ["giveUp 0", "giveUp 1", "giveUp 2"]);
});

test("checks a result that a dishonest provider agreed on, or reruns the job if it can't", () => {
  const other = settle("result", 300n, { check: "skipped", isCollected: true });
  const batch = createBatch([settle("wrong", 300n, { check: "done" })], [other]);
  assert.equal(findNextCheck(batch), 1);
  other.check = "undecided";
  assert.deepEqual(plan(batch, { collected: new Map([[1, { attempt: other }]]) }), [
    "request 0 5 seats",
    "request 1 5 seats",
  ]);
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

test("a batch's cost is marked as an upper bound once one job's events are pruned", () => {
  const known = settle("result", 120n);
  const pruned = { ...known, end: known.end && { ...known.end, cost: 300n, pruned: true as const } };

  const { cost, pruned: isMarked } = getBatchProgress(createBatch([known], [pruned]));
  assert.deepEqual([cost, isMarked], [420n, true]);
  assert.equal("pruned" in getBatchProgress(createBatch([known])), false);
});
