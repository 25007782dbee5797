import { isQuorateError } from "@quorate/core";
import type { Hex } from "viem";
import type { PeriodState } from "../storage/series-store.ts";

/** The dependencies of {@link runPeriod}. */
export type PeriodPorts = {
  /** Requests a job within what's left of the budget. Undefined if the period has no data. */
  request(spent: bigint): Promise<Hex | undefined>;
  /** Whether a job is unpaid, with no payment pending. */
  isUnpaid(jobId: Hex): Promise<boolean>;
  /** Takes a job's run to its end, and returns the job that has the result. */
  finish(jobId: Hex): Promise<Hex>;
  /** What a job's run has cost. */
  getCost(jobId: Hex): Promise<bigint>;
  certify(jobId: Hex): Promise<void>;
  save(state: PeriodState): Promise<void>;
};

const NO_RESULT = ["JOB_INCONCLUSIVE", "JOB_REPORTED", "JOB_FAILED", "RESULT_WRONG"];

const isNoResult = (error: unknown): boolean => NO_RESULT.some((code) => isQuorateError(error, code));

/**
 * Finishes the run that an earlier call left. If there's none, or it has no result, it starts one new run.
 *
 * @throws Why the new run has no result. The next call starts another one.
 */
export async function runPeriod(earlier: PeriodState | undefined, ports: PeriodPorts): Promise<"done" | "no data"> {
  let last = earlier;
  const save = async (state: PeriodState): Promise<PeriodState> => {
    await ports.save(state);
    last = state;
    return state;
  };

  const finish = async (saved: PeriodState): Promise<"done"> => {
    let period = saved;
    const getTotal = async (): Promise<bigint> =>
      period.cost + (period.state === "begun" ? await ports.getCost(period.jobId) : 0n);

    try {
      if (period.state === "begun") {
        const jobId = await ports.finish(period.jobId);
        period = await save({ jobId, cost: await getTotal(), state: "accepted" });
      }
      await ports.certify(period.jobId);
    } catch (error) {
      if (isNoResult(error)) await save({ ...period, cost: await getTotal(), state: "no result" });
      throw error;
    }

    await save({ ...period, state: "certified" });
    return "done";
  };

  const isResumable = last?.state === "accepted" || (last?.state === "begun" && !(await ports.isUnpaid(last.jobId)));
  if (last !== undefined && isResumable) {
    try {
      return await finish(last);
    } catch (error) {
      if (!isNoResult(error)) throw error;
    }
  }

  const cost = last?.cost ?? 0n;
  const jobId = await ports.request(cost);
  if (jobId === undefined) return "no data";
  return finish(await save({ jobId, cost, state: "begun" }));
}
