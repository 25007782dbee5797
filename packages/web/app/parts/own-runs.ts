import { listRuns, type Run } from "@quorate/sdk/internal/jobs";
import { useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import type { Hex } from "viem";
import { onChange } from "../data/db.ts";
import { runStore } from "../data/stores.ts";

/** This browser's runs, as they change in any tab. */
export function useOwnRuns(): { readonly isRead: boolean; readonly findRun: (jobId: Hex) => Run | undefined } {
  const { data, isPending, refetch } = useQuery({
    queryKey: ["own runs"],
    queryFn: () => listRuns(runStore),
    networkMode: "always",
    gcTime: 0,
  });
  useEffect(() => onChange(({ store }) => void (store === "runs" && refetch())), [refetch]);
  return {
    isRead: !isPending,
    findRun: (jobId) => data?.find(({ attempts }) => attempts.some((job) => job.jobId === jobId.toLowerCase())),
  };
}
