import type { Doubt, Understood } from "../types.ts";
import type { RawRow } from "./split-csv.ts";

/** Opens a file anew each time. */
export type Bytes = () => Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** A file whose cells can be told apart. */
export type Source = {
  readonly known: Pick<Understood, "format" | "encoding" | "delimiter" | "sheet" | "sheets" | "hiddenSheets">;
  readonly evidence: Understood["evidence"];
  readonly doubts: readonly Doubt[];
  /** The first rows. */
  readonly head: readonly RawRow[];
  /** All rows, in pieces. */
  rows(): AsyncGenerator<readonly RawRow[], void>;
};
