import type { Doubt, Understood } from "../../types.ts";
import type { RawRow } from "./split-csv.ts";

/** Opens a new stream of the file on each call. */
export type Bytes = () => Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** A file that can be split into cells. */
export type Source = {
  readonly known: Pick<Understood, "format" | "encoding" | "delimiter" | "sheet" | "sheets" | "hiddenSheets">;
  readonly evidence: Understood["evidence"];
  readonly doubts: readonly Doubt[];
  /** What a BLT file says beside its ballots. */
  readonly blt?: { readonly seats: number; readonly names: readonly string[]; readonly withdrawn: readonly string[] };
  /** The first rows. */
  readonly head: readonly RawRow[];
  /** All rows, in chunks. */
  rows(): AsyncGenerator<readonly RawRow[], void>;
};
