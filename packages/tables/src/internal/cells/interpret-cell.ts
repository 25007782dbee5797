import type { Notation } from "../columns/evidence.ts";
import type { RawRow } from "../formats/split-csv.ts";
import { type DateOrder, dateReadings } from "./dates.ts";
import { type DecimalMark, numberIn } from "./numbers.ts";

/**
 * Gives a cell's number or date one spelling.
 *
 * @param n The column's index in the notation.
 * @param place Its index in the row.
 */
export function interpretCell(
  { cells, typed }: RawRow,
  n: number,
  { kinds, decimal, dates }: Notation,
  place: number = n,
): string {
  const text = (cells[place] ?? "").trim();
  const { kind, unit } = kinds[n] ?? {};
  if (kind === "number") return writeNumber(text, typed?.[place] === true ? "." : decimal[n], unit);
  return kind === "date" ? writeDate(text, dates[n]) : text;
}

function writeNumber(text: string, mark: DecimalMark | undefined, common: string | undefined): string {
  const found = numberIn(text);
  if (found === undefined) return text;
  const { ".": point, ",": comma } = found.readings;
  const value = mark === undefined ? (point ?? comma) : found.readings[mark];
  // A doubt names it.
  if (value === undefined || (mark === undefined && point !== undefined && comma !== undefined && point !== comma))
    return text;
  return found.unit === "" || found.unit === common ? value : `${value} ${found.unit}`;
}

function writeDate(text: string, order: DateOrder | undefined): string {
  const { dmy, mdy } = dateReadings(text);
  if (order !== undefined) return { dmy, mdy }[order] ?? text;
  return dmy === undefined || mdy === undefined || dmy === mdy ? (dmy ?? mdy ?? text) : text;
}
