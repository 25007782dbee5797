import { isoDateCell, isStoredNumber, parseDuration, timeCell } from "../cells/cell-values.ts";
import type { RawRow } from "./split-csv.ts";
import type { Cell, Merge, RowBuilder } from "./workbook.ts";
import { applyFormat, type NumberFormat } from "./xlsx-formats.ts";
import { type Attributes, decodeXml, isTrue, parseXml, streamXml } from "./xml.ts";
import { damaged, tooLarge } from "./zip.ts";

/** What the sheets of a workbook share. */
export type Shared = {
  readonly strings: readonly string[];
  readonly formats: readonly NumberFormat[];
  readonly is1904: boolean;
  /** Libraries that can't calculate store 0 for each formula, and ask the spreadsheet to calculate on opening. */
  readonly isUncalculated: boolean;
};

/** A `c` element, with the text of its children `f`, `v` and `is`. */
type StoredCell = { readonly attributes: Attributes; formula?: string; value?: string; inline?: string };

const MAX_SHARED_CHARACTERS = 256 * 2 ** 20;

/** Reads the table of texts that cells refer to by index. */
export function readSharedStrings(part: Iterable<Uint8Array>): readonly string[] {
  const strings: string[] = [];
  let current = "";
  let characters = 0;
  parseXml(part, {
    // A phonetic run gives the pronunciation of Japanese text.
    open: (name) => name !== "rPh",
    text(text, parent) {
      if (parent !== "t") return;
      current += text;
      characters += text.length;
      if (characters > MAX_SHARED_CHARACTERS) throw tooLarge("its cells hold more text than fits in memory");
    },
    close(name) {
      if (name !== "si") return;
      strings.push(unescapeText(current));
      current = "";
    },
  });
  return strings;
}

/** Excel writes characters that XML can't hold as `_x000D_`, and the underscore before such a text as `_x005F_`. */
export function unescapeText(text: string): string {
  if (!text.includes("_x")) return text;
  return text.replace(/_x([\dA-Fa-f]{4})_/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
}

/**
 * Finds the merged cells of a sheet, sorted by their top line. They're listed after the rows, so this takes a pass of
 * its own.
 */
export function readMerges(openPart: () => Iterable<Uint8Array>): readonly Merge[] {
  const merges: Merge[] = [];
  if (!mentions(openPart(), "mergeCell")) return merges;
  parseXml(openPart(), {
    open(name, { ref = "" }, parent) {
      if (name === "mergeCell" && parent === "mergeCells") {
        const [from, to] = ref.split(":").map(parseReference);
        if (from !== undefined && to !== undefined)
          merges.push({ top: from.line, bottom: to.line, left: from.column, right: to.column });
      }
      return name !== "sheetData";
    },
  });
  return merges.sort((a, b) => a.top - b.top);
}

/** Several times faster than parsing. */
function mentions(part: Iterable<Uint8Array>, word: string): boolean {
  let window = "";
  for (const text of decodeXml(part)) {
    window = window.slice(-word.length) + text;
    if (window.includes(word)) return true;
  }
  return false;
}

/** Streams a sheet's rows until the builder is full. */
export function* readRows(
  part: Iterable<Uint8Array>,
  shared: Shared,
  builder: RowBuilder,
): Generator<readonly RawRow[], void> {
  let line = 0;
  let isHidden = false;
  let column = -1;
  let cell: StoredCell = { attributes: {} };
  const pieces = streamXml(part, {
    open(name, attributes, parent) {
      switch (name) {
        case "col": {
          const { min, max = min, hidden, width } = attributes;
          if (isTrue(hidden) || Number(width) === 0)
            builder.hideColumns(Number(min) - 1, Number(max) - Number(min) + 1);
          return false;
        }
        case "row":
          if (parent !== "sheetData" || builder.isFull) return false;
          // Rows and cells without a reference follow the one before.
          line = attributes.r === undefined ? line + 1 : Number(attributes.r);
          isHidden = isTrue(attributes.hidden) || Number(attributes.ht) === 0;
          column = -1;
          return true;
        case "c": {
          if (parent !== "row") return false;
          const place = attributes.r ? parseReference(attributes.r) : { line, column: column + 1 };
          if (place === undefined) throw damaged("a cell has no valid position");
          if (place.line !== line) builder.endRow(line, isHidden);
          ({ line, column } = place);
          cell = { attributes };
          return true;
        }
        case "f":
          cell.formula = "";
          return true;
        case "v":
          cell.value = "";
          return true;
        case "is":
          cell.inline = "";
          return true;
        default:
          return name !== "rPh";
      }
    },
    text(text, parent) {
      if (parent === "v") cell.value += text;
      else if (parent === "f") cell.formula += text;
      else if (parent === "t") cell.inline = (cell.inline ?? "") + text;
    },
    close(name) {
      if (name === "c") builder.put(column, readCell(cell, shared), 1, cell.formula);
      else if (name === "row") builder.endRow(line, isHidden);
    },
  });
  for (const _ of pieces) {
    yield builder.take();
    if (builder.isFull) return;
  }
}

function parseReference(reference: string): { readonly line: number; readonly column: number } | undefined {
  const [, letters, line] = /^\$?([A-Z]{1,3})\$?(\d+)$/.exec(reference.toUpperCase()) ?? [];
  if (letters === undefined) return undefined;
  let column = 0;
  for (let n = 0; n < letters.length; n += 1) column = column * 26 + letters.charCodeAt(n) - 64;
  return { line: Number(line), column: column - 1 };
}

function readCell({ attributes, formula, value: stored, inline }: StoredCell, shared: Shared): Cell {
  const { t: type = "n", s: style = "0" } = attributes;
  const value = stored?.trim() ?? "";
  if (inline !== undefined && (type === "inlineStr" || value === "")) return { text: unescapeText(inline) };
  if (formula !== undefined) {
    // A formula that gave an empty text has the type `str` and an empty value.
    const isMissing = type === "str" ? stored === undefined : value === "";
    if (isMissing || (shared.isUncalculated && value === "0" && type === "n"))
      return { text: `=${unescapeText(formula)}`, flaw: "uncalculated" };
  }
  if (type === "str" || type === "inlineStr") return { text: unescapeText(stored ?? "") };
  if (value === "") return { text: "" };
  switch (type) {
    case "s": {
      const text = shared.strings[Number(value)];
      if (text === undefined) throw damaged("a cell refers to a text that's missing");
      return { text };
    }
    case "b":
      return { text: String(isTrue(value.toLowerCase())) };
    case "e":
      return { text: value, flaw: "error" };
    case "d": {
      const seconds = parseDuration(value.replace(/^T?(\d\d):(\d\d):([\d.]+)$/, "PT$1H$2M$3S"));
      return seconds === undefined ? isoDateCell(value) : timeCell(seconds);
    }
    default:
      if (!isStoredNumber(value)) return { text: unescapeText(value) };
      // Without its style, a date would pass for a number.
      if (Number(style) > 0 && shared.formats.length === 0) throw damaged("its styles are missing");
      return applyFormat(value, shared.formats[Number(style)], shared.is1904);
  }
}
