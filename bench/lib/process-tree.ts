// Measures a command with all of its processes. Bubblewrap hides the sandbox from `time`, so this samples /proc.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";

const SAMPLE_MS = 50;
/** The units of times and sizes in proc_pid_stat(5). */
const TICK_S = 0.01;
const PAGE_BYTES = 4_096;

export type Usage = {
  readonly cpuS: number;
  /** The most that its processes held together, in millions of bytes. */
  readonly peakMB: number;
};

/** @throws Error with the command's messages if it fails. */
export async function measureCommand(
  argv: readonly string[],
  cwd: string,
): Promise<Usage & { readonly output: Buffer }> {
  const [command = "", ...args] = argv;
  const child = spawn(command, args, { cwd, stdio: ["ignore", "pipe", "pipe"] });
  const stop = watchProcess(child.pid as number);

  const ending = Promise.all([buffer(child.stdout), buffer(child.stderr), once(child, "close")]);
  const [output, messages, [code]] = await ending.finally(stop);
  if (code !== 0) throw new Error(`${argv.join(" ")} failed:\n${messages}`);

  return { ...stop(), output };
}

/** Measures a process and its descendants from now on. Returns a function that ends the measurement. */
export function watchProcess(pid: number): () => Usage {
  const before = sum(sampleTree(pid).map(({ ticks }) => ticks));
  const ticks = new Map<number, number>();
  let peakPages = 0;

  const timer = setInterval(() => {
    const samples = sampleTree(pid);
    for (const sample of samples) ticks.set(sample.pid, sample.ticks);
    peakPages = Math.max(peakPages, sum(samples.map(({ pages }) => pages)));
  }, SAMPLE_MS);

  return () => {
    clearInterval(timer);
    const cpuS = Number(((sum([...ticks.values()]) - before) * TICK_S).toFixed(1));
    return { cpuS, peakMB: Math.round((peakPages * PAGE_BYTES) / 1e6) };
  };
}

type Sample = { readonly pid: number; readonly ticks: number; readonly pages: number };

function sampleTree(pid: number): readonly Sample[] {
  try {
    const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
    const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
    const own = { pid, ticks: Number(fields[11]) + Number(fields[12]), pages: Number(fields[21]) };

    // Only main threads start processes here, and reading every thread's list would slow down what is measured.
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8").match(/\d+/g) ?? [];
    return [own, ...children.flatMap((child) => sampleTree(Number(child)))];
  } catch {
    // The process has just ended.
    return [];
  }
}

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}
