// Releases up to 0.4.0 saved no hash of a call, so their runs are found by the packages that they made of it.
import { type Call, type Job, type Reloaded, toPackagedDraft, withWork } from "../connect/drafts.ts";
import { describeTables } from "../connect/load-work.ts";
import type { JobClient } from "../jobs/client.ts";
import { claim, claimPaid, hasPaid, type PaidClaim } from "../jobs/engine/claim.ts";
import { getRunKey } from "../jobs/engine/identity.ts";
import { findRunsOfPackage, type JobCall } from "../jobs/engine/match-run.ts";
import { loadState } from "../jobs/engine/saved-state.ts";
import { getFirstJob, type RunState } from "../jobs/engine/state.ts";
import { getRuntime } from "../jobs/runtime.ts";
import { readOpenRuns } from "../jobs/storage/open-runs.ts";
import { listUnindexedKeys } from "../jobs/storage/run-index.ts";
import { loadReleasedWork } from "./released-work.ts";

/** Each call reads this many runs at most, and marks those that have ended. So a large store is cleared bit by bit. */
const MAX_READS = 16;

/** Claims the paid run that such a release started for this call. */
export async function claimReleasedRun(
  call: Call,
  request: Job,
  job: JobCall,
): Promise<(PaidClaim & { readonly released: Reloaded }) | undefined> {
  const { client, signal } = call;
  if (!(await mayHaveReleasedRun(client, job))) return undefined;

  // The user hears of a draw's lock and seed once, when the call is loaded as it is today.
  const quiet = { ...job, draw: job.draw && { ...job.draw, onProgress: undefined } };

  for (const work of await loadReleasedWork(call, request, true)) {
    const draft = await toPackagedDraft(call, withWork(quiet, work));
    if (draft === undefined) continue;

    const runs = (await findRunsOfPackage(client, draft)).filter(isReleased);
    const paid = await claimPaid(client, runs, signal);
    const released = { draft, warnings: work.pkg.notes ?? [], tables: describeTables(work.pkg) };
    if (paid !== undefined) return { ...paid, released };

    if (job.id !== undefined) for (const { key } of runs) await freeId(call, key);
  }
  return undefined;
}

/** Cancels a release's unpaid request, so that today's package can take its place even if it's another one. */
async function freeId({ client, signal }: Call, key: string): Promise<void> {
  const { saved, unlock } = await claim(client, key, signal);
  try {
    const isUnpaid = saved !== undefined && isReleased(saved) && !(await hasPaid(client, saved, signal));
    if (isUnpaid) await getRuntime(client).opener.cancel(getFirstJob(saved), signal);
  } finally {
    await unlock();
  }
}

async function mayHaveReleasedRun(client: JobClient, { id }: JobCall): Promise<boolean> {
  const { runStore } = client;
  if (id !== undefined) return isReleased(await loadState(runStore, getRunKey(client, id)));

  const keys = await listUnindexedKeys(runStore);
  const open = await readOpenRuns(client, keys.slice(0, MAX_READS), { skipsDamaged: true });
  return keys.length > MAX_READS || open.some(isReleased);
}

function isReleased(run: RunState | undefined): boolean {
  return run !== undefined && run.callHash === undefined;
}
