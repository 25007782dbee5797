import assert from "node:assert/strict";
import { test } from "node:test";
import { type Address, Verdict } from "@quorate/core/internal";
import { buildRequest, testAddress, testHash } from "@quorate/testkit";
import { getPayer, type TaskRun } from "../../../data/task-runs.ts";
import { getLedger } from "../../../market/ledger.ts";
import { emptyModel, foldLogs, type MarketModel } from "../../../market/model.ts";
import { markets, opened, settled } from "../../../market/testing.ts";
import { getBatchCost } from "./batch-cost.ts";

const owner = testAddress(2);
const [LOST, GOOD, OTHER, OPEN] = [testHash(1), testHash(2), testHash(3), testHash(4)];
/** One job of two has results, after a retry. */
const released: TaskRun = {
  id: "a",
  label: "rates",
  createdAt: 100,
  owner,
  count: 4,
  perJob: 2,
  wishes: { token: testAddress(1), priceCeiling: 1n },
  jobs: { 0: GOOD, 1: OPEN },
  opened: [0, 1],
  costs: { 0: 305n },
};

/** `LOST` cost 35, `GOOD` and `OTHER` 305 each. */
function createModel(payer: Address): MarketModel {
  const each = (paid: bigint) => Array.from({ length: 3 }, () => ({ verdict: Verdict.Aligned, paid }));
  const terms = { carrierFee: 5n, requester: payer };
  const logs = [
    ...[LOST, GOOD, OPEN].map((jobId, n) => opened(jobId, n + 1, terms)),
    opened(OTHER, 4, { ...terms, requester: owner }),
    settled(LOST, 5, each(10n), false),
    settled(GOOD, 6, each(100n)),
    settled(OTHER, 7, each(100n)),
  ];
  return foldLogs(emptyModel, logs, markets);
}

const nothing = { runs: [], requests: [] };
const expected = { total: 340n, withoutResults: new Map([[LOST, 35n]]) };

test("counts a job without results that was replaced, and neither an open job nor another batch's", () => {
  assert.deepEqual(getBatchCost({ ...released, requested: [LOST, GOOD, OPEN] }, createModel(owner), nothing), expected);
});

test("counts a settled job whose results haven't arrived", () => {
  const run = { ...released, costs: {}, requested: [GOOD, OPEN] };
  assert.equal(getBatchCost(run, createModel(owner), nothing).total, 305n);
});

test("finds what a release replaced by the account that paid, and the owner's spending includes it", () => {
  const run = { ...released, purse: testHash(7) };
  const model = createModel(getPayer(run));
  assert.deepEqual(getBatchCost(run, model, nothing), expected);
  assert.deepEqual(
    getLedger(model, [owner, getPayer(run)], buildRequest().token).flatMap(({ kind, subject }) =>
      kind === "payment" ? subject?.id : [],
    ),
    [LOST, GOOD, OTHER],
  );
});

test("finds what a release replaced by its label, and leaves out earlier and later batches of the same name", () => {
  for (const createdAt of [50, 400]) {
    const requests = [
      { jobId: LOST, label: "rates (1/2)", createdAt: 110 },
      { jobId: GOOD, label: "rates (1/2)", createdAt: 300 },
      { jobId: OTHER, label: "rates (1/2)", createdAt },
    ];
    assert.deepEqual(getBatchCost(released, createModel(owner), { runs: [released], requests }), expected);
  }
});
