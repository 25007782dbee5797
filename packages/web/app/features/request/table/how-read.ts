import { LEFT_OUT_REASONS, type TableReport } from "@quorate/tables/internal";
import { count, formatInteger } from "../../../lib/format.ts";
import type { Sheet } from "./sheet.ts";

const delimiterWords: Readonly<Record<string, string>> = { ";": "semicolons", "\t": "tabs", "|": "bars" };

/**
 * Says how a table was read where it could have been read in another way.
 *
 * @returns Sentences; none where everything is as usual.
 */
export function howRead({ rows, understood }: Sheet): readonly string[] {
  const { encoding, delimiter = ",", decimal, dates, headerLine, kinds, sheet, sheets = [] } = understood;
  // Below a thousand nothing else stands between the digits, so the cell can be written as it was.
  const small = /^-?\d{1,3}\.\d+$/;
  const number = rows.flatMap((row) => row.filter((cell, n) => kinds[n]?.kind === "number" && small.test(cell)))[0];
  const divided = delimiterWords[delimiter];
  return [
    ...(sheets.length > 1 ? [`Sheet: ${sheet}.`] : []),
    ...(encoding === undefined || encoding === "utf-8" ? [] : [`Text encoding: ${encoding}.`]),
    ...(divided === undefined ? [] : [`Columns: separated by ${divided}.`]),
    ...(headerLine === 1 ? [] : [`Names of the columns: ${headerLine === 0 ? "none" : `in line ${headerLine}`}.`]),
    ...(decimal !== ","
      ? []
      : [
          number === undefined
            ? "Decimal commas."
            : `Decimal commas: ${number.replace(".", ",")} was read as ${number}.`,
        ]),
    ...(dates === undefined ? [] : [`Dates: the ${dates === "dmy" ? "day" : "month"} comes first.`]),
  ];
}

/** The most lines that one message lists. */
const MAX_NAMED = 12;

export function listLines(lines: readonly number[]): string {
  const numbers = lines.slice(0, MAX_NAMED).join(", ") + (lines.length > MAX_NAMED ? ", …" : "");
  return lines.length === 1 ? `line ${numbers}` : `lines ${numbers}`;
}

/**
 * Accounts for the lines, columns and sheets of a table.
 *
 * @returns Sentences.
 */
export function describeReport(report: TableReport): readonly string[] {
  const { rows, unused, leftOut, hiddenLines, hiddenColumns, hiddenSheets = [], sheet } = report;
  const unread = hiddenSheets.filter((name) => name !== sheet);
  const reasons = new Map<string, number[]>();
  for (const { line, why } of leftOut) reasons.get(why)?.push(line) ?? reasons.set(why, [line]);
  return [
    describeRows(rows + leftOut.length, rows),
    ...(unused.length === 0 ? [] : [`Not used: ${unused.join(", ")}.`]),
    ...[...reasons].map(([why, lines]) => describeLeftOut(why, lines)),
    ...(hiddenLines.length === 0 ? [] : [`Hidden in the workbook, but counted: ${listLines(hiddenLines)}.`]),
    ...(hiddenColumns.length === 0 ? [] : [`Hidden columns: ${hiddenColumns.join(", ")}.`]),
    ...(unread.length === 0 ? [] : [`Hidden sheets, not read: ${unread.join(", ")}.`]),
  ];
}

/** A file's rows as a sum. */
export function describeRows(rows: number, counted: number): string {
  if (rows === counted && rows > 1) return `All ${formatInteger(rows)} rows count.`;
  return `${count(rows, "row")}: ${formatInteger(counted)} counted, ${formatInteger(rows - counted)} left out.`;
}

/** Says why some lines don't count. */
export function describeLeftOut(why: string, numbers: readonly number[]): string {
  const lines = numbers.length > MAX_NAMED ? count(numbers.length, "row") : listLines(numbers);
  if (why === LEFT_OUT_REASONS.title) return `Left out as a title: ${lines}.`;
  if (why === LEFT_OUT_REASONS.total) return `Left out as a total: ${lines}.`;
  if (why === LEFT_OUT_REASONS.remark) return `Left out as a remark: ${lines}.`;
  if (why === LEFT_OUT_REASONS.heading) return `Left out as a repeated heading: ${lines}.`;
  if (why === LEFT_OUT_REASONS.empty) return `Left out as empty in the columns used: ${lines}.`;
  if (why === LEFT_OUT_REASONS.filtered) return `Left out by the filter: ${lines}.`;
  if (why === LEFT_OUT_REASONS.replaced) return `Replaced by the same voter's other ballot: ${lines}.`;
  if (why === LEFT_OUT_REASONS.voided) return `Void, because one voter's ballots conflict: ${lines}.`;
  return `Left out as you said: ${lines}.`;
}
