import type { ProgramDescription, ProgramOption } from "./program.ts";

/** Every setting of a ready program. A new one doesn't compile until the SDK's `rules/coverage.ts` classifies it. */
export type ReadySetting =
  | "cap"
  | "decimal"
  | "decimals"
  | "earlier"
  | "exclude"
  | "for"
  | "from"
  | "least"
  | "lower"
  | "method"
  | "most"
  | "places"
  | "pool"
  | "previous"
  | "price"
  | "quorum"
  | "seats"
  | "seed"
  | "ties"
  | "total"
  | "total-line"
  | "tree"
  | "twice"
  | "weights"
  | "withdrawn";

/** A ready program's setting. */
export type ReadyOption = ProgramOption & { readonly name: ReadySetting };

/** A ready program's description. */
export type ReadyDescription = Omit<ProgramDescription, "options"> & { readonly options: readonly ReadyOption[] };
