import { FatalError, type Hex } from "@quorate/core";
import { isOver } from "@quorate/sdk/tasks";
import type { Run } from "./series.ts";

/** What the jobs of one period are run with. */
export type PeriodPorts = {
  /**
   * Requests a job within what's left of the budget, or returns the name of a file that isn't there yet. Undefined for a past period
   * whose data is gone.
   */
  readonly request: ((spent: bigint) => Promise<Run | string>) | undefined;
  /** Whether a job wasn't paid for, and no payment for it is under way. */
  isUnpaid(jobId: Hex): Promise<boolean>;
  /** Pays for a job unless that's done, and waits until it's settled. */
  settle(jobId: Hex): Promise<{ readonly cost: bigint; readonly isAccepted: boolean }>;
  publish(jobId: Hex): Promise<NonNullable<Run["certificate"]>>;
  save(run: Run): void;
};

/** `given up`: a past period whose last job has no result, and that can't have another one. */
export type PeriodOutcome = "done" | "given up" | { readonly missing: string };

/**
 * Finishes the job that an earlier run left. If there's none, or it has no result, it requests one new job.
 *
 * @throws Why the new job has no result. The next run requests another one.
 */
export async function runPeriod(earlier: Run | undefined, ports: PeriodPorts): Promise<PeriodOutcome> {
  let last = earlier;
  const save = (run: Run): void => {
    last = run;
    ports.save(run);
  };
  if (last?.state === "accepted" || (last?.state === "begun" && !(await ports.isUnpaid(last.jobId)))) {
    try {
      await finish(last, { ...ports, save });
      return "done";
    } catch (error) {
      if (!isOver(error)) throw error;
    }
  }
  if (ports.request === undefined) return "given up";
  const requested = await ports.request(BigInt(last?.cost ?? 0));
  if (typeof requested === "string") return { missing: requested };
  save(requested);
  await finish(requested, ports);
  return "done";
}

async function finish(begun: Run, { settle, publish, save }: PeriodPorts): Promise<void> {
  let run = begun;
  if (run.state === "begun") {
    const { cost, isAccepted } = await settle(run.jobId);
    run = { jobId: run.jobId, cost: String(BigInt(run.cost) + cost), state: isAccepted ? "accepted" : "no result" };
    save(run);
    if (!isAccepted) throw new FatalError("JOB_INCONCLUSIVE", "Too few providers agreed. The next run tries again.");
  }
  try {
    save({ ...run, certificate: await publish(run.jobId) });
  } catch (error) {
    // The chain also accepts that providers agree on a failure, or that they couldn't run the job.
    if (isOver(error)) save({ ...run, state: "no result" });
    throw error;
  }
}
