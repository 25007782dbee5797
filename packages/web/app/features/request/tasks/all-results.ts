import type { TaskResult } from "@quorate/core/internal";
import { findFailureReasons } from "@quorate/sdk/internal/tasks";
import { readResults, readRun, readWork, type TaskRun, type TaskWork } from "../../../data/task-runs.ts";
import { runInWorker } from "../../../workers/run.ts";

/** What is known of all tasks of a run. */
export type TaskResults = {
  readonly work: TaskWork;
  readonly rows: TaskWork["rows"];
  readonly results: readonly (TaskResult | undefined)[];
  /** The program's error message for each failed task, by index. */
  readonly reasons: ReadonlyMap<number, string>;
};

/** Finds out why the tasks with these indexes failed. */
type Explain = (work: TaskWork, failed: readonly number[], signal: AbortSignal) => Promise<ReadonlyMap<number, string>>;

/**
 * A batch's results so far. A retry's results are merged into those of the original batch.
 *
 * @param explain - Replaces running them here, for tests.
 * @returns Undefined once the run was forgotten.
 */
export async function allResults(
  network: string,
  run: TaskRun,
  signal: AbortSignal,
  explain: Explain = (work, failed) => findFailureReasons(work, failed, (pkg) => runInWorker(pkg, { signal })),
): Promise<TaskResults | undefined> {
  const work = await readWork(run.id);
  if (work === undefined) return undefined;
  const results = await readResults(run);
  // One that was left out would end this look too.
  const failed = results.flatMap((result, number) =>
    result?.kind === "failed" && !run.leftOut?.includes(number) ? [number] : [],
  );
  const reasons = failed.length === 0 ? new Map<number, string>() : await explain(work, failed, signal);
  const own = { work, rows: work.rows, results, reasons };
  const earlier = run.again === undefined ? undefined : await readRun(network, run.again.id);
  const before = earlier === undefined ? undefined : await allResults(network, earlier, signal, explain);
  if (before === undefined) return own;
  const { numbers = [] } = run.again ?? {};
  const merge = <T>(all: readonly T[], some: readonly T[]): readonly T[] =>
    all.map((item, number) => (numbers.includes(number) ? (some[numbers.indexOf(number)] as T) : item));
  return {
    work,
    rows: merge(before.rows, own.rows),
    results: merge(before.results, own.results),
    reasons: new Map([
      ...[...before.reasons].filter(([number]) => !numbers.includes(number)),
      ...[...reasons].map(([index, words]) => [numbers[index] as number, words] as const),
    ]),
  };
}
