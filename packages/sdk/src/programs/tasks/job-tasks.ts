import { FatalError, type Package, readTaskResults, type TaskResult } from "@quorate/core/internal";
import { MAX_LABEL } from "../../common/schemas.ts";
import type { MakePackageParameters } from "../make-package.ts";
import { type MapTask, packageTasks } from "./package-tasks.ts";
import { DEFAULT_TASKS_PER_JOB } from "./trial.ts";

/** The tasks of one job. Undefined stands for one that is left out. */
export type JobTasks = readonly (MapTask | undefined)[];

const LEFT_OUT: TaskResult = { kind: "failed", cause: "Trap", exitCode: 0 };

export function getJobTasks(
  split: { readonly tasks: readonly MapTask[]; readonly perJob?: number; readonly leaveOut?: ReadonlySet<number> },
  number: number,
): JobTasks {
  const { tasks, perJob = DEFAULT_TASKS_PER_JOB, leaveOut } = split;
  const first = number * perJob;
  return tasks.slice(first, first + perJob).map((task, index) => (leaveOut?.has(first + index) ? undefined : task));
}

export function getJobPackage(
  pkg: Omit<MakePackageParameters, "packageKey">,
  tasks: JobTasks,
): Package & Pick<MakePackageParameters, "shared"> {
  const kept = tasks.filter((task) => task !== undefined);
  return { ...packageTasks(pkg, kept), ...(pkg.shared && { shared: pkg.shared }) };
}

/** Each of several jobs gets its number added to the label. */
export function getJobLabel(label: string | undefined, number: number, count: number): { readonly label?: string } {
  const part = count === 1 ? "" : ` (${number + 1}/${count})`;
  return label === undefined ? {} : { label: label.slice(0, MAX_LABEL - part.length) + part };
}

/**
 * One result for each task of a job.
 *
 * @param archive Undefined if all tasks are left out.
 * @throws FatalError `RESULT_MALFORMED`, also for too many or too few results, which would shift into other tasks'
 *   places.
 */
export function readJobResults(archive: Uint8Array | undefined, tasks: JobTasks): readonly TaskResult[] {
  const results = archive === undefined ? [] : readTaskResults(archive);
  if (results.length !== tasks.filter((task) => task !== undefined).length)
    throw new FatalError(
      "RESULT_MALFORMED",
      "The job's result doesn't have one part for each task, so its providers didn't run them. " +
        "Deny them, and run these tasks again.",
    );
  return tasks.map((task) => (task === undefined ? LEFT_OUT : (results.shift() as TaskResult)));
}
