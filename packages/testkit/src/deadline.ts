import { setTimeout as delay } from "node:timers/promises";

/** Options of {@link until}. */
export type UntilOptions = {
  /** Default: 10 seconds. */
  readonly timeoutMs?: number;
  /** The polling interval. Default: a twentieth of the time waited so far, from 10 to 250. */
  readonly everyMs?: number;
  /** Describes the condition in the timeout message. */
  readonly what?: string;
};

/**
 * Polls until a condition holds. Tests use this instead of sleeping.
 *
 * @param look Returns a value once the condition holds, and otherwise `undefined` or `false`.
 * @throws Error on timeout, with the last error of `look` as its cause.
 */
export async function until<T>(
  look: () => T | undefined | false | Promise<T | undefined | false>,
  { timeoutMs = 10_000, everyMs, what = "the condition" }: UntilOptions = {},
): Promise<T> {
  const start = performance.now();
  let cause: unknown;
  for (;;) {
    try {
      const value = await look();
      if (value !== undefined && value !== false) return value;
      cause = undefined;
    } catch (error) {
      cause = error;
    }
    const waitedMs = performance.now() - start;
    if (waitedMs >= timeoutMs) throw new Error(`waited ${timeoutMs} ms in vain for ${what}`, { cause });
    await delay(everyMs ?? Math.min(Math.max(10, waitedMs / 20), 250));
  }
}
