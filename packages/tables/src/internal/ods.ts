import { type RawRow, TableProblem } from "./splitCsv.ts";
import { type Cells, put, type Workbook, withUnit } from "./workbook.ts";
import { attributeIn, type Tag, tagsOf } from "./xml.ts";
import { wholeTags } from "./zip.ts";

/** Cells that a row may have; LibreOffice repeats empty ones to the edge of the sheet. */
const MOST_COLUMNS = 16_384;
/** Equal rows that are one: more than that are empty in truth. */
const MOST_REPEATED = 10_000;

/**
 * Opens a spreadsheet of LibreOffice, Google and others.
 *
 * @param bytes The whole file.
 */
export function openOds(bytes: Uint8Array): Workbook {
  const sheets: string[] = [];
  for (const piece of wholeTags(bytes, "content.xml", (text) => text.lastIndexOf(">") + 1))
    for (const [, attributes = ""] of piece.matchAll(/<table:table\s([^>]*)>/g))
      sheets.push(attributeIn(attributes, "name") ?? "");
  return {
    format: "ods",
    sheets,
    hiddenSheets: [],
    *rows(sheet) {
      let isIn = false;
      let isOver = false;
      let line = 0;
      const hiddenColumns: boolean[] = [];
      for (const piece of wholeTags(bytes, "content.xml", endOfRow)) {
        const rows: RawRow[] = [];
        let cells: Cells = { texts: [], typed: [] };
        let cell: Tag | undefined;
        let at = 0;
        let text = "";
        /** Of the cell, before what somebody noted beside it. */
        let before = "";
        let repeated = 1;
        let isHidden = false;
        for (const tag of tagsOf(piece)) {
          if (tag.name === "table") {
            if (isIn && tag.kind === "close") isOver = true;
            isIn = tag.kind === "open" && attributeIn(tag.attributes, "name") === sheet;
          }
          if (!isIn) continue;
          if (tag.name === "table-column" && tag.kind !== "close") {
            const from = hiddenColumns.length;
            const width = Number(attributeIn(tag.attributes, "number-columns-repeated")) || 1;
            for (let n = from; n < Math.min(from + width, MOST_COLUMNS); n += 1) hiddenColumns.push(isOutOfSight(tag));
          } else if (tag.name === "table-row" && tag.kind !== "close") {
            isHidden = isOutOfSight(tag);
            repeated = Number(attributeIn(tag.attributes, "number-rows-repeated") ?? 1);
            cells = { texts: [], typed: [] };
            at = 0;
            if (tag.kind === "alone") line += repeated;
          } else if (tag.name === "table-row") {
            const count = cells.texts.length === 0 ? 0 : Math.min(repeated, MOST_REPEATED);
            const hidden = Array.from(cells.texts, (_, n) => isHidden || hiddenColumns[n] === true);
            const row = { cells: cells.texts, typed: cells.typed, ...(hidden.includes(true) ? { hidden } : {}) };
            for (let n = 1; n <= count; n += 1)
              rows.push({ line: line + n, ...row, ...(isHidden ? { isHidden } : {}) });
            line += repeated;
          } else if (/^(covered-)?table-cell$/.test(tag.name)) {
            if (tag.kind === "open") [cell, text] = [tag, ""];
            else {
              const { attributes } = cell ?? tag;
              const width = Number(attributeIn(attributes, "number-columns-repeated") ?? 1);
              const shown = tag.kind === "alone" ? undefined : shownIn(attributes, text);
              if (shown !== undefined && shown.text !== "") {
                if (at + width > MOST_COLUMNS) throw new TableProblem(`a row has more than ${MOST_COLUMNS} cells`);
                for (let n = 0; n < width; n += 1) put(cells, at + n, shown.text, shown.isTyped);
              }
              at += width;
              cell = undefined;
            }
          } else if (tag.name === "annotation") {
            if (tag.kind === "open") before = text;
            else text = before;
          } else if (cell !== undefined) {
            if (tag.name === "p" && tag.kind !== "close" && text !== "") text += "\n";
            if (tag.name === "s") text += " ".repeat(Math.min(100, Number(attributeIn(tag.attributes, "c") ?? 1)));
            text += tag.name === "p" && tag.kind === "close" ? "" : tag.text;
          }
        }
        yield rows;
        if (isOver) return;
      }
    },
  };
}

function isOutOfSight({ attributes }: Tag): boolean {
  return /^(collapse|filter)$/.test(attributeIn(attributes, "visibility") ?? "");
}

function shownIn(attributes: string, text: string): { readonly text: string; readonly isTyped: boolean } {
  const type = attributeIn(attributes, "value-type") ?? "string";
  if (type === "date")
    return { text: (attributeIn(attributes, "date-value") ?? text).replace(/T00:00:00$/, ""), isTyped: true };
  const value = attributeIn(attributes, "value");
  if (value === undefined || !/^(float|currency|percentage)$/.test(type)) return { text, isTyped: false };
  // A staff number that is shown with its zeros.
  if (/^0\d+$/.test(text)) return { text, isTyped: false };
  const unit = type === "percentage" ? "%" : attributeIn(attributes, "currency");
  return { text: withUnit(value, unit), isTyped: true };
}

const ROW_END = "</table:table-row>";

function endOfRow(text: string): number {
  const at = text.lastIndexOf(ROW_END);
  return at === -1 ? 0 : at + ROW_END.length;
}
