import assert from "node:assert/strict";
import { strToU8, zipSync } from "fflate";
import { openSheet } from "../internal/formats/sheet-source.ts";
import { type RawRow, TableProblem } from "../internal/formats/split-csv.ts";

/** Parts of an archive by name. */
export type Parts = Readonly<Record<string, string | Uint8Array>>;

/** Packs parts. Level 0 stores them as they are. */
export function zip(parts: Parts, level: 0 | 1 | 9 = 1): Uint8Array {
  const files = Object.entries(parts).map(([name, part]) => [name, typeof part === "string" ? strToU8(part) : part]);
  return zipSync(Object.fromEntries(files), { level });
}

/**
 * The parts of an .xlsx file with one sheet.
 *
 * @param rest.formats The number formats of styles 1, 2 and so on: the ID of a built-in one, or a code.
 * @param rest.book XML in the workbook's part.
 * @param rest.before XML before the rows.
 * @param rest.after XML after the rows.
 */
export function xlsxParts(
  rows: string,
  rest: {
    strings?: string;
    formats?: readonly (number | string)[];
    book?: string;
    before?: string;
    after?: string;
  } = {},
): Record<string, string> {
  const { strings = "", formats = [], book = "", before = "", after = "" } = rest;
  const codes = formats.map((code, n) =>
    typeof code === "string" ? `<numFmt numFmtId="${164 + n}" formatCode='${code}'/>` : "",
  );
  const styles = formats.map((code, n) => `<xf numFmtId="${typeof code === "string" ? 164 + n : code}"/>`);
  return {
    "xl/workbook.xml": `<workbook>${book}<sheets><sheet name="Pay" r:id="r1"/></sheets></workbook>`,
    "xl/_rels/workbook.xml.rels":
      '<Relationships><Relationship Id="r1" Target="worksheets/sheet1.xml"/></Relationships>',
    "xl/styles.xml": `<styleSheet><numFmts>${codes.join("")}</numFmts><cellXfs><xf/>${styles.join("")}</cellXfs></styleSheet>`,
    "xl/sharedStrings.xml": `<sst>${strings}</sst>`,
    "xl/worksheets/sheet1.xml": `<worksheet>${before}<sheetData>${rows}</sheetData>${after}</worksheet>`,
  };
}

/** An .xlsx file of {@link xlsxParts}. */
export function xlsx(...content: Parameters<typeof xlsxParts>): Uint8Array {
  return zip(xlsxParts(...content));
}

/** All rows of a sheet, before any heading or total is looked for. */
export async function readRows(bytes: Uint8Array, sheet?: string): Promise<readonly RawRow[]> {
  const pieces: (readonly RawRow[])[] = [];
  for await (const rows of openSheet(bytes, { sheet }).rows()) pieces.push(rows);
  return pieces.flat();
}

/** The cells of {@link readRows}. */
export async function readCells(bytes: Uint8Array, sheet?: string): Promise<readonly (readonly string[])[]> {
  return (await readRows(bytes, sheet)).map(({ cells }) => cells);
}

/** Asserts that the flaws of a sheet are these, in order. */
export async function assertFlaws(bytes: Uint8Array, expected: readonly RegExp[]): Promise<void> {
  const flaws = (await readRows(bytes)).flatMap((row) => row.flaws ?? []).map(({ why }) => why);
  assert.equal(flaws.length, expected.length, flaws.join("\n"));
  for (const [n, pattern] of expected.entries()) assert.match(flaws[n] ?? "", pattern);
}

/** Asserts that a workbook is refused with this cause. */
export async function assertRefused(bytes: Uint8Array, cause: RegExp): Promise<void> {
  await assert.rejects(readRows(bytes), (error) => {
    assert.ok(error instanceof TableProblem, String(error));
    assert.match(error.message, cause);
    return true;
  });
}
