import { isUtf8 } from "node:buffer";
import { FatalError, oneLine, type Package, readProgramResult, type TaskResult } from "@quorate/core/internal";
import type { MapTask } from "@quorate/sdk";
import { buildTrialPackage, EMPTY_RESULT, type TaskTrial } from "@quorate/sdk/internal";
import { findFailureReasons, type Tasks } from "@quorate/sdk/internal/tasks";
import type { Context } from "../../framework/context.ts";
import { withAdvice } from "../../package/failure-advice.ts";
import { findNeededLimits, preview, reportLimits, reportVersions, requireGood } from "../../package/preview.ts";

/** What to do about a task that reached a limit. */
const LIMITS: Readonly<Record<string, string>> = {
  FuelExhausted:
    "It needs more than its share of the job's time, or never ends. Raise --wall-time, or lower --per-job.",
  MemoryExceeded: "It needs more memory. Raise --memory.",
  OutputExceeded: "It writes more than its share of the job's output. Raise --output, or lower --per-job.",
};

const describeLimit = (result: TaskResult | undefined): string | undefined =>
  result?.kind === "failed" ? LIMITS[result.cause] : undefined;

/** Warns about rows that would give the same result. */
export function warnAboutRepeats({ output }: Context, tasks: readonly MapTask[]): void {
  const repeated = tasks.length - new Set(tasks.map(({ args }) => JSON.stringify(args))).size;
  if (repeated > 0)
    output.warn(
      `${pluralize(repeated, "line")} of the table ${repeated === 1 ? "repeats" : "repeat"} an earlier one, ` +
        "and would get the same result, even with random numbers. " +
        "For other samples, add a column that numbers the lines.",
    );
}

/**
 * Shows how a few tasks ended on this machine.
 *
 * @param wanted - The numbers of the tasks to compute.
 * @throws FatalError `JOB_FAILED` if all of them failed, or if one did and there is no prompt
 */
export async function showTrial(
  context: Context,
  {
    pkg: unsized,
    work,
    options,
  }: { readonly pkg: Package; readonly work: Tasks; readonly options: { readonly yes?: boolean } },
  wanted: readonly number[],
  trial: TaskTrial,
): Promise<void> {
  const { output } = context;
  const { pkg } = trial;
  reportVersions(trial, output);
  await requireGood({ ...trial, pkg: buildTrialPackage(pkg, work.tasks.slice(0, 1)) }, {}, context);
  reportLimits(unsized, trial, context);

  const tried = trial.tried.map((task) => ({ ...task, number: wanted[task.number] as number }));
  const describeTask = (number: number): string => oneLine(`task ${number + 1}, ${work.tasks[number]?.args.join(" ")}`);
  const failed = tried.filter(({ result }) => result.kind === "failed");
  for (const { number, result, said: diagnostics } of failed) {
    const limit =
      describeLimit(result) === undefined
        ? ""
        : `It hit a limit. ${await findNeededLimits(buildTaskPackage(pkg, work.tasks[number] as MapTask), context)}\n`;
    const what = `The program fails for ${describeTask(number)}. ${limit}`;
    // A user who is prompted before paying can decide about one bad row.
    if (options.yes !== true && failed.length < tried.length)
      output.warn(`${what}If you continue, you pay for this task too.${withAdvice(pkg, diagnostics)}`);
    else
      throw new FatalError(
        "JOB_FAILED",
        `${what}Nothing was requested or paid.${withAdvice(pkg, diagnostics)}\nTo run all tasks anyway, add --no-preview.`,
      );
  }

  for (const { number, result } of tried)
    if (result.kind === "ok") output.step(`${describeTask(number)}: ${summarizeTaskResult(result.output)}`);

  // Not an error, since a search may find nothing in the sampled tasks.
  const isEmpty = tried.every(({ result }) => result.kind !== "ok" || result.output.length === 0);
  if (isEmpty) output.warn(EMPTY_RESULT);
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
