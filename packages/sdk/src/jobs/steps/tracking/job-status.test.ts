import assert from "node:assert/strict";
import { test } from "node:test";
import { Outcome, Verdict } from "@quorate/core/internal";
import { getBondFates, getJobCost, getJobOutcome, getJobStage, getVerdictName } from "./job-status.ts";

test("the key store gives a job's stage until the chain has it", () => {
  const drafted = { transactions: [] };
  const published = { ...drafted, publishedAt: 1 };
  const records = [drafted, published, { ...published, askedWalletAt: 2 }, { ...published, transactions: [{}] }];
  assert.deepEqual(
    records.map((record) => getJobStage(record, "none")),
    ["drafted", "published", "opening", "opening"],
  );
  assert.equal(getJobStage(drafted, "open"), "open");
  assert.equal(getJobStage(drafted, "inconclusive"), "settled");
});

test("an agreed failure or report isn't a result", () => {
  const outcomes = [Outcome.Ok, Outcome.Failed, Outcome.Report, 0].map((outcome) => getJobOutcome({ outcome }));
  assert.deepEqual(outcomes, ["result", "failed", "reported", "inconclusive"]);
});

test("a job costs what isn't refunded, and nothing before it's settled", () => {
  assert.equal(getJobCost({ money: { escrow: 620n, refunded: 365n } }), 255n);
  assert.equal(getJobCost({ money: { escrow: 620n } }), 0n);
});

test("a wrong answer quarantines the bond, and being late burns it unless nobody revealed", () => {
  const late = { verdict: Verdict.Late };
  const panel = [{ verdict: Verdict.Aligned, outcome: 1 }, { verdict: Verdict.Fault, outcome: 1 }, late];
  assert.deepEqual(getBondFates(panel), ["returned", "quarantined", "burnt"]);
  assert.deepEqual(getBondFates([late, late]), ["returned", "returned"]);
});

test("verdicts have plain names", () => {
  assert.deepEqual([Verdict.Aligned, Verdict.Fault, Verdict.Late].map(getVerdictName), ["agreed", "wrong", "late"]);
});
