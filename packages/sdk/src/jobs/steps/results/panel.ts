import type { Address, Hex } from "viem";

export type SettledPanel = {
  /** All 32 bytes. */
  readonly resultHash: Hex;
  /** By place. */
  readonly providers: readonly Address[];
  /** By place. */
  readonly aligned: readonly boolean[];
};

/** A settled panel, and where it came from. */
export type Panel = SettledPanel & {
  /** The block of the settlement. */
  readonly settledAt: number;
  /** The block of the opening, if it had to be searched. */
  readonly openedAt?: number;
  /** Whether it was read from the job's saved evidence. */
  readonly isSaved?: true;
};
