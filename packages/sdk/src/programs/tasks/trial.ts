import {
  MAX_OUTPUT_BYTES,
  MAX_PACKAGE_BYTES,
  MAX_WALL_TIME_MS,
  ownFiles,
  type Package,
  readTaskResults,
  type TaskResult,
} from "@quorate/core/internal";
import type { RunResult, Usage } from "@quorate/sandbox/internal";
import { encodeFiles } from "../../common/encode-files.ts";
import { getIdleRunMs } from "../../common/run-time.ts";
import { type MapTask, packageTasks } from "./package-tasks.ts";

/** The default maximum of tasks per job. Each additional task saves less, and makes a failed job cost more. */
export const DEFAULT_TASKS_PER_JOB = 100;
/** How much more expensive a task may be than the sampled ones. */
const SAFETY_FACTOR = 4;

/** A task that ran locally. */
export type TriedTask = {
  /** Its index among all tasks. */
  readonly number: number;
  readonly result: TaskResult;
  /** The program's diagnostic output. */
  readonly said: string;
};

/**
 * Picks the indexes of representative tasks: the first, the last, and either the one with the most data or the middle
 * one.
 */
export function sampleTasks(tasks: readonly MapTask[]): readonly number[] {
  const sizes = tasks.slice(0, -1).map((task) => getSize(encodeFiles(task.files ?? {})));
  const middle = Math.floor(tasks.length / 2);
  const largest = sizes.reduce((best, size, at) => (at > 0 && size > (sizes[best] ?? 0) ? at : best), middle);
  return [...new Set([0, largest, tasks.length - 1])];
}

/**
 * Builds a package that runs sample tasks locally. Each gets a whole job's limits, since a task that needs them gets
 * its own job.
 */
export function buildTrialPackage({ manifest, files }: Package, tasks: readonly MapTask[]): Package {
  const { fuel, wallTimeMs, outputBytes } = manifest.limits;
  const limits = {
    ...manifest.limits,
    fuel: Math.min(Number.MAX_SAFE_INTEGER, fuel * tasks.length),
    wallTimeMs: Math.min(MAX_WALL_TIME_MS, wallTimeMs * tasks.length),
    outputBytes: Math.min(MAX_OUTPUT_BYTES, outputBytes * tasks.length),
  };
  return packageTasks({ manifest: { ...manifest, limits }, files }, tasks);
}

/**
 * Reads the task results of a package from `buildTrialPackage`.
 *
 * @param numbers The sampled tasks' indexes among all tasks.
 */
export function readTrialResults(
  { output, diagnostics }: Pick<Extract<RunResult, { kind: "ok" }>, "output" | "diagnostics">,
  numbers: readonly number[],
): readonly TriedTask[] {
  // The engine counts the tasks that it was given.
  const [, ...parts] = diagnostics.split(/^task (\d+): /m);
  const outputs = new Map(parts.flatMap((text, at) => (at % 2 === 0 ? [[Number(text), parts[at + 1] ?? ""]] : [])));
  return readTaskResults(output).map((result, index) => ({
    number: numbers[index] as number,
    result,
    said: (outputs.get(index + 1) ?? "").trimEnd(),
  }));
}

/**
 * Estimates from a local trial how many tasks fit in one job, where they share its limits and package.
 *
 * @param trial How many tasks ran, and their total usage, excluding program startup.
 * @param max The maximum number of tasks per job.
 * @returns The tasks per job, and how long a job takes on a machine like this one.
 */
export function fitTasks(
  { manifest, files, tasks }: Package & { readonly tasks: readonly MapTask[] },
  trial: { readonly tried: number; readonly usage: Omit<Usage, "memoryBytes"> },
  max: number = DEFAULT_TASKS_PER_JOB,
): { readonly perJob: number; readonly seconds: number } {
  const { tried, usage } = trial;
  const { fuel, wallTimeMs, outputBytes } = manifest.limits;
  const elapsedMs = Math.max(1, getIdleRunMs(usage));
  const share = (limit: number, used: number): number =>
    Math.floor((limit * tried) / (SAFETY_FACTOR * Math.max(1, used)));
  const own = ownFiles({ manifest, files }).map((name) => [name, files.get(name) as Uint8Array] as const);
  const common = getSize(new Map(own));
  const largest = tasks.reduce((max, task) => Math.max(max, getSize(encodeFiles(task.files ?? {}))), 1);
  const perJob = Math.min(
    tasks.length,
    max,
    share(fuel, usage.fuel),
    share(wallTimeMs, elapsedMs),
    share(outputBytes, usage.outputBytes),
    Math.floor((MAX_PACKAGE_BYTES / 2 - common) / largest),
  );
  return { perJob: Math.max(1, perJob), seconds: Math.ceil((elapsedMs * Math.max(1, perJob)) / tried / 1_000) };
}

function getSize(files: ReadonlyMap<string, Uint8Array>): number {
  return [...files.values()].reduce((sum, { length }) => sum + length, 0);
}

/** Finds the line of a program's diagnostics that says why it failed: the last one that isn't part of a stack trace. */
export function findErrorLine(diagnostics: string): string {
  const lines = diagnostics.split("\n").filter((line) => line.trim() !== "");
  const thrown = lines.find((line) => line.startsWith("Uncaught "));
  return thrown ?? lines.findLast((line) => !/^(\s|stack traceback:|note: )/.test(line)) ?? lines.at(-1) ?? "";
}

/** How many failed tasks are rerun. Many share the same cause. */
const MAX_EXPLAINED = 20;

/**
 * Runs the first failed tasks on this machine, because providers tell only that a task failed.
 *
 * @param failed Task numbers, without those that would end their whole job.
 * @returns The program's own words, by task number.
 */
export async function findFailureReasons(
  work: Package & { readonly tasks: readonly MapTask[] },
  failed: readonly number[],
  run: (pkg: Package) => Promise<RunResult>,
): Promise<ReadonlyMap<number, string>> {
  const numbers = failed.slice(0, MAX_EXPLAINED);
  const tasks = numbers.map((number) => work.tasks[number] as MapTask);
  const ended = tasks.length === 0 ? undefined : await run(buildTrialPackage(work, tasks));
  const tried = ended?.kind === "ok" ? readTrialResults(ended, numbers) : [];
  return new Map(
    tried.filter(({ result }) => result.kind === "failed").map(({ number, said }) => [number, findErrorLine(said)]),
  );
}
