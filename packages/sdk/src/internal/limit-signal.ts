/** Returns a signal that aborts with the given one, or with a `TimeoutError` after some time. */
export function limitSignal(signal: AbortSignal | undefined, timeoutMs: number): AbortSignal {
  const timeout = AbortSignal.timeout(timeoutMs);
  // Node.js 20 garbage-collects a timeout that only `AbortSignal.any` refers to, unless it has a listener.
  timeout.addEventListener("abort", () => {}, { once: true });

  return signal === undefined ? timeout : AbortSignal.any([signal, timeout]);
}
