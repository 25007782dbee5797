// Continues a run by its `id`, without the program and data of its call.
import { FatalError, isQuorateError } from "@quorate/core";
import type { JobClient } from "./client.ts";
import { dropRequest, readPartStatus } from "./engine/request.ts";
import { getCurrent, type RunState } from "./engine/state.ts";
import { finishJob } from "./finish-job.ts";
import { createJobSession, type JobSession, prepareAgain } from "./job-session.ts";
import { requirePayable } from "./manage-run.ts";
import { hasUnseenCancellation, watchCancellation } from "./reservation.ts";
import { resumeSession } from "./resume-session.ts";
import { getRequestOptions } from "./second-panel.ts";
import { isStarted } from "./storage/run-index.ts";
import type { RunOptions, RunOutput } from "./types.ts";
import { endIfExpired } from "./with-job.ts";

/**
 * Takes a run to its end. The caller holds its lock.
 *
 * @throws FatalError `REQUEST_EXPIRED`; what `runJob` throws.
 */
export async function continueRun(client: JobClient, run: RunState, id: string, call: RunOptions): Promise<RunOutput> {
  const { failure } = run;
  if (failure !== undefined) throw new FatalError(failure.code, failure.message, { details: failure.details });

  const renewed = (await isStarted(client.runStore, run.key)) ? await renewRequest(client, run, call) : undefined;
  if (renewed === undefined) await requirePayable(client, run, call.signal);

  const session = renewed ?? (await resumeSession(client, run, {}, call));
  return await finishJob(session, call, id).catch((error: unknown) => endIfExpired(session, error));
}

/** No call repeats a run that `startJob` began. So if its request runs out unpaid, the relays' package gets a new one. */
async function renewRequest(client: JobClient, state: RunState, call: RunOptions): Promise<JobSession | undefined> {
  const { runStore } = client;
  const requireActive = await watchCancellation(runStore, state.key);

  const isFirst = getCurrent(state, 0)?.panel === "first";
  const status = isFirst ? await readPartStatus(client, state, 0, call.signal) : undefined;
  if (status?.isUnpaid !== true || status.isUsable || status.record.canceledAt !== undefined) return undefined;
  if (await hasUnseenCancellation(runStore, state.key)) return undefined;

  const { jobId, request, label, notes, runId, welcomeNewcomers = false } = status.record;
  const local = {};
  const prepared = await prepareAgain(client, jobId, local, call).catch((error: unknown) => {
    const isGone = isQuorateError(error, "PACKAGE_NOT_ON_RELAYS") && isQuorateError(error.cause, "BLOCK_NOT_FOUND");
    if (!isGone) throw error;
    throw new FatalError(
      "REQUEST_EXPIRED",
      "This run's request has expired, and the relays no longer have its data. You haven't paid. Start it again.",
    );
  });

  // It's about to expire by itself. If it were canceled, a crash right now would end the run.
  await dropRequest(client, state, 0, { ...status, isLive: false }, call.signal);

  const options = { ...getRequestOptions(request), welcomeNewcomers };
  const reservation = { key: state.key, saved: state, requireActive };
  return createJobSession(client, { state, options, label, local, prepared, notes, runId, reservation }, call);
}
