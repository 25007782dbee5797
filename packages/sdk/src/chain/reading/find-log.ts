import { createLogReader, type LogSearch, logRangeOf, parseRpcLimitError } from "@quorate/chain/internal";
import { FatalError } from "@quorate/core";
import { type Hex, numberToHex, type RpcLog } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { toContractError } from "../errors/errors.ts";
import { getBlockHead } from "./head.ts";
import type { Send } from "./probe-history.ts";
import { read } from "./read.ts";

/** A log as the RPC endpoint returns it. */
export type FoundLog = {
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly blockNumber: number;
  readonly blockHash: Hex;
  readonly transactionHash: Hex;
};

/** Options of a log search. */
export type SearchOptions = {
  /**
   * Starts at the first block, for a log that is expected soon after it. The default is newest first, since most
   * searches are for recent logs.
   */
  readonly isOldestFirst?: boolean;
  /** Ends the search after this many requests. */
  readonly maxRequests?: number | undefined;
  /** Called after each range but the last, with the fraction searched (0 to 1). */
  readonly onProgress?: ((share: number) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Request budgets: for a search that can finish (about ten minutes on a free plan), and for one that can't. */
const MAX_REQUESTS = { whole: 5_000, hopeless: 500 } as const;

/** Endpoints that prune without saying so keep at least this many blocks. */
const ALWAYS_KEPT_BLOCKS = 10_000;

/**
 * Finds the first of the market's logs with these topics, in search order. It's for one-off lookups: use a follower to
 * react to events over time.
 *
 * @param topics The event selector, then indexed values.
 * @throws The errors of {@link findLogs}.
 */
export async function findLog(
  client: MarketClient,
  topics: readonly Hex[],
  fromBlock: number,
  search: SearchOptions = {},
): Promise<FoundLog | undefined> {
  for await (const log of findLogs(client, topics, fromBlock, search)) return log;
  return undefined;
}

/**
 * Yields all of the market's logs with these topics. If it ends without an error, it has searched every block, and
 * the endpoint has shown that it still keeps the oldest.
 *
 * @param topics The event selector, then indexed values. Null matches anything, and a list any of its values.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function* findLogs(
  client: Pick<MarketClient, "public" | "market">,
  topics: readonly (Hex | Hex[] | null)[],
  fromBlock: number,
  { isOldestFirst = false, maxRequests = MAX_REQUESTS.whole, onProgress, signal }: SearchOptions = {},
): AsyncGenerator<FoundLog> {
  const head = (await getBlockHead(client)).number;
  const all = head - fromBlock + 1;
  const reader = createLogReader(logRangeOf(client.public.transport));
  // The remaining range.
  let [first, last] = [fromBlock, head];
  let oldestFound = head + 1;
  let isStartPruned = false;

  const incomplete = (why: string, cause?: unknown): FatalError =>
    new FatalError(
      "SEARCH_INCOMPLETE",
      `The search covered ${all - (last - first + 1)} of ${all} blocks, and left out blocks ${first} to ${last}. ` +
        `${why} Use an RPC endpoint that keeps all events and searches long ranges of blocks.`,
      { cause, details: { fromBlock: first, toBlock: last } },
    );
  const beforeRound: LogSearch<RpcLog>["beforeRound"] = ({ requests, blocksLeft, pageBlocks }) => {
    const isInfeasible = requests >= MAX_REQUESTS.hopeless && requests + blocksLeft / pageBlocks > MAX_REQUESTS.whole;
    if (!isInfeasible && requests < maxRequests) return;

    if (isStartPruned) throw incomplete("Your RPC endpoint doesn't keep the oldest of them.");
    throw incomplete(`Your RPC endpoint searches ${pageBlocks} at a time, so the rest would take too long.`);
  };
  const fetchPage = (from: number, to: number): Promise<readonly RpcLog[]> => {
    const blocks = { fromBlock: numberToHex(from), toBlock: numberToHex(to) };
    const filter = { address: client.market, topics: [...topics], ...blocks };
    return client.public.request({ method: "eth_getLogs", params: [filter] });
  };

  // If the oldest blocks are pruned, the rest is searched from the other end.
  for (const isNewestFirst of isOldestFirst ? [false, true] : [true]) {
    try {
      for await (const page of reader.read({ from: first, to: last, fetchPage, beforeRound, isNewestFirst, signal })) {
        for (const log of (isNewestFirst ? page.logs.toReversed() : page.logs).map(toFoundLog)) {
          oldestFound = Math.min(oldestFound, log.blockNumber);
          yield log;
        }

        if (isNewestFirst) last = page.from - 1;
        else first = page.to + 1;
        if (first <= last) onProgress?.(1 - (last - first + 1) / all);
      }
      break;
    } catch (error) {
      signal?.throwIfAborted();
      if (parseRpcLimitError(error)?.kind !== "pruned") throw toContractError(error);
      if (isNewestFirst) throw incomplete("Your RPC endpoint doesn't keep them.", error);
      isStartPruned = true;
    }
  }

  [first, last] = [fromBlock, oldestFound - 1];
  if (!(await isRangeKept(client, { from: first, to: last }, head)))
    throw incomplete("Your RPC endpoint has no events there, and can't show that it still keeps them.");
}

/**
 * Whether an endpoint's empty answer for a range of blocks means that nothing happened there.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function isRangeKept(
  client: Pick<MarketClient, "public" | "market">,
  { from, to }: { readonly from: number; readonly to: number },
  head: number,
): Promise<boolean> {
  if (from > to || head - from < ALWAYS_KEPT_BLOCKS) return true;

  const { keepsHistory } = await import("./probe-history.ts");
  const send: Send = (method, ...params) => client.public.request({ method, params } as never);
  return await read(keepsHistory(send, { address: client.market, from, to }));
}

function toFoundLog({ topics, data, blockNumber, blockHash, transactionHash }: RpcLog): FoundLog {
  return {
    topics,
    data,
    blockNumber: Number(blockNumber),
    blockHash: blockHash as Hex,
    transactionHash: transactionHash as Hex,
  };
}
