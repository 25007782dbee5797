import assert from "node:assert/strict";
import { test } from "node:test";
import type { Cells } from "../read-table.ts";
import { buildCells } from "../testing/cells.ts";
import { groupByReason, listFilteredRows } from "./left-out-rows.ts";
import { createRowFilter, filterRows, listCells, requireUnique, toRowFilter } from "./row-filter.ts";
import type { RowFilters } from "./types.ts";

const listKept = (table: Cells, where: RowFilters) => filterRows(table, where).rows.map(({ line }) => line);

test("a value is new only to a filter that lists what it skips", () => {
  const values = [" PAID", "fai\u200bled", "Disputed", undefined];
  const judgeAll = (skip?: string[]) => values.map(createRowFilter({ keep: ["Paid"], skip }));

  assert.deepEqual(judgeAll(), ["keep", "skip", "skip", "skip"]);
  assert.deepEqual(judgeAll(["Failed", "Paid"]), ["keep", "skip", "new", "new"]);
});

test("a filter that is made from a column skips each of its other values", () => {
  assert.deepEqual(toRowFilter(["paid"], ["Paid", "Failed", "", "Failed"]), { keep: ["paid"], skip: ["Failed", ""] });
});

test("a row counts only if it passes every filter", () => {
  const table = buildCells("Status,Shop", "Paid,North", "Paid,South", "Failed,North", "Paid,North");
  assert.deepEqual(listKept(table, { Status: { keep: ["Paid"] }, Shop: { keep: ["North"] } }), [2, 5]);
});

test("a new value stops the table, even in a row that another filter leaves out", () => {
  const table = buildCells("Status,Shop", "Paid,North", "Failed, East");
  const where = { Status: { keep: ["Paid"] }, Shop: { keep: ["North"], skip: ["South"] } };
  assert.throws(() => filterRows(table, where), /line 3 has the new value "East" in the column "Shop"/);
});

test("a filter ignores case and invisible characters", () => {
  const table = buildCells("Status", "paid", "Pa\u200bid", "Disputed");

  assert.deepEqual(listKept(table, { Status: { keep: ["Paid"] } }), [2, 3]);
});

test("a short row has empty cells", () => {
  assert.deepEqual(listCells(buildCells("Shop,Status", "North, Paid ", "South"), "Status"), ["Paid", ""]);
});

test("a unique column has no value twice, in any spelling", () => {
  const table = buildCells("Shop,Email", "North,ada", "North,bo", "South,ADA ");

  requireUnique({ ...table, rows: table.rows.slice(0, 2) }, "Email");
  assert.throws(() => requireUnique(table, "Email"), /lines 2 and 4 have the same "Email"/);
});

test("values that only differ invisibly aren't unique", () => {
  const table = buildCells("Email", "ada", "a\u200bda");

  assert.throws(() => requireUnique(table, "Email"), /have the same/);
});

test("a row that is left out is listed once, under the first filter that it fails", () => {
  const table = buildCells("Status,Shop", "Paid,North", "Failed,South", "Paid, South", "Paid,South", "Paid");
  const listed = listFilteredRows(table, { Status: { keep: ["Paid"] }, Shop: { keep: ["North"], skip: ["South"] } });

  assert.deepEqual(
    listed.map(({ column, value, lines }) => [column, value, lines]),
    [
      ["Shop", "South", [4, 5]],
      ["Status", "Failed", [3]],
      ["Shop", "", [6]],
    ],
  );
});

test("groups lines by their reason", () => {
  assert.deepEqual(groupByReason(["a", "b", "a"].map((why, line) => ({ why, line }))), [
    { why: "a", lines: [0, 2] },
    { why: "b", lines: [1] },
  ]);
});
