import { getJob } from "@quorate/sdk/actions";
import { buildJobView, type JobRecord, type JobView } from "@quorate/sdk/internal/steps";
import { useEffect, useMemo, useState } from "react";
import type { Hex } from "viem";
import { useSession } from "../../../connection/index.ts";
import { onChange } from "../../../data/db.ts";
import { jobStore } from "../../../data/stores.ts";
import { type MarketJob, useEachBlock, useMarket } from "../../../market/index.ts";
import { type ChainPhase, getPageStage, type PageStage } from "./stage.ts";

/** A job as its page knows it. */
export type KnownJob = {
  readonly jobId: Hex;
  readonly stage: PageStage;
  readonly record: JobRecord | undefined;
  readonly job: MarketJob | undefined;
  /** What kept the record or the chain from being read. */
  readonly error: unknown;
};

/** This browser's record of a job, as it changes in any tab. */
function useRecord(jobId: Hex): {
  readonly isRead: boolean;
  readonly record: JobRecord | undefined;
  readonly error: unknown;
} {
  const [state, setState] = useState<{
    readonly jobId: Hex;
    readonly record?: JobRecord | undefined;
    readonly error?: unknown;
  }>();
  useEffect(() => {
    let isHere = true;
    const read = (): void => {
      jobStore.get(jobId).then(
        (record) => {
          if (isHere) setState({ jobId, record });
        },
        (error: unknown) => {
          if (isHere) setState({ jobId, error });
        },
      );
    };
    read();
    const end = onChange(({ store, key }) => {
      if (store === "jobs" && key === jobId.toLowerCase()) read();
    });
    return () => {
      isHere = false;
      end();
    };
  }, [jobId]);
  const read = state?.jobId === jobId ? state : undefined;
  return { isRead: read !== undefined, record: read?.record, error: read?.error };
}

/**
 * Combines the stored record, the index and the contract's state.
 *
 * @param jobId - Lower case.
 */
export function useKnownJob(jobId: Hex): KnownJob {
  const { jobs, network, networkKey } = useSession();
  const { model } = useMarket("model");
  const { isRead, record, error } = useRecord(jobId);
  const job = model.jobs.get(jobId);
  const phase = useEachBlock<ChainPhase>({
    queryKey: ["phase", networkKey, jobId],
    enabled: job === undefined,
    queryFn: async () => (await getJob(jobs, { jobId })).phase,
  });
  return {
    jobId,
    stage: getPageStage({
      record,
      isRecordRead: isRead,
      job,
      phase: phase.data,
      chainId: network.chainId,
      market: network.market,
    }),
    record,
    job,
    error: error ?? (phase.data === undefined ? phase.error : undefined),
  };
}

const nothingHeard: JobView["messages"] = { offers: 0, commitments: [], openings: [], deliveries: [] };

/**
 * The job at this second of the chain's time, from the index.
 *
 * @param status - The run's latest view, which adds the relays' messages if it's of this job.
 */
export function useJobView({ jobId, job }: KnownJob, status: JobView | undefined): JobView | undefined {
  // Time changes nothing about a job that is over.
  const { head, now } = useMarket(...(job?.facts.settled === undefined ? (["head", "now"] as const) : []));
  const watched = status?.jobId === jobId ? status : undefined;
  return useMemo(() => {
    if (job === undefined) return watched;
    return buildJobView({
      jobId,
      facts: job.facts,
      head: { number: head?.number ?? job.openedAtBlock, timestamp: now ?? job.facts.openedAt },
      messages: watched?.messages ?? nothingHeard,
      help: watched?.help ?? [],
    });
  }, [jobId, job, head, now, watched]);
}
