import type { Package } from "@quorate/core";
import { type MapTask, packageOfTasks } from "./package-of-tasks.ts";

/** How a run on this computer ended; a report has a `detail`. */
type Ended = { readonly kind: string; readonly detail?: string };

/**
 * Finds the tasks for which a job of `Requester.map` ended in `JOB_REPORTED`, by running it here in halves. Providers can't vote on a
 * task that their computers don't finish, such as endless recursion in C: where that ends differs between them.
 *
 * @param work Program, data, all tasks, and those that are left out already.
 * @param first Number of the job's first task, from 0.
 * @param run Runs a package here.
 * @returns Why each can't be finished, by its number: for `leaveOut` of the next call. Empty if the cause is another one.
 */
export async function findStoppers(
  work: Parameters<typeof packageOfTasks>[0] & {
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
  const look = async (numbers: readonly number[]): Promise<void> => {
    // Each gets the fuel that it had in the job.
    const fuel = Math.max(1, Math.floor(manifest.limits.fuel / all.length)) * numbers.length;
    const some = numbers.map((number) => tasks[number] as MapTask);
    const { kind, detail = "" } = await run(
      packageOfTasks({ manifest: { ...manifest, limits: { ...manifest.limits, fuel } }, files }, some),
    );
    if (kind !== "report") return;
    if (numbers.length === 1) return void found.set(numbers[0] as number, detail);
    const half = numbers.length >> 1;
    await look(numbers.slice(0, half));
    await look(numbers.slice(half));
  };
  if (all.length > 0) await look(all);
  return found;
}
