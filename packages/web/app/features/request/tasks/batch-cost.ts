import type { Hex } from "@quorate/core/internal";
import { MAX_LABEL } from "@quorate/sdk/internal";
import { getJobCost } from "@quorate/sdk/internal/jobs";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import { countJobs, getPayer, type TaskRun } from "../../../data/task-runs.ts";
import type { MarketModel } from "../../../market/model.ts";

/** What a batch has cost so far, in base units. */
export type BatchCost = {
  readonly total: bigint;
  /** Its settled jobs whose results aren't here, with what each cost. Part of `total`. */
  readonly withoutResults: ReadonlyMap<Hex, bigint>;
};

/** What this browser keeps of a request. */
export type StoredRequest = Pick<JobRecord, "jobId" | "label" | "createdAt">;

/**
 * Adds up every settled job of a batch, including those that were replaced.
 *
 * @param stored - This browser's batches and requests: a stored batch may not say which jobs a batch replaced.
 */
export function getBatchCost(
  run: TaskRun,
  { jobs }: Pick<MarketModel, "jobs">,
  stored: { readonly runs: readonly TaskRun[]; readonly requests: readonly StoredRequest[] },
): BatchCost {
  const payer = getPayer(run).toLowerCase();
  // A paying account pays for one batch and nothing else.
  const candidates = run.purse !== undefined ? jobs.keys() : (run.requested ?? findRequests(run, stored));
  const counted = new Set(Object.keys(run.costs).map((number) => run.jobs[Number(number)]));
  const withoutResults = new Map<Hex, bigint>();
  for (const jobId of [...candidates, ...Object.values(run.jobs)]) {
    const facts = jobs.get(jobId)?.facts;
    if (facts?.settled === undefined || counted.has(jobId) || facts.request.requester.toLowerCase() !== payer) continue;
    withoutResults.set(jobId, getJobCost(facts));
  }
  const total = [...Object.values(run.costs), ...withoutResults.values()].reduce((sum, cost) => sum + cost, 0n);
  return { total, withoutResults };
}

/**
 * Finds the jobs that a batch replaced, by the label that `Requester.map` gave them and by when they were requested.
 */
function findRequests(run: TaskRun, { runs, requests }: Parameters<typeof getBatchCost>[2]): readonly Hex[] {
  const { all } = countJobs(run);
  const others = runs.filter(({ id }) => id !== run.id);
  const taken = new Set(others.flatMap(({ jobs, requested = [] }) => [...Object.values(jobs), ...requested]));
  const twins = others.filter((other) => other.label === run.label && other.createdAt > run.createdAt);
  const nextTwinAt = Math.min(...twins.map(({ createdAt }) => createdAt));
  return Array.from({ length: all }, (_, number) => {
    const part = all === 1 ? "" : ` (${number + 1}/${all})`;
    const label = run.label.slice(0, MAX_LABEL - part.length) + part;
    const until = requests.find(({ jobId }) => jobId === run.jobs[number])?.createdAt ?? nextTwinAt;
    return requests
      .filter((each) => each.label === label && each.createdAt >= run.createdAt && each.createdAt < until)
      .map(({ jobId }) => jobId)
      .filter((jobId) => !taken.has(jobId));
  }).flat();
}
