import type { Hex } from "viem";
import { type GetJobReturnType, getJob } from "../../../chain/actions/get-job.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { getJobStage, type JobStage } from "./job-status.ts";
import { requireRecord } from "./recover-job.ts";

/** A job's state for its requester after a restart. */
export type ResumedJob = {
  /**
   * - `drafted`: the keys are stored, but nothing is published. Call `continueRequest`.
   * - `published`: collect offers.
   * - `opening`: a transaction may be pending. Call `openJob` without a selection.
   * - `open`: watch the job.
   * - `settled`: fetch the result.
   */
  readonly stage: JobStage;
  readonly record: JobRecord;
  /** The contract's state for the job. */
  readonly job: GetJobReturnType;
};

/** Finds a job's stage from the key store and the chain. */
export async function resumeJob(
  context: RequesterContext,
  jobId: Hex,
  signal: AbortSignal | undefined,
): Promise<ResumedJob> {
  signal?.throwIfAborted();
  const record = await requireRecord(context, jobId);
  const job = await getJob(context.client, { jobId });
  return { stage: getJobStage(record, job.phase), record, job };
}
