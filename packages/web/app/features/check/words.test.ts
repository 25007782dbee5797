import assert from "node:assert/strict";
import { test } from "node:test";
import type { ReceiptFacts } from "@quorate/receipt-check/internal/verdict";
import { describeStep, getHeadline, type Whose } from "./words.ts";

const good = {
  answer: true,
  chain: "confirmed",
  isProviderTrusted: true,
  question: "any",
  person: "any",
  hasIdDetails: true,
} as const;

function show(facts: ReceiptFacts, whose: Whose): readonly (string | undefined)[] {
  const { tone, answerSentence } = getHeadline({ facts, statement: "X" }, whose);
  return [tone, answerSentence];
}

test("says yes or no only once the ID details match and the data provider is trusted", () => {
  assert.deepEqual(show(good, "theirs"), ["good", "Yes: X."]);
  assert.deepEqual(show({ ...good, answer: false }, "theirs"), ["info", "No: it is not true that X."]);
  assert.deepEqual(show(good, "open"), ["warn", "It claims that X."]);
  assert.deepEqual(show({ ...good, hasIdDetails: false }, "nobody"), ["warn", "It claims that X."]);
  assert.deepEqual(show({ ...good, isProviderTrusted: false }, "theirs"), ["warn", "It claims that X."]);
});

test("shows no answer for someone else's receipt, a refused one, or one that the chain didn't confirm", () => {
  assert.deepEqual(show(good, "another"), ["bad", undefined]);
  assert.deepEqual(show({ chain: "unknown" }, "another"), ["bad", undefined]);
  assert.deepEqual(show({ chain: "unknown" }, "theirs"), ["warn", undefined]);
  assert.deepEqual(show({ refusal: "RECEIPT_ANSWER" }, "theirs"), ["bad", undefined]);
});

test("never says that ID details weren't compared after they were", () => {
  for (const whose of ["theirs", "another"] as const)
    assert.doesNotMatch(getHeadline({ facts: { ...good, isProviderTrusted: false } }, whose).sentence, /compared/);
});

test("describes a step as confirmed only if it passed", () => {
  assert.match(describeStep({ id: "chain", state: "passed" }).meaning, /^The chain has this answer/);
  assert.match(describeStep({ id: "chain", state: "unknown" }).meaning, /no reliable answer/);
  assert.equal(describeStep({ id: "chain", state: "skipped" }).meaning, "Not checked.");
  assert.equal(describeStep({ id: "here", state: "refused", code: "RECEIPT_ANSWER" }).title, "It was changed");
});
