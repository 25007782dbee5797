import { classifyCell } from "../cells/cell-shapes.ts";
import { numberIn } from "../cells/numbers.ts";
import type { RawRow } from "../formats/split-csv.ts";
import { isClose, parsePair } from "./sums.ts";

/** A row with at least one number. */
type Row = Pick<RawRow, "line" | "cells"> & {
  readonly isAfterGap: boolean;
  /** By column, with a decimal point and with a decimal comma. */
  readonly numbers: readonly (readonly number[] | undefined)[];
  /** The other cells that aren't empty. */
  readonly labels: readonly string[];
};

/** A row's number in one column. */
type Entry = { readonly row: Row; readonly value: number };

/** Longer tables are exports, not sheets that somebody summed up by hand. They aren't held in memory for this. */
const MAX_CELLS = 100_000;
/** Rows of a summary below the table, such as sum, tax and last year's sum. */
const MAX_TAIL = 4;

const EXTREMES: readonly (readonly [RegExp, (values: readonly number[]) => number])[] = [
  [/^(?:min|minimum|lowest|niedrigste\p{L}*)\W*$/iu, (values) => values.reduce((a, b) => Math.min(a, b))],
  [/^(?:max|maximum|highest|höchste\p{L}*)\W*$/iu, (values) => values.reduce((a, b) => Math.max(a, b))],
  [/^n\W*$/i, (values) => values.length],
];
const WEIGHTS = /^(?:weight(?:s|ing)?|gewicht(?:ung)?|pondération|max(?:imum|\.)? (?:points|punkte))\W*$/i;
const YEAR = /^(?:year|jahr|année|año)\W*$/i;

/**
 * Finds rows that may be about the other rows, whatever their language: sums, subtotals, averages, or a year as a
 * heading. That takes the whole table, so they're known only at its end.
 */
export function createSummaryFinder(): {
  /** Call it for each row that reads like data by itself. */
  see(row: RawRow, isAfterGap: boolean, written: RawRow["cells"]): void;
  end(): readonly Pick<RawRow, "line" | "cells">[];
} {
  let rows: Row[] = [];
  let cells = 0;
  return {
    see(row, isAfterGap, written) {
      cells += row.cells.length;
      if (cells > MAX_CELLS) {
        rows = [];
        return;
      }
      const numbers = row.cells.map((_, n) => parsePair(row, n));
      const labels = row.cells.map((cell) => cell.trim()).filter((cell) => cell !== "" && numberIn(cell) === undefined);
      if (numbers.some(Boolean)) rows.push({ line: row.line, cells: written, isAfterGap, numbers, labels });
    },
    end() {
      if (rows.length < 3) return [];
      // Some programs leave a blank line after every row.
      if (rows.slice(1).every(({ isAfterGap }) => isAfterGap))
        rows = rows.map((row) => ({ ...row, isAfterGap: false }));
      return [...new Set([...findByNumbers(rows), ...findByPlace(rows)])];
    },
  };
}

function findByNumbers(rows: readonly Row[]): readonly Row[] {
  const width = rows.reduce((most, { numbers }) => Math.max(most, numbers.length), 0);
  const columns = Array.from({ length: width }, (_, n) => {
    const readings = [0, 1].map((mark) =>
      rows.flatMap((row) => (row.numbers[n] === undefined ? [] : { row, value: row.numbers[n][mark] as number })),
    );
    const [entries = []] = readings;
    // A column with one value throughout, such as the year, says nothing.
    if (entries.length < 3 || entries.every(({ value }) => value === entries[0]?.value)) return undefined;
    return new Set(readings.flatMap(findInColumn));
  });
  const matches = new Set(
    rows.filter((row) => {
      const own = columns.filter((column, n) => column !== undefined && row.numbers[n] !== undefined);
      return own.length > 0 && own.every((column) => column?.has(row));
    }),
  );
  if (matches.size === 0) return [];
  // A summary has a label of its own or none, but never a whole record, and no address.
  const others = rows.filter((row) => !matches.has(row));
  const labelsOf = (some: readonly Row[]): ReadonlySet<string> => new Set(some.flatMap(({ labels }) => labels));
  const standsOut = ({ labels }: Row, usual: ReadonlySet<string>): boolean => {
    const own = labels.filter((label) => !usual.has(label));
    if (own.length > 2 || labels.some((label) => classifyCell(label) === "address")) return false;
    return own.length > 0 || labels.length === 0 || labels.length < (others[0]?.labels.length ?? 0);
  };
  const usual = labelsOf(others);
  const found = [...matches].filter((row) => standsOut(row, usual));
  // What follows a total near the end may belong to the summary.
  const end = rows.findIndex((row, at) => at >= rows.length - MAX_TAIL && found.includes(row));
  if (end < 0 || rows.indexOf(found[0] as Row) < 2 || rows.at(-1) === found.at(-1)) return found;
  const above = labelsOf(rows.slice(0, end));
  return [...found, ...rows.slice(end + 1).filter((row) => standsOut(row, above))];
}

function findInColumn(entries: readonly Entry[]): readonly Row[] {
  const reversed = entries.toReversed();
  return [
    ...findSums(entries),
    // A total above its rows.
    ...findSums(reversed).filter((entry) => entry === entries[0] && entries.length > 3),
    ...findSubtotals(entries),
    ...findSubtotals(reversed),
    ...findStatistics(entries),
  ].map(({ row }) => row);
}

/**
 * Entries that equal the sum of all before them. Small or round numbers do that by chance: 1, 1, 1, 3 or 25, 50, 75.
 */
function findSums(entries: readonly Entry[]): readonly Entry[] {
  const [first, second] = entries.map(({ value }) => value) as [number, number];
  const isSeries = second === first || second === 2 * first;
  let [sum, addends] = [0, 0];
  return entries.filter(({ value }, at) => {
    const isSum = isClose(value, sum) && (Math.abs(value) >= 20 || !Number.isInteger(value));
    const digits = isSum
      ? String(value)
          .replace(/\D/g, "")
          .replace(/^0+|0+$/g, "").length
      : 0;
    const rest = entries.length - 1 - at;
    const isTelling =
      addends > 2 ? rest < MAX_TAIL || digits > 2 : addends === 2 && !isSeries && digits >= (rest === 0 ? 2 : 3);
    sum += value;
    if (value !== 0) addends += 1;
    return isSum && isTelling;
  });
}

/** The last entries of groups, if the column falls into several groups that each end with their sum. */
function findSubtotals(entries: readonly Entry[]): readonly Entry[] {
  const found: Entry[] = [];
  let [start, singles, varied] = [0, 0, 0];
  while (start < entries.length - 1) {
    const first = entries[start]?.value as number;
    let [sum, end] = [first, start + 1];
    for (; end < entries.length; end += 1) {
      const value = entries[end]?.value as number;
      if (end > start + 1 && value !== 0 && isClose(value, sum)) break;
      sum += value;
    }
    if (end < entries.length) {
      if (Math.abs(sum) >= 10 && entries.slice(start, end).some(({ value }) => value !== first)) varied += 1;
    } else if (entries[start + 1]?.value === first && singles <= found.length / 2 && singles < 20)
      [end, singles] = [start + 1, singles + 1];
    else break;
    found.push(entries[end] as Entry);
    start = end + 1;
  }
  const rest = entries.slice(start);
  const total = found.reduce((sum, { value }) => sum + value, 0);
  const isGrandTotal = rest[0] !== undefined && isClose(rest[0].value, total);
  if (isGrandTotal) return varied > 0 && found.length > 1 ? [...found, rest[0] as Entry] : [];
  return varied > 1 && rest.length < 2 ? found : [];
}

/** Entries at the end that are the average, the lowest, the highest or the number of those before. */
function findStatistics(entries: readonly Entry[]): readonly Entry[] {
  const found: Entry[] = [];
  const start = Math.max(2, entries.length - MAX_TAIL);
  const values = entries.slice(0, start).map(({ value }) => value);
  for (const entry of entries.slice(start)) {
    const { row, value } = entry;
    const mean = values.reduce((sum, one) => sum + one, 0) / values.length;
    const spread = values.reduce((most, one) => Math.max(most, Math.abs(one - mean)), 0);
    const step = 10 ** -(String(value).split(".")[1]?.length ?? 0);
    // The closer a number has to hit the average, the less likely it's chance.
    const isTelling = row.isAfterGap || (values.length > 2 && entry === entries.at(-1) && step < spread / 100);
    const isMean = spread > 0 && isTelling && Math.abs(value - mean) <= step / 2;
    const isExtreme = EXTREMES.some(([word, of]) => row.labels.some((text) => word.test(text)) && of(values) === value);
    if (isMean || isExtreme) found.push(entry);
    else values.push(value);
  }
  return found;
}

/** Rows at the edges of a table that lack the label of all others, or that are a heading with numbers. */
function findByPlace(rows: readonly Row[]): readonly Row[] {
  const isYear = (pair: readonly number[] | undefined): boolean => /^(19|20)\d\d$/.test(String(pair?.[0]));
  const isLabeled = rows.slice(1, -1).every(({ labels }) => labels.length > 0);
  const withYears = rows.filter(({ numbers }) => numbers.some(isYear)).length;
  return rows.filter(({ numbers, labels, isAfterGap }, at) => {
    const isEdge = at === 0 || at === rows.length - 1;
    if (isEdge && isLabeled && labels.length === 0 && numbers[0] === undefined) return true;
    const own = numbers.filter(Boolean);
    if (at === 0 && own.length > 1 && WEIGHTS.test(labels[0] ?? "")) return true;
    const isHeading = at === 0 ? YEAR.test(labels[0] ?? "") : isAfterGap;
    return isHeading && withYears < rows.length / 2 && own.every(isYear);
  });
}
