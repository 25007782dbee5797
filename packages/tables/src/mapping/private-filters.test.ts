import assert from "node:assert/strict";
import { test } from "node:test";
import { buildCells } from "../testing/cells.ts";
import { isPrivateColumn, listPrivateFilters, restoreFilter } from "./private-filters.ts";
import { filterRows } from "./row-filter.ts";
import type { RowFilter, RowFilters, TableMapping } from "./types.ts";

const toMapping = (where: RowFilters, unique?: string): TableMapping => ({
  version: 1,
  columns: {},
  ignore: [],
  where,
  unique,
});

/** Each value as often as it says. */
const repeat = (counts: Record<string, number>): string[] =>
  Object.entries(counts).flatMap(([value, count]) => Array<string>(count).fill(value));
const spread = (values: number, rows: number): string[] =>
  repeat(Object.fromEntries(Array.from({ length: values }, (_, n) => [`v${n}`, rows])));

const STATUSES = repeat({ Paid: 4, Failed: 2 });

test("a mapping's word on privacy overrides the guess", () => {
  const isPrivate = (column: string, isPublic: boolean) =>
    isPrivateColumn(
      buildCells(column, ...STATUSES),
      toMapping({ [column]: { keep: ["Paid"], public: isPublic } }),
      column,
    );

  assert.deepEqual([isPrivate("Status", false), isPrivate("Email", true)], [true, false]);
});

type Case = {
  readonly cells?: string[];
  readonly filter?: RowFilter;
  readonly heading?: string;
  readonly unique?: string;
};

for (const [what, isPrivate, { cells = STATUSES, filter, heading = "Q7", unique }] of [
  ["a status", false, {}],
  ["a status beside a unique column", false, { unique: "Email" }],
  ["the unique column", true, { unique: "Q7" }],
  ["a column that is headed like people", true, { heading: "Voter" }],
  ["three kept values", false, { filter: { keep: ["a", "b", "c", "C"] } }],
  ["four kept values", true, { filter: { keep: ["a", "b", "c", "d"] } }],
  ["a single row among empty ones", true, { cells: ["Paid", "", "", ""] }],
  ["two values in three rows", false, { cells: repeat({ Paid: 2, Failed: 1 }) }],
  ["three values in four rows", true, { cells: repeat({ Paid: 2, Failed: 1, Open: 1 }) }],
  ["a value with 40% of the rows", false, { cells: repeat({ Paid: 4, Failed: 3, Open: 3 }) }],
  ["even values with nine rows each", true, { cells: spread(3, 9) }],
  ["12 even values with ten rows each", false, { cells: spread(12, 10) }],
  ["13 even values with ten rows each", true, { cells: spread(13, 10) }],
  ["values of which half are full names", false, { cells: repeat({ Paid: 4, "Ada Berg": 2 }) }],
  ["full names, or nothing", true, { cells: repeat({ "Ada Berg": 4 }), filter: { keep: [""] } }],
  ["phrases that start like full names", false, { cells: repeat({ "Paid by Card": 4 }) }],
  ["a kept email address", true, { filter: { keep: ["ada@club.example"] } }],
  ["a skipped ID", true, { filter: { keep: ["Paid"], skip: ["A-12345"] } }],
  ["months", false, { cells: repeat({ "2026-05": 4, "2026-06": 2 }) }],
] satisfies [string, boolean, Case][] as [string, boolean, Case][]) {
  test(`a filter on ${what} is guessed to be ${isPrivate ? "private" : "public"}`, () => {
    const mapping = toMapping(filter ? { [heading]: filter } : {}, unique);
    assert.equal(isPrivateColumn(buildCells(heading, ...cells), mapping, heading), isPrivate);
  });
}

const VOTERS = buildCells("Status,Name,Shop", "Paid,Ada,N", "Paid,Bo,N", "Paid,Cy,S", "Failed,Dev,S", "Paid,Ada,S");

for (const [keep, expected] of [
  [["Ada"], { action: "keep", lines: [6] }],
  [["Ada", "Bo"], { action: "skip", lines: [4, 5] }],
  [["Ada", "Bo", "Dev"], { action: "skip", lines: [4] }],
  [["Eve"], { action: "keep", lines: [] }],
] as const) {
  test(`a private filter that keeps ${keep} becomes the fewest lines, which give the same rows`, () => {
    const where = { Name: { keep, public: false } };
    assert.deepEqual(listPrivateFilters(VOTERS, toMapping(where)), { Name: expected });

    const restored = { Name: restoreFilter(VOTERS, "NAME", expected) };
    assert.deepEqual(filterRows(VOTERS, restored).rows, filterRows(VOTERS, where).rows);
  });
}

test("lists each private filter and no public one, under the mapping's own spelling", () => {
  const where = {
    NAME: { keep: ["Bo"], public: true },
    status: { keep: ["Paid"], public: false },
    SHOP: { keep: ["S"] },
  };

  assert.deepEqual(listPrivateFilters(VOTERS, toMapping(where, "shop")), {
    status: { action: "skip", lines: [5] },
    SHOP: { action: "skip", lines: [3] },
  });
});
