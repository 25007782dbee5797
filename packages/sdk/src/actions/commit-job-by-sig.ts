import { jobMarketAbi } from "@quorate/abi";
import type { CarriedCommitment, Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link commitJobBySig}. */
export type CommitJobBySigParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
  /** Any number of different places. */
  readonly commitments: readonly CarriedCommitment[];
};

/** What {@link commitJobBySig} returns. */
export type CommitJobBySigReturnType = WriteResult;

/** What {@link commitJobBySig} throws. */
export type CommitJobBySigErrorType = WriteError;

/** The call that {@link commitJobBySig} sends, for another sender. */
export const encodeCommitJobBySig: Encode<CommitJobBySigParameters> = encoderOf(jobMarketAbi, "commitBySig");

/** Carries commitments that providers or their agents signed. Items that are invalid, late or done already are skipped with an event. */
export const commitJobBySig: Write<CommitJobBySigParameters> = writeAction(encodeCommitJobBySig);
