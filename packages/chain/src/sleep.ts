/** A timer that resolves early, without an error, when the signal aborts. */
export type Sleep = (ms: number, signal: AbortSignal) => Promise<void>;

/**
 * Runs `work` with a timeout, even if it ignores its signal.
 *
 * @param work Receives a signal that aborts on the timeout or with `signal`.
 * @param isAlive Called when the timeout expires. Returning true restarts it.
 * @throws The abort reason, a `TimeoutError`, or whatever `work` throws.
 */
export async function withTimeout<T>(
  timeoutMs: number,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  isAlive: () => boolean = () => false,
): Promise<T> {
  signal.throwIfAborted();
  const own = new AbortController();
  let stop: (() => void) | undefined;
  const given = new Promise<never>((_, reject) => {
    const fail = (reason: unknown): void => {
      own.abort(reason);
      reject(reason);
    };
    let timer: ReturnType<typeof setTimeout>;
    const begin = (): void => {
      timer = setTimeout(() => {
        if (isAlive()) begin();
        else fail(new DOMException(`no answer within ${timeoutMs} ms`, "TimeoutError"));
      }, timeoutMs);
    };
    begin();
    const onAbort = (): void => fail(signal.reason);
    signal.addEventListener("abort", onAbort, { once: true });
    stop = () => {
      clearTimeout(timer);
      signal.removeEventListener("abort", onAbort);
    };
  });
  try {
    return await Promise.race([work(own.signal), given]);
  } finally {
    stop?.();
  }
}
