import { type BlockSource, createFollower, memoryStore } from "@quorate/chain/internal";
import {
  type Clock,
  checkOptions,
  foldJobEvent,
  type JobFacts,
  type Logger,
  type MarketDomain,
  type OptionNames,
} from "@quorate/core/internal";
import type { Hex } from "viem";
import { getJobEvents } from "./job-feed.ts";

/** Parameters of {@link readJobs}. */
export type ReadJobsParameters = {
  readonly domain: MarketDomain;
  readonly sources: readonly BlockSource[];
  /** First block to read. Jobs opened before it are left out. */
  readonly fromBlock: number;
  readonly clock?: Clock;
  readonly logger?: Logger;
  readonly signal?: AbortSignal;
};

const READ_JOBS_PARAMETERS: OptionNames<ReadJobsParameters> = {
  domain: true,
  sources: true,
  fromBlock: true,
  clock: true,
  logger: true,
  signal: true,
};

/**
 * Reads all of a market's jobs up to the latest block, as input for `buildHistory`.
 *
 * @returns Each job's facts, in the order they were opened.
 * @throws The follower's errors: `CHAIN_MISMATCH`, `SOURCE_UNAVAILABLE`.
 */
export async function readJobs(parameters: ReadJobsParameters): Promise<readonly JobFacts[]> {
  checkOptions("readJobs", parameters, READ_JOBS_PARAMETERS);
  const { domain, sources, fromBlock, signal, clock, logger } = parameters;

  let events: ReturnType<typeof getJobEvents> = [];
  const follower = createFollower<undefined>({
    sources,
    store: memoryStore(),
    filter: { address: domain.market },
    chainId: domain.chainId,
    fromBlock,
    confirmations: 0,
    sparse: true,
    ...(clock === undefined ? {} : { clock }),
    ...(logger === undefined ? {} : { logger }),
    onBatch: ({ rollback, blocks }) => {
      if (rollback !== undefined) events = events.filter(({ block }) => block <= rollback.toBlock);
      for (const block of blocks) events.push(...getJobEvents(block));
    },
  });
  await follower.sync(signal ?? new AbortController().signal);

  const jobs = new Map<Hex, JobFacts>();
  for (const { event } of events) {
    const { jobId } = event.args;
    const before = jobs.get(jobId);
    // A job that was opened before the first block can't be reconstructed from its later events.
    if (before === undefined && event.eventName !== "JobOpened") continue;
    jobs.set(jobId, foldJobEvent(before, event));
  }
  return [...jobs.values()];
}
