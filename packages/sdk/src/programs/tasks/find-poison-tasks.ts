import type { Package } from "@quorate/core";
import { type MapTask, packageTasks } from "./package-tasks.ts";

/** How a local run ended. A report has a `detail`. */
type Ended = { readonly kind: string; readonly detail?: string };

/**
 * Finds the tasks that made a `Requester.map` job end in `JOB_REPORTED`, by bisecting it locally. Providers can't vote
 * on a task that their machines don't finish, such as endless recursion in C, because it stops at a different point on
 * each.
 *
 * @param work The program, the data, all tasks, and those that are already left out.
 * @param first The index of the job's first task.
 * @param run Runs a package locally.
 * @returns The reason for each poison task by its index, for the next call's `leaveOut`. Empty if the cause is
 *   something else.
 */
export async function findPoisonTasks(
  work: Parameters<typeof packageTasks>[0] & {
    readonly tasks: readonly MapTask[];
    readonly perJob: number;
    readonly leaveOut?: ReadonlySet<number> | undefined;
  },
  first: number,
  run: (pkg: Package) => Promise<Ended>,
): Promise<ReadonlyMap<number, string>> {
  const { manifest, files, tasks, perJob, leaveOut } = work;
  const all = tasks.slice(first, first + perJob).flatMap((_, at) => (leaveOut?.has(first + at) ? [] : [first + at]));
  const found = new Map<number, string>();

  const bisect = async (numbers: readonly number[]): Promise<void> => {
    // Each gets the fuel that it had in the job.
    const fuel = Math.max(1, Math.floor(manifest.limits.fuel / all.length)) * numbers.length;
    const some = numbers.map((number) => tasks[number] as MapTask);
    const { kind, detail = "" } = await run(
      packageTasks({ manifest: { ...manifest, limits: { ...manifest.limits, fuel } }, files }, some),
    );

    if (kind !== "report") return;
    if (numbers.length === 1) return void found.set(numbers[0] as number, detail);
    const half = numbers.length >> 1;
    await bisect(numbers.slice(0, half));
    await bisect(numbers.slice(half));
  };

  if (all.length > 0) await bisect(all);
  return found;
}
