import assert from "node:assert/strict";
import { it } from "node:test";
import { describeStatement, parseReceipt } from "@quorate/receipt-check/internal/questions";
import { checkSample } from "./check-sample.ts";
import sample from "./sample-receipt.json" with { type: "json" };

it("the sample proves a yes to the home page's question, and fails for a no", async () => {
  assert.match(describeStatement(parseReceipt(sample).statement), /annual income is at least 100\D000 USD/);
  assert.deepEqual([await checkSample(true), await checkSample(false)], [true, false]);
});
