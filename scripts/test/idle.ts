// Tells the scheduler when the running steps leave room for another.
import { availableParallelism, cpus } from "node:os";
import { setTimeout as sleep } from "node:timers/promises";

/** Long enough that the pause between two tests doesn't count as idle. */
const WINDOW_MS = 5_000;
const MIN_IDLE_CORES = 1 / 3;

/** Resolves once a third of a core has been idle for five seconds. Other programs' load counts too. */
export async function waitForIdleCore(signal: AbortSignal): Promise<void> {
  while (true) {
    const before = cpus();
    await sleep(WINDOW_MS, undefined, { signal });
    const idleMs = cpus().reduce((ms, { times }, core) => ms + times.idle - (before[core]?.times.idle ?? Infinity), 0);

    // A container sees cores that it may not use.
    const busyCores = before.length - idleMs / WINDOW_MS;
    if (before.length > 0 && availableParallelism() - busyCores >= MIN_IDLE_CORES) return;
  }
}
