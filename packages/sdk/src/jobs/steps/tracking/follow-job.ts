import type { Hex } from "viem";
import { getBlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { JobFeed, type JobUpdate } from "./job-feed.ts";

/** For an older job, reading all of the market's events would cost more than sharing saves. */
const MAX_SHARED_AGE_BLOCKS = 2_000;

/** A shared feed starts early, because jobs aren't opened in the order of their requests. */
const MARGIN_BLOCKS = 32;

type Watchers = { count: number; feed?: JobFeed };

const watchersByContext = new WeakMap<RequesterContext, Watchers>();

/**
 * Follows one job on the canonical chain. Each update is recomputed from the events, so a reorg is just another update.
 * Updates are merged while the consumer is busy. A lone job only reads its own events, and further ones share a feed.
 *
 * @param fromBlock The job has no events before this block.
 * @throws The follower's errors: `CHAIN_RESET`, `CHAIN_MISMATCH`, `REORG_TOO_DEEP`.
 */
export async function* followJob(
  context: RequesterContext,
  jobId: Hex,
  fromBlock: number,
  signal: AbortSignal,
): AsyncGenerator<JobUpdate, void, undefined> {
  const watchers = watchersByContext.get(context) ?? { count: 0 };
  watchersByContext.set(context, watchers);

  watchers.count += 1;
  try {
    // A follower outlasts an outage, so a failed read mustn't end the watch.
    const head = watchers.count > 1 ? await getBlockHead(context.client).catch(() => undefined) : undefined;
    const canShare = head !== undefined && head.number - fromBlock <= MAX_SHARED_AGE_BLOCKS;

    if (canShare) yield* getSharedFeed(context, watchers, fromBlock).watch(jobId, signal, head.number);
    else yield* new JobFeed(context, fromBlock, jobId).watch(jobId, signal);
  } finally {
    watchers.count -= 1;
  }
}

/** A feed keeps every event, so an old one takes no new jobs, and ends with its last. */
function getSharedFeed(context: RequesterContext, watchers: Watchers, fromBlock: number): JobFeed {
  const { feed } = watchers;
  const lead = fromBlock - (feed?.fromBlock ?? 0);
  if (feed?.isComplete() && lead >= 0 && lead <= MAX_SHARED_AGE_BLOCKS) return feed;

  watchers.feed = new JobFeed(context, Math.max(0, fromBlock - MARGIN_BLOCKS));
  return watchers.feed;
}
