// What a job says about its tables, and what it keeps to itself.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8, withDataNote } from "@quorate/core/internal";
import { LEFT_OUT_REASONS, type PrepareOptions, type TableMapping } from "@quorate/tables/internal";
import { sha256 } from "viem";
import { scriptPackage } from "../../testing/script-package.ts";
import {
  getFormatOptions,
  hashSkipped,
  hasOriginalHash,
  NO_ORIGINAL,
  normalizeChoices,
  parseTableMapping,
  type RecordedTable,
  readTableRecord,
  serializeRecord,
} from "./record.ts";
import { encodeTableRecord, type PreparedFile, recordTable, toChoices, withoutTotalLine } from "./write-record.ts";

const PLAIN: TableMapping = { version: 1, columns: { name: "Name" }, ignore: [] };
const original = utf8("Name\nAda\n");
const toJson = (value: unknown): unknown => JSON.parse(JSON.stringify(value));
const withNote = (note: string | undefined): Package =>
  withDataNote({ ...scriptPackage(""), files: new Map([["t.csv", original]]) }, note);

/** A file that is sent as it is, unless `input` says otherwise. */
function prepare(input: object = {}, options: PrepareOptions = {}): PreparedFile {
  const plain = { mapping: PLAIN, report: { rows: 1, leftOut: [] }, questions: [], isCopy: false, isReadable: true };
  return { file: "t.csv", original, options, input: { ...plain, ...input } as unknown as PreparedFile["input"] };
}

test("a table that is sent as it is has its hash, and nothing to explain", () => {
  assert.deepEqual(toJson(recordTable(prepare())), {
    file: "t.csv",
    original: sha256(original).slice(2),
    choices: { columns: PLAIN.columns, ignore: [] },
    isConfirmed: true,
    rows: 1,
    leftOut: 0,
  });
});

test("a copy has no hash of its original, and says what was guessed or not applied", () => {
  const file = prepare({ isCopy: true, questions: [{ kind: "direction" }], stale: ["dates"] });
  assert.partialDeepStrictEqual(recordTable({ ...file, hasOtherEncoding: true }), {
    original: NO_ORIGINAL,
    isConfirmed: false,
    stale: ["encoding", "dates"],
  });
});

test("a count's reasons don't follow the order of its rows", () => {
  const { voided, replaced } = LEFT_OUT_REASONS;
  const report = { rows: 1, leftOut: [voided, replaced, voided].map((why, line) => ({ why, line })) };
  const write = (ballots?: object) => JSON.stringify(recordTable(prepare({ report, ballots })).reasons);

  assert.deepEqual([write({}), write()], ['{"replaced":1,"voided":2}', '{"voided":2,"replaced":1}']);
});

test("a private filter's values, and their hashes, are nowhere in a job's record", () => {
  const Status = { keep: ["Paid", "Due"], skip: ["Test"], public: true };
  const secret = { keep: ["zqx"], skip: ["zqy"] };
  const mapping = { ...PLAIN, where: { Status, Stated: { ...secret, public: false }, Unstated: secret } };
  const lines = { action: "keep", lines: [2] };
  const privateFilters = { Stated: lines, Unstated: lines };

  const note = encodeTableRecord({ mapping }, [prepare({ mapping, privateFilters })]) ?? "";
  assert.doesNotMatch(note, new RegExp(["zq", ...["zqx", "zqy"].map(hashSkipped)].join("|")));

  const { options, tables } = readTableRecord(withNote(note)) ?? assert.fail();
  assert.deepEqual(options, {
    columns: PLAIN.columns,
    where: { Status: { keep: ["Due", "Paid"] } },
    skipHashes: { Status: [hashSkipped("Test")] },
    ignore: ["Stated", "Unstated"],
  });
  assert.deepEqual(tables[0]?.choices, { ...options, privateFilters });
});

test("a typed filter that the screen has changed isn't repeated in the record", () => {
  const mapping = { ...PLAIN, where: { Status: { keep: ["Paid"], public: true } } };
  assert.doesNotMatch(encodeTableRecord({ where: { Status: ["zqx"] } }, [prepare({ mapping })]) ?? "zqx", /zqx/);
});

test("the column of a private filter isn't called ignored if it's read", () => {
  const names = ["first", "last", "Ada", "ID", "At", "Other"];
  const where = Object.fromEntries(names.map((name) => [name, { keep: [], public: false }]));
  const ranking = { layout: "ranks", columns: ["Ada"] } as const;
  const mapping = { ...PLAIN, columns: { name: "First+Last" }, ranking, unique: "id", time: "At", where };

  const choices = toChoices({ mapping }, []);
  assert.deepEqual([choices.ignore, choices.where], [["Other"], undefined]);
});

test("a job has a record unless every table is read as it is", () => {
  const plain = prepare();
  assert.equal(encodeTableRecord({}, [plain, plain]), undefined);

  for (const [options, file] of [
    [{ sheet: "May" }, plain],
    [{ settings: { "total-line": " Data" } }, plain],
    [{}, prepare({ isReadable: false })],
    [{}, prepare({}, { skipLines: [3] })],
    [{}, prepare({ privateFilters: { Name: { action: "skip", lines: [] } } })],
  ] as const)
    assert.equal(typeof encodeTableRecord(options, [plain, file]), "string", JSON.stringify(options));
});

test("a line is only dropped from the answers once the mapping says that it's the total", () => {
  const drop = (endsWithTotal: boolean, skipLines: number[]) =>
    withoutTotalLine({ mapping: { ...PLAIN, endsWithTotal }, skipLines }, 9).skipLines;
  assert.deepEqual([drop(true, [3, 9]), drop(true, [9]), drop(false, [9])], [[3], undefined, [9]]);
});

test("a mapping's mistakes are named", () => {
  assert.throws(() => parseTableMapping({ ...PLAIN, unique: 1 }), { code: "USAGE_FILE", message: /it: unique: / });
  assert.throws(() => parseTableMapping({ ...PLAIN, were: {} }), { code: "USAGE_FILE", message: /it: mapping: / });
});

test("an option overrides the mapping's", () => {
  const mapping = { ...PLAIN, sheet: "May", header: 2 };
  assert.deepEqual(getFormatOptions({ mapping, sheet: "June" }), { sheet: "June", header: 2 });
});

test("a column with its role's name goes without saying, unless something else mentions it", () => {
  const columns = { group: "Group", amount: "Net" };
  assert.deepEqual(normalizeChoices({ columns }).columns, { amount: "Net" });

  for (const other of [{ unique: "Group" }, { time: "Group" }, { where: { Group: { keep: [] } } }])
    assert.deepEqual(normalizeChoices({ columns, ...other }).columns, columns);
});

test("the choices that a hash covers have every item of every list, in any order", () => {
  const [listed, sorted] = [
    ["b", "c", "a", "b"],
    ["a", "b", "c"],
  ];
  const where = { A: { keep: listed }, B: { keep: listed } };
  const ranking = { layout: "ranks", columns: listed } as const;

  assert.deepEqual(normalizeChoices({ ranking, where, ignore: listed, keepLines: [4, 2, 3], skipLines: [7, 5, 6] }), {
    ranking: { ...ranking, columns: sorted },
    where: { A: sorted, B: sorted },
    ignore: sorted,
    keepLines: ["2", "3", "4"],
    skipLines: ["5", "6", "7"],
  });
});

const TABLE: RecordedTable = {
  file: "t.csv",
  original: NO_ORIGINAL,
  choices: {},
  isConfirmed: true,
  rows: 1,
  leftOut: 0,
};

for (const [what, changes, versions] of [
  ["what version 1 has", {}, "1"],
  ["reasons", { reasons: { total: 1 } }, "2 1"],
  ["a private filter", { choices: { privateFilters: { A: { action: "keep", lines: [] } } } }, "2"],
  ["a stale answer", { stale: ["dates"] }, "2"],
  ["a stated end", { choices: { endsWithTotal: true } }, "2 3 1"],
  ["a stated end and a stale answer", { choices: { endsWithTotal: true }, stale: ["dates"] }, "2 3 3"],
] as const) {
  test(`a record with ${what} has a line for each release that can read it`, () => {
    const note = serializeRecord({ options: {}, tables: [{ ...TABLE, ...changes }] });

    assert.equal(note.match(/(?<="version":)\d/g)?.join(" "), versions);
    assert.partialDeepStrictEqual(readTableRecord(withNote(note))?.tables, [{ ...TABLE, ...changes }]);
  });
}

test("finds the hash of an original that a job doesn't include", () => {
  const hasHash = (changes: Partial<RecordedTable>) =>
    hasOriginalHash(withNote(serializeRecord({ options: {}, tables: [TABLE, { ...TABLE, ...changes }] })));

  assert.deepEqual([{}, { original: sha256(original).slice(2) }, { original: "1".repeat(64) }].map(hasHash), [
    false,
    false,
    true,
  ]);
});

test("only a record with a ballot's rules needs version 4, and none has a confirmed text", () => {
  const write = (changes: Partial<TableMapping>): string | undefined => {
    const mapping = parseTableMapping({ ...PLAIN, unique: "ID", ...changes });
    return encodeTableRecord({ mapping }, [prepare({ mapping })]);
  };
  assert.equal(write({ confirmed: ["Mickey"], spellings: {}, exemptIds: [] }), write({}));

  const note = write({ spellings: { Ada: ["b", "a"] }, exemptIds: ["none"] });
  assert.match(note ?? "", /^\{"version":4,/);
  assert.partialDeepStrictEqual(readTableRecord(withNote(note))?.tables, [
    { choices: { spellings: { Ada: ["a", "b"] }, exemptIds: ["none"] } },
  ]);
});
