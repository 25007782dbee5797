import { jobMarketAbi } from "@quorate/abi";
import { createLogReader, decodeMarketLog, type LogSearch, logRangeOf } from "@quorate/chain/internal";
import { getAbiItem, type Hex, numberToHex, type RpcLog, toEventSelector } from "viem";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { isRangeKept } from "../../chain/reading/find-log.ts";
import { isPruned } from "../../chain/reading/probe-history.ts";
import type { Blocks, RecordEvent } from "./job-index.ts";
import type { DOUBTS } from "./unread-jobs.ts";

/** A search that would take more requests isn't begun. Two years of 0.2 s blocks, 10,000 at a time, take 32,000. */
const MAX_REQUESTS = 50_000;
const PAGES_AT_ONCE = 4;

/** Parameters of {@link searchJobs}. */
type JobSearch = {
  /** Newest first. */
  readonly ranges: readonly Blocks[];
  readonly head: number;
  /** The market's first block. */
  readonly fromBlock: number;
  readonly maxRequests: number;
  /** Gets only pages that the endpoints still keep. Returns whether that's enough. */
  onPage(page: Blocks, events: readonly RecordEvent[]): boolean | Promise<boolean>;
  readonly signal?: AbortSignal | undefined;
};

type Obstacle = keyof typeof DOUBTS;

/**
 * Reads the market's `JobOpened` and `JobSettled` events, newest first.
 *
 * @returns What ended the search early, unless that was `onPage`.
 * @throws The endpoints' other errors; the signal's reason.
 */
export async function searchJobs(client: MarketClient, search: JobSearch): Promise<Obstacle | undefined> {
  const { ranges, head, fromBlock, maxRequests, onPage, signal } = search;
  const reader = createLogReader(logRangeOf(client.public.transport));
  let requests = 0;
  let obstacle: Obstacle | undefined;
  let isCandid: boolean | undefined;

  const fetchPage = (from: number, to: number): Promise<readonly RpcLog[]> => {
    requests += 1;
    return fetchLogs(client, { from, to });
  };
  const beforeRound: LogSearch<RpcLog>["beforeRound"] = ({ blocksLeft, pageBlocks, isLimit }) => {
    if (isLimit && blocksLeft / pageBlocks > MAX_REQUESTS) obstacle = "narrow";
    else if (requests >= maxRequests) obstacle = "unfinished";
    if (obstacle !== undefined) throw new Error(obstacle);
  };
  const isKept = async (blocks: Blocks): Promise<boolean> => {
    isCandid ??= await reportsPruning(client, fromBlock, head);
    return isCandid || (await isRangeKept(client, blocks, head));
  };

  try {
    for (const range of ranges) {
      const paging = { fetchPage, beforeRound, isNewestFirst: true, concurrency: PAGES_AT_ONCE, signal };
      for await (const { from, to, logs } of reader.read({ ...range, ...paging })) {
        // A log vouches for its block and all later ones.
        const oldest = logs.reduce((least, log) => Math.min(least, Number(log.blockNumber)), to + 1);
        const isWhole = await isKept({ from, to: oldest - 1 });

        const page = { from: isWhole ? from : oldest, to };
        const events = logs.flatMap((log) => toEvent(log) ?? []);
        if (page.from <= to && (await onPage(page, events))) return undefined;
        if (!isWhole) return "pruned";
      }
    }
    return undefined;
  } catch (error) {
    signal?.throwIfAborted();
    if (obstacle === undefined && !isPruned(error)) throw error;
    return obstacle ?? "pruned";
  }
}

/** Whether empty pages need no check, since the endpoints keep all of the market's logs, or refuse what they've pruned. */
async function reportsPruning(client: MarketClient, fromBlock: number, head: number): Promise<boolean> {
  if (await isRangeKept(client, { from: fromBlock, to: head }, head)) return true;
  return await fetchLogs(client, { from: fromBlock, to: fromBlock }).then(() => false, isPruned);
}

function fetchLogs(client: MarketClient, { from, to }: Blocks): Promise<readonly RpcLog[]> {
  const selectors = [
    toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "JobOpened" })),
    toEventSelector(getAbiItem({ abi: jobMarketAbi, name: "JobSettled" })),
  ];
  const filter = {
    address: client.market,
    topics: [selectors],
    fromBlock: numberToHex(from),
    toBlock: numberToHex(to),
  };
  return client.public.request({ method: "eth_getLogs", params: [filter] });
}

function toEvent(log: RpcLog): RecordEvent | undefined {
  const position = { blockNumber: Number(log.blockNumber), transactionIndex: 0, logIndex: 0 };
  const hashes = { blockHash: log.blockHash as Hex, transactionHash: log.transactionHash as Hex };
  const event = decodeMarketLog({ ...log, ...position, ...hashes });
  return event?.name === "JobOpened" || event?.name === "JobSettled" ? event : undefined;
}
