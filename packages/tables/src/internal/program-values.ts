import { utf8 } from "@quorate/core/internal";
import type { ProgramDescription } from "@quorate/programs";
import { checkSavedAnswers } from "../mapping/saved-answers.ts";
import type { TableMapping } from "../mapping/types.ts";
import type { Cells } from "../read-table.ts";
import type { ReadOptions } from "../types.ts";
import { writeTable } from "../write-table.ts";
import { expandAccountingZeros } from "./cells/accounting-zeros.ts";
import { expandExponents } from "./cells/exponents.ts";
import { interpretCell } from "./cells/interpret-cell.ts";
import { type DecimalMark, numberIn } from "./cells/numbers.ts";
import { createEvidence, type Notation } from "./columns/evidence.ts";
import { requireComparable, type UsedColumn } from "./columns/require-comparable.ts";
import { TableProblem } from "./formats/split-csv.ts";
import { type Numbers, readsAs, writeFor } from "./program-numbers.ts";
import { DURATION } from "./rows/sums.ts";

/** The cells of the used columns, column by column: an array for each row would take far more memory. */
export type Values = {
  /** As written. */
  readonly raw: readonly (readonly string[])[];
  /** With one spelling for numbers and days. */
  readonly columns: readonly (readonly string[])[];
  /** Of the columns that were interpreted, with their doubts. */
  readonly notation: Notation;
  readonly numbers: Numbers;
} & ReturnType<typeof checkSavedAnswers>;

const MARKS = new Map<string, DecimalMark>([
  ["comma", ","],
  ["point", "."],
]);
/** Rows to sample for dates. */
const SAMPLE = 200;
const ROWS_PER_PIECE = 4_096;

/**
 * Reads the values that a program gets.
 *
 * @throws TableProblem
 */
export function readValues(
  original: Cells,
  program: Pick<ProgramDescription, "columns" | "options">,
  used: readonly UsedColumn[],
  given: Pick<ReadOptions, "decimal" | "dates">,
  saved: TableMapping,
  decimalSetting = "",
): Values {
  const places = used.map(({ column }) => original.columns.indexOf(column));
  const raw = places.map((place) => original.rows.map(({ cells }) => cells[place]?.trim() ?? ""));
  const numbers: Numbers = {
    hasSetting: program.options.some(({ name }) => name === "decimal"),
    mark: MARKS.get(decimalSetting),
  };

  const numeric = used.filter(({ isNumber }) => isNumber).map(({ column }) => column);
  const isPayout = program.columns.some(({ holds }) => holds === "address");
  const cells = expandExponents(expandAccountingZeros(original, numeric), numeric, isPayout);

  // Names stay as they're written, even if they look like numbers. Days get one spelling, except in a draw.
  const isDraw = program.options.some(({ comesLater }) => comesLater !== undefined);
  const { kinds } = collectEvidence({ ...cells, rows: cells.rows.slice(0, SAMPLE) }, places).end({});
  const read = places.filter((_, n) => used[n]?.isNumber || (!isDraw && kinds[n]?.kind === "date"));
  const evidence = collectEvidence(cells, read);

  const delimiter = original.source.names.length > 1 ? original.source.known.delimiter : saved.delimiter;
  const checked = checkSavedAnswers(saved, { ...evidence.end({}), delimiter });
  const stale = checked.stale.filter((name) => given[name] === undefined);
  const notation = evidence.end({
    decimal: given.decimal ?? (stale.includes("decimal") ? undefined : saved.decimal) ?? numbers.mark,
    dates: given.dates ?? (stale.includes("dates") ? undefined : saved.dates),
  });
  if (notation.doubts.length === 0) requireComparable(cells, used);
  for (const [n, { column, isNumber }] of used.entries()) if (isNumber) requireOneKind(cells, column, raw[n] ?? []);

  const columns = places.map((place, n) => {
    const index = read.indexOf(place);
    return index < 0 ? (raw[n] as string[]) : cells.rows.map((row) => interpretCell(row, index, notation, place));
  });
  return { raw, columns, notation, numbers, ...checked, stale };
}

/** Beside `7:30`, a plain 8 could be hours or minutes. A program would say so too, but doesn't know the heading. */
function requireOneKind({ rows }: Cells, column: string, texts: readonly string[]): void {
  const duration = rows[texts.findIndex((text) => DURATION.test(text))];
  const number = duration && rows[texts.findIndex((text) => /[1-9]/.test(text) && numberIn(text) !== undefined)];
  if (duration === undefined || number === undefined) return;

  throw new TableProblem(
    `the column "${column}" has a duration in line ${duration.line}, and a plain number in line ${number.line}; write all of them alike`,
  );
}

/** Looks at some columns, whatever the others have. */
function collectEvidence({ columns, rows }: Cells, places: readonly number[]): ReturnType<typeof createEvidence> {
  const evidence = createEvidence(
    places.map((place) => columns[place] as string),
    places,
  );
  for (const row of rows) evidence.see(row);
  return evidence;
}

/** Whether the program would read these values from the cells as they're written. */
export function readsAlike(cells: Cells, used: readonly UsedColumn[], { raw, columns, numbers }: Values): boolean {
  const isSameColumn = (texts: readonly string[], n: number): boolean => {
    const values = columns[n] as readonly string[];
    if (!used[n]?.isNumber) return texts.every((text, at) => text === values[at]);

    // Between commas, a program takes 1.125 for a decimal if its column also has 2.5.
    const hasPoints = texts.some((text) => /^-?\d+\.(\d\d?|\d{4,})$/.test(text));
    const isClear = cells.source.known.delimiter === "," && hasPoints && !texts.some((text) => text.includes(","));
    const notation: Numbers = isClear ? { ...numbers, mark: numbers.mark ?? "." } : numbers;
    return texts.every((text, at) => readsAs(text, values[at] as string, notation));
  };
  return raw.every(isSameColumn);
}

/** Writes the values as CSV, under the program's headings. */
export function writeCopy(used: readonly UsedColumn[], { columns, numbers }: Values): Uint8Array {
  const count = columns[0]?.length ?? 0;
  const writeCell = (value: string, n: number): string => (used[n]?.isNumber ? writeFor(value, numbers) : value);

  const pieces = [writeTable([used.map(({ as }) => as)])];
  for (let start = 0; start < count; start += ROWS_PER_PIECE) {
    const length = Math.min(ROWS_PER_PIECE, count - start);
    const rows = Array.from({ length }, (_, at) => columns.map((values) => values[start + at] as string));
    const filled = rows.filter((row) => row.some((cell) => cell !== ""));
    pieces.push(writeTable(filled.map((row) => row.map(writeCell))));
  }
  return utf8(pieces.join(""));
}
