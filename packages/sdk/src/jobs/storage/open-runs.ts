import { isQuorateError, systemClock } from "@quorate/core/internal";
import type { RunStore } from "../../store/run-store.ts";
import type { JobClientOptions } from "../client.ts";
import { loadState, parseState } from "../engine/saved-state.ts";
import { getCurrent, hasFailed, type RunState } from "../engine/state.ts";
import { indexCallHashes, markFinished } from "./run-index.ts";

/** After this long, a recipe without a block has new data, and a run's price may no longer buy a second panel. */
const OLD_RUN_MS = 12 * 3_600_000;

/** Stores up to 0.6.0 have this marker for finished runs, and for any that was a week old. */
const CLOSED_PREFIX = "closed-";

/** Whether the same call without an idempotency key would continue a run at this time, in Unix milliseconds. */
export function isResumable(run: RunState, now: number): boolean {
  if (run.finishedAt !== undefined) return false;
  if (!isOldRun(run, now)) return true;

  const attempt = getCurrent(run, 0);
  const hasLatestData = Object.keys(run.snapshot?.blocks ?? {}).length > 0;
  return !hasLatestData && !(attempt !== undefined && hasFailed(attempt, []));
}

/** Whether a call only continues a run for a job that is open or has a result. */
export function isOldRun({ createdAt }: RunState, now: number): boolean {
  return now - createdAt >= OLD_RUN_MS;
}

/**
 * Reads the runs that a call without an idempotency key may continue, oldest first. Those that have finished are
 * marked, so that they aren't read again.
 *
 * @param options - `skipsDamaged` is for keys that needn't have anything to do with the call.
 * @throws FatalError `RUN_DAMAGED`
 */
export async function readOpenRuns(
  { runStore, clock = systemClock }: Pick<JobClientOptions, "runStore" | "clock">,
  keys: Iterable<string>,
  { skipsDamaged = false }: { readonly skipsDamaged?: boolean } = {},
): Promise<RunState[]> {
  const skip = (error: unknown): undefined => {
    if (!skipsDamaged || !isQuorateError(error, "RUN_DAMAGED")) throw error;
  };

  const open: RunState[] = [];
  for (const key of keys) {
    const state = await loadState(runStore, key).catch(skip);
    if (state === undefined) continue;

    if (state.finishedAt !== undefined) await markFinished(runStore, state);
    else if (isResumable(state, clock.now())) open.push(state);
  }
  return open.sort((a, b) => a.createdAt - b.createdAt);
}

/** Replaces each `closed-` marker, so that a call finds a run again that was only closed for its age. */
export async function reopenClosedRuns(runStore: RunStore): Promise<void> {
  for (const marker of await runStore.keys(CLOSED_PREFIX)) {
    const key = marker.slice(CLOSED_PREFIX.length);
    const state = parseState((await runStore.get(key)) ?? "", key);

    // One that can't be read has stopped no call since it was closed, and mustn't begin to.
    if (state === undefined || state.finishedAt !== undefined) await markFinished(runStore, state ?? { key });
    else await indexCallHashes(runStore, state);
    await runStore.delete(marker);
  }
}
