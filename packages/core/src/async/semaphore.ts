/** A FIFO semaphore. */
export type Semaphore = {
  /**
   * Waits for a permit.
   *
   * @returns An idempotent function that releases it.
   * @throws The signal's reason.
   */
  enter(signal?: AbortSignal): Promise<() => void>;
  /** The number of holders and waiters. */
  load(): number;
};

/** Creates a {@link Semaphore} with `size` permits. */
export function createSemaphore(size: number): Semaphore {
  let inside = 0;
  const waiting: (() => void)[] = [];
  const leaver = (): (() => void) => {
    let left = false;
    return () => {
      if (left) return;
      left = true;
      // Pass the permit on directly, so that a later caller can't jump the queue.
      const next = waiting.shift();
      if (next === undefined) inside -= 1;
      else next();
    };
  };
  return {
    async enter(signal) {
      signal?.throwIfAborted();
      if (inside < size) inside += 1;
      else
        await new Promise<void>((resolve, reject) => {
          const admit = (): void => {
            signal?.removeEventListener("abort", give);
            resolve();
          };
          const give = (): void => {
            waiting.splice(waiting.indexOf(admit), 1);
            reject(signal?.reason);
          };
          waiting.push(admit);
          signal?.addEventListener("abort", give, { once: true });
        });
      return leaver();
    },
    load: () => inside + waiting.length,
  };
}
