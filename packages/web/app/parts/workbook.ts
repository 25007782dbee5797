import { strToU8, zipSync } from "fflate";
import { isNumeric } from "./result.ts";

const XML = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n';
const OFFICE = "http://schemas.openxmlformats.org";
const SHEET = `${OFFICE}/spreadsheetml/2006/main`;
const RELATIONS = `${OFFICE}/officeDocument/2006/relationships`;
const TYPES = "application/vnd.openxmlformats-officedocument.spreadsheetml";

/** Workbooks write what XML can't hold as `_xHHHH_`, so text of that form needs an escape too. */
function escapeXml(text: string): string {
  const toEscape = (character: string): string => `_x${character.charCodeAt(0).toString(16).padStart(4, "0")}_`;
  return (
    text
      // biome-ignore lint/suspicious/noControlCharactersInRegex: XML has no way to write these
      .replace(/[\u0000-\u0008\u000b-\u001f\ufffe\uffff]|_(?=x[\da-fA-F]{4}_)/g, toEscape)
      .replaceAll("&", "&amp;")
      .replaceAll("<", "&lt;")
      .replaceAll(">", "&gt;")
  );
}

/** Longer numbers lose digits in a spreadsheet, and stay text. */
const MAX_DIGITS = 15;

function fitsNumberCell(text: string): boolean {
  return isNumeric(text) && text.replace(/\D/g, "").length <= MAX_DIGITS;
}

/** As a number, 3.10 would become 3.1. Its whole column stays text, because a sum silently skips text among numbers. */
function findLosslessColumns([names = [], ...body]: readonly (readonly string[])[]): readonly boolean[] {
  const wouldChange = (text: string): boolean =>
    /\d/.test(text) && !Number.isNaN(Number(text)) && !(fitsNumberCell(text) && String(Number(text)) === text);
  return names.map((_, column) => !body.some((cells) => wouldChange(cells[column] ?? "")));
}

function writeCell(text: string, mayBeNumber: boolean): string {
  if (mayBeNumber && fitsNumberCell(text)) return `<c><v>${text}</v></c>`;
  // An inline string is never evaluated as a formula.
  return `<c t="inlineStr"><is><t xml:space="preserve">${escapeXml(text)}</t></is></c>`;
}

/**
 * Rows as an Excel workbook of one sheet.
 *
 * @param rows - Names of the columns, then their cells.
 * @param numberColumns - Which columns hold numbers. Default: those in which no cell would change.
 */
export function writeWorkbook(
  rows: readonly (readonly string[])[],
  numberColumns: readonly boolean[] = findLosslessColumns(rows),
): Uint8Array {
  const writeRow = (cells: readonly string[], row: number): string =>
    cells.map((cell, column) => writeCell(cell, row > 0 && numberColumns[column] === true)).join("");
  const lines = rows.map((cells, row) => `<row>${writeRow(cells, row)}</row>`).join("");

  const relation = (type: string, target: string): string =>
    `${XML}<Relationships xmlns="${OFFICE}/package/2006/relationships"><Relationship Id="r1" Type="${RELATIONS}/${type}" Target="${target}"/></Relationships>`;
  const files = {
    "[Content_Types].xml": `${XML}<Types xmlns="${OFFICE}/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Override PartName="/xl/workbook.xml" ContentType="${TYPES}.sheet.main+xml"/><Override PartName="/xl/sheet.xml" ContentType="${TYPES}.worksheet+xml"/></Types>`,
    "_rels/.rels": relation("officeDocument", "xl/workbook.xml"),
    "xl/workbook.xml": `${XML}<workbook xmlns="${SHEET}" xmlns:r="${RELATIONS}"><sheets><sheet name="Result" sheetId="1" r:id="r1"/></sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": relation("worksheet", "sheet.xml"),
    "xl/sheet.xml": `${XML}<worksheet xmlns="${SHEET}"><sheetData>${lines}</sheetData></worksheet>`,
  };
  return zipSync(Object.fromEntries(Object.entries(files).map(([name, text]) => [name, strToU8(text)])));
}
