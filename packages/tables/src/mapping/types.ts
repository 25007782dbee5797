import type { ColumnChoice } from "../columns.ts";
import type { ReadOptions } from "../types.ts";

/** Which rows count, by one column's values. Letter case and surrounding spaces are ignored. */
export type RowFilter = {
  readonly keep: readonly string[];
  /** The values that don't count. If it's present, a value in neither list is an error. */
  readonly skip?: readonly string[] | undefined;
};

/** Filters by column. A row counts if it passes all of them. */
export type RowFilters = Readonly<Record<string, RowFilter>>;

/** Ballots that don't have a column per rank. */
export type Ranking = {
  /**
   * - `ranks`: a column per candidate, and 1 is the best.
   * - `reversed`: the same, but 1 is the worst.
   * - `list`: one column, with cells such as `Ada;Bela;Dev;`.
   */
  readonly layout: "ranks" | "reversed" | "list";
  readonly columns: readonly string[];
};

/** What a table means to a ready program. It names every column, so nothing is guessed. */
export type TableMapping = Omit<ReadOptions, "name" | "expected" | "keepLines" | "skipLines"> & {
  readonly version: 1;
  /** The table's column for each of the program's. `First+Last` joins two columns of names. */
  readonly columns: ColumnChoice;
  readonly ranking?: Ranking | undefined;
  /** A column in which no value may appear twice, such as the voters' email addresses. */
  readonly unique?: string | undefined;
  readonly where?: RowFilters | undefined;
  /** All other columns. */
  readonly ignore: readonly string[];
};
