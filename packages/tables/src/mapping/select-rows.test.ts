// Through `prepareTable`, which has to apply every filter of a mapping, and report each.
import assert from "node:assert/strict";
import { test } from "node:test";
import { fromUtf8, utf8 } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import { expectTable, prepareTable } from "../prepare-table.ts";
import type { PrepareOptions } from "../prepare-types.ts";
import { readCells } from "../read-table.ts";
import type { TableMapping } from "./types.ts";

const program = findProgram("totals") ?? assert.fail();
const SALES = "Shop,Net,Status,Email\nA,5,Paid,ada\nB,7,Failed,ada\nC,11,Paid,bo\nD,17,Paid,cy\n";
const Status = { keep: ["Paid"], skip: ["Failed"], public: true };
const MAPPING: TableMapping = {
  version: 1,
  columns: { group: "Shop", amount: "Net" },
  where: { Status },
  ignore: ["Email"],
};

const read = (text: string) => readCells(utf8(text), { expected: expectTable(program) });
const prepare = async (options: PrepareOptions, text = SALES) =>
  prepareTable(await read(text), program, options).input ?? assert.fail();

test("applies public and private filters in any spelling, and lists the private ones by the file's lines", async () => {
  const where = { STATUS: Status, EMAIL: { keep: ["ada", "bo"], public: false } };
  const { bytes, report, privateFilters } = await prepare({ mapping: { ...MAPPING, where, ignore: [] } });

  assert.equal(fromUtf8(bytes), "group,amount\nA,5\nC,11\n");
  assert.deepEqual(privateFilters, { EMAIL: { action: "skip", lines: [5] } });
  assert.deepEqual(
    [report.rows, report.leftOut],
    [2, [3, 5].map((line) => ({ line, why: LEFT_OUT_REASONS.filtered }))],
  );
});

test("a private filter names a line that another filter leaves out", async () => {
  const where = { Status, Shop: { keep: ["A", "C", "D"], public: false } };
  const { privateFilters } = await prepare({ mapping: { ...MAPPING, where } });
  assert.deepEqual(privateFilters, { Shop: { action: "skip", lines: [3] } });
});

test("only the rows that count have to be unique", async () => {
  const mapping = { ...MAPPING, unique: "EMAIL", ignore: [] };

  assert.equal((await prepare({ mapping })).report.rows, 3);
  await assert.rejects(prepare({ mapping }, SALES.replace("cy", "ada")), /lines 2 and 5 have the same "Email"/);
});

for (const [what, text, changes, message] of [
  [
    "a new and a missing column",
    SALES.replace("Email", "Void"),
    {},
    /"Void" is new, and the column "Email" is missing/,
  ],
  ["a new value", SALES.replace("Failed", "Disputed"), {}, /line 3 has the new value "Disputed"/],
  ["no row that counts", SALES.replaceAll("Paid", "Failed"), {}, /no row passes the filter on "Status"/],
  ["a used column that is ignored", SALES, { ignore: ["Email", "Net"] }, /both uses and ignores "Net"/],
  ["two filters on one column", SALES, { where: { Status, status: { keep: ["Failed"] } } }, /two filters on "Status"/],
] as const) {
  test(`a mapping stops at ${what}`, async () => {
    await assert.rejects(prepare({ mapping: { ...MAPPING, ...changes } }, text), { code: "TABLE_UNREADABLE", message });
  });
}

test("a cell without a reliable value isn't filtered out in silence", async () => {
  const cells = await read(SALES);
  const flaws = [{ column: 2, why: "its formula has no result" }];
  const rows = cells.rows.map((row) => (row.line === 3 ? { ...row, flaws } : row));

  assert.throws(() => prepareTable({ ...cells, rows }, program, { mapping: MAPPING }), /formula has no result/);
});

test("a typed filter needs its column, and each of its values", async () => {
  const columns = MAPPING.columns;
  const { mapping } = await prepare({ columns, where: { Status: ["paid"] } });
  assert.deepEqual(mapping.where, { Status: { keep: ["paid"], skip: ["Failed"] } });

  const code = "USAGE_PROGRAM";
  await assert.rejects(prepare({ columns, where: { State: ["Paid"] } }), { code, message: /no column "State"/ });
  await assert.rejects(prepare({ columns, where: { Status: ["Paid", "Pnding"] } }), { code, message: /"Pnding"/ });
});
