import { FatalError, type Package, programHashOf, readProgramResult, type TaskResult } from "@quorate/core";
import { programOfHash } from "@quorate/programs";
import type { BatchOutput } from "../jobs/batch/types.ts";
import type { JobClient } from "../jobs/client.ts";
import { EMPTY_RESULT, requireSuccess, runLocally } from "../jobs/local-run.ts";
import type { MapTask } from "../tasks/package-tasks.ts";
import { buildTrialPackage, findErrorLine, fitTasks, readTrialResults, sampleTasks } from "../tasks/trial.ts";

/** A task's result. `text` is its standard output, decoded as UTF-8. */
export type TaskOutput =
  | (Extract<TaskResult, { kind: "ok" }> & { readonly text: string })
  | (Extract<TaskResult, { kind: "failed" }> & { readonly text?: undefined });

/** The outcome of a connection's batch. */
export type BatchResult = Omit<BatchOutput, "results"> & {
  /** One for each task, in their order. Undefined for the tasks of a job in `problems`. */
  readonly results: readonly (TaskOutput | undefined)[];
};

/** Adds the text to each result. */
export function decodeResults(batch: BatchOutput): BatchResult {
  const decode = (result: TaskResult | undefined): TaskOutput | undefined =>
    result?.kind === "ok"
      ? { ...result, text: new TextDecoder().decode(readProgramResult(result.output).output) }
      : result;
  return { ...batch, results: batch.results.map(decode) };
}

/**
 * Only the files that all tasks share are read as tables. A task's own reach the program as they are.
 *
 * @throws FatalError `INVALID_OPTIONS` if a ready program would read them without the table options.
 */
export function checkTaskTables(
  work: Package & { readonly tasks: readonly MapTask[] },
  table: object | undefined,
  warn: (message: string) => void,
): void {
  if (work.tasks.every(({ files = {} }) => Object.keys(files).length === 0)) return;

  const hasOptions = Object.values(table ?? {}).some((value) => value !== undefined);
  const isReady = programOfHash(programHashOf(work)) !== undefined;
  const fact = "A task's own files go to the program as they are, without the options and checks for tables.";
  const advice = "To have them read as tables, call runJob for each.";

  if (isReady && hasOptions)
    throw new FatalError("INVALID_OPTIONS", `${fact} Nothing was paid. ${advice}`, { details: { option: "table" } });
  if (isReady || hasOptions) warn(`${fact} ${advice}`);
}

/**
 * Runs a few tasks on this machine, and returns how many fit into one job.
 *
 * @throws FatalError `PREVIEW_FAILED` if none of them gives a result.
 */
export async function previewTasks(
  client: JobClient,
  work: Package & { readonly tasks: readonly MapTask[] },
  { warn, signal }: { readonly warn: (message: string) => void; readonly signal: AbortSignal | undefined },
): Promise<number> {
  const numbers = sampleTasks(work.tasks);
  const sample = numbers.map((number) => work.tasks[number] as MapTask);
  const result = await runLocally(client, buildTrialPackage(work, sample), signal);
  requireSuccess(result);
  if (result.kind !== "ok") throw previewFailed(result.kind === "report" ? result.detail : "");

  const tried = readTrialResults(result, numbers);
  const failures = tried.flatMap(({ number, result: task, said }) =>
    task.kind === "failed" ? `tasks[${number}] fails on this machine: ${findErrorLine(said) || task.cause}` : [],
  );
  if (failures.length === numbers.length) throw previewFailed(failures.join("\n"));
  for (const failure of failures) warn(failure);
  // Other tasks may well have output, as in a search.
  if (tried.every(({ result: task }) => task.kind !== "ok" || task.output.length === 0)) warn(EMPTY_RESULT);

  return fitTasks(work, { tried: numbers.length, usage: result.usage }).perJob;
}

function previewFailed(reason: string): FatalError {
  return new FatalError(
    "PREVIEW_FAILED",
    "None of the tasks that ran on this machine gave a result. This call paid nothing. " +
      `Fix the program, raise its limits, or pass localRun: false.\n${reason}`,
  );
}
