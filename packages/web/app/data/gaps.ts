import type { CheckedJob } from "@quorate/chain/internal";
import type { Address, Hex } from "viem";

/** What contract state showed at one block, about the things that had changed while this browser was away. */
export type StateCheck = {
  readonly block: number;
  readonly jobs: readonly (readonly [Hex, CheckedJob])[];
  readonly endedQuestions: readonly Hex[];
  readonly endedProbations: readonly Address[];
};

/** A range of blocks, inclusive. */
export type BlockRange = { readonly from: number; readonly to: number };

/** The gaps in a network's index. */
export type Gaps = {
  readonly version: 1;
  /** In the order of the chain. */
  readonly checks: readonly StateCheck[];
  /** From the first to the last block whose logs may be missing. */
  readonly missing?: BlockRange | undefined;
};

/** Name of the setting that holds a network's {@link Gaps}. */
export const gapsSetting = (network: string): string => `gaps/${network}`;
