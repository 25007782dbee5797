import type { Hex } from "@quorate/core";

/** Where a person brings the receipt of a question about themselves. */
export type Returning = {
  /** From `checkReturnAddress`. */
  readonly back: string;
  /** Words that the site wants to have signed. */
  readonly challenge?: string | undefined;
};

/** Where it is kept until the answer is there. */
export function returningSetting(query: Hex): string {
  return `return/${query.toLowerCase()}`;
}
