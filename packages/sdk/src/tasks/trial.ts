import {
  isQuorateError,
  MAX_OUTPUT_BYTES,
  MAX_PACKAGE_BYTES,
  MAX_WALL_TIME_MS,
  ownFiles,
  type Package,
  readTaskResults,
  type TaskResult,
} from "@quorate/core";
import type { RunResult, Usage } from "@quorate/sandbox";
import { filesOf } from "../internal/files-of.ts";
import { type MapTask, packageOfTasks } from "./package-of-tasks.ts";

/** Most tasks of one job unless told: each further one saves less, and a job that fails takes more along. */
export const MOST_PER_JOB = 100;
/** How much dearer than those that were tried a task may be. */
const RESERVE = 4;

/** A task that ran here. */
export type TriedTask = {
  /** Among all tasks, from 0. */
  readonly number: number;
  readonly result: TaskResult;
  /** What the program said beside its result. */
  readonly said: string;
};

/**
 * Numbers of tasks that stand for all of them: the first, the last, and between them the one with the most data, or the middle one.
 *
 * @param tasks All tasks.
 */
export function sampleOf(tasks: readonly MapTask[]): readonly number[] {
  const sizes = tasks.slice(0, -1).map((task) => sizeOf(filesOf(task.files ?? {})));
  const middle = Math.floor(tasks.length / 2);
  const largest = sizes.reduce((best, size, at) => (at > 0 && size > (sizes[best] ?? 0) ? at : best), middle);
  return [...new Set([0, largest, tasks.length - 1])];
}

/**
 * A package to run some tasks here. Each gets the limits of a whole job, since one that needs them gets a job of its own.
 *
 * @param pkg Program and data.
 * @param tasks Those to try.
 */
export function trialOf({ manifest, files }: Package, tasks: readonly MapTask[]): Package {
  const { fuel, wallTimeMs, outputBytes } = manifest.limits;
  const limits = {
    ...manifest.limits,
    fuel: Math.min(Number.MAX_SAFE_INTEGER, fuel * tasks.length),
    wallTimeMs: Math.min(MAX_WALL_TIME_MS, wallTimeMs * tasks.length),
    outputBytes: Math.min(MAX_OUTPUT_BYTES, outputBytes * tasks.length),
  };
  return packageOfTasks({ manifest: { ...manifest, limits }, files }, tasks);
}

/**
 * Reads what became of tasks that ran here together, as `trialOf` puts them.
 *
 * @param result Of the run.
 * @param numbers Of these tasks, among all.
 */
export function readTried(
  { output, diagnostics }: Pick<Extract<RunResult, { kind: "ok" }>, "output" | "diagnostics">,
  numbers: readonly number[],
): readonly TriedTask[] {
  // The engine counts the tasks that it was given.
  const [, ...parts] = diagnostics.split(/^task (\d+): /m);
  const said = new Map(parts.flatMap((text, at) => (at % 2 === 0 ? [[Number(text), parts[at + 1] ?? ""]] : [])));
  return readTaskResults(output).map((result, index) => ({
    number: numbers[index] as number,
    result,
    said: (said.get(index + 1) ?? "").trimEnd(),
  }));
}

/**
 * How many tasks fit into one job, by those that ran here: all of a job share its limits and its package.
 *
 * @param work Program, data, all tasks.
 * @param trial How many ran, and what they used in all, without the start of the program.
 * @param most Tasks that a job may have.
 * @returns Tasks of a job, and how long it takes a computer like this one.
 */
export function fitTasks(
  { manifest, files, tasks }: Package & { readonly tasks: readonly MapTask[] },
  trial: { readonly tried: number; readonly usage: Omit<Usage, "memoryBytes"> },
  most: number = MOST_PER_JOB,
): { readonly perJob: number; readonly seconds: number } {
  const { tried, usage } = trial;
  const { fuel, wallTimeMs, outputBytes } = manifest.limits;
  const elapsedMs = Math.max(1, usage.elapsedMs);
  const share = (limit: number, used: number): number => Math.floor((limit * tried) / (RESERVE * Math.max(1, used)));
  const own = ownFiles({ manifest, files }).map((name) => [name, files.get(name) as Uint8Array] as const);
  const common = sizeOf(new Map(own));
  const largest = tasks.reduce((most, task) => Math.max(most, sizeOf(filesOf(task.files ?? {}))), 1);
  const perJob = Math.min(
    tasks.length,
    most,
    share(fuel, usage.fuel),
    share(wallTimeMs, elapsedMs),
    share(outputBytes, usage.outputBytes),
    Math.floor((MAX_PACKAGE_BYTES / 2 - common) / largest),
  );
  return { perJob: Math.max(1, perJob), seconds: Math.ceil((elapsedMs * Math.max(1, perJob)) / tried / 1_000) };
}

function sizeOf(files: ReadonlyMap<string, Uint8Array>): number {
  return [...files.values()].reduce((sum, { length }) => sum + length, 0);
}

/** Errors of jobs that were settled without a result. */
const WITHOUT_RESULT = ["JOB_INCONCLUSIVE", "JOB_REPORTED", "JOB_FAILED"];

/**
 * Tells whether a job of `Requester.map` is over without results: left out of the next call, another one takes its place.
 *
 * @param error Of the job.
 */
export function isOver(error: unknown): boolean {
  return WITHOUT_RESULT.some((code) => isQuorateError(error, code));
}

/**
 * The line that says why a program failed: the last one that is no part of a list of calls.
 *
 * @param said What it said.
 */
export function reasonIn(said: string): string {
  const lines = said.split("\n").filter((line) => line.trim() !== "");
  const thrown = lines.find((line) => line.startsWith("Uncaught "));
  return thrown ?? lines.findLast((line) => !/^(\s|stack traceback:|note: )/.test(line)) ?? lines.at(-1) ?? "";
}

/** Failures that are looked at: many have the same cause. */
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
  const ended = tasks.length === 0 ? undefined : await run(trialOf(work, tasks));
  const tried = ended?.kind === "ok" ? readTried(ended, numbers) : [];
  return new Map(
    tried.filter(({ result }) => result.kind === "failed").map(({ number, said }) => [number, reasonIn(said)]),
  );
}
