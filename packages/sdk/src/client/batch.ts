import { FatalError, type Package, programHashOf, readProgramResult, type TaskResult } from "@quorate/core/internal";
import { programOfHash } from "@quorate/programs";
import type { BatchOutput } from "../jobs/batch/types.ts";
import { describeFailures } from "../jobs/prepare/size-batch.ts";
import type { TaskTrial } from "../jobs/prepare/types.ts";
import { EMPTY_RESULT } from "../jobs/require-output.ts";
import type { MapTask } from "../programs/tasks/package-tasks.ts";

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

/** Warns about sampled tasks that failed or gave nothing. If all failed, the batch is refused instead. */
export function warnAboutTrial({ tried }: TaskTrial, warn: (message: string) => void): void {
  const outputs = tried.flatMap(({ result }) => (result.kind === "ok" ? [result.output] : []));
  if (outputs.length === 0) return;

  for (const failure of describeFailures(tried)) warn(failure);
  // Other tasks may well have output, as in a search.
  if (outputs.every(({ length }) => length === 0)) warn(EMPTY_RESULT);
}
