import { readFileSync } from "node:fs";

/**
 * Largest resident set that a process or one below it has had.
 *
 * The process cannot say this itself: what `getrusage` gives begins with the size of the parent that it was forked
 * from.
 *
 * @param pid Process that is still alive.
 * @returns Bytes; undefined where the system has no `/proc`.
 */
export function readPeakMemory(pid: number): number | undefined {
  let peak: number | undefined;
  for (const each of [pid, ...listDescendants(pid)]) {
    const kibibytes = /^VmHWM:\s+(\d+) kB$/m.exec(read(`/proc/${each}/status`))?.[1];
    if (kibibytes !== undefined) peak = Math.max(peak ?? 0, Number(kibibytes) * 1_024);
  }
  return peak;
}

/**
 * Processes that a process has started, and those that they have, the youngest generation last.
 *
 * @param pid Process that is still alive.
 */
export function listDescendants(pid: number): readonly number[] {
  const found = [pid];
  for (const each of found)
    found.push(...(read(`/proc/${each}/task/${each}/children`).match(/\d+/g) ?? []).map(Number));
  return found.slice(1);
}

/** Nothing if the process has ended meanwhile, or there is no such folder. */
function read(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}
