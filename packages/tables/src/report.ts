import { oneLine } from "@quorate/core/internal";
import { nameLines } from "./internal/rows/line-numbers.ts";
import { LEFT_OUT_REASONS } from "./left-out.ts";
import { groupByReason } from "./mapping/left-out-rows.ts";
import type { Cells } from "./read-table.ts";
import type { LeftOut, ReadOptions, Tally, Understood } from "./types.ts";

/** What was read of a file. Each of its lines is the heading, one of `rows`, blank, or in `leftOut`. */
export type TableReport = Omit<Understood, "evidence" | "kinds"> &
  Tally & {
    /** Lines of data. */
    readonly rows: number;
    /** The table's columns that count, each with the name under which the program reads it. */
    readonly used: readonly { readonly column: string; readonly as: string }[];
    readonly unused: readonly string[];
    readonly hiddenColumns: readonly string[];
    readonly leftOut: readonly LeftOut[];
    /** Where the line numbers of a program's copy start to differ from the file's by a new amount. */
    readonly movedLines?: readonly (readonly [copyLine: number, fileLine: number])[];
  };

/** More names would bury the rest. The screen or a warning has them all. */
const MAX_UNUSED = 5;

/** Accounts for the lines and columns of a table. */
export function createReport(
  { columns, rows, source }: Cells,
  { decimal, dates }: Pick<ReadOptions, "decimal" | "dates">,
  used: TableReport["used"],
): TableReport {
  const shown = rows.find(({ isHidden }) => isHidden !== true);
  return {
    ...source.known,
    ...(decimal === undefined ? {} : { decimal }),
    ...(dates === undefined ? {} : { dates }),
    rows: rows.length,
    used,
    unused: columns.filter((name) => !used.some(({ column }) => column === name)),
    hiddenColumns: columns.filter((_, n) => shown?.hidden?.[n] === true),
    leftOut: source.leftOut,
    ...source.tally,
  };
}

/** Says what was read: `7 lines = 6 counted + 1 left out, 3 columns used, line 8 left out as a total`. */
export function describeReport(
  report: Omit<TableReport, "format" | "headerLine"> & { readonly headerLine?: number },
): string {
  const { rows, used, unused, leftOut, headerLine, blankLines, keptLines, hiddenLines, hiddenColumns } = report;
  const { sheet, sheets = [], hiddenSheets = [], decimal, dates, encoding = "utf-8" } = report;
  const counted = (n: number, what: string): string => `${n} ${what}${n === 1 ? "" : "s"}`;
  const named = (what: string, names: readonly string[], rest: string): readonly string[] =>
    names.length === 0 ? [] : [`${what}${names.length === 1 ? "" : "s"} ${names.map(quoted).join(", ")} ${rest}`];
  const isOther = (name: string): boolean => name !== sheet;
  const facts = [
    leftOut.length === 0
      ? counted(rows, "line")
      : `${rows + leftOut.length} lines = ${rows} counted + ${leftOut.length} left out`,
    `${counted(used.length, "column")} used`,
    ...used.flatMap(({ column, as }) =>
      column.toLowerCase() === as.toLowerCase() ? [] : `${quoted(column)} read as ${quoted(as)}`,
    ),
    ...(unused.length > MAX_UNUSED ? [`${unused.length} columns not used`] : named("column", unused, "not used")),
    ...(headerLine === undefined ? [] : [headerLine === 0 ? "no heading" : `heading in line ${headerLine}`]),
    ...groupByReason(leftOut).map(
      ({ why, lines }) => `${nameLines(lines)} left out ${REASONS[why] ?? `because ${why}`}`,
    ),
    ...(keptLines.length === 0 ? [] : [`${nameLines(keptLines)} counted as you said`]),
    ...(blankLines === 0 ? [] : [counted(blankLines, "blank line")]),
    ...(hiddenLines.length === 0 ? [] : [`hidden ${nameLines(hiddenLines)} counted`]),
    ...named("column", hiddenColumns, "hidden in the workbook"),
    ...named("sheet", sheets.filter(isOther), "not read"),
    ...named("hidden sheet", hiddenSheets.filter(isOther), "not read"),
    ...(encoding === "utf-8" ? [] : [`encoding ${encoding}`]),
    ...(decimal === "," ? ["decimal commas"] : []),
    ...(dates === undefined ? [] : [`dates with the ${dates === "dmy" ? "day" : "month"} first`]),
  ];
  return oneLine(facts.join(", "));
}

const REASONS: Readonly<Record<string, string>> = {
  [LEFT_OUT_REASONS.title]: "as a title",
  [LEFT_OUT_REASONS.total]: "as a total",
  [LEFT_OUT_REASONS.remark]: "as a remark",
  [LEFT_OUT_REASONS.hidden]: "as hidden",
  [LEFT_OUT_REASONS.skipped]: "as you said",
  [LEFT_OUT_REASONS.heading]: "as a repeated heading",
  [LEFT_OUT_REASONS.empty]: "as empty in the columns used",
  [LEFT_OUT_REASONS.filtered]: "by the filter",
  [LEFT_OUT_REASONS.replaced]: "as replaced by the voter's other ballot",
  [LEFT_OUT_REASONS.voided]: "as a voter's conflicting ballots",
};

function quoted(name: string): string {
  return `"${name}"`;
}
