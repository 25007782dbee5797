import { isoDateCell, isStoredNumber, numberCell, parseDuration, timeCell } from "../cells/cell-values.ts";
import { TableProblem } from "./split-csv.ts";
import { type Cell, HEAD_ROWS, RowBuilder, type Usage, type Workbook } from "./workbook.ts";
import { type Attributes, getAttribute, isTrue, parseXml, streamXml, type XmlHandler } from "./xml.ts";
import { type Archive, damaged } from "./zip.ts";

const CONTENT = "content.xml";
const MANIFEST = "META-INF/manifest.xml";
/**
 * Elements whose text or tables aren't part of any cell: comments, drawings, pronunciation, history, caches of links.
 */
const SKIPPED = /^(annotation|frame|shapes|note|ruby-text|tracked-changes|dde-links)$/;
/** The children of a cell that hold its text. All others are anchored to it. */
const BLOCKS = /^(p|h|list)$/;
const CELLS = /^(covered-)?table-cell$/;
/** `#DIV/0!`, `#N/A` or `Err:502`, in any language. */
const ERROR = /^(#\p{Lu}[\p{L}\d/.]*[!?]?|\p{L}+ ?:5\d\d)$/u;
const MAX_SPACES = 32_767;

/** Whether an archive is an OpenDocument file. */
export function isOpenDocument(archive: Archive): boolean {
  return archive.has(CONTENT) || archive.has("encrypted-package");
}

/**
 * Opens an OpenDocument spreadsheet. All of its sheets are in one part, so one pass finds their names and first rows.
 *
 * @throws TableProblem
 */
export function openOds(archive: Archive): Workbook {
  if (isEncrypted(archive)) throw new TableProblem("it has a password; save it without one");
  const found: { readonly name: string; readonly isHidden: boolean; readonly builder: RowBuilder }[] = [];
  const usage: Usage = { impliedCells: 0, characters: 0 };
  const handler = createHandler((name, isHidden) => {
    const builder = new RowBuilder(HEAD_ROWS, usage);
    found.push({ name, isHidden, builder });
    return builder;
  });
  parseXml(archive.read(CONTENT), handler);
  return {
    format: "ods",
    sheets: found.map(({ name, isHidden, builder: head }, index) => ({
      name,
      isHidden,
      head: head.take(),
      *rows() {
        const builder = new RowBuilder();
        let current = -1;
        const onSheet = (): RowBuilder | undefined => {
          current += 1;
          return current === index ? builder : undefined;
        };
        for (const _ of streamXml(archive.read(CONTENT), createHandler(onSheet))) {
          yield builder.take();
          if (current > index) return;
        }
      },
    })),
  };
}

function isEncrypted(archive: Archive): boolean {
  let found = false;
  if (archive.has(MANIFEST))
    parseXml(archive.read(MANIFEST), {
      open(name) {
        found ||= name === "encryption-data";
        return true;
      },
    });
  return found || !archive.has(CONTENT);
}

/** @param onSheet Returns where the rows of a sheet go, or nothing to skip it. */
function createHandler(onSheet: (name: string, isHidden: boolean) => RowBuilder | undefined): XmlHandler {
  const hiddenStyles = new Set<string | undefined>();
  let style = "";
  let sheet: XmlHandler | undefined;
  return {
    open(name, attributes, parent) {
      if (SKIPPED.test(name)) return false;
      if (sheet !== undefined) return name !== "table" && sheet.open(name, attributes, parent);
      const isHidden = getAttribute(attributes, "display") === "false";
      if (name === "style") style = getAttribute(attributes, "name") ?? "";
      if (name === "table-properties" && isHidden) hiddenStyles.add(style);
      if (name !== "table") return true;
      const hasHiddenStyle = hiddenStyles.has(getAttribute(attributes, "style-name"));
      const builder = onSheet(getAttribute(attributes, "name") ?? "", isHidden || hasHiddenStyle);
      sheet = builder && createSheetHandler(builder);
      return sheet !== undefined;
    },
    text: (text, parent) => sheet?.text?.(text, parent),
    close(name) {
      if (name === "table") sheet = undefined;
      else sheet?.close?.(name);
    },
  };
}

function createSheetHandler(builder: RowBuilder): XmlHandler {
  let line = 1;
  let column = 0;
  let describedColumns = 0;
  let row: Attributes = {};
  let cell: Attributes = {};
  /** Undefined until the cell has a paragraph. */
  let shown: string | undefined;
  let isInParagraph = false;
  return {
    open(name, attributes, parent = "") {
      if (CELLS.test(parent) && !BLOCKS.test(name)) return false;
      if (name === "table-column") {
        const count = getCount(attributes, "number-columns-repeated");
        if (isCollapsed(attributes)) builder.hideColumns(describedColumns, count);
        describedColumns += count;
      } else if (name === "table-row") {
        [row, column] = [attributes, 0];
        return !builder.isFull;
      } else if (CELLS.test(name)) [cell, shown] = [attributes, undefined];
      else if (name === "p" || name === "h") [shown, isInParagraph] = [shown === undefined ? "" : `${shown}\n`, true];
      else if (isInParagraph) shown += getWhitespace(name, attributes);
      return true;
    },
    text(text) {
      if (isInParagraph) shown += text;
    },
    close(name) {
      if (name === "p" || name === "h") isInParagraph = false;
      else if (CELLS.test(name)) {
        const count = getCount(cell, "number-columns-repeated");
        const [height, width] = [getCount(cell, "number-rows-spanned"), getCount(cell, "number-columns-spanned")];
        if (height > 1 || width > 1)
          builder.merge({ top: line, bottom: line + height - 1, left: column, right: column + width - 1 });
        builder.put(column, readCell(cell, shown), count, getAttribute(cell, "formula"));
        column += count;
      } else if (name === "table-row") {
        const count = getCount(row, "number-rows-repeated");
        builder.endRow(line, isCollapsed(row), count);
        line += count;
      }
    },
  };
}

function getCount(attributes: Attributes, name: string): number {
  const count = Number(getAttribute(attributes, name) ?? 1);
  if (!Number.isSafeInteger(count) || count < 0) throw damaged("a count of rows, cells or spaces isn't a whole number");
  return count;
}

function getWhitespace(name: string, attributes: Attributes): string {
  if (name === "tab") return "\t";
  if (name === "line-break") return "\n";
  if (name !== "s") return "";

  const count = getCount(attributes, "c");
  if (count > MAX_SPACES) throw damaged(`a cell has more than ${MAX_SPACES} spaces`);
  return " ".repeat(count);
}

function isCollapsed(attributes: Attributes): boolean {
  return /^(collapse|filter)$/.test(getAttribute(attributes, "visibility") ?? "");
}

function readCell(attributes: Attributes, shown: string | undefined): Cell {
  const get = (name: string): string | undefined => getAttribute(attributes, name);
  const [type, formula, text = ""] = [get("value-type"), get("formula"), shown];
  if (formula !== undefined) {
    // Older versions store an error as the number 0, so only its text tells. Newer ones add a second `value-type`.
    if (attributes["calcext:value-type"] === "error" || (!get("string-value") && ERROR.test(text)))
      return { text: text || "#N/A", flaw: "error" };
    const hasResult = shown !== undefined || Object.keys(attributes).some((key) => /[:-]value$/.test(key));
    if (!hasResult) return { text: formula.replace(/^\w+:/, ""), flaw: "uncalculated" };
  }
  switch (type) {
    case "float":
    case "currency":
    case "percentage": {
      const value = get("value")?.trim() ?? "";
      if (!isStoredNumber(value)) return { text };
      const cell = numberCell(value, type === "percentage" ? "%" : get("currency"));
      // An ID that's shown with leading zeros or dashes.
      const isId =
        /^(0\d[\d/ -]*|\d+-[\d-]+)$/.test(text) && text.replace(/\D/g, "").replace(/^0+\B/, "") === cell.text;
      return isId ? { ...cell, text, isTyped: false } : cell;
    }
    case "date": {
      const value = get("date-value");
      if (value === undefined) return { text };
      const cell = isoDateCell(value);
      // Day 0 is what a formula makes of an empty cell.
      const isDayZero = cell.text === "1899-12-30" || (formula !== undefined && cell.text === "1904-01-01");
      return isDayZero ? { ...cell, flaw: "date" } : cell;
    }
    case "time": {
      const seconds = parseDuration(get("time-value") ?? "");
      return seconds === undefined ? { text } : timeCell(seconds);
    }
    case "boolean":
      return { text: get("boolean-value") === undefined ? text : String(isTrue(get("boolean-value"))) };
    default:
      return { text: get("string-value") || text };
  }
}
