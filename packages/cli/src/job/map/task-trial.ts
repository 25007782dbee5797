import { isUtf8 } from "node:buffer";
import {
  FatalError,
  MAX_TASKS,
  type Package,
  type RunLimits,
  readProgramResult,
  readTaskResults,
  type TaskResult,
} from "@quorate/core";
import type { RunResult, Usage } from "@quorate/sandbox";
import type { MapTask } from "@quorate/sdk";
import {
  buildTrialPackage,
  EMPTY_RESULT,
  fitLimits,
  fitTasks,
  readTrialResults,
  sampleTasks,
} from "@quorate/sdk/internal";
import { DEFAULT_TASKS_PER_JOB, findFailureReasons, type Tasks, type TriedTask } from "@quorate/sdk/tasks";
import type { Context } from "../../framework/context.ts";
import { parseInteger } from "../../input/units.ts";
import type { LoadedPackage } from "../../package/load-package.ts";
import { findNeededLimits, preview, reportLimits, requireGood, withAdvice } from "../../package/preview.ts";

/** A process's startup time before its first task. */
const START_MS = 1_000;

/** What to do about a task that reached a limit. */
const LIMITS: Readonly<Record<string, string>> = {
  FuelExhausted:
    "It needs more than its share of the job's time, or never ends. Raise --wall-time, or lower --per-job.",
  MemoryExceeded: "It needs more memory. Raise --memory.",
  OutputExceeded: "It writes more than its share of the job's output. Raise --output, or lower --per-job.",
};

const describeLimit = (result: TaskResult | undefined): string | undefined =>
  result?.kind === "failed" ? LIMITS[result.cause] : undefined;

/** Runs a sample of the tasks locally, and returns the package with the limits that they need. */
async function tryTasks(
  unsized: LoadedPackage,
  { tasks }: Tasks,
  numbers: readonly number[],
  context: Context,
): Promise<{ readonly pkg: Package; readonly tried: readonly TriedTask[]; readonly usage: Usage }> {
  const chosen = numbers.map((number) => tasks[number] as MapTask);
  const fitted = await fitLimits(unsized, unsized.autoLimits, {
    run: (raised) => preview(buildTrialPackage(raised, chosen), context.signal),
    findExceeded: findExceededByTasks,
  });
  const { pkg } = fitted;
  const result = await requireGood({ ...fitted, pkg: buildTrialPackage(pkg, chosen) }, {}, context);
  reportLimits(unsized, fitted, context);

  const elapsedMs = result.usage.elapsedMs - START_MS;
  const cpuMs = result.usage.cpuMs && result.usage.cpuMs - START_MS;
  return { pkg, tried: readTrialResults(result, numbers), usage: { ...result.usage, elapsedMs, cpuMs } };
}

/** A batch has its full time from the start, so only memory and output can be raised. */
function findExceededByTasks(result: RunResult): keyof RunLimits | undefined {
  if (result.kind !== "ok") return undefined;

  const causes = readTaskResults(result.output).map((task) => task.kind === "failed" && task.cause);
  if (causes.includes("MemoryExceeded") || result.wasRefusedMemory) return "memoryBytes";
  return causes.includes("OutputExceeded") ? "outputBytes" : undefined;
}

/**
 * Runs a few tasks locally to work out a job's limits, and how many tasks fit in it.
 *
 * @param wanted - The numbers of the tasks to compute.
 * @returns The limits, tasks per job, and a job's run time if any tasks ran locally.
 * @throws FatalError `JOB_FAILED` if all of them fail, or if one does and there is no prompt
 */
export async function planJobs(
  context: Context,
  unsized: LoadedPackage,
  work: Tasks,
  wanted: readonly number[],
  options: { readonly perJob?: string; readonly preview?: boolean; readonly yes?: boolean },
): Promise<{ readonly limits: RunLimits; readonly perJob: number; readonly seconds?: number }> {
  const { output } = context;
  const tasks = wanted.map((number) => work.tasks[number] as MapTask);
  const max = options.perJob === undefined ? undefined : parseInteger(options.perJob, "--per-job", 1, MAX_TASKS);

  const repeated = tasks.length - new Set(tasks.map(({ args }) => JSON.stringify(args))).size;
  if (repeated > 0)
    output.warn(
      `${pluralize(repeated, "line")} of the table ${repeated === 1 ? "repeats" : "repeat"} an earlier one, ` +
        "and would get the same result, even with random numbers. " +
        "For other samples, add a column that numbers the lines.",
    );

  if (options.preview === false)
    return { limits: unsized.manifest.limits, perJob: Math.min(tasks.length, max ?? DEFAULT_TASKS_PER_JOB) };

  const numbers = sampleTasks(tasks).map((index) => wanted[index] as number);
  output.progress(`running ${pluralize(numbers.length, "task")} here first`);
  const { pkg, tried, usage } = await tryTasks(unsized, work, numbers, context);

  const describeTask = (number: number): string => `task ${number + 1}, ${work.tasks[number]?.args.join(" ")}`;
  const failed = tried.filter(({ result }) => result.kind === "failed");
  for (const { number, result, said: diagnostics } of failed) {
    const limit =
      describeLimit(result) === undefined
        ? ""
        : `It hit a limit. ${await findNeededLimits(buildTaskPackage(pkg, work.tasks[number] as MapTask), context)}\n`;
    const what = `The program fails for ${describeTask(number)}. ${limit}`;
    // A user who is prompted before paying can decide about one bad row.
    if (options.yes !== true && failed.length < tried.length)
      output.warn(`${what}If you continue, you pay for this task too.${withAdvice(diagnostics)}`);
    else
      throw new FatalError(
        "JOB_FAILED",
        `${what}Nothing was requested or paid.${withAdvice(diagnostics)}\nTo run all tasks anyway, add --no-preview.`,
      );
  }

  for (const { number, result } of tried)
    if (result.kind === "ok") output.step(`${describeTask(number)}: ${summarizeTaskResult(result.output)}`);

  // Not an error, since a search may find nothing in the sampled tasks.
  const isEmpty = tried.every(({ result }) => result.kind !== "ok" || result.output.length === 0);
  if (isEmpty) output.warn(EMPTY_RESULT);

  return { limits: pkg.manifest.limits, ...fitTasks({ ...pkg, tasks }, { tried: numbers.length, usage }, max) };
}

/** Packages one task as its own job. */
function buildTaskPackage(pkg: Package, task: MapTask): Package {
  const { manifest, files } = buildTrialPackage(pkg, [task]);
  const { tasks: [own] = [], ...rest } = manifest;
  return { manifest: { ...rest, ...own, args: [...rest.args, ...(own?.args ?? [])] }, files };
}

/** Summarizes a result in one line. */
function summarizeTaskResult(result: Uint8Array): string {
  const { output, files } = readProgramResult(result);
  if (files.size > 0)
    return [...(output.length === 0 ? [] : [summarizeTaskResult(output)]), ...files.keys()].join(", ");
  const [line = "", ...more] = new TextDecoder().decode(result.subarray(0, 200)).trimEnd().split("\n");
  return isUtf8(result)
    ? `${line.slice(0, 100)}${more.length > 0 || line.length > 100 ? " …" : ""}`
    : `${result.length} bytes`;
}

/**
 * Finds out why the first few failed tasks failed. Providers don't say, so tasks that hit no limit are rerun locally.
 *
 * @param known - Reasons for tasks that can't finish locally either.
 * @returns One line per task, keyed by its number.
 */
export async function explainFailures(
  context: Context,
  pkg: Package,
  work: Tasks,
  results: readonly (TaskResult | undefined)[],
  known: ReadonlyMap<number, string>,
): Promise<ReadonlyMap<number, string>> {
  const reasons = new Map(known);
  const unknown: number[] = [];
  for (const [number, result] of results.entries()) {
    if (known.has(number)) continue;
    const limit = describeLimit(result);
    if (limit !== undefined) reasons.set(number, limit);
    else if (result?.kind === "failed") unknown.push(number);
  }
  if (unknown.length === 0) return reasons;
  context.output.progress("running what failed here, to see why");
  const found = await findFailureReasons({ ...pkg, tasks: work.tasks }, unknown, (trial) =>
    preview(trial, context.signal),
  );
  return new Map([...reasons, ...found]);
}

/** A number with its noun: `1 task`, `1,000 tasks`. */
export function pluralize(count: number, noun: string): string {
  return `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;
}
