import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { type AttributeDefinition, type Clause, type Statement, VALUE_LIMIT } from "@quorate/proofs/internal";
import PO from "pofile";
import { findTexts } from "../../languages/texts.ts";
import { formatDay } from "../lib/format.ts";
import { formatIntervals, formatStatement, formatStoredStatement, translateLabel } from "./statements.ts";

const asOf = Date.parse("2026-11-23T23:59:59Z") / 1000;
const pay: AttributeDefinition = { name: "pay", unit: "EUR", scale: 2, signed: false, description: "" };
const about = { kind: "attribute", attribute: pay, asOf } as const;

function assertSays(statement: Statement, words: string): void {
  assert.equal(formatStatement(statement), `${words} as of ${formatDay(asOf)}`);
}

test("says for each relation whether its bounds are included", () => {
  const value = "1234.50";
  assertSays({ ...about, relation: "at-least", value }, "pay is at least 1,234.5 EUR");
  assertSays({ ...about, relation: "at-most", value }, "pay is at most 1,234.5 EUR");
  assertSays({ ...about, relation: "less-than", value }, "pay is less than 1,234.5 EUR");
  assertSays({ ...about, relation: "greater-than", value }, "pay is greater than 1,234.5 EUR");
  assertSays({ ...about, relation: "equal", value }, "pay is exactly 1,234.5 EUR");
  assertSays({ ...about, relation: "not-equal", value }, "pay is not exactly 1,234.5 EUR");
  const range = { ...about, low: "1", high: "2" };
  assertSays({ ...range, relation: "between" }, "pay is at least 1 EUR and at most 2 EUR");
  assertSays({ ...range, relation: "outside" }, "pay is less than 1 EUR or greater than 2 EUR");
});

test("keeps every digit and the sign, and rejects a value that the proof would round", () => {
  const equal = { ...about, relation: "equal" } as const;
  assertSays({ ...equal, value: "184467440737095516.15" }, "pay is exactly 184,467,440,737,095,516.15 EUR");
  assertSays({ ...equal, attribute: { ...pay, unit: "", signed: true }, value: "-0.05" }, "pay is exactly −0.05");
  assert.throws(() => formatStatement({ ...equal, value: "1.005" }), { code: "VALUE_INVALID" });
  assert.equal(formatStoredStatement({ ...equal, value: "1.005" }), undefined);
});

test("spells out a scorecard's rules, factors and points", () => {
  const scorecard = { name: "file", description: "", fields: [pay, { ...pay, name: "constructor", unit: "" }] };
  const base = { kind: "scorecard", scorecard, asOf } as const;
  const first: Clause = { coefficients: { pay: "-0.360", constructor: "1.0" }, atLeast: "-1000", weight: 1 };
  const second: Clause = { coefficients: { pay: "1" }, atLeast: "7", weight: 1 };
  const [a, b] = ["−0.36 × pay (EUR) + constructor is at least −1,000", "pay is at least 7 EUR"];
  assertSays({ ...base, clauses: [second], cutoff: 1 }, b);
  assertSays({ ...base, clauses: [first, second], cutoff: 2 }, `${a} and ${b}`);
  assertSays({ ...base, clauses: [first, second], cutoff: 1 }, `file meets at least 1 of (${a}), (${b})`);
  assertSays(
    { ...base, clauses: [{ ...first, weight: 3 }, second], cutoff: 2 },
    `file scores at least 2 points, with 3 points if (${a}), 1 point if (${b})`,
  );
});

test("words a limit on a sum of fields", () => {
  const fields = [pay, { ...pay, name: "debt" }, { ...pay, name: "rent" }];
  const base = { kind: "scorecard", scorecard: { name: "file", description: "", fields }, cutoff: 1, asOf } as const;
  const clauses = [{ coefficients: { pay: "0.36", debt: "-1", rent: "-1" }, atLeast: "0", weight: 1 }];
  assertSays({ ...base, clauses }, "debt plus rent is at most 36% of pay");
});

test("describes the values that remain possible", () => {
  const max = VALUE_LIMIT - 1n;
  const say = (...bounds: readonly (readonly [bigint, bigint])[]): string =>
    formatIntervals(
      bounds.map(([low, high]) => ({ low, high })),
      pay,
    );
  assert.equal(say([0n, max]), "pay can be any value");
  assert.equal(say([0n, 0n]), "pay is exactly 0 EUR");
  assert.equal(say([100n, 250n]), "pay is at least 1 EUR and at most 2.5 EUR");
  assert.equal(say([0n, 99n], [101n, max]), "pay is at most 0.99 EUR, or pay is at least 1.01 EUR");
});

test("leaves a data provider's own labels alone", () => {
  for (const label of ["shoe size", "constructor", ""]) assert.equal(translateLabel(label), label);
});

test("has German for every part of a question, with the same values", () => {
  const read = (path: string): string => readFileSync(new URL(path, import.meta.url), "utf8");
  const german = new Map(PO.parse(read("../../languages/de.po")).items.map(({ msgid, msgstr }) => [msgid, msgstr[0]]));
  const listValues = (text = ""): readonly string[] => text.match(/\{#?\d+/g) ?? [];
  const texts = ["statements.ts", "../../../receipt-check/src/words.ts"].flatMap((path) => findTexts(path, read(path)));
  assert.ok(texts.length > 20);
  for (const { words } of texts) {
    assert.ok(german.get(words), words);
    assert.deepEqual(listValues(german.get(words)), listValues(words), words);
  }
});
