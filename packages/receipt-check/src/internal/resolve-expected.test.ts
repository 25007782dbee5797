import assert from "node:assert/strict";
import { test } from "node:test";
import { testAddress } from "@quorate/testkit";
import { buildStatement } from "../build-statement.ts";
import { checkReceipt } from "../check-receipt.ts";
import { mockQueryMarket } from "../mock/index.ts";
import { resolveExpected } from "./resolve-expected.ts";

const attribute = { name: "income", unit: "JPY", scale: 0, signed: false, description: "Gross" };
const market = mockQueryMarket();
const receipt = market.receipt({ statement: { kind: "attribute", attribute, relation: "at-least", value: "100000" } });

for (const [question, providerCount, isAccepted] of [
  [{ atLeast: 100_000 }, 1, false],
  [{ atLeast: "¥100000" }, 1, false],
  [{ atLeast: "JPY 100000" }, 1, true],
  [{ atLeast: "90000 JPY" }, 2, true],
  [{ atLeast: 100_000 }, 2, false],
  [{ atLeast: "100000 USD" }, 1, false],
  [{ atLeast: "100001 JPY" }, 1, false],
  [{ atMost: "100000 JPY" }, 1, false],
  [{ atLeast: "100000 JPY", attribute: "savings" }, 1, false],
  [{ atLeast: "100000 JPY", asOf: "2020-01-01" }, 1, false],
  [{}, 1, false],
] as const) {
  const verb = isAccepted ? "meets" : "doesn't meet";
  test(`at least 100000 JPY ${verb} ${JSON.stringify(question)}, with ${providerCount} trusted`, async () => {
    const providers = [...market.accepts.providers, testAddress(9)].slice(0, providerCount);
    const statement = { attribute: "income", ...question };
    const accepts = { ...market.accepts, providers, statement, person: "anybody" as const };

    const { isYes, facts } = await checkReceipt(receipt, { accepts, client: market.client });
    assert.deepEqual([isYes, facts.refusal], [isAccepted, isAccepted ? undefined : "RECEIPT_STATEMENT"]);
  });
}

test("the unit chooses between attributes of one name", () => {
  const attributes = ["USD", "CAD", "INR"].map((unit) => ({ ...attribute, unit }));
  const definition = { version: 1, name: "pay", history: false, attributes, scorecards: [] } as const;
  const ask = (atLeast: string) => buildStatement({ attribute: "income", atLeast }, definition, 1_800_000_000);

  assert.partialDeepStrictEqual(ask("100000 INR"), { attribute: { unit: "INR" }, value: "100000" });
  for (const value of ["100000", "$100000", "100000 EUR"])
    assert.throws(() => ask(value), { code: "STATEMENT_UNCLEAR", message: /"USD", "CAD", "INR"/ });
});

test("a scorecard needs its definition for an amount, or with several providers", () => {
  const scorecard = { name: "file", description: "", fields: [attribute, { ...attribute, name: "debt" }] };
  const resolve = (atLeast: string, providers: readonly string[]) => {
    const clauses = [{ coefficients: { income: "1", debt: "-2" }, atLeast, weight: 1 }];
    const question = { kind: "scorecard", scorecard: "file", clauses, cutoff: 1 } as const;
    return resolveExpected(question, { ...question, scorecard, asOf: 1_800_000_000 }, providers);
  };

  assert.partialDeepStrictEqual(resolve("0", ["a"]), { scorecard });
  assert.throws(() => resolve("500", ["a"]), /Replace the name with the definition/);
  assert.throws(() => resolve("0", ["a", "b"]), /Replace the name with the definition/);
});

test("a scorecard's name is enough unless a clause mixes units, or compares with an amount", () => {
  const resolve = (units: readonly string[], weightOfSecond: string, atLeast: string, providers = ["a"]) => {
    const fields = units.map((unit, index) => ({ ...attribute, name: `f${index}`, unit }));
    const clauses = [{ coefficients: { f0: "1", f1: weightOfSecond }, atLeast, weight: 1 }];
    const question = { kind: "scorecard", scorecard: "file", clauses, cutoff: 1 } as const;
    const shown = { ...question, scorecard: { name: "file", description: "", fields }, asOf: 1_800_000_000 };
    return resolveExpected(question, shown, providers).kind;
  };

  assert.equal(resolve(["", ""], "-1", "5", ["a", "b"]), "scorecard");
  assert.equal(resolve(["", "JPY"], "0", "5"), "scorecard");
  assert.throws(() => resolve(["USD", "JPY"], "-1", "0"), /doesn't say its units/);
});

test("a unit is needed only if the attribute has one, and its name doesn't supply it", () => {
  const resolve = (name: string, unit: string, atLeast: string) => {
    const shown = {
      kind: "attribute",
      attribute: { ...attribute, name, unit },
      relation: "at-least",
      value: "5",
      asOf: 1_800_000_000,
    } as const;
    return resolveExpected({ attribute: name, atLeast, asOf: "2027-01-15" }, shown, []).kind;
  };

  assert.equal(resolve("children", "", "5"), "attribute");
  assert.equal(resolve("work", "hours a week", "5 hours a week"), "attribute");
  assert.throws(() => resolve("pay in JPY", "JPY", "5"), /doesn't say the unit/);
});

test("a question of the other kind is refused, and an error in the caller's own code is passed on", () => {
  const clauses = [{ coefficients: { income: "1" }, atLeast: "1", weight: 1 }];
  const scored = { kind: "scorecard", scorecard: "file", clauses, cutoff: 1, asOf: 1_800_000_000 } as const;
  const compared = {
    kind: "attribute",
    attribute: "income",
    relation: "at-least",
    value: "1",
    asOf: 1_800_000_000,
  } as const;
  const scorecard = { name: "file", description: "", fields: [attribute] };
  assert.throws(() => resolveExpected(scored, { ...compared, attribute }, []), { code: "RECEIPT_STATEMENT" });
  assert.throws(() => resolveExpected(compared, { ...scored, scorecard }, []), { code: "RECEIPT_STATEMENT" });

  const broken = Object.defineProperty({ ...compared }, "value", { get: () => assert.fail("own") });
  assert.throws(() => resolveExpected(broken, { ...compared, attribute }, []), { message: "own" });
});

test("a question without a date fits a receipt whose day is another in the reader's time zone", (t) => {
  t.mock.method(Date.prototype, "getDate", () => 14);
  const shown = { kind: "attribute", attribute, relation: "at-least", value: "5", asOf: 1_800_000_000 } as const;
  assert.ok(resolveExpected({ attribute: "income", atLeast: "5 JPY" }, shown, []).asOf < shown.asOf);
});
