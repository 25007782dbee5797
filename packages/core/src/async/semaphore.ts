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
  let holders = 0;
  const waiting: (() => void)[] = [];

  const createRelease = (): (() => void) => {
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;

      // Pass the permit on directly, so that a later caller can't jump the queue.
      const next = waiting.shift();
      if (next === undefined) holders -= 1;
      else next();
    };
  };

  const waitForPermit = (signal: AbortSignal | undefined): Promise<void> =>
    new Promise((resolve, reject) => {
      const admit = (): void => {
        signal?.removeEventListener("abort", giveUp);
        resolve();
      };
      const giveUp = (): void => {
        waiting.splice(waiting.indexOf(admit), 1);
        reject(signal?.reason);
      };
      waiting.push(admit);
      signal?.addEventListener("abort", giveUp, { once: true });
    });

  return {
    async enter(signal) {
      signal?.throwIfAborted();
      if (holders < size) holders += 1;
      else await waitForPermit(signal);
      return createRelease();
    },
    load: () => holders + waiting.length,
  };
}
