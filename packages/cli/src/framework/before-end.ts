// What a command waits for once its output is done, before its RPC calls are aborted.

const waits = new WeakMap<AbortSignal, Set<(signal: AbortSignal) => Promise<void>>>();

/** Registers a wait for the command with this signal. It must be bounded, end with the signal, and never throw. */
export function waitBeforeEnd(signal: AbortSignal, wait: (signal: AbortSignal) => Promise<void>): void {
  waits.set(signal, (waits.get(signal) ?? new Set()).add(wait));
}

/** Runs a command's registered waits. */
export async function finishWaits(signal: AbortSignal): Promise<void> {
  for (const wait of waits.get(signal) ?? []) await wait(signal);
}
