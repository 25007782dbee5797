import { jobMarketAbi } from "@quorate/abi";
import type { Opening, PlacedCommitment, SetSignature, Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode } from "../sending/write-action.ts";

/** Parameters of {@link revealSet}. */
export type RevealSetParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. They must have the `SetVotes` flag. */
  readonly terms: Terms;
  /** The job's existing on-chain commitments, in order. Usually there are none. */
  readonly landed: readonly PlacedCommitment[];
  /**
   * Indexed by place: the commitment of each member that this call doesn't reveal, and zero for the others. Trailing
   * zeros can be left out.
   */
  readonly closed: readonly Hex[];
  /** The votes of all other members. */
  readonly openings: readonly Opening[];
  /** One per member, in place order. See `packSetSignature`. */
  readonly signatures: readonly SetSignature[];
};

/** Encodes the call that {@link revealSet} sends, without sending it. */
export const encodeRevealSet: Encode<RevealSetParameters> = createEncoder(jobMarketAbi, "revealSet");
