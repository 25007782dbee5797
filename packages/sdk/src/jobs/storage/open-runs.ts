import { isQuorateError, systemClock } from "@quorate/core/internal";
import type { JobClient } from "../client.ts";
import { loadState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { markClosed } from "./run-index.ts";

/** After this long, the same call means a new job: a daily script mustn't get yesterday's. */
const RESUME_WITHIN_MS = 12 * 3_600_000;

/** Far longer, so that a machine whose clock is off doesn't close a run for the others. */
const ABANDONED_AFTER_MS = 7 * 86_400_000;

/** Whether the same call without an idempotency key would continue a run at this time, in Unix milliseconds. */
export function isResumable(
  { finishedAt, createdAt }: Pick<RunState, "finishedAt" | "createdAt">,
  now: number,
): boolean {
  return finishedAt === undefined && now - createdAt < RESUME_WITHIN_MS;
}

/**
 * Reads the runs that a call without an idempotency key may continue, oldest first. Those that have ended are marked,
 * so that they aren't read again.
 *
 * @param options - `skipsDamaged` is for keys that needn't have anything to do with the call.
 * @throws FatalError `RUN_DAMAGED`
 */
export async function readOpenRuns(
  { runStore, clock = systemClock }: Pick<JobClient, "runStore" | "clock">,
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

    const hasEnded = state.finishedAt !== undefined || clock.now() - state.createdAt > ABANDONED_AFTER_MS;
    if (hasEnded) await markClosed(runStore, state);
    else if (isResumable(state, clock.now())) open.push(state);
  }
  return open.sort((a, b) => a.createdAt - b.createdAt);
}
