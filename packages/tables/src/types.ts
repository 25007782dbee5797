import type { DateOrder } from "./internal/cells/dates.ts";
import type { DecimalMark } from "./internal/cells/numbers.ts";
import type { RawRow } from "./internal/formats/split-csv.ts";

/** Options for reading a table. Omitted ones are detected. */
export type ReadOptions = {
  /** Name of the file. */
  readonly name?: string | undefined;
  /** Such as `utf-8`, `windows-1252`, `macintosh`, `cp850`, `cp1141`. */
  readonly encoding?: string | undefined;
  /** The column delimiter: one character. */
  readonly delimiter?: string | undefined;
  /** Name of a sheet. */
  readonly sheet?: string | undefined;
  /** The decimal mark. */
  readonly decimal?: DecimalMark | undefined;
  /** Whether the day or the month comes first in dates. */
  readonly dates?: DateOrder | undefined;
  /** The heading's line number, or 0 if there is none. */
  readonly header?: number | undefined;
  /** Lines that are data, although they look like titles, totals or remarks. */
  readonly keepLines?: readonly number[] | undefined;
  /**
   * Lines that aren't data. Naming a line that looks like any other row is an error, so next month's file can't lose
   * one.
   */
  readonly skipLines?: readonly number[] | undefined;
  /** Whether the rows that a workbook hides count. */
  readonly hiddenRows?: "keep" | "skip" | undefined;
  /** What the consumer knows about its table. It settles doubts that the file alone leaves open. */
  readonly expected?: Expected | undefined;
};

/** What a program or mapping expects of a table. */
export type Expected = {
  /** Column names. A line that has one is the heading. */
  readonly columns: readonly string[];
  /** Rows with a single cell are ordinary in ranked `ballots`, and in `lists` of different lengths. */
  readonly shape?: "ballots" | "lists" | undefined;
  /** Accept CSV as typed by hand: rows without their last, empty text cells, and quotes inside an unquoted cell. */
  readonly isLenient?: boolean | undefined;
  /**
   * Voters write its rows, so only the heading decides how it's read, and every line below that is a row. It may be a
   * BLT file.
   */
  readonly isByVoters?: boolean | undefined;
  /** Cells such as `7:30` are amounts, and so may have totals. */
  readonly addsDurations?: boolean | undefined;
  /** No line is a total, whatever its label. */
  readonly hasNoTotals?: boolean | undefined;
  /** Asterisks mark totals. Default: only between vertical bars, as in SAP's lists. */
  readonly hasStarredTotals?: boolean | undefined;
  /** A line that could be data or a total gets its likelier reading instead of a doubt, as it did in stored jobs. */
  readonly guessesTotals?: boolean | undefined;
};

/** An option that specifies a file's format. */
export type DecidingOption = "encoding" | "delimiter" | "sheet" | "decimal" | "dates" | "header";

/** How a table was read. */
export type Understood = {
  readonly format: "csv" | "xlsx" | "ods";
  readonly encoding?: string;
  readonly delimiter?: string;
  readonly sheet?: string;
  /** All non-empty sheets. */
  readonly sheets?: readonly string[];
  /**
   * Hidden sheets that hold something; absent if there are none. They aren't in `sheets`, and are read only if `sheet`
   * names one.
   */
  readonly hiddenSheets?: readonly string[];
  /** The heading's line number, or 0 if there is none. */
  readonly headerLine: number;
  /** Absent if no number needs it. */
  readonly decimal?: DecimalMark;
  /** Absent if no date needs it. */
  readonly dates?: DateOrder;
  /** The reasons, without any cell values. */
  readonly evidence: { readonly [O in DecidingOption]?: string };
  /** What each column holds, in their order. */
  readonly kinds: readonly ColumnKind[];
};

/** What a column holds. */
export type ColumnKind = {
  readonly kind: "text" | "number" | "date" | "empty";
  /** The currency or `%` next to each number. */
  readonly unit?: string;
};

/** An ambiguity, and the option that resolves it. Until then, the cells stay as they are in the file. */
export type Doubt = {
  readonly option: DecidingOption;
  /** Describes the ambiguity, without any cell values. */
  readonly question: string;
  readonly line?: number;
  readonly column?: string;
  /** The raw text. Show it only to those who may see the table, and never log it. */
  readonly text?: string;
  /** Values of the option, each with what the text would mean. */
  readonly readings: readonly { readonly value: string | number; readonly meaning: string }[];
};

/**
 * A {@link Doubt}, or one about single lines, hidden rows or the choice of a column. `withAnswer` applies the answer to
 * any of them.
 */
export type TableDoubt = Omit<Doubt, "option"> & {
  /**
   * `lines` is decided by `keepLines` or `skipLines`. `column` is decided by `columns`, and names the program's column.
   */
  readonly option: DecidingOption | "lines" | "hiddenRows" | "column";
  /** All lines that the answer applies to, for `lines` and `hiddenRows`. */
  readonly lines?: readonly number[];
};

/** Lines that aren't part of the table. */
export type LeftOut = {
  readonly line: number;
  /** The reason, without any cell values. */
  readonly why: string;
};

/** A table of text: numbers are exact decimals with a point, dates are `YYYY-MM-DD`. */
export type Table = {
  /** Unique column names. */
  readonly columns: readonly string[];
  readonly rows: readonly (readonly string[])[];
  readonly understood: Understood;
  readonly leftOut: readonly LeftOut[];
  readonly doubts: readonly Doubt[];
  /** What else accounts for the file's lines. */
  readonly tally?: Tally;
  /**
   * The first cell of each column whose number may have been meant as text: it lost a `%`, or may be a list like
   * `64,128,256`.
   */
  readonly rewritten?: readonly { readonly column: string; readonly from: string; readonly to: string }[];
};

/** A {@link Table} with doubts of every kind. */
export type InterpretedTable = Omit<Table, "doubts"> & { readonly doubts: readonly TableDoubt[] };

/** A total or a remark among the rows, or below them. */
export type Aside = RawRow & { readonly isTotal: boolean };

/** Lines that are neither ordinary rows nor left out. */
export type Tally = {
  /** Empty lines before the last line with content. */
  readonly blankLines: number;
  /** Rows that look like titles, totals or remarks, and count because `keepLines` says so. */
  readonly keptLines: readonly number[];
  /** Rows that count although the workbook hides them. */
  readonly hiddenLines: readonly number[];
  /** Rows that could be data or totals, and got the likelier reading. Only with `guessesTotals`. */
  readonly guessedLines?: readonly number[];
};
