import type { Hex } from "@quorate/core/internal";

/** Where a person brings the receipt of a question about themselves. */
export type Returning = {
  /** From `checkReturnAddress`. */
  readonly back: string;
  /** The challenge that the site wants signed. */
  readonly challenge?: string | undefined;
};

/** The setting that holds a {@link Returning} until the answer arrives. */
export function returningSetting(query: Hex): string {
  return `return/${query.toLowerCase()}`;
}
