import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { assertCode } from "@quorate/testkit";
import fc from "fast-check";
import type { AttributeDefinition } from "./dataset.ts";
import { decodeValue, encodeValue } from "./value.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

const INCOME: AttributeDefinition = {
  name: "yearly income",
  unit: "EUR",
  scale: 2,
  signed: false,
  description: "Gross income of the last calendar year",
};

const BALANCE = { ...INCOME, name: "balance", signed: true };

describe("values", () => {
  test("encode as scaled integers, with or without their unit", () => {
    assert.equal(encodeValue("52000.5", INCOME), 5_200_050n);
    assert.equal(encodeValue("52000.50 EUR", INCOME), 5_200_050n);
    assert.equal(encodeValue("1.2300", INCOME), 123n);
    assert.equal(encodeValue("0", BALANCE), 1n << 63n);
    assert.equal(encodeValue("-0.01", BALANCE), (1n << 63n) - 1n);
    assert.equal(encodeValue("-0", INCOME), 0n);
  });

  test("may be at either end of the range, but not beyond", async () => {
    assert.equal(encodeValue("184467440737095516.15", INCOME), (1n << 64n) - 1n);
    assert.equal(encodeValue("-92233720368547758.08", BALANCE), 0n);
    assert.equal(encodeValue("92233720368547758.07", BALANCE), (1n << 64n) - 1n);
    for (const [text, definition] of [
      ["184467440737095516.16", INCOME],
      ["92233720368547758.08", BALANCE],
      ["-92233720368547758.09", BALANCE],
    ] as const) {
      assert.match((await assertCode(() => encodeValue(text, definition), "VALUE_INVALID")).message, /64 bits/);
    }
  });

  for (const [name, text, words] of [
    ["lost digits", "1.234", /3 decimal places and the attribute keeps 2/],
    ["another unit", "100 USD", /in "USD", the attribute is in EUR/],
    ["negative values where there are none", "-1", /no negative values/],
    ["separators", "100,000", /isn't a plain decimal/],
    ["exponents", "1e5", /isn't a plain decimal/],
    ["hex", "0x10", /isn't a plain decimal/],
    ["leading zeros", "007", /isn't a plain decimal/],
    ["nothing", "", /isn't a plain decimal/],
    ["two points", "1.2.3", /isn't a plain decimal/],
    ["digits that are not ASCII", "١٢", /isn't a plain decimal/],
    ["endless digits", "9".repeat(100), /isn't a plain decimal/],
  ] as const) {
    test(`${name} are refused`, async () => {
      assert.match((await assertCode(() => encodeValue(text, INCOME), "VALUE_INVALID")).message, words);
    });
  }

  test("round-trip", () => {
    fc.assert(
      fc.property(fc.bigInt({ min: 0n, max: (1n << 64n) - 1n }), fc.nat(18), fc.boolean(), (value, scale, signed) => {
        const definition = { ...INCOME, scale, signed };
        assert.equal(encodeValue(decodeValue(value, definition), definition), value);
      }),
    );
  });

  test("can't be decoded from an out-of-range number", async () => {
    await assertCode(() => decodeValue(1n << 64n, INCOME), "VALUE_INVALID");
    await assertCode(() => decodeValue(-1n, INCOME), "VALUE_INVALID");
  });
});
