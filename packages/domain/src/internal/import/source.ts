import type { LeftOut, ReadOptions } from "@quorate/tables";
import type { Row } from "./row.ts";

/** Where records come from. */
export type ImportSource =
  /** A table: CSV as anybody saves it, or a workbook (.xlsx, .ods). What the options leave out is found out. */
  | ({ readonly format: "csv"; readonly path: string } & Omit<ReadOptions, "name" | "expected">)
  /** A list of objects, also within others, or one object a line. */
  | {
      readonly format: "json";
      readonly path: string;
      readonly encoding?: string | undefined;
      /** Path of the list with the people, such as `d.results`, if there are several. */
      readonly list?: string | undefined;
    }
  | { readonly format: "sqlite"; readonly path: string /** A `SELECT`. */; readonly query: string }
  | {
      readonly format: "postgres";
      /** `postgres://user:password@host/database` */
      readonly url: string;
      /** A `SELECT`. */
      readonly query: string;
    };

/** Told of a table before its rows come, and behind the last one. */
export type TableWatcher = {
  /** Names of its columns, and what stands above them: a wrong table is refused at once. */
  readonly onColumns?: (columns: readonly string[], titles: readonly string[]) => void;
  /** What the file says beside its rows, and its totals. */
  readonly onAsides?: (remarks: readonly string[], totals: readonly Row[]) => void;
  /** Lines that are no part of the table. */
  readonly onLeftOut?: (lines: readonly LeftOut[]) => void;
};
