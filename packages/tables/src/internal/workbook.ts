import type { RawRow } from "./splitCsv.ts";

/** Cells of a spreadsheet, sheet by sheet. */
export type Workbook = {
  readonly format: "xlsx" | "ods";
  /** Names of the sheets that people see, in their order. */
  readonly sheets: readonly string[];
  readonly hiddenSheets: readonly string[];
  /** Rows of a sheet, in pieces. */
  rows(sheet: string): Generator<readonly RawRow[], void>;
};

/** A row as it's filled: cells have places, and some are empty. */
export type Cells = { readonly texts: string[]; readonly typed: boolean[] };

/**
 * Puts a text into its place.
 *
 * @param cells Of a row.
 * @param at Place, from 0.
 * @param text What the cell shows.
 * @param isTyped Whether the sheet holds a number or date, and no text that looks like one.
 */
export function put({ texts, typed }: Cells, at: number, text: string, isTyped: boolean): void {
  while (texts.length < at) {
    texts.push("");
    typed.push(false);
  }
  texts[at] = text;
  typed[at] = isTyped;
}

/**
 * Writes a number with what its cell shows beside it.
 *
 * @param text As it's stored.
 * @param unit Currency, or `%`, of which a sheet stores hundredths.
 */
export function withUnit(text: string, unit = ""): string {
  return `${plainNumber(unit === "%" ? String(Number(text) * 100) : text)} ${unit}`.trim();
}

/**
 * Writes a number of a spreadsheet, which has 15 digits, without an exponent.
 *
 * @param text As it's stored.
 */
export function plainNumber(text: string): string {
  if (/^-?\d{1,15}$/.test(text)) return text;
  const value = Number(text);
  if (!Number.isFinite(value)) return text;
  const [, sign = "", first = "", rest = "", exponent = "0"] =
    /^(-?)(\d)(?:\.(\d+))?e([+-]\d+)$/.exec(value.toExponential(14)) ?? [];
  const digits = `${first}${rest}`.replace(/0+$/, "");
  const point = Number(exponent) + 1;
  if (digits === "") return "0";
  if (point <= 0) return `${sign}0.${"0".repeat(-point)}${digits}`;
  return digits.length <= point
    ? `${sign}${digits.padEnd(point, "0")}`
    : `${sign}${digits.slice(0, point)}.${digits.slice(point)}`;
}

/**
 * The day and time that a moment has, without those parts that say nothing.
 *
 * @param ms Since 1970.
 */
export function plainMoment(ms: number): string {
  const text = new Date(Math.round(ms / 1_000) * 1_000).toISOString().slice(0, 19);
  return text.endsWith("T00:00:00") ? text.slice(0, 10) : text;
}
