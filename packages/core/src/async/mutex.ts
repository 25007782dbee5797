/** Runs tasks one at a time, in FIFO order. */
export class Mutex {
  #tail: Promise<unknown> = Promise.resolve();

  /**
   * Runs `task` once all earlier tasks have settled.
   *
   * @param signal Cancels the task while it's queued. A running task isn't interrupted.
   */
  run<T>(task: () => Promise<T>, signal?: AbortSignal): Promise<T> {
    let stopWaiting = (): void => {};
    const start = (): Promise<T> => {
      stopWaiting();
      signal?.throwIfAborted();
      return task();
    };
    const result = this.#tail.then(start, start);
    this.#tail = result.catch(() => undefined);
    if (signal === undefined) return result;
    const aborted = new Promise<never>((_, reject) => {
      const onAbort = (): void => reject(signal.reason);
      signal.addEventListener("abort", onAbort, { once: true });
      stopWaiting = () => signal.removeEventListener("abort", onAbort);
      if (signal.aborted) onAbort();
    });
    return Promise.race([result, aborted]);
  }
}
