import { isUtf8 } from "node:buffer";
import { FatalError, MAX_TASKS, type Package, readProgramResult } from "@quorate/core";
import type { Usage } from "@quorate/sandbox";
import type { MapTask } from "@quorate/sdk";
import {
  fitTasks,
  MOST_PER_JOB,
  packageOfTasks,
  readTried,
  reasonIn,
  sampleOf,
  type Tasks,
  type TriedTask,
} from "@quorate/sdk/tasks";
import type { Context } from "../context.ts";
import { tryProgram } from "../preview.ts";
import { formatDuration, parseWhole } from "../units.ts";

/** What a process takes before its first task, milliseconds. */
const START_MS = 1_000;
/** Failures that are looked at: many have the same cause. */
const MOST_REASONS = 20;

/** Runs some of the tasks here. */
async function tryTasks(
  pkg: Package,
  { tasks }: Tasks,
  numbers: readonly number[],
  signal: AbortSignal,
): Promise<{ readonly tried: readonly TriedTask[]; readonly usage: Usage }> {
  const chosen = numbers.map((number) => tasks[number] as MapTask);
  const result = await tryProgram(packageOfTasks(pkg, chosen), signal);
  const elapsedMs = result.usage.elapsedMs - START_MS;
  return { tried: readTried(result, numbers), usage: { ...result.usage, elapsedMs } };
}

/**
 * Runs a few tasks here, and says how many of their kind fit into one job.
 *
 * @param context - Of the command.
 * @param pkg - Program and data.
 * @param work - All tasks.
 * @param options - Most tasks of a job; whether anything runs here.
 * @throws FatalError `JOB_FAILED` when one of them fails
 */
export async function planJobs(
  { output, signal }: Context,
  pkg: Package,
  work: Tasks,
  options: { readonly perJob?: string; readonly preview?: boolean },
): Promise<number> {
  const { length } = work.tasks;
  const most = options.perJob === undefined ? undefined : parseWhole(options.perJob, "--per-job", 1, MAX_TASKS);
  if (options.preview === false) return Math.min(length, most ?? MOST_PER_JOB);
  const numbers = sampleOf(work.tasks);
  output.progress(`running ${numberOf(numbers.length, "task")} here first`);
  const { tried, usage } = await tryTasks(pkg, work, numbers, signal);
  const wordsOf = (number: number): string => `task ${number + 1}, ${work.tasks[number]?.args.join(" ")}`;
  const failed = tried.find(({ result }) => result.kind === "failed");
  if (failed !== undefined) {
    throw new FatalError(
      "JOB_FAILED",
      `The program fails for ${wordsOf(failed.number)}. Nothing was requested or paid. It said:\n${failed.said || "nothing"}\nTo run all tasks anyway, add --no-preview.`,
    );
  }
  for (const { number, result } of tried)
    if (result.kind === "ok") output.step(`${wordsOf(number)}: ${glance(result.output)}`);
  const { perJob, seconds } = fitTasks({ ...pkg, tasks: work.tasks }, { tried: numbers.length, usage }, most);
  output.step(`a job of ${numberOf(perJob, "task")} takes a computer like this one about ${formatDuration(seconds)}`);
  return perJob;
}

/** A result in a line. */
function glance(result: Uint8Array): string {
  const { output, files } = readProgramResult(result);
  if (files.size > 0) return [...(output.length === 0 ? [] : [glance(output)]), ...files.keys()].join(", ");
  const [line = "", ...more] = new TextDecoder().decode(result.subarray(0, 200)).trimEnd().split("\n");
  return isUtf8(result)
    ? `${line.slice(0, 100)}${more.length > 0 || line.length > 100 ? " …" : ""}`
    : `${result.length} bytes`;
}

/**
 * Why tasks failed: providers tell only that they did, so they are run here.
 *
 * @param context - Of the command.
 * @param pkg - Program and data.
 * @param work - All tasks.
 * @param failed - Numbers of those that failed; the first ones are looked at.
 * @returns The last line that each said.
 */
export async function reasonsOf(
  { signal, output }: Context,
  pkg: Package,
  work: Tasks,
  failed: readonly number[],
): Promise<ReadonlyMap<number, string>> {
  if (failed.length === 0) return new Map();
  output.progress("running what failed here, to see why");
  const { tried } = await tryTasks(pkg, work, failed.slice(0, MOST_REASONS), signal);
  return new Map(tried.map(({ number, said }) => [number, reasonIn(said)]));
}

/** A number with its noun: `1 task`, `1,000 tasks`. */
export function numberOf(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}
