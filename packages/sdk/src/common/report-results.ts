// The loop behind `finishChecks` and `finishRuns`.
import { createSemaphore, getBackoffMs, pause } from "@quorate/core/internal";

/** What a caller wants to hear. */
export type ReportOptions<Result> = {
  readonly onResult: (result: Result) => unknown;
  readonly onError?: ((error: unknown, id: string | undefined) => void) | undefined;
  readonly wait?: boolean | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Where the unreported checks or runs are. */
export type ResultSource<Key, Result> = {
  readonly kind: "check" | "run";
  list(): Promise<readonly Key[]>;
  /** Undefined for one that's gone, or of another market. */
  getId(key: Key): Promise<string | undefined>;
  /** Undefined if there's nothing to report yet. */
  finish(id: string): Promise<Result | undefined>;
  markReported(result: Result): Promise<void>;
  warn(message: string): void;
  /** The pause after each one, which keeps the polls below the relays' rate limits. */
  readonly gapMs: number;
};

/** Most of them only wait for a proof or for providers. */
const MAX_RUNNING = 64;
const GAPS_BETWEEN_ROUNDS = 20;
/** The most rounds from a failure to the next attempt. */
const MAX_BACKOFF_ROUNDS = 16;

/** Polls them in rounds. One that's slow or fails doesn't hold up the others. */
export async function reportResults<Key, Result extends object>(
  source: ResultSource<Key, Result>,
  options: ReportOptions<Result>,
): Promise<void> {
  const { onResult, wait = true, signal } = options;
  const slots = createSemaphore(MAX_RUNNING);
  const running = new Map<Key, Promise<void>>();
  const failures = new Map<Key, { readonly count: number; readonly nextRound: number }>();
  let round = 0;

  const handle = async (key: Key): Promise<void> => {
    let id: string | undefined;
    try {
      id = await source.getId(key);
      const result = id === undefined ? undefined : await source.finish(id);
      if (result !== undefined) {
        await onResult({ ...result });
        await source.markReported(result);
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

async function reportError(
  { kind, warn }: Pick<ResultSource<unknown, unknown>, "kind" | "warn">,
  { onError, signal }: Pick<ReportOptions<unknown>, "onError" | "signal">,
  error: unknown,
  id: string | undefined,
): Promise<void> {
  if (signal?.aborted) return;
  if (onError === undefined)
    return warn(`Can't finish ${id === undefined ? `a ${kind}` : `${kind} "${id}"`} yet: ${error}`);

  try {
    await onError(error, id);
  } catch (failure) {
    warn(`onError of ${kind === "run" ? "finishRuns" : "finishChecks"} failed: ${failure}`);
  }
}
