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
import { updateRecord } from "../jobs/steps/storage/update-record.ts";
import { markStarted } from "../jobs/storage/run-index.ts";
import type { RunOptions } from "../jobs/types.ts";
import { type Call, toJobDraft } from "./drafts.ts";
import type { StartRequest, WithWarnings } from "./job-request.ts";
import { type Notes, readNotes } from "./run-notes.ts";
import { hashRequest, withRequest } from "./run-request.ts";

/** A connection's `startJob`. A repeated call doesn't take the run's lock, which `finishRuns` holds until it ends. */
export async function startRequest(
  call: Call & WithWarnings,
  request: StartRequest,
  options: RunOptions,
): Promise<RunStatus & Notes> {
  const { client, signal } = call;
  const { id } = request;
  const key = getRunKey(client, id);

  const saved = await loadState(client.runStore, key);
  const before = saved && (await getRun(client, id, signal));
  if (saved !== undefined && before?.jobId !== undefined && before.status !== "canceled") {
    await requireSameWork(call, request, saved);
    const isFree = saved.finishedAt === undefined && (await handOver(call, saved, id));

    // The relays may have dropped the package of an expired request, so this call replaces it.
    const isReplaced = isFree && before.status === "unpaid" && (await hasRunOut(call, saved));
    if (!isReplaced) return withPlainJson({ ...before, ...(await readNotes(client, saved)) });
  }

  const { warnings, tables } = await withReservation(client, { kind: "job", id, signal }, (begun) =>
    withRequest({ ...call, ...begun }, request, options, async (session) => {
      await markStarted(client.runStore, key);
      await publishNewRun(session, { opensNow: true });
    }),
  );
  return withPlainJson({ ...((await getRun(client, id, signal)) as RunStatus), warnings, tables });
}

/** @throws FatalError `RUN_ID_REUSED` */
async function requireSameWork(call: Call, request: StartRequest, saved: RunState): Promise<void> {
  const { callHash } = await hashRequest(call, request);
  if (callHash !== undefined && callHash === saved.callHash) return;

  const { draft } = await toJobDraft(call, request, "run");
  const difference = await findDifference(call.client, saved, { ...draft, package: toPackage(draft.package) });
  if (difference !== undefined) throw idReused(getFirstJob(saved), difference);
}

/** Gives a run to `finishRuns`, which needs its `id`. Only a connection saves that. False if another call has the run. */
async function handOver({ client }: Call, run: RunState, runId: string): Promise<boolean> {
  await markStarted(client.runStore, run.key);

  const unlock = await client.runStore.lock(run.key);
  if (unlock === undefined) return false;

  await updateRecord(client, getFirstJob(run), (record) => ({ ...record, runId })).finally(unlock);
  return true;
}

async function hasRunOut({ client, signal }: Call, saved: RunState): Promise<boolean> {
  return (await readPartStatus(client, saved, 0, signal))?.isUsable === false;
}
