import { readFileSync } from "node:fs";

/**
 * The peak resident set size in bytes of a live process or its descendants. Undefined without `/proc`.
 *
 * The process can't report this itself, because `getrusage` starts at the size of the parent that forked it.
 */
export function readPeakMemory(pid: number): number | undefined {
  let peak: number | undefined;
  for (const each of [pid, ...listDescendants(pid)]) {
    const kibibytes = /^VmHWM:\s+(\d+) kB$/m.exec(read(`/proc/${each}/status`))?.[1];
    if (kibibytes !== undefined) peak = Math.max(peak ?? 0, Number(kibibytes) * 1_024);
  }
  return peak;
}

/** Linux reports CPU time in ticks of this length, whatever the kernel's own rate. */
const TICK_MS = 10;

/** Reads the CPU time of a live process and its descendants, in milliseconds. Undefined without `/proc`. */
export function readCpuTime(pid: number): number | undefined {
  let total: number | undefined;
  for (const each of [pid, ...listDescendants(pid)]) {
    const stat = read(`/proc/${each}/stat`);
    // The command's name comes first, in parentheses, and may contain anything.
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const [user, system] = fields.slice(11);

    const ticks = Number(user) + Number(system);
    if (ticks > 0) total = (total ?? 0) + ticks * TICK_MS;
  }
  return total;
}

/** Lists a live process's descendants, with the youngest generation last. */
export function listDescendants(pid: number): readonly number[] {
  const found = [pid];
  for (const each of found)
    found.push(...(read(`/proc/${each}/task/${each}/children`).match(/\d+/g) ?? []).map(Number));
  return found.slice(1);
}

/** Returns nothing if the process has exited or the folder doesn't exist. */
function read(path: string): string {
  try {
    return readFileSync(path, "latin1");
  } catch {
    return "";
  }
}
