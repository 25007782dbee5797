import type { Hex } from "viem";
import { useDriver, useDriverState, usePublishedState } from "../../../lib/drivers.tsx";
import { useOwnRuns } from "../../../parts/own-runs.ts";
import { type PageRun, useRun } from "./use-run.ts";

/** Works on the run that starts with a job. */
export function JobDriver({ id }: { readonly id: string }): undefined {
  usePublishedState(id, useRun(id as Hex));
}

/** The run that a job belongs to. Undefined for a moment at first. */
export function useDrivenRun(jobId: Hex): PageRun | undefined {
  const { isRead, findRun } = useOwnRuns();
  const firstId = isRead ? (findRun(jobId)?.attempts[0]?.jobId ?? jobId) : undefined;

  useDriver(firstId, JobDriver);
  return useDriverState<PageRun>(firstId);
}
