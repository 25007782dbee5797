import { type Address, longestLock } from "@quorate/core/internal";
import type { OpenWork } from "@quorate/service/internal";
import { type AgentState, getJobFacts, wentToOthers } from "../journal/state.ts";

/**
 * Lists the offers that can still be opened, and the jobs that the agent hasn't finished.
 *
 * @param now Chain time in Unix seconds.
 * @param provider Leaves out the jobs that were opened without it.
 */
export function listOpenWork({ jobs }: AgentState, now: number, provider?: Address): readonly OpenWork[] {
  return [...jobs.values()].flatMap((job): OpenWork[] => {
    if (provider !== undefined && wentToOthers(job, provider)) return [];

    const { jobId: id, offer } = job;
    const facts = getJobFacts(job);
    if (facts === undefined)
      return offer !== undefined && now < offer.expiry ? [{ kind: "offer", id, until: offer.expiry }] : [];

    // A job without a result to deliver is closed, and no longer in the state.
    const isFinished = job.keysDeletedAt !== undefined && job.deliveredAt !== undefined;
    return isFinished ? [] : [{ kind: "job", id, until: facts.openedAt + longestLock(facts.terms) }];
  });
}
