import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, readDataNote } from "@quorate/core/internal";
import type { TableMapping } from "@quorate/tables/internal";
import { loadProgram } from "./load-program.ts";
import type { TableOptions } from "./types.ts";

const DUES = "group,amount,Status,Member\nA,60,Paid,Yes\nB,45,Paid,Yes\nB,8,Void,No\n";
const paid = { keep: ["Paid"], skip: ["Void"] };

function map({ where = {}, ...rest }: Partial<TableMapping>): TableOptions {
  const ignore = ["Status", "Member"].filter((name) => !(name in where));
  return { mapping: { version: 1, columns: { group: "group", amount: "amount" }, where, ignore, ...rest } };
}

const cases: Record<string, [TableOptions, text: string | undefined, RegExp]> = {
  "a public filter": [map({ where: { Member: { keep: ["Yes"], skip: ["No"], public: true } } }), DUES, /^$/],
  "one without skip": [map({ where: { Member: { keep: ["Yes"], public: true } } }), DUES, /be amber.*"skip"/],
  "a private filter that keeps all": [map({ where: { Member: { keep: ["Yes", "No"], public: false } } }), DUES, /^$/],
  "a private filter": [
    map({ where: { Status: { ...paid, public: false } } }),
    DUES,
    /is private .* be amber.*"public": true/,
  ],
  "the option where": [{ where: { Status: "Paid", Member: "Yes" } }, DUES, /"Status" is private .* be amber/],
  "rules with a public filter": [map({ where: { Status: { ...paid, public: true } } }), undefined, /^$/],
  "rules with a private one": [map({ where: { Status: { ...paid, public: false } } }), undefined, /doesn't cover it/],
  "rules with where": [{ where: { Status: "Paid" } }, undefined, /doesn't cover it.*"public": true/],
  "a stated total": [map({ endsWithTotal: true }), `${DUES}Total,113,,\n`, /^$/],
  "one that may be a row": [map({ endsWithTotal: true }), `${DUES}C,113,Paid,Yes\n`, /line 5 .* isn't a row/],
  "a total": [map({}), `${DUES}Total,113,,\n`, /line 5 .* be amber.*"endsWithTotal": true/],
  "a wrong total": [map({ endsWithTotal: true }), `${DUES}Grand total,9,,\n`, /isn't the sum.* be amber/],
  "a remark": [map({}), `${DUES}Source: the till,,,\n`, /be amber.*delete them/],
};

for (const [what, [table, text, expected]] of Object.entries(cases)) {
  test(`what a user hears before payment about ${what}`, async () => {
    const { notes = [] } = await loadProgram({ program: "totals", table, files: text ? { "t.csv": text } : {} });
    assert.match(notes.join(), expected);
  });
}

const drawWith = (where: TableMapping["where"]) =>
  loadProgram({
    program: "draw",
    settings: { seed: "ab".repeat(32), from: "dice" },
    files: { "t.csv": "name,Member\nAda,yes\nBen,yes\n" },
    table: { mapping: { version: 1, columns: { name: "name" }, where, ignore: [] } },
  });

test("a private filter's column stays home, even if the program would get the whole file", async () => {
  const { files } = await drawWith({ Member: { keep: ["yes"], public: false } });
  assert.equal(fromUtf8(files.get("t.csv") as Uint8Array), "name\nAda\nBen\n");
});

test("a mapping whose filter doesn't say whether it's public stops with the line to add, even without data", async () => {
  for (const files of [{ "t.csv": DUES }, {}]) {
    const loading = loadProgram({ program: "totals", table: map({ where: { Status: paid } }), files });
    await assert.rejects(loading, { code: "USAGE_PROGRAM", message: /"Status" doesn't say.*add "public": true/ });
  }
});

test("a filter from where sends none of its values", async () => {
  const files = { "t.csv": "group,amount,Tag\nA,1,jsmith\nA,2,jsmith\nB,3,other\n" };
  const pkg = await loadProgram({ program: "totals", table: { where: { Tag: "jsmith" } }, files });

  assert.doesNotMatch(readDataNote(pkg) ?? assert.fail(), /jsmith|skipHashes/);
});
