import { utf8 } from "@quorate/core";
import type { ProgramDescription } from "@quorate/programs";
import { type Cells, interpretCells } from "../read-table.ts";
import { narrow } from "../select-columns.ts";
import type { InterpretedTable, ReadOptions } from "../types.ts";
import { writeTable } from "../write-table.ts";
import { expandExponents } from "./exponents.ts";
import type { DecimalMark } from "./numbers.ts";
import { type Numbers, readsAs, splitsAlike, writeFor } from "./plain-csv.ts";
import { requireComparable, type UsedColumn } from "./require-comparable.ts";

/** The cells of the used columns. */
export type Values = {
  /** As written. */
  readonly raw: readonly (readonly string[])[];
  /** With one spelling for numbers and days. */
  readonly rows: readonly (readonly string[])[];
  /** The columns that were interpreted, with their doubts. */
  readonly table: InterpretedTable;
  readonly numbers: Numbers;
};

const MARKS = new Map<string, DecimalMark>([
  ["comma", ","],
  ["point", "."],
]);
/** Rows to sample for dates. */
const SAMPLE = 200;

/**
 * Reads the values that a program gets.
 *
 * @throws TableProblem
 */
export function readValues(
  original: Cells,
  program: Pick<ProgramDescription, "columns" | "options">,
  used: readonly UsedColumn[],
  { decimal, dates }: ReadOptions,
  decimalSetting = "",
): Values {
  const names = used.map(({ column }) => column);
  const raw = narrow(original, names).rows.map((row) => row.cells.map((cell) => cell.trim()));
  const numbers: Numbers = {
    hasSetting: program.options.some(({ name }) => name === "decimal"),
    mark: MARKS.get(decimalSetting),
  };

  const numeric = used.filter(({ isNumber }) => isNumber).map(({ column }) => column);
  const isPayout = program.columns.some(({ holds }) => holds === "address");
  const cells = expandExponents(original, numeric, isPayout);

  // Names stay as they're written, even if they look like numbers. Days get one spelling, except in a draw.
  const isDraw = program.options.some(({ comesLater }) => comesLater !== undefined);
  const { kinds } = interpretCells(narrow({ ...cells, rows: cells.rows.slice(0, SAMPLE) }, names), {}).understood;
  const read = names.filter((_, n) => used[n]?.isNumber || (!isDraw && kinds[n]?.kind === "date"));
  const table = interpretCells(narrow(cells, read), { decimal: decimal ?? numbers.mark, dates });
  if (table.doubts.length === 0) requireComparable(cells, used);

  const places = names.map((name) => read.indexOf(name));
  const rows = raw.map((row, at) => row.map((cell, n) => table.rows[at]?.[places[n] as number] ?? cell));
  return { raw, rows, table, numbers };
}

/** Whether the program would read these values from the file itself. */
export function readsAlike(cells: Cells, used: readonly UsedColumn[], { raw, rows, numbers }: Values): boolean {
  // Between commas, a program takes 1.125 for a decimal if its column also has 2.5.
  const notations = used.map((_, n): Numbers => {
    const hasPoints = raw.some((row) => /^-?\d+\.(\d\d?|\d{4,})$/.test(row[n] ?? ""));
    const isClear = cells.source.known.delimiter === "," && hasPoints && !raw.some((row) => row[n]?.includes(","));
    return isClear ? { ...numbers, mark: numbers.mark ?? "." } : numbers;
  });

  const isSameCell = (cell: string, value: string, n: number): boolean =>
    used[n]?.isNumber ? readsAs(cell, value, notations[n] as Numbers) : cell === value;
  const isSame = raw.every((row, at) => row.every((cell, n) => isSameCell(cell, rows[at]?.[n] as string, n)));
  return isSame && splitsAlike(cells);
}

/** Writes the values as CSV, under the program's headings. */
export function writeCopy(used: readonly UsedColumn[], { rows, numbers }: Values): Uint8Array {
  const filled = rows.filter((row) => row.some((cell) => cell !== ""));
  const written = filled.map((row) => row.map((value, n) => (used[n]?.isNumber ? writeFor(value, numbers) : value)));
  return utf8(writeTable([used.map(({ as }) => as), ...written]));
}
