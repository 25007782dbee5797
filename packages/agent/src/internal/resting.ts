import type { Hex } from "@quorate/core";
import { type AgentState, getJobFacts, type JobState, type ReducerSettings } from "./state.ts";

/** From so long after its settlement on a job may rest, by the chain's time: who lost a result asks soon, as a rule. */
export const ARCHIVE_AFTER_S = 3_600;

/**
 * Jobs for which nothing is left to do but to keep the result: they leave memory until somebody asks for it, or its
 * time is over. So an agent costs the same however many jobs it has behind it.
 *
 * @param state The agent's state.
 * @param settings How long results are kept.
 * @returns Times of their settlements by job.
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
 * Whether a job waits for blocks to become final. Once its settlement is, it doesn't until it's time to rest or to be
 * closed.
 *
 * @param state The agent's state.
 * @param settings How long results are kept.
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
