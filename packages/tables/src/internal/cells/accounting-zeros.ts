import type { Cells } from "../../read-table.ts";
import type { RawRow } from "../formats/split-csv.ts";

/** A spreadsheet's accounting format shows zero as a dash beside the currency. A dash alone may mean anything. */
const ACCOUNTING_ZERO = /^\s*(?:\p{Sc}\s*[-–]|[-–]\s*\p{Sc})\s*$/u;

/** Writes `$ -` as 0 in columns of numbers. */
export function expandAccountingZeros(table: Cells, names: readonly string[]): Cells {
  const places = names.map((name) => table.columns.indexOf(name));
  const isZero = ({ cells }: RawRow, place: number): boolean => ACCOUNTING_ZERO.test(cells[place] ?? "");
  const hasZero = (row: RawRow): boolean => places.some((place) => isZero(row, place));
  if (!table.rows.some(hasZero)) return table;

  const expand = (row: RawRow): RawRow => ({
    ...row,
    cells: row.cells.map((cell, place) => (places.includes(place) && isZero(row, place) ? "0" : cell)),
  });
  return { ...table, rows: table.rows.map((row) => (hasZero(row) ? expand(row) : row)) };
}
