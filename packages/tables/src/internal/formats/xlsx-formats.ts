import { dateCell, numberCell, timeCell } from "../cells/cell-values.ts";
import type { Cell } from "./workbook.ts";
import { parseXml } from "./xml.ts";

/** How a number format interprets a number. */
export type NumberFormat =
  | { readonly kind: "date" | "time" | "duration" }
  /** A mask such as `00000` or `000-00-0000` writes an ID. */
  | { readonly kind: "number"; readonly unit: string; readonly mask?: string };

const DAY_S = 86_400;
/** Day 0 of the two date systems. */
const EPOCHS = { 1900: Date.UTC(1899, 11, 30), 1904: Date.UTC(1904, 0, 1) };
/** Day 60 of the 1900 system is February 29, 1900, which didn't exist. */
const FALSE_LEAP_DAY = 60;

/** Stand-ins for the built-in formats that aren't plain numbers, the East Asian and Thai ones included. */
const BUILT_IN: readonly (readonly [string, readonly number[]])[] = [
  ["0%", [9, 10, 67, 68]],
  [
    "y",
    [14, 15, 16, 17, 22, 27, 28, 29, 30, 31, 34, 35, 36, 50, 51, 52, 53, 54, 55, 56, 57, 58, 71, 72, 73, 74, 77, 81],
  ],
  ["h", [18, 19, 20, 21, 32, 33, 45, 47, 75, 76, 78, 80]],
  ["[h]", [46, 79]],
];

/** Reads the styles of a workbook, and returns the number format of each. */
export function readFormats(part: Iterable<Uint8Array>): readonly NumberFormat[] {
  const codes = new Map(BUILT_IN.flatMap(([code, ids]) => ids.map((id) => [id, code] as const)));
  const ids: number[] = [];
  parseXml(part, {
    open(name, { numFmtId = "0", formatCode = "" }, parent) {
      if (name === "numFmt" && parent === "numFmts") codes.set(Number(numFmtId), formatCode);
      if (name === "xf" && parent === "cellXfs") ids.push(Number(numFmtId));
      return true;
    },
  });
  const formats = new Map([...new Set(ids)].map((id) => [id, parseFormat(codes.get(id) ?? "")]));
  return ids.map((id) => formats.get(id) as NumberFormat);
}

function parseFormat(code: string): NumberFormat {
  // Excel allows 255 characters. The first section is for positive numbers.
  const [section = ""] = /^(?:"[^"]*"|[\\_*].|[^;])*/.exec(code.slice(0, 255)) ?? [];
  // `_€` is a space as wide as a euro sign, and `*-` fills the cell with dashes.
  const shown = section.replace(/("[^"]*"|\\.|\[[^\]]*\])|[_*]./g, "$1");
  const bare = shown.replace(/"[^"]*"|\\.|\[(?!(?:h+|m+|s+)\])[^\]]*\]/gi, "").replace(/(s\]?)[.,]0+/i, "$1");
  if (/[ymdhs]/i.test(bare) && !/general|standard|[#?0]/i.test(bare)) {
    if (bare.includes("[")) return { kind: "duration" };
    return { kind: /[hs]/i.test(bare) && !/[yd]|mmm/i.test(bare) ? "time" : "date" };
  }
  // `[$€-407]` is a currency with a language, `[$-407]` a language alone.
  const literal = shown.replace(/\[[^\]]*\]|["\\]/g, "");
  const currency =
    /\[\$([^\]-]+)/.exec(shown)?.[1] ?? /\p{Sc}/u.exec(literal)?.[0] ?? /"\s*([A-Z]{3})\s*"/.exec(shown)?.[1];
  const unit = bare.includes("%") ? "%" : (currency?.trim() ?? "");
  return { kind: "number", unit, ...(unit === "" && /^0[0\-/ ]*0$/.test(literal) ? { mask: literal } : {}) };
}

/** Turns a stored number into what its format means. */
export function applyFormat(value: string, format: NumberFormat | undefined, is1904: boolean): Cell {
  if (format === undefined) return numberCell(value);
  if (format.kind === "number") {
    const cell = numberCell(value, format.unit);
    if (format.mask === undefined || !/^\d+$/.test(cell.text)) return cell;
    return { ...cell, text: fillMask(format.mask, cell.text), isTyped: false };
  }
  const days = Number(value);
  // A time format may show a sum of hours, or the time of a full date.
  const isTime = format.kind === "duration" || (format.kind === "time" ? days < 366 : days > 0 && days < 1);
  if (isTime) return timeCell(days * DAY_S);
  // Day 0 is what a formula makes of an empty cell.
  const isDay = days >= 1 && (is1904 || Math.floor(days) !== FALSE_LEAP_DAY);
  const ms =
    (is1904 ? EPOCHS[1904] : EPOCHS[1900]) + (!is1904 && days < FALSE_LEAP_DAY ? days + 1 : days) * DAY_S * 1_000;
  return isDay && ms < Date.UTC(10_000, 0, 1) ? dateCell(ms) : { ...numberCell(value), flaw: "date" };
}

function fillMask(mask: string, digits: string): string {
  const places = mask.replace(/[^0]/g, "").length;
  const padded = digits.padStart(places, "0");
  const rest = [...padded.slice(padded.length - places)];
  return padded.slice(0, padded.length - places) + mask.replace(/0/g, () => rest.shift() ?? "");
}
