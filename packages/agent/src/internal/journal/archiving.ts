import type { Hex } from "@quorate/core/internal";
import { type AgentState, getJobFacts, type JobState, type ReducerSettings } from "./state.ts";

/** Chain time after settlement until a job may be archived. Requesters who lose a result usually ask soon. */
export const ARCHIVE_AFTER_S = 3_600;

/**
 * Finds jobs that only need to retain their result. They leave memory until it's requested again or expires, so the
 * agent's memory doesn't grow with its history.
 *
 * @returns Their settlement times by job ID.
 */
export function findJobsToArchive({ jobs, horizons }: AgentState, settings: ReducerSettings): ReadonlyMap<Hex, number> {
  const found = new Map<Hex, number>();
  const { head, final } = horizons ?? {};
  if (head === undefined || final === undefined) return found;
  for (const job of jobs.values()) {
    if (!isDone(job)) continue;
    const settledAt = getJobFacts(job, final.number)?.settled?.settledAt;
    if (settledAt === undefined || head.timestamp < settledAt + ARCHIVE_AFTER_S) continue;
    // It's about to be closed.
    if (head.timestamp < settledAt + settings.retentionSeconds) found.set(job.jobId, settledAt);
  }
  return found;
}

/**
 * Whether any job is waiting for finality. After a final settlement, a job doesn't until it's due to be archived or
 * closed.
 */
export function awaitsFinality({ jobs, horizons }: AgentState, { retentionSeconds }: ReducerSettings): boolean {
  const { head, final } = horizons ?? {};
  return [...jobs.values()].some((job) => {
    const settledAt = final === undefined ? undefined : getJobFacts(job, final.number)?.settled?.settledAt;
    return settledAt === undefined || (head?.timestamp ?? 0) >= settledAt + Math.min(ARCHIVE_AFTER_S, retentionSeconds);
  });
}

function isDone({ deliveredAt, keysDeletedAt, redeliveryAskedAt, transactions }: JobState): boolean {
  return (
    deliveredAt !== undefined &&
    keysDeletedAt !== undefined &&
    redeliveryAskedAt === undefined &&
    Object.values(transactions).every(({ state }) => state !== "pending")
  );
}
