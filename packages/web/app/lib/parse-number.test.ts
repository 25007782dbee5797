import assert from "node:assert/strict";
import { test } from "node:test";
import { parseNumber, toTypedNumber } from "./parse-number.ts";

const [ENGLISH, GERMAN] = [".", ","];
const dollars = { unit: "USD", scale: 2 };

test("reads a number as the page's language writes it", () => {
  for (const [mark, texts] of [
    [ENGLISH, ["100,000", "$100,000", "100,000 USD", "100,000.00", "100 000", "100.000,00"]],
    [GERMAN, ["100.000", "100.000 $", "100.000,00", "100000.00", "100,000.00"]],
  ] as const)
    for (const text of texts) assert.deepEqual(parseNumber(text, dollars, mark), { value: "100000" }, text);

  assert.deepEqual(parseNumber("10,50", dollars, GERMAN), { value: "10.5" });
});

test("refuses another language's separator instead of reading another number", () => {
  for (const text of ["100.000", "$100.000", "52.500", "10,50", "many"])
    assert.deepEqual(parseNumber(text, dollars, ENGLISH), { problem: "Write the number like this: 1,234.50" }, text);

  const whole = { ...dollars, scale: 0 };
  assert.deepEqual(parseNumber("100,000", whole, GERMAN), { problem: "Write the number like this: 1.234" });
});

test("refuses another currency or unit", () => {
  for (const text of ["€100,000", "100,000 EUR", "£5", "100k", "CA$5"])
    assert.deepEqual(parseNumber(text, dollars, ENGLISH), { problem: "Enter an amount in USD." }, text);

  assert.equal(parseNumber("$100,000 EUR", dollars, ENGLISH).value, undefined);
  assert.deepEqual(parseNumber("$700", { unit: "", scale: 0 }, ENGLISH), { problem: "Enter a number without a unit." });
});

test("reads back what it wrote, also with three decimal places", () => {
  for (const mark of [ENGLISH, GERMAN])
    for (const value of ["1.234", "0.36", "-1", "100000", "100.125"])
      assert.deepEqual(parseNumber(toTypedNumber(value, mark), { unit: "", scale: 3 }, mark), { value });
});
