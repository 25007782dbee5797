import { jobMarketAbi } from "@quorate/abi";
import type { Terms } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { WriteOptions } from "../sending/types.ts";
import { createEncoder, type Encode, type Write, writeAction } from "../sending/write-action.ts";

/** Parameters of {@link commitJob}. */
export type CommitJobParameters = WriteOptions & {
  readonly jobId: Hex;
  /** The terms that the job was opened with. */
  readonly terms: Terms;
  /** The provider's index in the panel. */
  readonly place: number;
  /** The vote's commitment. Persist the vote before you send this. */
  readonly commitment: Hex;
};

/** Encodes the call that {@link commitJob} sends, without sending it. */
export const encodeCommitJob: Encode<CommitJobParameters> = createEncoder(jobMarketAbi, "commit");

/** Commits a seat's vote. The sender must be the provider or its agent. */
export const commitJob: Write<CommitJobParameters> = writeAction(encodeCommitJob);
