import { getJobStage, type JobStage } from "@quorate/sdk/internal/jobs";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import type { MarketJob } from "../../../market/index.ts";

/** What a job's page shows. */
export type PageStage =
  /** Not known yet. */
  | "reading"
  /** Neither this browser nor the market knows it. */
  | "unknown"
  /** The market knows it, but its events lie before what this browser has read. */
  | "unread"
  /** The record of this browser is for another market. */
  | "elsewhere"
  | JobStage;

/** What the contract has stored of a job. */
export type ChainPhase = "none" | "open" | "accepted" | "inconclusive";

/**
 * Where a job stands, from this browser's record, the index and the contract.
 *
 * @param known - What is known; undefined parts are still being read.
 */
export function getPageStage(known: {
  readonly record: JobRecord | undefined;
  readonly isRecordRead: boolean;
  readonly job: Pick<MarketJob, "facts"> | undefined;
  readonly phase: ChainPhase | undefined;
  readonly chainId: number;
  readonly market: string;
}): PageStage {
  const { record, job, phase } = known;
  if (!known.isRecordRead) return "reading";
  if (
    record !== undefined &&
    (record.chainId !== known.chainId || record.market.toLowerCase() !== known.market.toLowerCase())
  ) {
    return "elsewhere";
  }
  if (job !== undefined) return job.facts.settled === undefined ? "open" : "settled";
  if (phase === undefined) return "reading";
  if (record === undefined) return phase === "none" ? "unknown" : "unread";
  return getJobStage(record, phase);
}
