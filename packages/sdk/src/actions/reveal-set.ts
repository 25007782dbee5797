import { jobMarketAbi } from "@quorate/abi";
import type { Opening, PlacedCommitment, SetSignature, Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link revealSet}. */
export type RevealSetParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them, with the flag `SetVotes`. */
  readonly terms: Terms;
  /** All commitments of the job on chain in the order in which they landed; mostly none. */
  readonly landed: readonly PlacedCommitment[];
  /** By place, the commitment of each member that is not opened in this call, zero for every other; may be shorter. */
  readonly closed: readonly Hex[];
  /** Of every other member. */
  readonly openings: readonly Opening[];
  /** One a member, in the order of places: see `packSetSignature`. */
  readonly signatures: readonly SetSignature[];
};

/** What {@link revealSet} returns. */
export type RevealSetReturnType = WriteResult;

/** What {@link revealSet} throws. */
export type RevealSetErrorType = WriteError;

/** The call that {@link revealSet} sends, for another sender. */
export const encodeRevealSet: Encode<RevealSetParameters> = encoderOf(jobMarketAbi, "revealSet");

/**
 * Brings the votes of a job in one call: a set of commitments that every seat signed, with openings. Settles the job when no
 * commitment is left closed.
 */
export const revealSet: Write<RevealSetParameters> = writeAction(encodeRevealSet);
