import { useMemo } from "react";
import type { Hex } from "viem";
import { useSession } from "../connection/index.ts";
import { type TaskRun, useTaskRuns } from "../data/task-runs.ts";

/** Finds the batch that a job belongs to, if this browser has it. */
export function useFindBatch(): (jobId: Hex) => TaskRun | undefined {
  const { value: runs } = useTaskRuns(useSession().networkKey);
  return useMemo(() => {
    const byJob = new Map<string, TaskRun>();
    for (const run of runs ?? []) {
      for (const jobId of [...Object.values(run.jobs), ...(run.requested ?? [])]) byJob.set(jobId.toLowerCase(), run);
    }
    return (jobId) => byJob.get(jobId.toLowerCase());
  }, [runs]);
}
