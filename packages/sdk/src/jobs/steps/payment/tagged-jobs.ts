// A tag is the upper half of a request's nonce. It lets any machine find the jobs that an account has opened for one
// purpose. Copying it gains a stranger nothing, because only a request's own account can open it.
import { isQuorateError, jobIdOf } from "@quorate/core/internal";
import { type Address, type Hex, isAddressEqual, numberToHex, type PublicClient } from "viem";
import { getJob, isFailedJob } from "../../../chain/actions/get-job.ts";
import { decodeJobLog, findOpenings, getOpeningTopics, type JobLog } from "../../../chain/actions/job-logs.ts";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { findBlockByTime } from "../../../chain/reading/find-block-by-time.ts";
import { getBlockHead } from "../../../chain/reading/head.ts";
import { isPruned } from "../../../chain/reading/probe-history.ts";
import { read } from "../../../chain/reading/read.ts";
import { PACKAGE_LIFETIME_MS } from "../results/fetch-package.ts";

/** A job that is open, or has a result. */
export type TaggedJob = {
  readonly jobId: Hex;
  readonly tag: bigint;
  /** Whether the relays needn't have its package anymore. */
  readonly isOld: boolean;
};

/** What a search has found. */
export type TaggedJobs = {
  /** Newest first. */
  readonly jobs: readonly TaggedJob[];
  /** False if the RPC endpoints can't rule out more. */
  readonly isComplete: boolean;
  /** The latest block when the search began. */
  readonly block: number;
};

type Search = {
  readonly requester: Address;
  /** Its lowest bit isn't compared, so that a job can carry a flag. */
  readonly tag: bigint;
  readonly fromBlock: number;
  /** In Unix seconds. No job was opened before. */
  readonly notBefore?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

type Opening = JobLog<"JobOpened">;

/** Most endpoints search a market's whole history in so many requests. */
const QUICK_REQUESTS = 24;
const LATEST_TIMEOUT_MS = 3_000;

/**
 * Finds an account's jobs with a tag, except those that have failed. It's complete once it has covered the time for
 * which relays keep a package, since an older job can't be certified.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`
 */
export async function findTaggedJobs(client: MarketClient, search: Search): Promise<TaggedJobs> {
  const { requester, tag, fromBlock, notBefore = 0, signal } = search;
  const head = await getBlockHead(client);
  const keptSince = head.timestamp - PACKAGE_LIFETIME_MS / 1_000;

  const openings: Opening[] = [];
  const collect = async (from: number, maxRequests?: number): Promise<boolean> => {
    try {
      for await (const opening of findOpenings({ client, fromBlock: from }, requester, { signal, maxRequests }))
        openings.push(opening);
      return true;
    } catch (error) {
      if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
      return false;
    }
  };

  let isComplete = await collect(fromBlock, QUICK_REQUESTS);
  if (!isComplete) {
    const first = await findFirstBlock(client, Math.max(keptSince, notBefore), fromBlock, head.number);
    isComplete = first !== undefined && (await collect(first));
  }
  openings.push(...(await findLatestOpenings(client, search, head.number)));

  const jobs = new Map<Hex, TaggedJob>();
  for (const { args } of openings.sort((a, b) => b.blockNumber - a.blockNumber)) {
    const { jobId, request } = args;
    const isTagged = request.nonce >> 129n === tag >> 1n && isAddressEqual(request.requester, requester);
    if (!isTagged || jobs.has(jobId) || jobIdOf(request, client) !== jobId) continue;

    // An endpoint that doesn't know the job yet shows it as never opened.
    const hasFailed = isFailedJob(await getJob(client, { jobId }));
    // The contract forgets when a settled job was opened.
    const isOld = request.expiry < keptSince;
    if (!hasFailed) jobs.set(jobId, { jobId, tag: request.nonce >> 128n, isOld });
  }
  return { jobs: [...jobs.values()], isComplete, block: head.number };
}

/** The first block from `from` on that is at or after a time. Undefined if the endpoints have pruned it. */
export async function findFirstBlock(
  client: MarketClient,
  time: number,
  from: number,
  head: number,
): Promise<number | undefined> {
  // If that one is late enough, it doesn't matter whether earlier ones are pruned.
  const start = await read(client.public.getBlock({ blockNumber: BigInt(from) })).catch(skipPruned);
  if (start !== undefined && start.timestamp >= time) return from;

  const finding = findBlockByTime(client.public, time, BigInt(head));
  return await finding.then((first) => Math.max(from, Number(first ?? head)), skipPruned);
}

function skipPruned(error: unknown): undefined {
  if (!isPruned(error)) throw error;
}

/** The endpoint that answers may lag, so each of the others gets a moment to add what it has seen since. */
export async function findLatestOpenings(
  client: MarketClient,
  { requester }: Pick<Search, "requester">,
  from: number,
): Promise<Opening[]> {
  const endpoints: readonly Pick<PublicClient, "request">[] = client.public.transport.transports ?? [];
  if (endpoints.length < 2) return [];

  const blocks = { fromBlock: numberToHex(from), toBlock: "latest" } as const;
  const filter = { address: client.market, topics: getOpeningTopics(requester), ...blocks };
  const options = { signal: AbortSignal.timeout(LATEST_TIMEOUT_MS), retryCount: 0 };
  const asking = endpoints.map((each) => each.request({ method: "eth_getLogs", params: [filter] }, options));

  return (await Promise.allSettled(asking))
    .flatMap((answer) => (answer.status === "fulfilled" ? answer.value : []))
    .flatMap((log) => decodeJobLog(client, { ...log, blockNumber: Number(log.blockNumber) }, "JobOpened") ?? []);
}
