import type { RawRow } from "./splitCsv.ts";
import { type Cells, plainMoment, plainNumber, put, type Workbook, withUnit } from "./workbook.ts";
import { attributeIn, type Tag, tagsOf } from "./xml.ts";
import { wholePart, wholeTags } from "./zip.ts";

const DAY_MS = 86_400_000;
/** Day 0 of Excel on Windows and on old Macs. */
const EPOCHS = { 1900: Date.UTC(1899, 11, 30), 1904: Date.UTC(1904, 0, 1) };
/** Formats of dates and times that every Excel knows by number. */
const DATE_FORMATS: ReadonlySet<number> = new Set([
  14, 15, 16, 17, 18, 19, 20, 21, 22, 27, 28, 29, 30, 31, 34, 35, 36, 45, 46, 47, 50, 51, 52, 53, 54, 55, 56, 57, 58,
]);

/** How the cells of a style show their numbers. */
type Style = { readonly isDate: boolean /** `00000`, `000-00-0000` */; readonly mask?: string; readonly unit: string };

/**
 * Opens a workbook of Excel and of all who write its files.
 *
 * @param bytes The whole file.
 */
export function openXlsx(bytes: Uint8Array): Workbook {
  const paths = new Map<string, string>();
  for (const { attributes } of tagsOf(wholePart(bytes, "xl/_rels/workbook.xml.rels"))) {
    const target = attributeIn(attributes, "Target") ?? "";
    paths.set(attributeIn(attributes, "Id") ?? "", target.startsWith("/") ? target.slice(1) : `xl/${target}`);
  }
  const sheets = new Map<string, string>();
  const hiddenSheets: string[] = [];
  let epoch = EPOCHS[1900];
  let isUncalculated = false;
  for (const { name, attributes } of tagsOf(wholePart(bytes, "xl/workbook.xml"))) {
    if (name === "workbookPr" && isSet(attributes, "date1904")) epoch = EPOCHS[1904];
    if (name === "calcPr") isUncalculated = isSet(attributes, "fullCalcOnLoad");
    const path = paths.get(attributeIn(attributes, "id") ?? "");
    if (name !== "sheet" || path === undefined) continue;
    sheets.set(attributeIn(attributes, "name") ?? "", path);
    if (/hidden/i.test(attributeIn(attributes, "state") ?? ""))
      hiddenSheets.push(attributeIn(attributes, "name") ?? "");
  }
  let texts: readonly string[] | undefined;
  let styles: readonly Style[] | undefined;
  return {
    format: "xlsx",
    sheets: [...sheets.keys()].filter((name) => !hiddenSheets.includes(name)),
    hiddenSheets,
    *rows(sheet) {
      texts ??= sharedTexts(bytes);
      styles ??= stylesOf(wholePart(bytes, "xl/styles.xml"));
      let line = 0;
      const hiddenColumns: Context["hiddenColumns"] = [];
      for (const piece of wholeTags(bytes, sheets.get(sheet) ?? "", endOfRow)) {
        const rows = readRows(piece, { texts, styles, epoch, isUncalculated, hiddenColumns, line });
        line = rows.at(-1)?.line ?? line;
        yield rows;
      }
    },
  };
}

function isSet(attributes: string, name: string): boolean {
  return /^(1|true)$/.test(attributeIn(attributes, name) ?? "");
}

function endOfRow(text: string): number {
  const at = text.lastIndexOf("</row>");
  return at === -1 ? 0 : at + "</row>".length;
}

function sharedTexts(bytes: Uint8Array): readonly string[] {
  const texts: string[] = [];
  let text = "";
  let isReading = true;
  for (const tag of tagsOf(wholePart(bytes, "xl/sharedStrings.xml"))) {
    if (tag.name === "si" && tag.kind === "open") text = "";
    // How a name is read aloud, in Japanese.
    if (tag.name === "rPh") isReading = tag.kind === "close";
    if (tag.name === "t" && tag.kind === "open" && isReading) text += tag.text;
    if (tag.name === "si" && tag.kind !== "open") texts.push(tag.kind === "alone" ? "" : plainText(text));
  }
  return texts;
}

/** Excel writes what XML can't hold as `_x000D_`. */
function plainText(text: string): string {
  return text.replace(/_x([\dA-F]{4})_/g, (_, code) => String.fromCharCode(Number.parseInt(code, 16)));
}

function stylesOf(xml: string): readonly Style[] {
  const codes = new Map([
    [9, "0%"],
    [10, "0.00%"],
  ]);
  const styles: Style[] = [];
  let isUsed = false;
  for (const { name, kind, attributes } of tagsOf(xml)) {
    if (name === "numFmt")
      codes.set(Number(attributeIn(attributes, "numFmtId")), attributeIn(attributes, "formatCode") ?? "");
    if (name === "cellXfs") isUsed = kind === "open";
    if (name === "xf" && kind !== "close" && isUsed) {
      const id = Number(attributeIn(attributes, "numFmtId") ?? 0);
      styles.push(styleOf(codes.get(id) ?? "", DATE_FORMATS.has(id) && !codes.has(id)));
    }
  }
  return styles;
}

function styleOf(code: string, isKnownDate: boolean): Style {
  const [first = ""] = code.split(";");
  const currency =
    /\[\$([^\]-]+)(?:-[^\]]*)?\]/.exec(first)?.[1] ??
    /\p{Sc}/u.exec(first)?.[0] ??
    /"\s*([A-Z]{3})\s*"/.exec(first)?.[1];
  // What is quoted, escaped or in brackets is no part of a date.
  const bare = first.replace(/"[^"]*"|\\.|_.|\*.|\[(?!h+\]|m+\]|s+\])[^\]]*\]/gi, "");
  const isDate = isKnownDate || (/[ymdhs]/i.test(bare) && !/general|[#?]/i.test(bare));
  const mask = first.replace(/\\(.)/g, "$1").replace(/"([^"]*)"/g, "$1");
  return {
    isDate,
    unit: bare.includes("%") ? "%" : (currency?.trim() ?? ""),
    ...(/^0[0\-/ ]+$/.test(mask) ? { mask } : {}),
  };
}

type Context = {
  readonly texts: readonly string[];
  readonly styles: readonly Style[];
  readonly epoch: number;
  /** Programs that can't calculate write 0 for each formula, and ask the spreadsheet to do it. */
  readonly isUncalculated: boolean;
  /** First and last of each stretch, from 1. Those of this piece are added. */
  readonly hiddenColumns: (readonly [number, number])[];
  /** Of the row before. */
  readonly line: number;
};

function readRows(xml: string, context: Context): readonly RawRow[] {
  const rows: RawRow[] = [];
  let line = context.line;
  let cells: Cells = { texts: [], typed: [] };
  let cell: Tag | undefined;
  let at = -1;
  let formula = "";
  let value = "";
  let isHidden = false;
  const { hiddenColumns } = context;
  const isOutOfSight = (_: unknown, n: number): boolean =>
    isHidden || hiddenColumns.some(([first, last]) => first <= n + 1 && n < last);
  for (const tag of tagsOf(xml)) {
    if (tag.name === "col" && isSet(tag.attributes, "hidden")) {
      hiddenColumns.push([Number(attributeIn(tag.attributes, "min")), Number(attributeIn(tag.attributes, "max"))]);
    } else if (tag.name === "row" && tag.kind !== "close") {
      isHidden = isSet(tag.attributes, "hidden");
      line = Number(attributeIn(tag.attributes, "r") ?? line + 1);
      cells = { texts: [], typed: [] };
      at = -1;
    } else if (tag.name === "row") {
      const hidden = isHidden || hiddenColumns.length > 0 ? { hidden: Array.from(cells.texts, isOutOfSight) } : {};
      rows.push({ line, cells: cells.texts, typed: cells.typed, ...hidden, ...(isHidden ? { isHidden } : {}) });
    } else if (tag.name === "c" && tag.kind !== "close") {
      const place = /^[A-Z]+/.exec(attributeIn(tag.attributes, "r") ?? "")?.[0];
      at = place === undefined ? at + 1 : columnOf(place);
      cell = tag;
      formula = "";
      value = "";
    } else if (tag.name === "c" && cell !== undefined) {
      if (context.isUncalculated && formula !== "" && value === "0") value = "";
      const { text, isTyped } = cellText(cell.attributes, value, context);
      if (text !== "") put(cells, at, text, isTyped);
      // A formula that was never calculated isn't an empty cell. One that gave an empty text is.
      else if (formula !== "" && attributeIn(cell.attributes, "t") !== "str") put(cells, at, formula, false);
    } else if (tag.name === "f" && tag.kind === "open") {
      formula = `=${plainText(tag.text)}`;
    } else if ((tag.name === "v" || tag.name === "t") && tag.kind === "open") value += tag.text;
  }
  return rows;
}

function columnOf(letters: string): number {
  return [...letters].reduce((sum, letter) => sum * 26 + letter.charCodeAt(0) - 64, 0) - 1;
}

function cellText(
  attributes: string,
  value: string,
  { texts, styles, epoch }: Context,
): { text: string; isTyped: boolean } {
  const type = attributeIn(attributes, "t") ?? "n";
  if (type === "s") return { text: texts[Number(value)] ?? "", isTyped: false };
  if (type === "b") return { text: value === "1" ? "true" : "false", isTyped: false };
  if (type === "d") return { text: value.replace(/T00:00:00(\.0+)?Z?$/, ""), isTyped: true };
  if (type !== "n" || value === "") return { text: plainText(value), isTyped: false };
  const style = styles[Number(attributeIn(attributes, "s") ?? 0)];
  const number = Number(value);
  if (style?.isDate === true && number >= 0 && number < 2_958_466) {
    // A time alone has no day.
    if (number < 1 && number > 0) return { text: plainMoment(number * DAY_MS).slice(11), isTyped: false };
    // Excel believes in 29 February 1900.
    const day = epoch === EPOCHS[1900] && number < 60 ? number + 1 : number;
    return { text: plainMoment(epoch + day * DAY_MS), isTyped: true };
  }
  const plain = plainNumber(value);
  if (style?.mask !== undefined && /^\d+$/.test(plain)) return { text: fillMask(style.mask, plain), isTyped: false };
  return { text: withUnit(value, style?.unit), isTyped: true };
}

/** A staff number that is shown with its zeros. */
function fillMask(mask: string, digits: string): string {
  const places = mask.replace(/[^0]/g, "").length;
  const padded = digits.padStart(places, "0");
  const rest = [...padded.slice(padded.length - places)];
  return padded.slice(0, padded.length - places) + mask.replace(/0/g, () => rest.shift() ?? "");
}
