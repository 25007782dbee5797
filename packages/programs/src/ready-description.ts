import type { ProgramDescription, ProgramOption } from "./program.ts";

/** Every setting of a ready program. A new one doesn't compile until the SDK's `programs/rules/coverage.ts` classifies it. */
export type ReadySetting =
  | "candidates"
  | "cap"
  | "decimal"
  | "decimals"
  | "earlier"
  | "equal-ranks"
  | "exclude"
  | "for"
  | "from"
  | "least"
  | "lower"
  | "method"
  | "most"
  | "other-text"
  | "places"
  | "pool"
  | "previous"
  | "price"
  | "quorum"
  | "seats"
  | "seed"
  | "skipped-ranks"
  | "ties"
  | "total"
  | "total-line"
  | "tree"
  | "twice"
  | "weighted-ballots"
  | "weights"
  | "withdrawn";

/** A ready program's setting. */
export type ReadyOption = ProgramOption & { readonly name: ReadySetting };

/** A ready program's description. */
export type ReadyDescription = Omit<ProgramDescription, "options"> & { readonly options: readonly ReadyOption[] };
