import { getJob } from "@quorate/sdk/actions";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import { useQuery } from "@tanstack/react-query";
import { useSession } from "../../connection/index.ts";
import { useIsHistoryPartial, useMarket } from "../../market/index.ts";
import { useOwnJobs } from "../../parts/own-jobs.ts";

/** This browser's jobs that the model lacks, newest first. */
type OwnRequests = {
  /** Not on chain yet. */
  readonly requests: readonly JobRecord[];
  /** On chain, in blocks that this browser hasn't read. */
  readonly unread: readonly JobRecord[];
  readonly error: unknown;
};

/** Follows changes of all tabs. */
export function useOwnRequests(): OwnRequests {
  const { network, networkKey, jobs } = useSession();
  const { model } = useMarket("model");
  const { records, error } = useOwnJobs();
  const market = network.market.toLowerCase();
  const lacking = records
    .filter(
      (record) =>
        record.canceledAt === undefined &&
        record.chainId === network.chainId &&
        record.market.toLowerCase() === market &&
        !model.jobs.has(record.jobId.toLowerCase() as `0x${string}`),
    )
    .reverse();

  // With part of the history unread, only the contract knows whether a job was paid for.
  const isPartial = useIsHistoryPartial();
  const doubtful = isPartial ? lacking : [];
  const phases = useQuery({
    queryKey: ["own phases", networkKey, ...doubtful.map(({ jobId }) => jobId)],
    queryFn: () => Promise.all(doubtful.map(async ({ jobId }) => (await getJob(jobs, { jobId })).phase)),
  });

  return {
    requests: isPartial ? doubtful.filter((_, index) => phases.data?.[index] === "none") : lacking,
    unread: doubtful.filter((_, index) => (phases.data?.[index] ?? "none") !== "none"),
    error: error ?? phases.error,
  };
}
