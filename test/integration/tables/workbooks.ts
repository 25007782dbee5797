import { strToU8, zipSync } from "fflate";

/** A cell of a sheet: text, a number, or a day as `YYYY-MM-DD`. */
export type Cell = string | { readonly number: string } | { readonly day: string };

/** A sheet, with the lines that it hides. */
export type Sheet = {
  readonly name?: string;
  readonly rows: readonly (readonly Cell[])[];
  readonly hiddenLines?: readonly number[];
  readonly isHidden?: boolean;
};

const zip = (parts: Readonly<Record<string, string>>): Uint8Array =>
  zipSync(Object.fromEntries(Object.entries(parts).map(([name, xml]) => [name, strToU8(xml)])), { level: 0 });
const escaped = (text: string): string => text.replaceAll("&", "&amp;").replaceAll("<", "&lt;");

/** Writes an Excel workbook. */
export function xlsx(...sheets: readonly Sheet[]): Uint8Array {
  const cell = (value: Cell): string => {
    if (typeof value === "string")
      return value === "" ? "<c/>" : `<c t="inlineStr"><is><t>${escaped(value)}</t></is></c>`;
    if ("number" in value) return `<c><v>${value.number}</v></c>`;
    return `<c s="1"><v>${Date.parse(value.day) / 86_400_000 + 25_569}</v></c>`;
  };
  const xml = ({ rows, hiddenLines = [] }: Sheet): string =>
    rows
      .map(
        (row, n) =>
          `<row r="${n + 1}"${hiddenLines.includes(n + 1) ? ' hidden="1"' : ""}>${row.map(cell).join("")}</row>`,
      )
      .join("");
  const list = sheets.map(
    ({ name = "Sheet1", isHidden }, n) => `<sheet name="${name}" r:id="r${n}"${isHidden ? ' state="hidden"' : ""}/>`,
  );
  const relations = sheets.map((_, n) => `<Relationship Id="r${n}" Target="worksheets/sheet${n}.xml"/>`);
  return zip({
    "xl/workbook.xml": `<workbook><sheets>${list.join("")}</sheets></workbook>`,
    "xl/_rels/workbook.xml.rels": `<Relationships>${relations.join("")}</Relationships>`,
    "xl/styles.xml": '<styleSheet><cellXfs><xf numFmtId="0"/><xf numFmtId="14"/></cellXfs></styleSheet>',
    ...Object.fromEntries(
      sheets.map((sheet, n) => [
        `xl/worksheets/sheet${n}.xml`,
        `<worksheet><sheetData>${xml(sheet)}</sheetData></worksheet>`,
      ]),
    ),
  });
}

/** Writes an OpenDocument spreadsheet. */
export function ods({ rows, hiddenLines = [] }: Sheet): Uint8Array {
  const cell = (value: Cell): string => {
    if (value === "") return "<table:table-cell/>";
    const write = (type: string, text: string): string =>
      `<table:table-cell office:value-type=${type}><text:p>${text}</text:p></table:table-cell>`;
    if (typeof value === "string") return write('"string"', escaped(value));
    if ("number" in value) return write(`"float" office:value="${value.number}"`, value.number);
    return write(`"date" office:date-value="${value.day}"`, value.day);
  };
  const lines = rows.map(
    (row, n) =>
      `<table:table-row${hiddenLines.includes(n + 1) ? ' table:visibility="collapse"' : ""}>${row.map(cell).join("")}</table:table-row>`,
  );
  return zip({
    "content.xml": `<office:document-content><table:table table:name="Sheet1">${lines.join("")}</table:table></office:document-content>`,
  });
}
