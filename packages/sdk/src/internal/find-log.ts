import { logRangeOf, parseRpcLimitError } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import { BaseError, type Hex, numberToHex, type RpcLog } from "viem";
import type { MarketClient } from "../client.ts";
import { toContractError } from "../errors.ts";
import { getBlockHead } from "./head.ts";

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
  readonly maxRequests?: number;
  /** Called after each range but the last, with the fraction searched (0 to 1). */
  readonly onProgress?: ((share: number) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Request budgets: for a search that can finish (about ten minutes on a free plan), and for one that can't. */
const MAX_REQUESTS = { whole: 5_000, hopeless: 500 } as const;
/** After this many consecutive successes, try twice the range, unless the endpoint stated its limit. */
const SUCCESSES_BEFORE_GROWTH = 8;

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
 * Yields all of the market's logs with these topics. If it ends without an error, it has searched every block.
 *
 * @param topics The event selector, then indexed values. Null matches anything.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function* findLogs(
  client: MarketClient,
  topics: readonly (Hex | null)[],
  fromBlock: number,
  { isOldestFirst = false, maxRequests = MAX_REQUESTS.whole, onProgress, signal }: SearchOptions = {},
): AsyncGenerator<FoundLog> {
  const head = (await getBlockHead(client)).number;
  const all = head - fromBlock + 1;
  const { limit = all, usual = all } = logRangeOf(client.public.transport);
  // The remaining range. A paid plan may accept all of it at once, whatever the free plan's limit is.
  let [first, last] = [fromBlock, head];
  let [range, ceiling, answers, isForward] = [limit, limit, 0, isOldestFirst];
  const incomplete = (why: string, cause?: unknown): FatalError =>
    new FatalError(
      "SEARCH_INCOMPLETE",
      `The search covered ${all - (last - first + 1)} of ${all} blocks, and left out blocks ${first} to ${last}. ` +
        `${why} Use an RPC endpoint that keeps all events and searches long ranges of blocks.`,
      { cause, details: { fromBlock: first, toBlock: last } },
    );
  for (let requests = 0; first <= last; requests += 1) {
    signal?.throwIfAborted();
    const isInfeasible = requests >= MAX_REQUESTS.hopeless && requests + (last - first) / range > MAX_REQUESTS.whole;
    if (isInfeasible || requests >= maxRequests)
      throw incomplete(`Your RPC endpoint searches ${range} at a time, so the rest would take too long.`);
    const length = Math.min(range, last - first + 1);
    const from = isForward ? first : last - length + 1;
    const blocks = { fromBlock: numberToHex(from), toBlock: numberToHex(from + length - 1) };
    let logs: readonly RpcLog[];
    try {
      const filter = { address: client.market, topics: [...topics], ...blocks };
      logs = await client.public.request({ method: "eth_getLogs", params: [filter] });
    } catch (error) {
      const { kind, most: max } = parseRpcLimitError(error) ?? {};
      const isOfSize = error instanceof BaseError && kind !== "rate" && kind !== "plan" && kind !== "missing";
      answers = 0;
      if (kind === "pruned" && isForward) isForward = false;
      else if (kind === "pruned" && length === 1) throw incomplete("Your RPC endpoint doesn't keep them.", error);
      else if (!isOfSize || length === 1) throw toContractError(error);
      else if (kind === "range" && max !== undefined && max < length) [range, ceiling] = [max, max];
      // Also shrink after an unrecognized message or a timeout, since every endpoint reports this differently.
      else range = kind !== "pruned" && usual < length ? usual : Math.ceil(length / 2);
      continue;
    }
    for (const { topics, data, blockNumber, blockHash, transactionHash } of isForward ? logs : logs.toReversed())
      yield {
        topics,
        data,
        blockNumber: Number(blockNumber),
        blockHash: blockHash as Hex,
        transactionHash: transactionHash as Hex,
      };
    if (isForward) first += length;
    else last -= length;
    answers += 1;
    if (answers % SUCCESSES_BEFORE_GROWTH === 0) range = Math.min(ceiling, 2 * range);
    if (first <= last) onProgress?.(1 - (last - first + 1) / all);
  }
}
