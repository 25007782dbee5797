import { jobMarketAbi } from "@quorate/abi";
import type { Opening, PlacedCommitment, Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link revealJob}. */
export type RevealJobParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
  /** All of the job's commitments, in on-chain order. */
  readonly commitments: readonly PlacedCommitment[];
  /** The votes to reveal. At least one. */
  readonly openings: readonly Opening[];
};

/** Encodes the call that {@link revealJob} sends, without sending it. */
export const encodeRevealJob: Encode<RevealJobParameters> = createEncoder(jobMarketAbi, "reveal");

/**
 * Reveals any provider's votes. The last reveal settles the job. Invalid reveals are skipped, and each emits an event.
 */
export const revealJob: Write<RevealJobParameters> = writeAction(encodeRevealJob);
