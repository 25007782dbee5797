// Measures the CPU time of a program and all its descendants.
//
// The shell's `times` counts every process that its parent waited for. That misses Chromium's renderers and the
// children of killed processes, so on Linux the process tree is sampled too.
import { existsSync, readdirSync, readFileSync } from "node:fs";

const SAMPLE_INTERVAL_MS = 1_000;
/** The unit of times in /proc. */
const TICK_MS = 10;

type Sample = {
  readonly pid: number;
  readonly parent: number;
  /** Unique even when a process ID is reused. */
  readonly id: string;
  readonly ownMs: number;
  /** Used by the children that it waited for. */
  readonly reapedMs: number;
};
type ProcessTree = { sample: Sample; readonly children: ProcessTree[] };

/** Arguments for `sh` that run a command, and then write its CPU time to file descriptor 3. */
export function withTimes(argv: readonly string[]): readonly string[] {
  return ["-c", '"$@" 3>&-; code=$?; times >&3; exit $code', "sh", ...argv];
}

/** Watches the shell of {@link withTimes}. `stop` takes what the shell wrote, and returns milliseconds. */
export function watchCpuTime(shell: number | undefined): { stop(times: string): number } {
  const seen = new Map<string, ProcessTree>();
  const roots: ProcessTree[] = [];

  const timer = setInterval(() => {
    const samples = getSamples();
    const byParent = Map.groupBy(samples, ({ parent }) => parent);
    const adopt = (sample: Sample, siblings: ProcessTree[]): void => {
      const tree = seen.get(sample.id) ?? { sample, children: [] };
      if (!seen.has(sample.id)) siblings.push(tree);
      seen.set(sample.id, tree);
      tree.sample = sample;
      for (const child of byParent.get(sample.pid) ?? []) adopt(child, tree.children);
    };

    // An orphan stays under the parent that it was first seen with.
    for (const sample of samples) if (sample.pid === shell || seen.has(sample.id)) adopt(sample, roots);
  }, SAMPLE_INTERVAL_MS);

  return {
    stop(times) {
      clearInterval(timer);
      return Math.max(parseTimes(times), sumTrees(roots));
    },
  };
}

/** Both counts of a process's children can only be too low, so the higher one is used. */
function sumTrees(trees: readonly ProcessTree[]): number {
  let ms = 0;
  for (const { sample, children } of trees) ms += sample.ownMs + Math.max(sample.reapedMs, sumTrees(children));
  return ms;
}

/** Adds up durations such as `1m2.5s`. */
function parseTimes(text: string): number {
  const durations = [...text.replaceAll(",", ".").matchAll(/(\d+)m([\d.]+)s/g)];
  return durations.reduce((ms, [, minutes, seconds]) => ms + Number(minutes) * 60_000 + Number(seconds) * 1_000, 0);
}

let latest: { readonly at: number; readonly samples: readonly Sample[] } | undefined;

/** Steps that run side by side share one reading of /proc. */
function getSamples(): readonly Sample[] {
  const now = performance.now();
  if (latest === undefined || now - latest.at >= SAMPLE_INTERVAL_MS) latest = { at: now, samples: listProcesses() };
  return latest.samples;
}

function listProcesses(): readonly Sample[] {
  if (!existsSync("/proc/self/stat")) return [];
  return readdirSync("/proc").flatMap((name) => (/^\d+$/.test(name) && readProcess(Number(name))) || []);
}

function readProcess(pid: number): Sample | undefined {
  let stat: string;
  try {
    stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  } catch {
    // It has exited meanwhile.
    return undefined;
  }

  // Numbered as in proc_pid_stat(5). The second field is a name in parentheses, which may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const field = (number: number): number => Number(fields[number - 3]);
  return {
    pid,
    parent: field(4),
    id: `${pid} ${field(22)}`,
    ownMs: (field(14) + field(15)) * TICK_MS,
    reapedMs: (field(16) + field(17)) * TICK_MS,
  };
}
