import { isQuorateError, RetryableError } from "@quorate/core";
import { toPackage } from "../common/encode-files.ts";
import { withPlainJson } from "../common/with-plain-json.ts";
import { idReused } from "../jobs/engine/claim.ts";
import { getRunKey } from "../jobs/engine/identity.ts";
import { readPartStatus } from "../jobs/engine/request.ts";
import { loadState } from "../jobs/engine/saved-state.ts";
import { getFirstJob, type RunState } from "../jobs/engine/state.ts";
import { findDifference } from "../jobs/find/find-job.ts";
import { getRun, type RunStatus } from "../jobs/manage-run.ts";
import { withReservation } from "../jobs/reservation.ts";
import { publishNewRun } from "../jobs/run-job.ts";
import { hasAddress } from "../jobs/steps/offers/gather-offers.ts";
import { updateRecord } from "../jobs/steps/storage/update-record.ts";
import { requireRecord } from "../jobs/steps/tracking/recover-job.ts";
import { isStarted, markStarted } from "../jobs/storage/run-index.ts";
import type { RunOptions } from "../jobs/types.ts";
import { type Call, toJobDraft } from "./drafts.ts";
import type { StartRequest, WithWarnings } from "./job-request.ts";
import { type Notes, readNotes } from "./run-notes.ts";
import { hashRequest, withRequest } from "./run-request.ts";

/**
 * A connection's `startJob`. A repeated call only waits for the run's lock, which `finishRuns` holds while it works, if
 * it changes the limits. Handing the run over comes last, so that nothing is paid for a call that fails.
 */
export async function startRequest(
  call: Call & WithWarnings,
  request: StartRequest,
  options: RunOptions,
): Promise<RunStatus & Notes> {
  const { client, signal } = call;
  const { runStore } = client;
  const { id } = request;
  const key = getRunKey(client, id);

  const saved = await loadState(runStore, key);
  const before = saved && (await getRun(client, id, signal));
  const isTaken =
    saved !== undefined && saved.failure === undefined && before?.jobId !== undefined && before.status !== "canceled";

  if (isTaken && !(await needsUpdate(call, request, saved, before))) {
    const notes = await readNotes(client, saved);
    if (saved.finishedAt === undefined) {
      const unlock = await runStore.lock(key);
      if (unlock !== undefined) await saveId(call, saved, id).finally(unlock);
      await handOver(call, key);
    }
    return withPlainJson({ ...before, ...notes });
  }

  const wasStarted = isTaken && (await isStarted(runStore, key));
  const { value, ...notes } = await withReservation(client, { kind: "job", id, signal }, (begun) =>
    withRequest({ ...call, ...begun }, request, options, async (session) => {
      const { state } = session;
      const isOpen = state.finishedAt === undefined;

      // An earlier call was promised a report, also if this one fails.
      if (wasStarted && isOpen) await markStarted(runStore, key);
      if ((await publishNewRun(session, { opensNow: true })) === undefined) await saveId(call, state, id);

      const status = (await getRun(client, id, signal)) as RunStatus;
      if (isOpen) await handOver(call, key);
      return status;
    }),
  );
  return withPlainJson({ ...value, ...notes });
}

/**
 * Whether a repeated call has to replace a run's request, or lower its limits.
 *
 * @throws FatalError `RUN_ID_REUSED`
 */
async function needsUpdate(
  call: Call,
  request: StartRequest,
  saved: RunState,
  { status }: RunStatus,
): Promise<boolean> {
  const { client, signal } = call;
  const { job, callHash } = await hashRequest(call, request);
  const agreedPrice = (await requireRecord(client, getFirstJob(saved))).request.priceCeiling;
  const { priceCeiling = agreedPrice } = job.options;

  // A call's hash leaves out its limits.
  const isSameCall = callHash !== undefined && callHash === saved.callHash && priceCeiling >= agreedPrice;
  if (!isSameCall) await requireSameWork(call, request, saved);
  if (saved.finishedAt !== undefined) return false;

  const { maxTotal = saved.maxTotal, secondPanel, excluded = [] } = job;
  const isLower = maxTotal < saved.maxTotal || (saved.secondPanel && secondPanel === false);
  if (isLower || excluded.some((provider) => !hasAddress(saved.excluded ?? [], provider))) return true;
  if (status !== "unpaid") return false;
  if (priceCeiling > agreedPrice) return true;

  // The relays may have dropped the package of an expired request, so this call replaces it.
  const hasRunOut = (await readPartStatus(client, saved, 0, signal))?.isUsable === false;
  const unlock = hasRunOut ? await client.runStore.lock(saved.key) : undefined;
  await unlock?.();
  return unlock !== undefined;
}

/** @throws FatalError `RUN_ID_REUSED` */
async function requireSameWork(call: Call, request: StartRequest, saved: RunState): Promise<void> {
  const { draft } = await toJobDraft(call, request, "run");
  const difference = await findDifference(call.client, saved, { ...draft, package: toPackage(draft.package) });
  if (difference !== undefined) throw idReused(getFirstJob(saved), difference);
}

/** `finishRuns` needs a run's `id`, which only a connection saves. The caller holds the run's lock. */
async function saveId({ client }: Call, run: RunState, runId: string): Promise<void> {
  await updateRecord(client, getFirstJob(run), (record) => ({ ...record, runId }));
}

/** Lets `finishRuns` pay for a run. A write that fails may still have reached the store. */
async function handOver({ client, signal }: Call, key: string): Promise<void> {
  signal?.throwIfAborted();

  try {
    await markStarted(client.runStore, key);
  } catch (cause) {
    throw new RetryableError(
      isQuorateError(cause) ? cause.code : "STATE_NOT_WRITABLE",
      "The store failed while this run was being started, so finishRuns may or may not pay for it. " +
        "Repeat the call with the same id, or cancel the run.",
      { cause },
    );
  }
}
