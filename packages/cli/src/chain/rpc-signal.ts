/** How long in-flight RPC calls may continue after Ctrl-C. */
const GRACE_MS = 3_000;

const controllers = new WeakMap<AbortSignal, AbortController>();

/** A signal for a command's RPC calls. It aborts when the command ends, or shortly after the command's own signal. */
export function getRpcSignal(signal: AbortSignal): AbortSignal {
  let line = controllers.get(signal);
  if (line === undefined) {
    line = new AbortController();
    controllers.set(signal, line);
    const soon = (): void => void setTimeout(abortRpcCalls, GRACE_MS, signal).unref();
    if (signal.aborted) soon();
    else signal.addEventListener("abort", soon, { once: true });
  }
  return line.signal;
}

/** Aborts a command's remaining RPC calls, which would keep the process alive. */
export function abortRpcCalls(signal: AbortSignal): void {
  controllers.get(signal)?.abort();
}
