// What a batch may spend, and what it has paid for already.
import { estimateCost, type runBatch } from "@quorate/sdk/internal/jobs";
import { countJobs, type TaskRun, type TaskWork } from "../../../data/task-runs.ts";

/** Twice the gas that a requester needs for one job. */
export const GAS_PER_JOB = 4_000_000n;

/** The most that a run's unpaid jobs can cost. */
export function estimateRest(run: TaskRun): ReturnType<typeof estimateCost> {
  const { all, paid } = countJobs(run);
  return estimateCost([], { options: run.wishes, secondPanel: run.secondPanel ?? false, jobs: all - paid });
}

/**
 * What the paying account gets. If the wallet can't cover second panels too, it funds only the first ones.
 *
 * @param balance The wallet's tokens, in base units.
 */
export function getFunding(
  run: TaskRun,
  balance: bigint,
  gasPrice: bigint,
): { readonly amount: bigint; readonly gas: bigint } {
  const { jobs, maxCost, maxTotal } = estimateRest(run);
  return { amount: balance >= maxTotal ? maxTotal : maxCost, gas: GAS_PER_JOB * gasPrice * BigInt(jobs) };
}

/** The terms that the user saw, with the jobs that were paid for, since the run store may lack those. */
export function toBatchRequest(run: TaskRun, work: TaskWork, retry: boolean): Parameters<typeof runBatch>[1] {
  const { id, label, perJob, wishes: options, secondPanel = false, jobs, costs, leftOut = [], progress } = run;
  const hasBegun = run.secondPanel === undefined || Object.keys(jobs).length > 0;
  const earlier = {
    jobs,
    costs,
    lost: progress?.lost ?? 0n,
    leftOut: Object.fromEntries(leftOut.map((task) => [task, ""])),
  };

  return {
    id,
    fingerprint: id,
    package: work,
    tasks: work.tasks,
    label,
    perJob,
    options,
    secondPanel,
    retry,
    earlier: hasBegun ? earlier : undefined,
  };
}
