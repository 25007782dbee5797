import type { LeftOut, ReadOptions } from "@quorate/tables/internal";
import type { Row } from "./row.ts";

/** Where records come from. */
export type ImportSource =
  /** A CSV file or a workbook (.xlsx, .ods). Omitted options are detected. */
  | ({
      readonly format: "csv";
      readonly path: string;
    } & Omit<ReadOptions, "name" | "expected">)
  /** A JSON array of objects, possibly nested, or JSON Lines. */
  | {
      readonly format: "json";
      readonly path: string;
      readonly encoding?: string | undefined;
      /** The path of the array of people, such as `d.results`, if there are several arrays. */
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

/** Callbacks that run before and after a table's rows. */
export type TableWatcher = {
  /** Receives the column names and the text above them, so that a wrong table can be rejected early. */
  readonly onColumns?: (columns: readonly string[], titles: readonly string[]) => void;
  /** Receives the totals and other text outside the rows. */
  readonly onAsides?: (remarks: readonly string[], totals: readonly Row[]) => void;
  /** Receives the lines that aren't part of the table. */
  readonly onLeftOut?: (lines: readonly LeftOut[]) => void;
};
