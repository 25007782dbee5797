import { setTimeout as delay } from "node:timers/promises";

/** How long to wait, and how often to look. */
export type UntilOptions = {
  /** Milliseconds; 10 s when absent. */
  readonly timeoutMs?: number;
  /** Milliseconds between looks. When absent, a twentieth of the wait so far, from 10 to 250. */
  readonly everyMs?: number;
  /** What is waited for, for the message. */
  readonly what?: string;
};

/**
 * Waits until a condition holds. The only way in which tests wait.
 *
 * @param look Returns a value when the condition holds, else `undefined` or `false`.
 * @param options Deadline and interval.
 * @throws Error when the deadline passes, with the last error of `look` as its cause.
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
