/**
 * Waits for `ms` milliseconds.
 *
 * @throws The signal's reason if it aborts first.
 */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) {
      reject(signal.reason);
      return;
    }
    const onAbort = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener("abort", onAbort);
      resolve();
    }, ms);
    signal?.addEventListener("abort", onAbort, { once: true });
  });
}

/** Like {@link pause}, but an abort only ends the wait early. For loops that check their signal themselves. */
export function pauseUnlessAborted(ms: number, signal: AbortSignal): Promise<void> {
  return pause(ms, signal).catch(() => {});
}

/**
 * Exponential backoff: `firstMs` after the first failure in a row, then twice as long each time, up to `maxMs`.
 * Callers add their own jitter.
 */
export function getBackoffMs(failures: number, firstMs: number, maxMs: number): number {
  // The exponent is limited because 0 times Infinity is NaN.
  return Math.min(maxMs, firstMs * 2 ** Math.min(failures - 1, 64));
}

/**
 * Waits for a lock that doesn't queue its waiters. They try every one to two `intervalMs`, so that none is always last.
 *
 * @param tryLock Returns undefined while somebody else has the lock.
 * @throws The signal's reason if it aborts first.
 */
export async function waitForLock<Lock>(
  tryLock: () => Lock | undefined | Promise<Lock | undefined>,
  intervalMs: number,
  signal?: AbortSignal,
): Promise<Lock> {
  for (;;) {
    signal?.throwIfAborted();
    const lock = await tryLock();
    if (lock !== undefined) return lock;

    await pause(intervalMs * (1 + Math.random()), signal);
  }
}

/** Resolves when a signal aborts, or immediately if it already has. */
export function untilAborted(signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) resolve();
    else signal.addEventListener("abort", () => resolve(), { once: true });
  });
}

/** Wakes one waiter when something changed. Changes between two waits count as one. */
export class Pulse {
  #fired = false;
  #wake: (() => void) | undefined;

  /** Something changed. */
  fire(): void {
    this.#fired = true;
    this.#wake?.();
  }

  /**
   * Waits for the next change, or returns immediately if there was one since the last wait.
   *
   * @param ms Timeout. Default: none.
   * @returns Whether something changed. False after an abort.
   */
  async wait(signal: AbortSignal, ms?: number): Promise<boolean> {
    if (!this.#fired && !signal.aborted) {
      await new Promise<void>((resolve) => {
        const timer = ms === undefined ? undefined : setTimeout(() => wake(), ms);
        const wake = (): void => {
          clearTimeout(timer);
          // Remove the listener, or a long-lived signal would leak one per wait.
          signal.removeEventListener("abort", wake);
          resolve();
        };
        this.#wake = wake;
        signal.addEventListener("abort", wake);
      });
      this.#wake = undefined;
    }
    const fired = this.#fired;
    this.#fired = false;
    return fired && !signal.aborted;
  }
}
