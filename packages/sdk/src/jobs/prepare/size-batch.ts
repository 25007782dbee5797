import { FatalError, type Package, type RunLimits, readTaskResults } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { MapTask } from "../../programs/tasks/package-tasks.ts";
import {
  buildTrialPackage,
  DEFAULT_TASKS_PER_JOB,
  findErrorLine,
  fitTasks,
  readTrialResults,
  sampleTasks,
  type TriedTask,
} from "../../programs/tasks/trial.ts";
import { checkPreview } from "../check-preview.ts";
import type { JobClient } from "../client.ts";
import { type FitLimitsOptions, fitLimits } from "../fit-limits.ts";
import { requireSuccess, runLocally } from "../local-run.ts";
import type { Rerun } from "../wrong-results/types.ts";
import type { BatchDraft, SizedWork, TaskTrial } from "./types.ts";

type Batch = Pick<BatchDraft, "tasks" | "perJob" | "maxPerJob" | "localRun" | "autoLimits" | "hooks">;

/** A process's startup time before its first task. */
const START_MS = 1_000;

/**
 * Runs a few tasks here, to find a job's limits and how many tasks fit into it.
 *
 * @throws FatalError `PREVIEW_FAILED` if none of them gives a result, `PREVIEW_WRONG`.
 */
export async function sizeBatch(
  client: Pick<JobClient, "run">,
  pkg: Package,
  batch: Batch,
  signal?: AbortSignal,
): Promise<SizedWork> {
  const { tasks, maxPerJob = DEFAULT_TASKS_PER_JOB } = batch;
  const split = (fitting: number): Pick<SizedWork, "perJob" | "jobs"> => {
    const { perJob = fitting } = batch;
    return { perJob, jobs: Math.ceil(tasks.length / perJob) };
  };
  if (batch.localRun !== true) return { pkg, ...split(Math.min(maxPerJob, tasks.length || 1)) };

  const numbers = sampleTasks(tasks);
  let running: Promise<TaskTrial> | undefined;
  const run = (): Promise<TaskTrial> => {
    running ??= tryTasks(client, pkg, batch, numbers, signal);
    return running;
  };

  await batch.hooks?.showTrial?.(numbers.length, run);
  const trial = await run();
  requireAnyResult(trial);

  const { usage } = trial.result;
  const ofTasks = { ...usage, elapsedMs: usage.elapsedMs - START_MS, cpuMs: usage.cpuMs && usage.cpuMs - START_MS };
  const { perJob, seconds } = fitTasks({ ...trial.pkg, tasks }, { tried: numbers.length, usage: ofTasks }, maxPerJob);
  return { pkg: trial.pkg, seconds, ...split(perJob) };
}

/** A sentence for each sampled task that failed. */
export function describeFailures(tried: readonly TriedTask[]): readonly string[] {
  return tried.flatMap(({ number, result, said }) =>
    result.kind === "failed" ? `tasks[${number}] fails on this machine: ${findErrorLine(said) || result.cause}` : [],
  );
}

async function tryTasks(
  client: Pick<JobClient, "run">,
  pkg: Package,
  { tasks, autoLimits = {}, hooks }: Batch,
  numbers: readonly number[],
  signal: AbortSignal | undefined,
): Promise<TaskTrial> {
  const sample = numbers.map((number) => tasks[number] as MapTask);
  // Tasks share a job's time, so slow ones mean fewer per job.
  const { fuel: _fuel, wallTimeMs: _time, ...raisable } = autoLimits;

  const run: Rerun = (given, options) => runLocally(client, given, signal, options);
  const runRaised: FitLimitsOptions["run"] = async (raised, headroom) =>
    withNeedsPerTask(await run(buildTrialPackage(raised, sample), { headroom }), sample.length);
  const sized = await fitLimits(pkg, raisable, { run: runRaised, findExceeded: findExceededByTasks });

  const trial = { ...sized, pkg: buildTrialPackage(sized.pkg, sample) };
  const fitted = { ...(await checkPreview(trial, { run, spellOption: hooks?.spellOption })), pkg: sized.pkg };
  signal?.throwIfAborted();

  return { ...fitted, tried: fitted.result.kind === "ok" ? readTrialResults(fitted.result, numbers) : [] };
}

/** A trial has a job's output limit for each of its tasks. */
function withNeedsPerTask(result: RunResult, tasks: number): RunResult {
  if (result.kind === "report" || result.needs === undefined) return result;
  return { ...result, needs: { ...result.needs, outputBytes: Math.ceil(result.needs.outputBytes / tasks) } };
}

function findExceededByTasks(result: RunResult): keyof RunLimits | undefined {
  if (result.kind !== "ok") return undefined;

  const causes = readTaskResults(result.output).map((task) => task.kind === "failed" && task.cause);
  if (causes.includes("MemoryExceeded") || result.wasRefusedMemory) return "memoryBytes";
  return causes.includes("OutputExceeded") ? "outputBytes" : undefined;
}

function requireAnyResult({ result, tried }: TaskTrial): void {
  requireSuccess(result);
  if (tried.some((task) => task.result.kind === "ok")) return;

  const reason = result.kind === "report" ? result.detail : describeFailures(tried).join("\n");
  throw new FatalError(
    "PREVIEW_FAILED",
    "None of the tasks that ran on this machine gave a result. This call paid nothing. " +
      `Fix the program, raise its limits, or pass localRun: false.\n${reason}`,
  );
}
