import { jobMarketAbi } from "@quorate/abi";
import type { CarriedCommitment, Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link commitJobBySig}. */
export type CommitJobBySigParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
  /** Any number of commitments, each for a different place. */
  readonly commitments: readonly CarriedCommitment[];
};

/** Encodes the call that {@link commitJobBySig} sends, without sending it. */
export const encodeCommitJobBySig: Encode<CommitJobBySigParameters> = createEncoder(jobMarketAbi, "commitBySig");

/**
 * Submits commitments that providers or their agents signed. Invalid, late and duplicate ones are skipped, and each
 * emits an event.
 */
export const commitJobBySig: Write<CommitJobBySigParameters> = writeAction(encodeCommitJobBySig);
