import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { describe, test } from "node:test";
import { answerSentence, questionSteps, refusalWords, stageBadges } from "./words.ts";

const STAGES = [
  "prepared",
  "sent",
  "refused",
  "quoted",
  "asking",
  "lapsed",
  "pending",
  "overdue",
  "answered",
  "expired",
] as const;

describe("a question", () => {
  test("has a badge for each stage, and one current step until it is answered", () => {
    for (const stage of STAGES) {
      assert.notEqual(stageBadges[stage].title, "");
      const states = questionSteps({ stage }).map(({ state }) => state);
      const at = states.filter((state) => state === "current" || state === "failed");
      assert.equal(at.length, stage === "answered" ? 0 : 1, stage);
      assert.equal(states.includes("failed"), ["refused", "lapsed", "expired"].includes(stage), stage);
    }
  });

  test("shows whether it expired waiting for consent or for payment", () => {
    const failedAt = (hasQuote: boolean): number =>
      questionSteps({ stage: "lapsed", ...(hasQuote ? { price: 1n } : {}) }).findIndex(
        ({ state }) => state === "failed",
      );
    assert.deepEqual([failedAt(false), failedAt(true)], [0, 1]);
  });
});

test("an answer is a sentence that cannot be taken for its opposite", () => {
  assert.equal(answerSentence(true, "income is at least 5 EUR"), "Yes: income is at least 5 EUR.");
  assert.equal(answerSentence(false, "income is at least 5 EUR"), "No: it is not true that income is at least 5 EUR.");
});

test("each refusal of the subject's client has words of its own", () => {
  const catalogue = readFileSync(new URL("../../../../../docs/reference/errors.md", import.meta.url), "utf8");
  const codes = new Set(catalogue.match(/CONSENT_REFUSED_[A-Z_]+/g));
  assert.ok(codes.size > 8);
  const titles = [...codes].map((code) => refusalWords(code)?.title);
  assert.deepEqual(titles.includes(undefined), false, [...codes].join(" "));
  assert.equal(new Set(titles).size, codes.size);
});
