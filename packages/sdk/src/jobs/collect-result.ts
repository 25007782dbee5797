import { isQuorateError, systemClock } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { JobClient } from "./client.ts";
import { tryClaim } from "./engine/claim.ts";
import { getRepairReason } from "./engine/plan.ts";
import { saveState } from "./engine/saved-state.ts";
import { getCurrent } from "./engine/state.ts";
import { type CheckedResult, type GetJobResultOptions, getJobResult, waitForSettlement } from "./get-job-result.ts";
import { findRun } from "./storage/run-record.ts";
import type { RunAttempt } from "./types.ts";
import { verifyJob } from "./verify-job.ts";

/** Options of {@link collectResult}. */
export type CollectResultOptions = GetJobResultOptions & {
  /** Saves the result. Once it resolves, the job's run is finished, and the same `runJob` call starts a new one. */
  readonly onResult?: ((result: CheckedResult) => void | Promise<void>) | undefined;
};

const NO_RESULT = ["JOB_FAILED", "JOB_INCONCLUSIVE", "JOB_REPORTED", "RESULT_WRONG"];

/**
 * Like {@link getJobResult}, and saves in the job's run how it ended. It never pays: a run that may still go to a
 * second panel stays open for `resumeRun`.
 */
export async function collectResult(
  client: JobClient,
  jobId: Hex,
  options: CollectResultOptions = {},
): Promise<CheckedResult> {
  const result = await getJobResult(client, jobId, options).catch(async (error: unknown) => {
    if (!NO_RESULT.some((code) => isQuorateError(error, code))) throw error;
    // The providers' engine may side with the panel, against an earlier local run.
    if ((await saveEnd(client, jobId, options, false))?.outcome !== "result") throw error;
    return getJobResult(client, jobId, options);
  });
  await options.onResult?.(result);
  if (options.onResult !== undefined) await saveEnd(client, jobId, options, true);
  return result;
}

/** Does nothing for a job without an open run, or while another call works on the run. */
async function saveEnd(
  client: JobClient,
  jobId: Hex,
  { signal, onEvent }: GetJobResultOptions,
  isHandedOver: boolean,
): Promise<RunAttempt["end"]> {
  const { runStore, clock = systemClock } = client;
  const found = await findRun(runStore, jobId);
  const claimed = found && found.finishedAt === undefined ? await tryClaim(client, found.key) : undefined;
  try {
    const state = claimed?.saved;
    const attempt = state && getCurrent(state, 0);
    if (state === undefined || attempt?.jobId !== jobId.toLowerCase()) return undefined;

    attempt.end ??= await verifyJob(client, await waitForSettlement(client, jobId, { signal }), { signal, onEvent });
    const mayRepair = getRepairReason(state, attempt, []) !== undefined;
    const isFinished = attempt.end.outcome === "result" ? isHandedOver : !mayRepair;
    if (isFinished) state.finishedAt = clock.now();

    await saveState(runStore, state);
    return attempt.end;
  } finally {
    await claimed?.unlock();
  }
}
