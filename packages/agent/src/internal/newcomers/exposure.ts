import { type Address, type Hex, Verdict } from "@quorate/core/internal";
import type { Policy } from "../config/policy.ts";
import { type AgentState, findPlace, getJobFacts, type JobState } from "../journal/state.ts";
import { getPanelRule, judgePanel } from "../planning/judge-panel.ts";

/**
 * Whether another offer or job already relies on newcomers' track records. They could still collude, and a second
 * conviction burns a bond, so only one bond at a time is exposed to them.
 */
export function isExposed({ jobs, horizons }: AgentState, policy: Policy, provider: Address, except: Hex): boolean {
  const { known = [] } = getPanelRule(policy);
  const now = horizons?.head.timestamp ?? 0;

  const reliesOnRecords = (job: JobState): boolean => {
    const offers = [job.offer, job.previousOffer].filter((offer) => offer !== undefined);
    const widened = offers.filter(({ panelRule }) => panelRule?.known?.some((each) => !known.includes(each)));
    if (widened.length === 0) return false;

    const facts = getJobFacts(job);
    if (facts === undefined) return widened.some(({ expiry }) => expiry >= now);

    const own = findPlace(facts, provider);
    if (own === undefined || judgePanel(policy, facts.terms, own).stays) return false;
    return facts.settled === undefined || facts.settled.results[own]?.verdict === Verdict.Fault;
  };

  return [...jobs.values()].some((job) => job.jobId !== except && reliesOnRecords(job));
}
