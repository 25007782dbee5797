import assert from "node:assert/strict";
import { test } from "node:test";
import * as proofs from "@quorate/proofs/internal";
import { buildStatement, type StatementInput } from "@quorate/proofs/internal";
import { assertCode } from "@quorate/testkit";

const NOW = 1_763_800_000;
const income = { name: "income", unit: "EUR", scale: 3, signed: false, description: "" };
const definition: proofs.DatasetDefinition = {
  version: 1,
  name: "Payroll",
  history: false,
  attributes: [income],
  scorecards: [],
};
const build = (input: object): proofs.Statement =>
  buildStatement({ asOf: NOW, ...input } as StatementInput, definition, NOW);

test("takes a value as a number, a bigint or text", () => {
  const expected = { kind: "attribute", attribute: income, relation: "at-least", value: "100000", asOf: NOW };
  for (const atLeast of [100_000, 100_000n, "100000", "100000 EUR"]) {
    assert.deepEqual(build({ attribute: "income", atLeast }), expected);
  }
  assert.deepEqual(build({ attribute: "income", atLeast: 1.125 }), { ...expected, value: "1.125" });
  assert.deepEqual(build(expected), expected);
});

for (const [what, input, code] of [
  ["a misspelled comparison", { attribute: "income", atleast: 5 }, "STATEMENT_UNCLEAR"],
  ["a misspelled day", { attribute: "income", atLeast: 5, day: "2025-11-21" }, "STATEMENT_UNCLEAR"],
  ["two values for one comparison", { attribute: "income", atLeast: [5, 6] }, "STATEMENT_UNCLEAR"],
  ["one value for a range", { attribute: "income", between: 5 }, "STATEMENT_UNCLEAR"],
  ["an unknown attribute", { attribute: "height", atLeast: 5 }, "STATEMENT_UNCLEAR"],
  ["text with two readings", { attribute: "income", atLeast: "100.000" }, "VALUE_INVALID"],
  ["a number that has lost digits", { attribute: "income", atLeast: 2 ** 53 + 2 }, "VALUE_INVALID"],
  ["NaN", { attribute: "income", atLeast: Number.NaN }, "VALUE_INVALID"],
  ["null", { attribute: "income", atLeast: null }, "VALUE_INVALID"],
  ["digits beyond the attribute's", { attribute: "income", atLeast: 0.1 + 0.2 }, "VALUE_INVALID"],
] as const) {
  test(`rejects ${what}`, async () => {
    await assertCode(() => build(input), code);
  });
}

test("accepts today's date at any hour, in any time zone", () => {
  for (const hour of ["00:00:01", "05:26:00", "12:00:00", "23:59:59"]) {
    const now = Date.parse(`2026-12-18T${hour}Z`) / 1_000;
    for (const asOf of ["2026-12-17", "2026-12-18", "2026-12-19"]) {
      const statement = buildStatement({ attribute: "income", atLeast: "5", asOf }, definition, now);
      proofs.checkStatement(statement, { now, history: false });
      assert.match(proofs.describeStatement(statement), new RegExp(`on ${asOf}$`));
    }
  }
});

test("defaults to today in the asker's time zone", (t) => {
  const { TZ } = process.env;
  t.after(() => {
    if (TZ === undefined) delete process.env.TZ;
    else process.env.TZ = TZ;
  });
  for (const [zone, time, day] of [
    ["America/New_York", "2026-12-21T01:00:00Z", "2026-12-20"],
    ["Europe/Berlin", "2026-12-20T23:30:00Z", "2026-12-21"],
  ] as const) {
    process.env.TZ = zone;
    const now = Date.parse(time) / 1_000;
    const statement = buildStatement({ attribute: "income", atLeast: "5" }, definition, now);
    proofs.checkStatement(statement, { now, history: false });
    assert.match(proofs.describeStatement(statement), new RegExp(`on ${day}$`), zone);
  }
});
