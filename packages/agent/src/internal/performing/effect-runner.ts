import { getBackoffMs, isQuorateError, type Logger, pause } from "@quorate/core/internal";

/** An effect as the runner sees it. */
export type KeyedEffect = { readonly key: string; readonly type: string; readonly jobId: string };

/** Runs the effects that the state calls for: one per key at a time, with retries, until they're no longer wanted. */
export type EffectRunner<E extends KeyedEffect> = {
  /** Replaces the full list of wanted effects. */
  want(effects: readonly E[]): void;
  /** Effects that are running or waiting for a retry. */
  active(): readonly { readonly key: string; readonly type: string; readonly failures: number }[];
  /** Failures since startup, by error code. */
  failures(): ReadonlyMap<string, number>;
  /** Resolves after an abort, once all running effects have ended. */
  idle(): Promise<void>;
};

const MIN_BACKOFF_MS = 500;
const MAX_BACKOFF_MS = 30_000;

type Running<E> = { effect: E; failures: number; readonly stop: AbortController; done: Promise<void> };

/**
 * Creates an {@link EffectRunner}. `execute` returns once an effect is done or its completion is journaled. If it
 * throws, it's retried for as long as the effect is wanted.
 */
export function createEffectRunner<E extends KeyedEffect>(input: {
  readonly execute: (effect: E, signal: AbortSignal) => Promise<void>;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}): EffectRunner<E> {
  const { execute, logger, signal } = input;
  const running = new Map<string, Running<E>>();
  const failed = new Map<string, number>();
  let wanted: ReadonlyMap<string, E> = new Map();

  const live = async (entry: Running<E>, key: string): Promise<void> => {
    const { stop } = entry;
    try {
      while (!stop.signal.aborted) {
        const { effect } = entry;
        try {
          await execute(effect, stop.signal);
          return;
        } catch (error) {
          if (stop.signal.aborted) return;
          entry.failures += 1;
          const code = isQuorateError(error) ? error.code : "UNEXPECTED";
          failed.set(code, (failed.get(code) ?? 0) + 1);
          const level = entry.failures === 1 ? "warn" : "debug";
          logger[level]("effect_failed", {
            jobId: effect.jobId,
            effect: effect.type,
            failures: entry.failures,
            code,
            error,
          });
          await pause(getBackoffMs(entry.failures, MIN_BACKOFF_MS, MAX_BACKOFF_MS), stop.signal);
        }
      }
    } catch (error) {
      // The backoff was aborted because the effect is no longer wanted.
      if (!stop.signal.aborted) throw error;
    } finally {
      running.delete(key);
      // The effect is still or again wanted, so whatever it didn't journal runs again.
      const again = wanted.get(key);
      if (again !== undefined && stop.signal.aborted && !signal.aborted) start(again);
    }
  };

  const start = (effect: E): void => {
    const stop = new AbortController();
    const entry: Running<E> = { effect, failures: 0, stop, done: Promise.resolve() };
    running.set(effect.key, entry);
    entry.done = live(entry, effect.key);
  };

  signal.addEventListener(
    "abort",
    () => {
      wanted = new Map();
      for (const { stop } of running.values()) stop.abort(signal.reason);
    },
    { once: true },
  );

  return {
    want(effects) {
      if (signal.aborted) return;
      wanted = new Map(effects.map((effect) => [effect.key, effect]));
      for (const [key, entry] of running) {
        const effect = wanted.get(key);
        if (effect === undefined) entry.stop.abort(new Error("no longer wanted"));
        else entry.effect = effect;
      }
      for (const effect of effects) if (!running.has(effect.key)) start(effect);
    },
    active: () => [...running].map(([key, { effect, failures }]) => ({ key, type: effect.type, failures })),
    failures: () => failed,
    async idle() {
      await Promise.allSettled([...running.values()].map(({ done }) => done));
    },
  };
}
