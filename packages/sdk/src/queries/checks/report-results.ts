// The loop behind `finishChecks`, for the real calls and the mock.
import { createSemaphore, getBackoffMs, isQuorateError, pause } from "@quorate/core/internal";
import { validateFinishAll } from "./parameters.ts";
import type { CheckResult, FinishChecksOptions } from "./types.ts";

/** Where the unreported checks are. */
export type CheckSource<Key> = {
  list(): Promise<readonly Key[]>;
  /** Undefined for a check that's gone, or of another market. */
  getId(key: Key): Promise<string | undefined>;
  /** Doesn't wait for a reply. */
  finish(id: string): Promise<CheckResult>;
  markReported(result: CheckResult): Promise<void>;
  warn(message: string): void;
  /** The pause after each check, which keeps the polls below the relays' rate limits. */
  readonly gapMs: number;
};

/** Most of them only wait for a proof. */
const MAX_RUNNING = 64;
const GAPS_BETWEEN_ROUNDS = 20;
/** The most rounds from a check's failure to its next attempt. */
const MAX_BACKOFF_ROUNDS = 16;

/** Polls the checks in rounds. One that's slow or fails doesn't hold up the others. */
export async function reportResults<Key>(source: CheckSource<Key>, options: FinishChecksOptions): Promise<void> {
  validateFinishAll(options);
  const { onResult, wait = true, signal } = options;
  const slots = createSemaphore(MAX_RUNNING);
  const running = new Map<Key, Promise<void>>();
  const failures = new Map<Key, { readonly count: number; readonly nextRound: number }>();
  let round = 0;

  const handle = async (key: Key): Promise<void> => {
    let id: string | undefined;
    try {
      id = await source.getId(key);
      const result = id === undefined ? undefined : await source.finish(id).catch(ignoreErased);
      if (result !== undefined && result.status !== "pending") {
        await onResult({ ...result });
        await source.markReported(result).catch(ignoreErased);
      }
      failures.delete(key);
    } catch (error) {
      const count = (failures.get(key)?.count ?? 0) + 1;
      failures.set(key, { count, nextRound: round + getBackoffMs(count, 1, MAX_BACKOFF_ROUNDS) });
      await reportError(source, options, error, id);
    }
  };

  const listDue = async (): Promise<readonly Key[]> => {
    // One that ends while the list is read would be reported again.
    const busy = new Set(running.keys());
    try {
      return (await source.list()).filter((key) => !busy.has(key) && (failures.get(key)?.nextRound ?? 0) <= round);
    } catch (error) {
      if (!wait) throw error;
      await reportError(source, options, error, undefined);
      return [];
    }
  };

  try {
    for (; ; round++) {
      for (const key of await listDue()) {
        const leave = await slots.enter(signal);
        running.set(
          key,
          handle(key)
            .finally(leave)
            .finally(() => running.delete(key)),
        );
        await pause(source.gapMs, signal);
      }
      if (!wait) break;
      await pause(source.gapMs * GAPS_BETWEEN_ROUNDS, signal);
    }
  } finally {
    await Promise.all(running.values());
  }
  signal?.throwIfAborted();
}

function ignoreErased(error: unknown): undefined {
  if (!isQuorateError(error, "CHECK_UNKNOWN")) throw error;
}

async function reportError(
  { warn }: Pick<CheckSource<unknown>, "warn">,
  { onError, signal }: FinishChecksOptions,
  error: unknown,
  id: string | undefined,
): Promise<void> {
  if (signal?.aborted) return;
  if (onError === undefined)
    return warn(`Can't finish ${id === undefined ? "a check" : `check "${id}"`} yet: ${error}`);

  try {
    await onError(error, id);
  } catch (failure) {
    warn(`onError of finishChecks failed: ${failure}`);
  }
}
