import assert from "node:assert/strict";
import { test } from "node:test";
import { describeStatement } from "../describe.ts";

const field = (name: string, unit: string) => ({ name, unit, scale: 0, signed: false, description: "" });
const scorecard = {
  name: "file",
  description: "",
  fields: [field("income", "USD"), field("debt", "USD"), field("rent", "USD"), field("score", "")],
};

for (const [coefficients, atLeast, words] of [
  [{ income: "36", debt: "-100" }, "0", "debt is at most 36% of income"],
  [{ income: "-1", debt: "0.125" }, "0", "income is at most 12.5% of debt"],
  [{ income: "1", debt: "-3" }, "0", "income is at least 300% of debt"],
  [{ debt: "-2" }, "-901", "debt is at most 450.5 USD"],
  [{ income: "0.36", debt: "-1", rent: "-1.0" }, "0", "debt plus rent is at most 36% of income"],
  [{ income: "1", debt: "-2", rent: "1" }, "0", "debt is at most 50% of (income plus rent)"],
  [{ debt: "-1", rent: "-1" }, "-900", "debt plus rent is at most 900 USD"],
  // No plainer sentence says exactly these.
  [{ score: "3" }, "700", "3 × score is at least 700"],
  [{ income: "1", debt: "-1" }, "5", "income (USD) − debt (USD) is at least 5"],
  [{ income: "1", score: "1" }, "0", "income (USD) + score is at least 0"],
  [{ income: "1", debt: "-1", rent: "-2" }, "0", "income (USD) − debt (USD) − 2 × rent (USD) is at least 0"],
  [{ income: "1", score: "-1" }, "0", "income (USD) − score is at least 0"],
] as const) {
  test(`a clause reads "${words}"`, () => {
    const clauses = [{ coefficients, atLeast, weight: 1 }];
    const sentence = describeStatement({ kind: "scorecard", scorecard, clauses, cutoff: 1, asOf: 0 });
    assert.equal(sentence, `in file, ${words} on 1970-01-01`);
  });
}
