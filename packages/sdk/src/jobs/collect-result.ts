import { isQuorateError, systemClock } from "@quorate/core";
import type { Hex } from "viem";
import type { JobClient } from "./client.ts";
import { type CheckedResult, type GetJobResultOptions, getJobResult, waitForSettlement } from "./get-job-result.ts";
import { findRun, loadRun, saveRun } from "./run-record.ts";
import { needsSecondPanel } from "./second-panel.ts";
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
  const unlock = found !== undefined && found.finishedAt === undefined ? await runStore.lock(found.key) : undefined;
  if (found === undefined || unlock === undefined) return undefined;
  try {
    const run = (await loadRun(runStore, found.key)) ?? found;
    const last = run.attempts.at(-1);
    if (last?.jobId !== jobId.toLowerCase()) return undefined;
    const end =
      last.end ?? (await verifyJob(client, await waitForSettlement(client, jobId, { signal }), { signal, onEvent }));
    const mayRepair = run.secondPanel && run.attempts.length === 1 && needsSecondPanel(end.outcome);
    const isFinished = end.outcome === "result" ? isHandedOver : !mayRepair;
    const attempts = run.attempts.with(-1, { ...last, end });
    await saveRun(runStore, { ...run, attempts, ...(isFinished ? { finishedAt: clock.now() } : {}) });
    return end;
  } finally {
    await unlock();
  }
}
