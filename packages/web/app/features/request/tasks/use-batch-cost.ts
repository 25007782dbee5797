import { useQuery } from "@tanstack/react-query";
import { useMemo } from "react";
import { useSession } from "../../../connection/index.ts";
import { jobStore } from "../../../data/stores.ts";
import { type TaskRun, useTaskRuns } from "../../../data/task-runs.ts";
import { useMarket } from "../../../market/index.ts";
import { type BatchCost, getBatchCost } from "./batch-cost.ts";

/** What a batch has cost. It may be more while `isComplete` is false. */
export function useBatchCost(run: TaskRun): BatchCost & { readonly isComplete: boolean } {
  const { networkKey } = useSession();
  const { model, isCurrent } = useMarket("model", "isCurrent");
  const { value: runs } = useTaskRuns(networkKey);
  const needsRequests = run.purse === undefined && run.requested === undefined;
  const { data: requests } = useQuery({
    queryKey: ["batch requests", run.id, run.jobs],
    enabled: needsRequests,
    gcTime: 0,
    // The records have keys, which stay out of the cache.
    queryFn: async () => (await jobStore.list()).map(({ jobId, label, createdAt }) => ({ jobId, label, createdAt })),
  });
  const cost = useMemo(
    () => getBatchCost(run, model, { runs: runs ?? [], requests: requests ?? [] }),
    [run, model, runs, requests],
  );
  return { ...cost, isComplete: isCurrent && (!needsRequests || requests !== undefined) };
}
