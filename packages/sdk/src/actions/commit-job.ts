import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core";
import type { Hex } from "viem";
import { type Encode, encoderOf, type Write, type WriteError, writeAction } from "../internal/write-action.ts";
import type { WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link commitJob}. */
export type CommitJobParameters = WriteOptions & {
  /** Job. */
  readonly jobId: Hex;
  /** As `open` fixed them. */
  readonly terms: Terms;
  /** Index of the provider's place. */
  readonly place: number;
  /** `commitmentOf(vote)`: durable before it is sent. */
  readonly commitment: Hex;
};

/** What {@link commitJob} returns. */
export type CommitJobReturnType = WriteResult;

/** What {@link commitJob} throws. */
export type CommitJobErrorType = WriteError;

/** The call that {@link commitJob} sends, for another sender. */
export const encodeCommitJob: Encode<CommitJobParameters> = encoderOf(jobMarketAbi, "commit");

/** Commits the vote of a seat, by its provider or the provider's agent. */
export const commitJob: Write<CommitJobParameters> = writeAction(encodeCommitJob);
