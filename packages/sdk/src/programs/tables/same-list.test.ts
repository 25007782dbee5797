import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { loadProgram } from "../../load/load-program.ts";
import type { TableOptions } from "../../load/types.ts";
import { DRAW } from "../../testing/locked-draw.ts";
import { readTableRecord } from "./record.ts";
import { rereadOriginal } from "./reread.ts";
import { recordTable } from "./write-record.ts";

const NAMES = ["Ada Lovelace", "Smith, Bela", 'Chidi "Ace" Obi', "Żofia"];

const toLines = (lines: readonly string[], end = "\n"): string => lines.map((line) => line + end).join("");
const quote = (name: string): string => `"${name.replaceAll('"', '""')}"`;

/** The table that the web app makes of pasted names. */
const paste = (names: readonly string[]): string => toLines(["name", ...names.map(quote)]);

function saveEveryWay(names: readonly string[]): readonly string[] {
  const quoted = names.map(quote);
  return [names, quoted, ["Name", ...names], ["Participants", ...quoted], ["sep=;", "name", ...quoted]].flatMap(
    (lines) => [toLines(lines), `\ufeff${toLines(lines, "\r\n")}\r\n`, lines.join(" \n\n")],
  );
}

function load(text: string, table?: TableOptions): Promise<Package> {
  const source = { program: "draw", files: { "names.csv": text }, table };
  return loadProgram(source, { rehearse: true, ask: async () => "keep" });
}

async function compare(pkg: Package, file: string | Uint8Array) {
  const table = { file: "names.csv", bytes: pkg.files.get("names.csv") ?? assert.fail(), program: DRAW, settings: {} };
  return await rereadOriginal(table, typeof file === "string" ? utf8(file) : file, readTableRecord(pkg)?.tables[0]);
}

const JOBS = {
  "pasted names": () => load(paste(NAMES)),
  "the copy of pasted names": () => load('name\nAda Lovelace\n"Smith, Bela"\n"Chidi ""Ace"" Obi"\nŻofia\n'),
  "a file without a heading": () => load(toLines(NAMES.map(quote)), { header: 0 }),
  "a file with another heading": () => load(toLines(["Entrants", ...NAMES.map(quote)])),
};

for (const [label, loadJob] of Object.entries(JOBS)) {
  test(`a draw from ${label} matches the same names in any file, and nobody is said to have chosen`, async () => {
    const pkg = await loadJob();
    const utf16 = Buffer.from(`\ufeff${toLines(NAMES)}`, "utf16le");

    for (const file of [...saveEveryWay(NAMES), paste(NAMES), utf16, pkg.files.get("names.csv") as Uint8Array]) {
      const read = (await compare(pkg, file)) ?? assert.fail(JSON.stringify(file));
      assert.partialDeepStrictEqual(recordTable(read), { rows: 4, leftOut: 0, isConfirmed: true });
      assert.deepEqual(Buffer.from(read.original), Buffer.from(file));
    }
  });

  test(`a draw from ${label} matches no other names, count or order`, async () => {
    const pkg = await loadJob();
    const others = [NAMES.with(0, "ada lovelace"), NAMES.slice(1), ["Zoe", ...NAMES], [...NAMES, "Zoe"]];

    for (const file of [...others, NAMES.toReversed()].flatMap(saveEveryWay))
      assert.equal(await compare(pkg, file), undefined, JSON.stringify(file));
  });
}

test("a first name that looks like a heading stays on the list", async () => {
  for (const first of ["Price", "Student", "Wallet"]) {
    const names = [first, "Ada Lovelace", "Bela Smith"];
    for (const pkg of [await load(paste(names)), await load(toLines(names), { header: 0 })])
      assert.equal((await compare(pkg, toLines(names)))?.input.report.rows, 3, first);
  }
  assert.equal(await compare(await load(paste(["Ada", "Bela"])), "Price\nAda\nBela\n"), undefined);
});

test("a table with tickets isn't a list of names", async () => {
  for (const mark of [",", ";"]) {
    const lines = [`name${mark}tickets`, `Ada${mark}1`, `Bela${mark}900`];
    for (const names of [lines, lines.slice(1), ["Ada", "Bela"]])
      assert.equal(await compare(await load(paste(names), { header: 1 }), toLines(lines)), undefined);
  }
  assert.equal(await compare(await load("name,tickets\nAda,1\nBela,900\n"), "Ada\nBela\n"), undefined);
});

test("the names that a job picked from a larger table don't stand for that table", async () => {
  const jobs = [
    await load("name,Paid\nAda,yes\nBela,yes\nChidi,no\n", { where: { Paid: "yes" } }),
    await load("name,Note\nAda,a\nBela,b\n"),
    await load("Spring raffle 2027\n\nname\nAda\nBela\n"),
  ];
  for (const pkg of jobs) assert.equal(await compare(pkg, "Ada\nBela\n"), undefined);
});
