// One input for each rule by which a record is compared with a rules hash and with an original.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, withDataNote } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { loadProgram } from "../../load/load-program.ts";
import { describeLeftOut, describeRows } from "../../verify/verdict/describe-tables.ts";
import { tableWording } from "../../verify/wording/tables.ts";
import { identifyProgram } from "../identify/identify-program.ts";
import { addTableRules } from "../rules/hash-rules.ts";
import { findTableCoverage } from "../rules/table-rules.ts";
import { hasUnannouncedValues, listPickingFilters } from "./left-out.ts";
import { type RecordedTable, readTableRecord, type TableChoices } from "./record.ts";
import { inspectData, type JobTable, rereadOriginal } from "./reread.ts";
import type { PreparedFile } from "./write-record.ts";

const BASE = `0x${"ab".repeat(32)}` as const;
const pkg = await loadProgram({ program: "reward-root", settings: { decimals: "0" } });

function toClaim(choices: TableChoices, file = "t.csv"): RecordedTable {
  return { file, original: "0".repeat(64), choices, isConfirmed: true, rows: 2, leftOut: 0 };
}

/** The job has a second table, which comes first. Without `choices`, it has no main one. */
function cover(
  options: TableChoices,
  choices: TableChoices | undefined,
  wanted: string = addTableRules(BASE, options),
) {
  const tables = [toClaim({ sheet: "Other" }, "old.csv"), ...(choices ? [toClaim(choices)] : [])];
  const files = new Map([...pkg.files, ...tables.map(({ file }) => [file, utf8("")] as const)]);
  const program = { ...identifyProgram(pkg), args: ["previous=old.csv"] };
  const job = withDataNote({ ...pkg, files, program }, JSON.stringify({ version: 2, options, tables }));
  const coverage = findTableCoverage(job as Parameters<typeof findTableCoverage>[0], BASE, wanted);
  return coverage && (coverage.isComplete ? "all" : "some");
}

test("a hash is about the main table, or about the options if there is none", () => {
  assert.equal(cover({ sheet: "May" }, { sheet: "May" }), "all");
  assert.equal(cover({ sheet: "May" }, undefined), "all");
});

test("a hash that only ends like the job's isn't met", () => {
  const keep = (value: string): TableChoices => ({ where: { Status: { keep: [value] } } });
  assert.equal(cover(keep("Paid"), keep("Failed")), undefined);
  assert.equal(cover({}, keep("Paid"), `0x000000${addTableRules(BASE, keep("Paid")).slice(8)}`), undefined);
});

test("a job can't claim to have begun with the announced mapping, and then add to it", () => {
  const skipping = (hash: string) => ({ where: { Status: { keep: ["Paid"] } }, skipHashes: { Status: [hash] } });
  const mappings: TableChoices[] = [
    { ignore: ["Note"] },
    { unique: "Email" },
    { endsWithTotal: false },
    { ranking: { layout: "ranks", columns: ["Ada"] } },
    skipping("00"),
  ];

  for (const mapping of mappings) {
    const options = { ...mapping, sheet: "May" };
    assert.equal(cover(options, { ...options, decimal: "," }), "some");
    assert.equal(cover(options, { ...options, columns: { ballots: "Weight" } }), undefined);
  }
  assert.equal(cover(skipping("00"), skipping("11")), undefined);
});

test("announced options only count if the table was read with them", () => {
  const grid = (layout: "ranks" | "reversed"): TableChoices => ({ ranking: { layout, columns: ["Ada"] } });
  const cases: [options: TableChoices, choices: TableChoices, isMet: boolean][] = [
    [{ sheet: "May" }, { sheet: "May" }, true],
    [{ sheet: "May" }, { sheet: "June" }, false],
    [{ sheet: "May" }, {}, false],
    [{ columns: { amount: "Net" } }, { columns: { amount: "Gross" } }, false],
    [{ columns: { 1: "ranked 1" } }, grid("ranks"), true],
    [{ columns: { 1: "ranked 1" } }, grid("reversed"), false],
    [{ columns: { 1: "ranked 1" } }, {}, false],
    [{ columns: { ballots: "" } }, grid("ranks"), true],
  ];

  for (const [options, choices, isMet] of cases)
    assert.equal(
      cover(options, { ...choices, ignore: ["Note"] }),
      isMet ? "some" : undefined,
      JSON.stringify([options, choices]),
    );
});

test("a private filter that keeps no line picks rows too", () => {
  assert.equal(listPickingFilters({ privateFilters: { Name: { action: "keep", lines: [] } } }).length, 1);
});

function withFiltered(values: readonly string[]): PreparedFile {
  const filtered = values.map((value) => ({ column: "Status", value, lines: [2] }));
  return { options: {}, input: { filtered, report: { leftOut: [] } } } as unknown as PreparedFile;
}

test("a value is only announced for its own column", () => {
  const isUnannounced = (column: string) =>
    hasUnannouncedValues(withFiltered(["No"]), { where: { [column]: { keep: [], skip: ["No"] } } });
  assert.deepEqual([isUnannounced("STATUS"), isUnannounced("Finished")], [false, true]);
});

test("lists up to 200 left-out values, and no reasons if there are none", () => {
  const isCut = (length: number) => describeLeftOut(withFiltered(Array(length).fill("x")), tableWording).endsWith("…");
  assert.deepEqual([isCut(200), isCut(201)], [false, true]);
  assert.equal(describeRows(toClaim({}), tableWording), "2 in the file: 2 counted + 0 left out");
});

/** `|` stands for a line end. */
const toBytes = (text: string): Uint8Array => utf8(`${text.replaceAll("|", "\n")}\n`);

function toTable(name: string, text: string, settings = {}): JobTable {
  return { file: "t.csv", bytes: toBytes(text), program: findProgram(name) ?? assert.fail(name), settings };
}

test("only a vote count's rows may be sorted", async () => {
  const [table, original] = [toTable("stv@1.1", "1,2|Ada,Ben|Ben,Ada"), toBytes("1,2|Ben,Ada|Ada,Ben")];
  const other = { ...table, program: { ...table.program, name: "other" } };
  assert.ok(await rereadOriginal(table, original, undefined));
  assert.equal(await rereadOriginal(other, original, undefined), undefined);
});

test("the record says whether totals count, and not the job's settings", async () => {
  const text = "group,amount|A,60|B,45|Total,105";
  const table = toTable("totals", text, { "total-line": "data" });
  const columns = { group: "group", amount: "amount" };
  assert.ok(await rereadOriginal(table, toBytes(text), toClaim({ columns, hasNoTotals: true })));
  assert.equal(await rereadOriginal(table, toBytes(text), toClaim({ columns })), undefined);
});

test("a copy has commas and no column to spare, unlike a file that was sent as it is", async () => {
  for (const [text, spare] of [
    ["group;amount|A;6", []],
    ["group,amount,Note|A,6,x", ["Note"]],
  ] as const) {
    assert.deepEqual((await inspectData(toTable("totals", text), undefined))?.ignore, spare);
    assert.equal(await inspectData(toTable("totals", text), {}), undefined);
  }
});

test("data is read by the headings of its own program", async () => {
  const sums = toTable("totals", "currency,amount|EUR,6");
  const other = {
    ...sums.program,
    name: "other",
    columns: sums.program.columns.filter(({ name }) => name === "amount"),
  };
  assert.deepEqual((await inspectData({ ...sums, program: other }, undefined))?.ignore, ["currency"]);

  const ballots = toTable("stv@1.1", "1,2,3,4|Ada,Ben,Cy,Dev");
  const columns = ballots.program.columns.map((column) => (column.seriesUpTo ? { ...column, seriesUpTo: 3 } : column));
  assert.deepEqual((await inspectData({ ...ballots, program: { ...ballots.program, columns } }, undefined))?.ignore, [
    "4",
  ]);
});

test("a fault in the checker isn't blamed on the data", async () => {
  const table = toTable("totals", "group,amount|A,6");
  await assert.rejects(
    inspectData({ ...table, program: { ...table.program, columns: undefined as never } }, {}),
    TypeError,
  );
});

test("an original that raises a question isn't the job's", async () => {
  const table = toTable("totals", "group,amount|A,1250");
  assert.equal(await rereadOriginal(table, toBytes("group\tamount|A\t1.250"), undefined), undefined);
});

test("a job's record has each of its tables", async () => {
  const list = `account,amount,Note\n0x${"1".repeat(40)},5,a\n`;
  const files = { "may.csv": list, "april.csv": list };
  const loaded = await loadProgram({
    program: "reward-root",
    files,
    settings: { decimals: "0", previous: "april.csv" },
  });

  assert.deepEqual(
    readTableRecord(loaded)?.tables.map(({ file }) => file),
    Object.keys(files),
  );
});
