import { pause } from "@quorate/core/internal";
import type { JobClient, RunOutput } from "@quorate/sdk/jobs";
import { useQuery } from "@tanstack/react-query";
import type { Hex } from "viem";

/** What a job's page shows of its result. */
export type ShownOutput = Omit<RunOutput, "text" | "cost" | "dishonest" | "run">;

/** A tab that's awake usually lets go of a settled run within this time. */
const GRACE_MS = 3_000;

/**
 * Reads a settled job's result while another tab, which may be asleep, holds its run. A lock on money is never taken
 * away, and this needs none. The SDK still refuses a result that differs from the local run.
 */
export function useUnlockedResult(client: JobClient, jobId: Hex, isBlocked: boolean): ShownOutput | undefined {
  const { data } = useQuery({
    // With another key, the read is canceled as soon as this tab gets the run.
    queryKey: ["unlocked result", jobId, isBlocked],
    enabled: isBlocked,
    gcTime: 0,
    async queryFn({ signal }) {
      await pause(GRACE_MS, signal);

      const { getJobResult } = await import("../workflow.ts");
      const result = await getJobResult(client, jobId, { signal, redelivery: false });
      return { ...result, jobId, confirmed: result.confirmed === true };
    },
  });
  return data;
}
