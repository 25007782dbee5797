import assert from "node:assert/strict";
import { test } from "node:test";
import type { TableMapping } from "@quorate/tables/internal";
import { DRAW } from "../testing/locked-draw.ts";
import { COUNT } from "../testing/opened-link.ts";
import { findMappingProblem } from "./mapping-problem.ts";

const count = { program: COUNT, settings: { candidates: "Ada Müller; Bo; Cy", seats: "1" } };
const withdrawn = { ...count, settings: { ...count.settings, withdrawn: "Cy" } };
const draw = { program: DRAW, settings: {} };

const grid = (...columns: string[]) => ({ ranking: { layout: "ranks", columns } }) as const;
const where = { Paid: { keep: ["yes"], public: false } };

const cases: Record<string, [typeof count | typeof draw, Partial<TableMapping>, RegExp?]> = {
  "a form's grid": [count, { ...grid("Q [Ada Müller]", "Q [Bo]", "Q [Cy]"), unique: "Email", time: "Time", where }],
  "a grid of bare names": [count, grid("Ada Müller", "Bo", "Cy")],
  "ranks with weights": [count, { columns: { 1: "1", 2: "2", ballots: "Share; in %" }, ignore: ["Why, if so?"] }],
  "a column of lists": [count, { ranking: { layout: "list", columns: ["Order"] } }],
  "a grid with another spelling": [count, grid("Q [Ada Mueller]", "Q [Bo]", "Q [Cy]"), /"Ada Mueller", who isn't/],
  "a grid without a candidate": [count, grid("Q [Ada Müller]", "Q [Bo]"), /no column for the candidate "Cy"/],
  "a grid without one who withdrew": [withdrawn, grid("Q [Ada Müller]", "Q [Bo]")],
  "a time without a voter": [count, { columns: { 1: "First" }, time: "Time" }, /identifies voters/],
  "a total, which a count never has": [count, { columns: { 1: "First" }, endsWithTotal: true }, /ends in a total/],
  "no first choice": [count, { columns: { 2: "Second" } }, /no column for "1"/],
  "a draw's joined names": [draw, { columns: { name: "First+Last" }, where }],
  "a draw without names": [draw, { columns: { tickets: "Tickets" } }, /no column for "name"/],
  "a draw with a count's role": [draw, { columns: { name: "Name", ballots: "Share" } }, /"ballots", which/],
  "a column that is used and ignored": [draw, { columns: { name: "Name" }, ignore: ["Name"] }, /uses and ignores/],
};

for (const [what, [rules, given, expected]] of Object.entries(cases)) {
  test(`a mapping with ${what} ${expected ? "can't" : "can"} be announced`, async () => {
    const problem = await findMappingProblem({ ...rules, mapping: { version: 1, columns: {}, ignore: [], ...given } });
    assert.match(problem ?? "", expected ?? /^$/);
  });
}

test("only a count can't announce lines", async () => {
  assert.match((await findMappingProblem({ ...count, skipLines: [2] })) ?? "", /can't keep or skip lines/);
  assert.equal(await findMappingProblem({ ...draw, skipLines: [2] }), undefined);
});
