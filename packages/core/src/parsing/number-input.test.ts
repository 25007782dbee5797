import assert from "node:assert/strict";
import { test } from "node:test";
import fc from "fast-check";
import { isSameUnit, numberReadings, readAmount, readNumber, writeNumber } from "./number-input.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const dollars = { symbol: "tUSD", decimals: 6 };

for (const [text, value] of [
  ["1.5", "1.5"],
  ["1000", "1000"],
  ["0.25", "0.25"],
  ["1000000.00", "1000000"],
  ["12.50", "12.5"],
  ["0.125", "0.125"],
  ["0,125", "0.125"],
  [".5", "0.5"],
  ["5.", "5"],
  ["007", "7"],
  ["1000.000", "1000"],
  ["1,000.00", "1000"],
  ["1.000,00", "1000"],
  ["1.234.567", "1234567"],
  ["12,34,567.5", "1234567.5"],
  ["1 000 000", "1000000"],
  ["1\u202f000,500", "1000.5"],
  ["1’234.50", "1234.5"],
  ["1_000", "1000"],
  [" $1,234.50 ", "1234.5"],
  ["−12 €", "-12"],
  ["1.234,50- EUR", "-1234.5"],
  ["+52.340,50", "52340.5"],
  ["€ +5", "5"],
  ["12.-", "12"],
  ["CHF 1'250.–", "1250"],
  ["\u202d12\u202c", "12"],
  ["(1,234.50)", "-1234.5"],
  ["($1,234.50)", "-1234.5"],
  ["$(1,234.50)", "-1234.5"],
] as const) {
  test(`"${text}" is unambiguous`, () => {
    assert.deepEqual(numberReadings(text).readings, [value]);
  });
}

for (const [text, words] of [
  ["1.000", "1 or 1000"],
  ["1,000", "1000 or 1"],
  ["10,50", "10.5 or 1050"],
  ["200.000", "200 or 200000"],
  ["-1.234", "-1.2340 or -1234"],
  ["52340,50-", "-52340.5 or -5234050"],
] as const) {
  test(`"${text}" has two interpretations, and each can be entered as shown`, () => {
    const { problem = "" } = readNumber(text);
    assert.equal(problem, `can mean ${words}. Write it one of these two ways.`);
    for (const shown of words.split(" or ")) assert.equal(numberReadings(shown).readings.length, 1, shown);
  });
}

for (const text of [
  "",
  "-",
  ".",
  "1e3",
  "0x10",
  "1.2.3",
  "1,2,3",
  "10 50",
  "1 0.5",

  "--5",
  "+-5",
  "-5-",
  "5-7",
  "5+",
  "12,-5",
  "१२",
  "9".repeat(201),
]) {
  test(`"${text.slice(0, 9)}" isn't a number`, () => {
    assert.deepEqual(numberReadings(text).readings, []);
  });
}

test("formatted numbers parse back unambiguously", () => {
  fc.assert(
    fc.property(fc.bigInt({ min: 0n, max: 10n ** 24n }), fc.nat(18), (digits, scale) => {
      const text = digits.toString().padStart(scale + 1, "0");
      const fraction = text.slice(text.length - scale).replace(/0+$/, "");
      const decimal = text.slice(0, text.length - scale) + (scale === 0 || fraction === "" ? "" : `.${fraction}`);
      assert.deepEqual(readNumber(writeNumber(decimal)), { value: decimal });
    }),
  );
});

test("parses any text quickly, with at most two interpretations", () => {
  const character = fc.constantFrom(..."0123456789.,' -€a");
  fc.assert(
    fc.property(fc.string({ unit: character, maxLength: 200 }), (text) => {
      assert.ok(numberReadings(text).readings.length <= 2);
    }),
  );
});

test("accepts an amount with its token's symbol or currency sign", () => {
  assert.deepEqual(readAmount("1,234.50 tUSD", dollars), { value: 1_234_500_000n });
  assert.deepEqual(readAmount("$5", dollars), { value: 5_000_000n });
  assert.match(readAmount("5 €", dollars).problem ?? "", /isn't in tUSD/);
  assert.match(readAmount("-5", dollars).problem ?? "", /negative/);
  assert.match(readAmount("1.0000001", dollars).problem ?? "", /6 decimals/);
  assert.match(readAmount("9".repeat(40), dollars).problem ?? "", /more than the market can hold/);
  assert.deepEqual(readAmount("5", { symbol: "X", decimals: 0 }), { value: 5n });
});

test("units are case-sensitive, except for currencies", () => {
  assert.deepEqual(
    [
      ["eur", "EUR"],
      ["€", "EURC"],
      ["", "m2"],
      ["m2", "m2"],
      ["MW", "mW"],
      ["$", "EUR"],
      ["USD", "EUR"],
    ].map(([typed = "", unit = ""]) => isSameUnit(typed, unit)),
    [true, true, true, true, false, false, false],
  );
});
