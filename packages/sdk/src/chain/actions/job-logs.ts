import { jobMarketAbi } from "@quorate/abi";
import { decodeMarketLog, type MarketEvent } from "@quorate/chain/internal";
import { isQuorateError } from "@quorate/core";
import {
  type Address,
  ContractFunctionZeroDataError,
  getAbiItem,
  type Hex,
  numberToHex,
  pad,
  toEventSelector,
} from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { awaitEvent } from "../reading/await-event.ts";
import { type FoundLog, findLog, findLogs, isRangeKept, type SearchOptions } from "../reading/find-log.ts";
import { getBlockHead } from "../reading/head.ts";
import { getJob } from "./get-job.ts";

/** A market, and the block before which it has no events. */
type LogSource = { readonly client: MarketClient; readonly fromBlock: number };

/** A job event and its block. */
export type JobLog<Name extends MarketEvent["name"]> = {
  readonly blockNumber: number;
  readonly args: Extract<MarketEvent, { name: Name }>["args"];
};

/** How many log requests to try before bisecting for the block that opened a job. */
const QUICK_SEARCH_REQUESTS = 24;
/** How many log requests to try before checking that the endpoint has the blocks at all. */
const NEARBY_REQUESTS = 4;

/**
 * Finds an event that a job has at most once. It's for one-off lookups: use a follower to react to events over time.
 *
 * @param fromBlock Where the search starts: a block at which the job was requested or opened.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findJobLog<Name extends "JobOpened" | "JobSettled">(
  context: LogSource,
  jobId: Hex,
  name: Name,
  fromBlock: number,
): Promise<JobLog<Name> | undefined> {
  const { client } = context;
  const topics = [getSelector(name), jobId];
  const quick = findLog(client, topics, fromBlock, { isOldestFirst: true, maxRequests: NEARBY_REQUESTS });

  // A job's events come soon after its request. If they're pruned, a longer search would only cost more with age.
  const log = await quick.catch(async (error: unknown) => {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    const { number: head } = await getBlockHead(client);
    if (!(await isRangeKept(client, { from: fromBlock, to: head }, head))) throw error;
    return await findLog(client, topics, fromBlock, { isOldestFirst: true });
  });
  return log === undefined ? undefined : decodeJobLog(client, log, name);
}

/**
 * Finds the `JobOpened` event of a job from its ID alone. Undefined if it was never opened.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findOpening(context: LogSource, jobId: Hex): Promise<JobLog<"JobOpened"> | undefined> {
  if ((await getJob(context.client, { jobId })).phase === "none") return undefined;
  return await awaitEvent(context.client, () => searchOpening(context, jobId));
}

/** Like {@link findOpening}, but it doesn't wait for a node that lags. */
export async function searchOpening(
  { client, fromBlock }: LogSource,
  jobId: Hex,
): Promise<JobLog<"JobOpened"> | undefined> {
  const topics = [getSelector("JobOpened"), jobId];
  let log: FoundLog | undefined;
  try {
    log = await findLog(client, topics, fromBlock, { maxRequests: QUICK_SEARCH_REQUESTS });
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    const opening = await bisectPhase(client, jobId, "JobOpened", fromBlock).catch(() => undefined);
    if (opening !== undefined) return opening;
    log = await findLog(client, topics, fromBlock);
  }
  return log === undefined ? undefined : decodeJobLog(client, log, "JobOpened");
}

/**
 * Finds an event that a job is known to have, given an untrusted hint about its block.
 *
 * @returns Undefined if the RPC endpoint has pruned it.
 * @throws The endpoint's error, if it can neither search logs nor read historical state.
 */
export async function findJobLogNear<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  { hint, fromBlock, signal }: { readonly hint: number; readonly fromBlock: number; readonly signal: AbortSignal },
): Promise<JobLog<Name> | undefined> {
  const search = { maxRequests: QUICK_SEARCH_REQUESTS, isOldestFirst: name === "JobSettled", signal };

  const find = async (): Promise<JobLog<Name> | undefined> => {
    const hinted = await findJobLogInBlock(client, jobId, name, hint).catch(() => undefined);
    if (hinted !== undefined) return hinted;

    try {
      const log = await findLog(client, [getSelector(name), jobId], fromBlock, search);
      return log === undefined ? undefined : decodeJobLog(client, log, name);
    } catch {
      return await bisectPhase(client, jobId, name, fromBlock, signal);
    }
  };
  return await awaitEvent(client, find, { byBlock: hint, signal });
}

/** Looks briefly for a job's event from a block on. Undefined if that fails, which proves nothing. */
export async function findJobLogAfter<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  fromBlock: number,
  signal: AbortSignal,
): Promise<JobLog<Name> | undefined> {
  const search = { isOldestFirst: true, maxRequests: QUICK_SEARCH_REQUESTS, signal };
  const log = await findLog(client, [getSelector(name), jobId], fromBlock, search).catch(() => undefined);
  return log === undefined ? undefined : decodeJobLog(client, log, name);
}

/** The phase of an open job. It's lower before that, and higher after settlement. */
const OPEN = 1;

/**
 * Bisects contract state for the block where a job was opened or settled. It needs an endpoint with historical state.
 */
async function bisectPhase<Name extends "JobOpened" | "JobSettled">(
  client: MarketClient,
  jobId: Hex,
  name: Name,
  fromBlock: number,
  signal?: AbortSignal,
): Promise<JobLog<Name> | undefined> {
  const call = { address: client.market, abi: jobMarketAbi, functionName: "jobState", args: [jobId] } as const;
  let [first, last] = [fromBlock, (await getBlockHead(client)).number];
  while (first < last) {
    signal?.throwIfAborted();
    const middle = Math.floor((first + last) / 2);
    const { phase } = await client.public.readContract({ ...call, blockNumber: BigInt(middle) }).catch((error) => {
      // The market wasn't deployed yet.
      if (error?.cause instanceof ContractFunctionZeroDataError) return { phase: 0 };
      throw error;
    });
    if (name === "JobOpened" ? phase < OPEN : phase <= OPEN) first = middle + 1;
    else last = middle;
  }
  return await findJobLogInBlock(client, jobId, name, last);
}

/** Finds a job's event in one block. Undefined if there's none, or the RPC endpoint has pruned it. */
export async function findJobLogInBlock<Name extends "JobOpened" | "JobSettled">(
  client: Pick<MarketClient, "public" | "market">,
  jobId: Hex,
  name: Name,
  blockNumber: number,
): Promise<JobLog<Name> | undefined> {
  const block = numberToHex(blockNumber);
  const [log] = await client.public.request({
    method: "eth_getLogs",
    params: [{ address: client.market, topics: [getSelector(name), jobId], fromBlock: block, toBlock: block }],
  });
  return log === undefined ? undefined : decodeJobLog(client, { ...log, blockNumber } as FoundLog, name);
}

/**
 * Yields the `JobOpened` events of all jobs that an account requested.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function* findOpenings(
  context: LogSource,
  requester: Address,
  options: SearchOptions = {},
): AsyncGenerator<JobLog<"JobOpened">> {
  for await (const log of findLogs(context.client, getOpeningTopics(requester), context.fromBlock, options)) {
    const opening = decodeJobLog(context.client, log, "JobOpened");
    if (opening !== undefined) yield opening;
  }
}

/** The filter for an account's `JobOpened` events. */
export function getOpeningTopics(requester: Address): (Hex | null)[] {
  return [getSelector("JobOpened"), null, pad(requester, { size: 32 })];
}

function getSelector(name: "JobOpened" | "JobSettled"): Hex {
  return toEventSelector(getAbiItem({ abi: jobMarketAbi, name: name as "JobOpened" }));
}

/** Decoding doesn't read these. */
const NO_POSITION = { blockHash: "0x", transactionHash: "0x", transactionIndex: 0, logIndex: 0 } as const;

/** Decodes a log of the market. Undefined if it's another event. */
export function decodeJobLog<Name extends "JobOpened" | "JobSettled">(
  { market }: Pick<MarketClient, "market">,
  log: Pick<FoundLog, "topics" | "data" | "blockNumber">,
  name: Name,
): JobLog<Name> | undefined {
  const topics = log.topics as [Hex, ...Hex[]];
  const event = decodeMarketLog({ ...log, topics, address: market, ...NO_POSITION });
  if (event?.name !== name) return undefined;
  return { blockNumber: log.blockNumber, args: event.args as JobLog<Name>["args"] };
}
