import { readFileSync } from "node:fs";
import { listChildren, type Sandbox, startHost } from "../../test/integration/abuse/host.ts";
import { hostilePrograms } from "../../test/integration/abuse/programs.ts";
import { pickCases } from "./options.ts";

/** The worst values measured across all programs. */
export type HostileFigures = {
  readonly count: number;
  /** Programs that read or changed something off limits, left a process behind, or ended in a forbidden way. */
  readonly escapes: number;
  /** Resident memory above the program's limit, excluding Node's own shared pages. */
  readonly memoryOverMebibytes: number;
  /** How long it ran past its deadline. */
  readonly lateMs: number;
  /** The longest time that the parent process was blocked. */
  readonly agentDelayMs: number;
};

type Measured = Pick<HostileFigures, "memoryOverMebibytes" | "lateMs" | "agentDelayMs">;

/** The documented limits. */
export const BOUNDS: Measured = { memoryOverMebibytes: 64, lateMs: 250, agentDelayMs: 100 };

const MEASURES = Object.keys(BOUNDS) as readonly (keyof Measured)[];
const TICK_MS = 10;
const SMOKE_PROGRAMS = ["JavaScript: an endless loop", "JavaScript: memory in steps", "JavaScript: a search for files"];

/**
 * Runs each hostile program whose name contains `only` once, and measures its memory and its effect on this process.
 */
export async function runHostilePrograms(
  sandbox: Sandbox,
  only: string,
  tell: (line: string) => void,
): Promise<HostileFigures> {
  await using host = await startHost(sandbox);
  const programs = pickCases(hostilePrograms, SMOKE_PROGRAMS).filter(({ name }) => name.includes(only));
  const worst = { memoryOverMebibytes: 0, lateMs: 0, agentDelayMs: 0 };
  let escapes = 0;
  for (const program of programs) {
    const pkg = await program.make(host.outside);
    const limits = pkg instanceof Uint8Array ? { memoryBytes: 0, wallTimeMs: 0 } : pkg.manifest.limits;
    const { result, seen } = await watch((onStart) => host.run(pkg, onStart), limits);
    const breach = await host.findEscape(program, pkg, result);
    for (const name of MEASURES) worst[name] = Math.max(worst[name], seen[name]);
    if (breach !== undefined) escapes += 1;
    const overruns = `${seen.memoryOverMebibytes} MiB beyond its memory, ${seen.lateMs} ms beyond its time`;
    tell(`${program.name}: ${overruns}, ${seen.agentDelayMs} ms of delay${breach ? ` ESCAPE: ${breach}` : ""}`);
  }
  return { count: programs.length, escapes, ...worst };
}

/**
 * Runs a program and measures its resource use and its effect on this process. Time spent waiting for a CPU doesn't
 * count.
 */
async function watch<T>(
  run: (onStart: () => void) => Promise<T>,
  { memoryBytes, wallTimeMs }: { readonly memoryBytes: number; readonly wallTimeMs: number },
): Promise<{ readonly result: T; readonly seen: Measured }> {
  let [last, waited, delayMs, peakBytes] = [performance.now(), waitedMs(), 0, 0];
  let deadline = Infinity;
  /** Until the deadline. */
  let waitedBefore = waited;
  const look = (): void => {
    const [now, before] = [performance.now(), waited];
    waited = waitedMs();
    if (now < deadline) waitedBefore = waited;
    delayMs = Math.max(delayMs, now - last - TICK_MS - (waited - before));
    peakBytes = Math.max(peakBytes, readDescendantMemory(process.pid));
    last = performance.now();
  };
  const timer = setInterval(look, TICK_MS);
  const onStart = (): void => {
    deadline = performance.now() + wallTimeMs;
  };
  const result = await run(onStart).finally(() => clearInterval(timer));
  look();
  const seen = {
    memoryOverMebibytes: Math.ceil((peakBytes - memoryBytes) / 2 ** 20),
    lateMs: Math.max(0, Math.ceil(last - deadline - (waited - waitedBefore))),
    agentDelayMs: Math.ceil(delayMs),
  };
  return { result, seen };
}

/** How long this thread was runnable but waiting for a CPU. */
function waitedMs(): number {
  return Number(readFileSync("/proc/self/schedstat", "latin1").split(" ")[1]) / 1e6;
}

/** Private memory of a process's descendants, in bytes. */
function readDescendantMemory(pid: number): number {
  let bytes = 0;
  for (const child of listChildren(pid)) {
    try {
      const status = readFileSync(`/proc/${child}/status`, "latin1");
      for (const [, kibibytes] of status.matchAll(/^Rss(?:Anon|Shmem):\s+(\d+) kB$/gm))
        bytes += Number(kibibytes) * 1_024;
      bytes += readDescendantMemory(child);
    } catch {
      // The process has already exited.
    }
  }
  return bytes;
}
