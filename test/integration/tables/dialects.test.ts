// Holds the host's table reader against what each published program reads, in files that are saved in many ways.
import assert from "node:assert/strict";
import { test } from "node:test";
import { equalBytes, fromUtf8, utf8 } from "@quorate/core/internal";
import { findProgram, type Program, programs } from "@quorate/programs";
import { expectTable, prepareTable, readCells } from "@quorate/tables/internal";
import { type Random, seededRandom } from "@quorate/testkit";
import { inspectData } from "../../../packages/sdk/src/programs/tables/reread.ts";
import { unlessRefused } from "../../../packages/sdk/src/programs/tables/unless-refused.ts";
import { examplePackage } from "../../../packages/sdk/src/testing/example-package.ts";
import { getRows, getSettings, joinRows, type Rows, run, SEED } from "./samples.ts";

const FILES_PER_PROGRAM = 30;

/** Saves a table as a spreadsheet might. */
function save(rows: Rows, random: Random): string {
  const mark = random.pick([",", ",", ";", "\t"]);
  const end = random.pick(["\n", "\r\n", "\r"]);
  const quote = random.pick([(cell: string) => cell, (cell: string) => `"${cell}"`]);
  const spell = random.pick([(name: string) => name, (name: string) => ` ${name.toUpperCase()} `]);

  const [heading = [], ...body] = rows;
  const lines = [heading.map(spell), ...body].map((cells) => cells.map(quote));
  const above = random.pick(["", "", end, `sep=${mark}${end}`, `${mark}${end}`]);
  return random.pick(["", "\ufeff"]) + above + joinRows(lines, mark, end) + random.pick(["", end]);
}

/** Ways to write a cell that two readers may disagree about. */
const SPELLINGS: readonly ((cell: string) => string)[] = [
  (cell) => ` "${cell}" `,
  (cell) => `\t"${cell}"`,
  (cell) => `\u00a0"${cell}"`,
  (cell) => `${cell}"`,
  (cell) => `"${cell}"""`,
  (cell) => `"${cell.replace(/./, "$&\n")}"`,
  (cell) => `"${cell},;"`,
  (cell) => cell.replace(/./, "$& "),
  (cell) => cell.replace(/./, "$&\u200b"),
  (cell) => cell.replace(/./g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 0xfee0)),
  // In NFC, the Greek question mark is a semicolon.
  (cell) => `${cell}\u037e`,
  (cell) => `${cell}|x`,
  () => "",
];

/** Saves a table with up to three oddities. */
function saveOddly(table: Rows, random: Random): string {
  const mark = random.pick([",", ",", ";", "\t", "|"]);
  const [heading = []] = table;
  const respell = (cells: readonly string[] = []): readonly string[] => {
    const place = random.integer(0, cells.length - 1);
    return cells.with(place, random.pick(SPELLINGS)(cells[place] ?? ""));
  };
  const otherLines = [
    [`sep=${random.pick([",", ";", "\t", "|"])}`],
    [`"SEP=${random.pick([",", ";"])}" `],
    ["sep=", ...heading.toReversed()],
    ["sep=", ...heading.slice(0, -1)],
    [random.pick(["", " ", ",", ";;", '"";""', "\u200b", "\ufeff", "Spring 2027"])],
    heading,
    heading.toReversed(),
  ];

  const oddities: readonly ((rows: Rows, at: number) => Rows)[] = [
    (rows) => [random.pick(otherLines), ...rows],
    (rows, at) => rows.toSpliced(at, 0, random.pick(otherLines)),
    (rows) => rows.with(0, respell(rows[0])),
    (rows, at) => rows.with(at, respell(rows[at])),
    (rows) => rows.map((cells) => (cells.length > 1 ? cells.slice(0, -1) : cells)),
    (rows) => rows.map((cells) => cells.toReversed()),
    (rows) => rows.map((cells, at) => [...cells, at === 0 ? random.pick([...heading, "", "Note"]) : "x"]),
  ];

  let rows = table;
  for (let left = random.integer(1, 3); left > 0; left -= 1)
    rows = random.pick(oddities)(rows, random.integer(1, rows.length - 1));
  return random.pick(["", "", "\ufeff"]) + joinRows(rows, mark, random.pick(["\n", "\r\n", "\r"]));
}

/**
 * Reads a file as the loader does, and as a check does.
 *
 * @returns For each that accepts it, what it read, written as a plain table, and whether the file passes as it is.
 */
async function readOnHost(program: Program, text: string) {
  const [bytes, settings] = [utf8(text), getSettings(program)];
  const checked = await inspectData({ file: "table.csv", bytes, program, settings }, undefined);

  const readings = [undefined, ...(checked ? [checked] : [])].map((mapping) =>
    unlessRefused(async () => {
      const cells = await readCells(bytes, { expected: expectTable(program, settings) });
      const prepare = (alwaysCopy: boolean) => prepareTable(cells, program, { settings, mapping, alwaysCopy }).input;
      const [sent, copy] = [prepare(false), prepare(true)];
      return sent && copy && { copy: fromUtf8(copy.bytes), isAsItIs: equalBytes(sent.bytes, bytes) };
    }),
  );
  return (await Promise.all(readings)).filter((reading) => reading !== undefined);
}

/** A program's result. A draw's winners depend on the file's hash, so there it's everybody with their tickets. */
async function observe(program: Program, text: string): Promise<string | undefined> {
  const runWith = async (changes = {}) =>
    await run(await examplePackage(program, { text, options: { ...getSettings(program), ...changes } }));
  if (program.name !== "draw") return await runWith();

  const first = await runWith({ seats: "1" });
  const all = first && (await runWith({ seats: String(JSON.parse(first).names) }));
  const winners: readonly { name: string; tickets?: number }[] | undefined = all && JSON.parse(all).winners;
  return winners && JSON.stringify(winners.map(({ name, tickets }) => [name, tickets]).sort());
}

/** @returns Whether there was anything to compare. */
async function assertReadAlike(program: Program, text: string): Promise<boolean> {
  const accepted = (await readOnHost(program, text)).filter(({ isAsItIs }) => isAsItIs);
  const result = accepted.length === 0 ? undefined : await observe(program, text);
  if (result === undefined) return false;

  for (const { copy } of accepted) assert.equal(result, await observe(program, copy), JSON.stringify({ text, copy }));
  return true;
}

for (const [index, program] of programs.entries()) {
  const title = `${program.name}@${program.version}`;
  const rows = getRows(program);

  test(`${title} reads a file that passes as it is like the host does (seed ${SEED})`, async () => {
    const random = seededRandom(SEED + index);
    for (let left = FILES_PER_PROGRAM; left > 0; left -= 1) await assertReadAlike(program, saveOddly(rows, random));
  });

  test(`${title} gives one result, however a spreadsheet saved its table (seed ${SEED})`, async () => {
    const random = seededRandom(SEED + index);
    const expected = (await observe(program, joinRows(rows))) ?? assert.fail("The program refuses its sample.");

    for (let left = FILES_PER_PROGRAM / 6; left > 0; left -= 1) {
      const text = save(rows, random);
      const [{ copy, isAsItIs } = assert.fail(JSON.stringify(text))] = await readOnHost(program, text);
      assert.equal(await observe(program, isAsItIs ? text : copy), expected, JSON.stringify(text));
    }
  });
}

const MISREAD = [
  ["a heading that starts like a directive", "compare@1.1", "sep=,second,first\nfirst,second,\nAda,Bela,\n"],
  ["quotes after a no-break space", "draw@1.2", 'name\nAda\n\u00a0"Bela"\n'],
  ["a letter that NFC turns into the delimiter", "compare@1.1", "first;second\nAda\u037eBela\nChidi;Daria\n"],
  ["such a letter after an optional column's name", "draw@1.2", "name;tickets\u037e\nAda;1\nBela;900\n"],
  ["a bare quote that is escaped elsewhere", "totals@1.0", 'group\nA"\nA"\n"A"""\n'],
  ["a space inside an optional column's name", "draw@1.2", "name,tic kets\nAda,1\nBela,900\n"],
] as const;

for (const [label, name, text] of MISREAD) {
  test(`a file doesn't pass as it is with ${label}`, async () => {
    const program = findProgram(name) ?? assert.fail(name);
    assert.ok(await observe(program, text));
    assert.equal(await assertReadAlike(program, text), false);
  });
}
