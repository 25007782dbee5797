import assert from "node:assert/strict";
import { test } from "node:test";
import { parseAmount } from "./parse-amount.ts";

const unit = { symbol: "tUSD", decimals: 2 };

test("parses an amount in English or German notation", () => {
  for (const text of ["1,234.50", "1.234,50 tUSD"]) assert.deepEqual(parseAmount(text, unit), { value: 123_450n });
});

test("says what's wrong with an amount in a whole sentence", () => {
  for (const [text, problem] of [
    ["1.000", "This can mean 1 or 1000. Write it one of these two ways."],
    ["", "Enter an amount in tUSD."],
    ["5 EUR", "Enter an amount in tUSD."],
    ["-5", "Enter an amount of 0 or more."],
    ["0.001", "Round it to 2 decimal places."],
    ["9".repeat(60), "This is more than the market can hold."],
  ] as const)
    assert.deepEqual(parseAmount(text, unit), { problem }, text);
});
