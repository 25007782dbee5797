import { numberIn } from "../cells/numbers.ts";
import type { RawRow } from "../formats/split-csv.ts";

export const DURATION: RegExp = /^(?:([-−])|\+)?(\d+):(\d\d)(?::(\d\d))?$/;

/** A number with a decimal point, and with a decimal comma: the mark may not be known yet. */
type Pair = [point: number, comma: number];
type Sum = { readonly pair: Pair; count: number };

/** Adds up the columns of a table as it's read, to tell a total from a row. */
export type Sums = {
  add(row: RawRow): void;
  /** Starts the next group. */
  restart(): void;
  /**
   * Compares a row's numbers with the sums of the whole table and of the current group.
   *
   * @returns How many numbers add up to one of them at most, and whether each of them is such a sum.
   */
  compare(row: RawRow): { readonly addends: number; readonly isExact: boolean };
  /** Whether a column has held numbers so far, and nothing else with digits. */
  isNumeric(column: number): boolean;
};

export function createSums(width: number): Sums {
  const zero = (): Sum => ({ pair: [0, 0], count: 0 });
  const columns = Array.from({ length: width }, () => ({ all: zero(), group: zero(), isText: false }));
  return {
    add(row) {
      columns.forEach((column, n) => {
        if (column.isText) return;
        const pair = parsePair(row, n);
        if (pair === undefined) column.isText = /\d/.test(row.cells[n] ?? "");
        else
          for (const sum of [column.all, column.group]) {
            sum.pair[0] += pair[0];
            sum.pair[1] += pair[1];
            if (pair[0] !== 0) sum.count += 1;
          }
      });
    },
    restart() {
      for (const column of columns) column.group = zero();
    },
    compare(row) {
      let addends = 0;
      let isExact = true;
      columns.forEach(({ all, group, isText }, n) => {
        const pair = isText ? undefined : parsePair(row, n);
        if (pair === undefined) return;
        const equal = [all, group].filter((sum) => isClose(pair[0], sum.pair[0]) || isClose(pair[1], sum.pair[1]));
        addends = Math.max(addends, ...equal.map(({ count }) => count));
        isExact &&= equal.length > 0;
      });
      return { addends, isExact };
    },
    isNumeric: (n) => columns[n]?.isText === false && (columns[n]?.all.count ?? 0) > 0,
  };
}

/** The number in a row's cell, if it has one. */
export function parsePair({ cells, typed }: RawRow, n: number): Pair | undefined {
  const readings = numberIn((cells[n] ?? "").trim())?.readings;
  if (readings === undefined) return undefined;
  const point = Number(readings["."] ?? readings[","]);
  return [point, typed?.[n] === true ? point : Number(readings[","] ?? point)];
}

/** Writes a row's durations as seconds, so that they add up like any other number. */
export function withSeconds(row: RawRow): RawRow {
  const toSeconds = (cell: string): string => {
    const [, sign, hours, minutes, seconds = 0] = DURATION.exec(cell.trim()) ?? [];
    return hours === undefined
      ? cell
      : `${sign ? "-" : ""}${Number(hours) * 3_600 + Number(minutes) * 60 + Number(seconds)}`;
  };
  return row.cells.some((cell) => cell.includes(":")) ? { ...row, cells: row.cells.map(toSeconds) } : row;
}

/** Whether two sums differ by no more than floating-point error. */
export function isClose(a: number, b: number): boolean {
  return Math.abs(a - b) <= Math.abs(a) * 1e-11;
}
