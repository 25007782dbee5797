import type { Hex } from "viem";
import { type GetJobReturnType, getJob } from "../actions/get-job.ts";
import { getJobStage, type JobStage } from "../jobs/status.ts";
import type { RequesterContext } from "./context.ts";
import { requireRecord } from "./find-again.ts";
import type { JobRecord } from "./record.ts";

/** Where a job stands for its requester after a restart. */
export type ResumedJob = {
  /**
   * `drafted`: the keys are stored, nothing was published (`continueRequest`). `published`: collect offers. `opening`: a
   * transaction may be under way (`openJob` without selection goes on). `open`: watch. `settled`: fetch the result.
   */
  readonly stage: JobStage;
  readonly record: JobRecord;
  /** What the contract has stored. */
  readonly job: GetJobReturnType;
};

/**
 * Where a job stands, from key store and chain.
 *
 * @param context The requester's context.
 * @param jobId Job.
 * @param signal Stops before it begins.
 */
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
