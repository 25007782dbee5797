/**
 * Re-saves clean files as people, Windows and spreadsheets do. Each must yield the same people, or an error that names
 * the cause.
 */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, it } from "node:test";
import { isQuorateError } from "@quorate/core";
import { strToU8, zipSync } from "fflate";
import { payroll } from "../../testing/world.ts";
import { createRowMapper, type MappedRow } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { type ImportSource, readRows } from "./rows.ts";
import { withFormatHints } from "./table.ts";

const dir = mkdtempSync(join(tmpdir(), "quorate-saved-"));
after(() => rmSync(dir, { recursive: true, force: true }));

const column = (name: string): { readonly column: string } => ({ column: name });
const mapping: ImportMapping = {
  version: 1,
  subject: column("id"),
  papers: { name: column("name"), birthDate: column("born"), documentNumber: column("passport") },
  records: [
    { attribute: "income", value: column("income"), validFrom: column("from"), validUntil: "2026-12-31", budget: 20 },
  ],
};
const header = ["id", "name", "born", "passport", "income", "from"];
const people: readonly (readonly string[])[] = [
  ["E1", "Jörg Bäcker", "1975-02-03", "L01X00T47", "58200.50", "2026-01-01"],
  ["E2", "Müller, Jürgen", "1990-05-17", "C01234567", "1234.00", "2026-03-31"],
  ["E3", "Sören Weiß", "1969-07-09", "P4711", "104500.75", "2026-02-01"],
];

/** Returns what an import would store, or its error message. */
async function take(bytes: string | Uint8Array, format: "csv" | "json" = "csv", by = mapping): Promise<unknown> {
  const path = join(dir, "records");
  writeFileSync(path, bytes);
  const map = createRowMapper(by, payroll);
  const found: unknown[] = [];
  try {
    for await (const row of readRows(withFormatHints({ format, path } as ImportSource, by))) {
      const mapped = map(row);
      if ("problems" in mapped) return mapped.problems.map(({ message }) => message).join(" ");
      found.push({ ...mapped, line: 0 });
    }
  } catch (error) {
    if (!isQuorateError(error)) throw error;
    return error.message;
  }
  return found;
}

type Spelling = {
  readonly delimiter?: string;
  readonly number?: (text: string) => string;
  readonly date?: (year: string, month: string, day: string) => string;
  readonly end?: string;
};

/** Writes the same cells in another notation. */
const spell = ({ number = String, date = (...parts) => parts.join("-") }: Spelling): readonly (readonly string[])[] =>
  people.map((cells) =>
    cells.map((cell, n) => {
      if (n === 4) return number(cell);
      const [, year = "", month = "", day = ""] = /^(\d{4})-(\d\d)-(\d\d)$/.exec(cell) ?? [];
      return year === "" ? cell : date(year, month, day);
    }),
  );
function csv(spelling: Spelling = {}, above: readonly string[] = [], below: readonly string[] = []): string {
  const { delimiter = ",", end = "\n" } = spelling;
  const line = (cells: readonly string[]): string =>
    cells.map((cell) => (cell.includes(delimiter) || cell.includes('"') ? `"${cell}"` : cell)).join(delimiter);
  return [...above, line(header), ...spell(spelling).map(line), ...below].map((one) => one + end).join("");
}

const grouped = (mark: string, decimal: string) => (text: string) =>
  text.replace(/\B(?=(\d{3})+\.)/g, mark).replace(/\.(?=\d\d$)/, decimal);
const german: Spelling = { delimiter: ";", number: grouped(".", ","), date: (y, m, d) => `${d}.${m}.${y}` };
const american: Spelling = {
  number: (text) => `$${grouped(",", ".")(text)}`.replace("$", ""),
  date: (y, m, d) => `${m}/${d}/${y}`,
};
const months = ["Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"];

const macRoman: Readonly<Record<string, number>> = { ö: 0x9a, ä: 0x8a, ü: 0x9f, ß: 0xa7 };
const dos: Readonly<Record<string, number>> = { ö: 0x94, ä: 0x84, ü: 0x81, ß: 0xe1 };
const inPage =
  (page: Readonly<Record<string, number>>) =>
  (text: string): Uint8Array =>
    Uint8Array.from([...text], (letter) => page[letter] ?? letter.charCodeAt(0));
const encodings: Readonly<Record<string, (text: string) => Uint8Array>> = {
  "UTF-8": strToU8,
  "UTF-8 with its mark": (text) => strToU8(`\ufeff${text}`),
  "UTF-16": (text) => Buffer.from(`\ufeff${text}`, "utf16le"),
  "UTF-16le": (text) => Buffer.from(text, "utf16le"),
  "UTF-16 of other machines": (text) => Buffer.from(`\ufeff${text}`, "utf16le").swap16(),
  "Windows-1252": (text) => Buffer.from(text, "latin1"),
  macintosh: inPage(macRoman),
  cp850: inPage(dos),
};
/** A saved encoding must not garble a file that shows its own. */
const withEncoding = (name: string): ImportMapping => ({
  ...mapping,
  encoding: /^UTF-\d+( |$)/.test(name) ? "cp850" : name,
});

const spellings: Readonly<Record<string, string>> = {
  "as it was": csv(),
  "with tabs": csv({ delimiter: "\t" }),
  "by a German spreadsheet": csv(german),
  "by an American one": csv(american),
  "by a Swiss one": csv({ ...german, number: grouped("'", ".") }),
  "by a French one": csv({ ...german, number: grouped("\u00a0", ","), date: (y, m, d) => `${d}/${m}/${y}` }),
  "with names of months": csv({ date: (y, m, d) => `${Number(d)}-${months[Number(m) - 1]}-${y}` }),
  "with currencies": csv({ ...german, number: (text) => `${grouped(".", ",")(text)} €` }),
  "with midnights": csv({ date: (y, m, d) => `${y}-${m}-${d} 00:00:00` }),
  "with the line ends of Windows": csv({ end: "\r\n" }),
  "with those of old Macs": csv({ end: "\r" }),
  "with a title": csv(german, ["Lohnjournal;;;;;", "Mandant 12345 Werke GmbH;;;;;", ";;;;;"]),
  "with a title alone": csv({}, ["Payroll of March", ""]),
  "with a total and a remark": csv(german, [], ["Summe;;;;163.935,25;", "Printed 2026-03-31 by HR;;;;;"]),
  "with empty rows": csv({}, ["", ""], [",,,,,", ""]),
  "with empty columns": csv().replaceAll("\n", ",,\n"),
  "with what Excel says of its delimiter": csv(german, ["sep=;"]),
  "with capitals in its names": csv().replace(header.join(), header.join().toUpperCase()),
  "with the names once more": csv({}, [], [header.join()]),
};

function workbook(rows: readonly (readonly string[])[]): Uint8Array {
  const cell = (text: string, n: number): string =>
    n === 4 && /^\d/.test(text) ? `<c><v>${Number(text)}</v></c>` : `<c t="inlineStr"><is><t>${text}</t></is></c>`;
  const lines = rows.map((cells) => `<row>${cells.map(cell).join("")}</row>`).join("");
  return zipSync({
    "xl/workbook.xml": strToU8('<workbook><sheets><sheet name="Pay" r:id="a"/></sheets></workbook>'),
    "xl/_rels/workbook.xml.rels": strToU8('<Relationships><Relationship Id="a" Target="s.xml"/></Relationships>'),
    "xl/s.xml": strToU8(`<worksheet><sheetData>${lines}</sheetData></worksheet>`),
  });
}

const objects = people.map((cells) => Object.fromEntries(header.map((name, n) => [name, cells[n]])));
const lines = objects.map((object) => JSON.stringify(object)).join("\n");

const clean = await take(csv());

describe("a record file", () => {
  it("is read when it's clean", () => {
    assert.equal((clean as readonly unknown[]).length, people.length);
  });

  it("reads the same in every encoding and notation, or is rejected with the cause and no values", async () => {
    const outcomes: string[] = [];
    for (const [encoding, encode] of Object.entries(encodings)) {
      for (const [spelling, text] of Object.entries(spellings)) {
        // These encodings have no non-breaking space.
        if (text.includes("€") || (text.includes("\u00a0") && !encoding.startsWith("UTF"))) {
          if (!encoding.startsWith("UTF")) continue;
        }
        const found = await take(encode(text), "csv", withEncoding(encoding));
        if (typeof found !== "string") assert.deepEqual(found, clean, `${encoding}, ${spelling}`);
        else {
          outcomes.push(`${encoding}, ${spelling}: ${found}`);
          assert.doesNotMatch(found, /B.cker|J.rg|58.?200|104.?500|L01X|C0123/, `${encoding}, ${spelling}`);
        }
      }
    }
    const all = Object.keys(encodings).length * Object.keys(spellings).length;
    assert.ok(outcomes.length <= all / 10, outcomes.join("\n"));
  });

  it("reads the same as a workbook, JSON or JSON Lines", async () => {
    assert.deepEqual(await take(workbook([header, ...people])), clean);
    assert.deepEqual(await take(workbook([["Payroll"], [], header, ...spell({ date: german.date as never })])), clean);
    for (const [encoding, encode] of Object.entries(encodings)) {
      assert.deepEqual(await take(encode(JSON.stringify(objects, null, 2)), "json", withEncoding(encoding)), clean);
      assert.deepEqual(await take(encode(lines.replaceAll("\n", "\r\n")), "json", withEncoding(encoding)), clean);
    }
  });

  it("reads the same in JSON with other casing, numbers and dates", async () => {
    for (const spelling of [german, american]) {
      const spelled = spell(spelling).map((cells) =>
        Object.fromEntries(header.map((name, n) => [name.toUpperCase(), cells[n]])),
      );
      assert.deepEqual(await take(JSON.stringify({ data: spelled }), "json"), clean);
      assert.deepEqual(await take(spelled.map((object) => JSON.stringify(object)).join("\n\n"), "json"), clean);
    }
  });

  it("reads the same from other programs' workbooks, with formulas, a title or 1904 dates", async () => {
    const saved = (name: string): Uint8Array =>
      readFileSync(new URL(`../../testing/workbooks/${name}`, import.meta.url));
    assert.deepEqual(await take(saved("openpyxl.xlsx")), clean);
    assert.deepEqual(await take(saved("xlsxwriter-1904.xlsx")), clean);
    const found = (await take(saved("payroll.xlsx"), "csv", {
      ...mapping,
      subject: column("employee"),
    })) as MappedRow[];
    assert.deepEqual(
      found.map(({ reference, papers, records }) => [
        reference,
        papers?.name,
        papers?.birthDate,
        records[0]?.values[0],
      ]),
      [
        ["E-1", "Ada Sample", "1990-05-17", 104_500_50n],
        ["E-2", "Jürgen Müller", "1975-02-03", 58_200_00n],
        ["E-3", "Renée O'Hara", "1988-11-30", 73_500_25n],
        ["E-4", "Weiß, Söhnke", "1969-07-09", 41_250_00n],
        ["E-5", "Mehmet Yılmaz", "1992-12-01", 88_000_00n],
      ],
    );
  });

  it("reads the same from German and American mainframes, with either line ending", async () => {
    const letters = ' ",-.0123456789BCEJLMPSTWXabcdefgiklmnoprstßäöü\n';
    const common = "407f6b604bf0f1f2f3f4f5f6f7f8f9c2c3c5d1d3d4d7e2e3e6e7818283848586878992939495969799a2a3";
    // Code pages 273 and 37 differ in the last four letters.
    for (const rest of ["a1c06ad015", "a1c06ad025", "5943ccdc15", "5943ccdc25"]) {
      const page = Buffer.from(common + rest, "hex");
      assert.deepEqual(
        await take(
          Uint8Array.from([...csv()], (letter) => page[letters.indexOf(letter)] ?? 0),
          "csv",
          withEncoding(rest.startsWith("a1") ? "cp1141" : "cp037"),
        ),
        clean,
        rest,
      );
    }
  });

  it("is limited to 256 characters per name", async () => {
    const named = (length: number): Promise<unknown> => take(csv().replace("Jörg Bäcker", "Jörg ".padEnd(length, "b")));
    assert.equal(((await named(256)) as MappedRow[])[0]?.papers?.name.length, 256);
    assert.match(String(await named(257)), /256/);
  });

  it("is rejected if it's ambiguous, with the option that resolves it", async () => {
    const one = (income: string, from: string): string =>
      `${header.join(";")}\nE1;Ada;1990-05-17;X;${income};${from}\n`;
    assert.match(String(await take(one("58.200", "2026-01-01"))), /--decimal \./);
    assert.match(String(await take(one("5", "03/04/2026"))), /--dates dmy/);
    assert.match(String(await take(inPage(macRoman)(one("5", "2026-01-01").replace("Ada", "Müller")))), /--encoding/);
  });
});
