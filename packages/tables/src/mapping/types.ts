import type { ColumnChoice } from "../columns.ts";
import type { ReadOptions } from "../types.ts";

/** Which rows count, by one column's values. Letter case, extra spaces and invisible characters are ignored. */
export type RowFilter = {
  readonly keep: readonly string[];
  /** The values that don't count. If it's present, a value in neither list is an error. */
  readonly skip?: readonly string[] | undefined;
  /**
   * Whether a job may show these values to providers and readers. Only then does a rules hash cover the filter.
   * A mapping has to say. A filter from `where` is private.
   */
  readonly public?: boolean | undefined;
};

/** Filters by column. A row counts if it passes all of them. */
export type RowFilters = Readonly<Record<string, RowFilter>>;

/** A filter without its values. Each number is a line that has one of them. */
export type LineFilter = { readonly action: "keep" | "skip"; readonly lines: readonly number[] };

/** Ballots that don't have a column per rank. */
export type Ranking = {
  /**
   * - `ranks`: a column per candidate, and 1 is the best.
   * - `reversed`: the same, but 1 is the worst.
   * - `list`: one column, with cells such as `Ada;Bela;Dev;`.
   */
  readonly layout: "ranks" | "reversed" | "list";
  readonly columns: readonly string[];
  /** What stands between the names of a `list`. Default `;`. */
  readonly separator?: string | undefined;
};

/** What a table means to a ready program. It names every column, so nothing is guessed. */
export type TableMapping = Omit<ReadOptions, "name" | "expected" | "keepLines" | "skipLines"> & {
  readonly version: 1;
  /** The table's column for each of the program's. `First+Last` joins two columns of names. */
  readonly columns: ColumnChoice;
  /** How the numbers that `decimal` was answered for are written: `1.234` or `1,234`. It doesn't apply to the other. */
  readonly decimalExample?: string | undefined;
  readonly ranking?: Ranking | undefined;
  /**
   * A column in which no value may appear twice, such as the voters' email addresses. For `stv` with `candidates`, a
   * repeated value is a second vote. Equal ballots then count once, and conflicting ones are void.
   */
  readonly unique?: string | undefined;
  /** For `stv` with `candidates`: the column of times, so that a voter's latest ballot counts. It needs `unique`. */
  readonly time?: string | undefined;
  /** For `stv`: IDs that aren't one voter's, such as `anonymous`. Every row with one of them counts. */
  readonly exemptIds?: readonly string[] | undefined;
  /**
   * For `stv`: the other texts that stand for a candidate, for `overvote`, for `undervote`, or in a grid for a rank.
   * They apply to ballots' cells, and to a grid's headings.
   */
  readonly spellings?: Readonly<Record<string, readonly string[]>> | undefined;
  /** For `stv`: texts that raised a question, and stay as they're read. It's no rule, and never leaves this machine. */
  readonly confirmed?: readonly string[] | undefined;
  readonly where?: RowFilters | undefined;
  /** Whether the last line is a total, which doesn't count. A table that ends otherwise is an error. Default: detected. */
  readonly endsWithTotal?: boolean | undefined;
  /** All other columns. */
  readonly ignore: readonly string[];
};
