import { setMaxListeners } from "node:events";

/** Time that calls under way still get after Ctrl-C, milliseconds. */
const GRACE_MS = 3_000;

const lines = new WeakMap<AbortSignal, AbortController>();

/**
 * Aborted when a command no longer waits for its nodes: at its end, or shortly after it's stopped.
 *
 * @param signal - The command's own.
 */
export function untilHungUp(signal: AbortSignal): AbortSignal {
  let line = lines.get(signal);
  if (line === undefined) {
    line = new AbortController();
    lines.set(signal, line);
    setMaxListeners(0, line.signal);
    const soon = (): void => void setTimeout(hangUp, GRACE_MS, signal).unref();
    if (signal.aborted) soon();
    else signal.addEventListener("abort", soon, { once: true });
  }
  return line.signal;
}

/**
 * Ends the calls that a command has left open. They would keep its process alive.
 *
 * @param signal - The command's own.
 */
export function hangUp(signal: AbortSignal): void {
  lines.get(signal)?.abort();
}
