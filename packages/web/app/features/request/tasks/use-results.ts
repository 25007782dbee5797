import { keepPreviousData, useQuery } from "@tanstack/react-query";
import type { TaskRun } from "../../../data/task-runs.ts";
import { allResults, type TaskResults } from "./all-results.ts";

/** The results of a run, as they come. */
export function useResults(
  network: string,
  run: TaskRun,
): { readonly data: TaskResults | undefined; readonly error: unknown } {
  const { data, error } = useQuery<TaskResults | null>({
    queryKey: ["tasks", run.id, Object.keys(run.costs).map((number) => run.jobs[Number(number)] ?? number)],
    staleTime: Number.POSITIVE_INFINITY,
    gcTime: 0,
    placeholderData: keepPreviousData,
    queryFn: async ({ signal }) => (await allResults(network, run, signal)) ?? null,
  });
  return { data: data ?? undefined, error };
}
