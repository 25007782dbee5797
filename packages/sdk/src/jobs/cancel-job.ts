import { checkOptions, systemClock } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { JobClient } from "./client.ts";
import { tryClaim } from "./engine/claim.ts";
import { saveState } from "./engine/saved-state.ts";
import { getCurrent } from "./engine/state.ts";
import { getOpener } from "./opener.ts";
import type { CanceledRequest } from "./steps/request/cancel-request.ts";
import { findRun } from "./storage/run-record.ts";
import type { RunOptions } from "./types.ts";

/**
 * Cancels an unpaid request, and tells providers to release their offers. It costs nothing and is safe to repeat. A
 * call that is waiting for the job's offers ends with `JOB_CANCELED`.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_ALREADY_PAID`; RetryableError `JOB_PAYMENT_PENDING`.
 */
export async function cancelJob(
  client: JobClient,
  jobId: Hex,
  options: Pick<RunOptions, "signal"> = {},
): Promise<CanceledRequest> {
  checkOptions("cancelJob", options, { signal: true });
  const { signal } = options;
  const canceled = await getOpener(client).cancel(jobId, signal);

  const run = await findRun(client.runStore, jobId);
  if (run !== undefined) await endCanceledRun(client, run.key, jobId);
  return canceled;
}

/** Finishes a run whose current job was canceled. If a call has the run's lock, that call does. */
export async function endCanceledRun(client: JobClient, key: string, jobId: Hex): Promise<void> {
  const { runStore, clock = systemClock } = client;
  const claimed = await tryClaim(client, key);
  try {
    const state = claimed?.saved;
    if (state !== undefined && getCurrent(state, 0)?.jobId === jobId.toLowerCase())
      await saveState(runStore, { ...state, finishedAt: state.finishedAt ?? clock.now() });
  } finally {
    await claimed?.unlock();
  }
}
