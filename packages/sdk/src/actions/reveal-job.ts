import { jobMarketAbi } from "@quorate/abi";
import type { Opening, PlacedCommitment, Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link revealJob}. */
export type RevealJobParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
  /** All commitments of the job in the order in which they landed. */
  readonly commitments: readonly PlacedCommitment[];
  /** At least one. */
  readonly openings: readonly Opening[];
};

/** What {@link revealJob} returns. */
export type RevealJobReturnType = WriteResult;

/** What {@link revealJob} throws. */
export type RevealJobErrorType = WriteError;

/** The call that {@link revealJob} sends, for another sender. */
export const encodeRevealJob: Encode<RevealJobParameters> = encoderOf(jobMarketAbi, "reveal");

/** Opens commitments, anybody's; settles the job with the last one. Bad openings are skipped with an event. */
export const revealJob: Write<RevealJobParameters> = writeAction(encodeRevealJob);
