import { logRangeOf, refusalOf } from "@quorate/chain";
import { FatalError } from "@quorate/core";
import { BaseError, type Hex, numberToHex, type RpcLog } from "viem";
import type { MarketClient } from "../client.ts";
import { toContractError } from "../errors.ts";
import { getBlockHead } from "./head.ts";

/** A log as the node gives it. */
export type FoundLog = {
  readonly topics: readonly Hex[];
  readonly data: Hex;
  readonly blockNumber: number;
  readonly blockHash: Hex;
  readonly transactionHash: Hex;
};

/** How a search goes. */
export type Search = {
  /** Begins at the first block, where the log is expected soon after it. Else at the newest: people mostly look for recent ones. */
  readonly isOldestFirst?: boolean;
  /** Ends the search after so many requests. */
  readonly mostRequests?: number;
  /** Is told after each range while blocks are left: the share that was searched, 0 to 1. */
  readonly onProgress?: ((share: number) => void) | undefined;
  readonly signal?: AbortSignal | undefined;
};

/** Requests of a search that reaches its end, about ten minutes on a free plan; and of one that can't. */
const REQUESTS = { whole: 5_000, hopeless: 500 } as const;
/** Answers in a row after which a range twice as long is tried, where the node didn't name its limit. */
const PER_STEP = 8;

/**
 * The first log of the market with these topics that a search meets. For a single question; what is acted on over time is followed instead.
 *
 * @param client Market client.
 * @param topics Selector of the event, then indexed values.
 * @param fromBlock First block that can carry it.
 * @param search Direction and bounds.
 * @returns Undefined when no block has one.
 * @throws As {@link findLogs}.
 */
export async function findLog(
  client: MarketClient,
  topics: readonly Hex[],
  fromBlock: number,
  search: Search = {},
): Promise<FoundLog | undefined> {
  for await (const log of findLogs(client, topics, fromBlock, search)) return log;
  return undefined;
}

/**
 * All logs of the market with these topics. A search that ends without an error has seen every block.
 *
 * @param client Market client.
 * @param topics Selector of the event, then indexed values; null for any.
 * @param fromBlock First block that can carry one.
 * @param search Direction and bounds.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function* findLogs(
  client: MarketClient,
  topics: readonly (Hex | null)[],
  fromBlock: number,
  { isOldestFirst = false, mostRequests = REQUESTS.whole, onProgress, signal }: Search = {},
): AsyncGenerator<FoundLog> {
  const head = (await getBlockHead(client)).number;
  const all = head - fromBlock + 1;
  const { limit = all, usual = all } = logRangeOf(client.public.transport);
  // What is left to search. A paid plan may take all of it at once, whatever the free one does.
  let [first, last] = [fromBlock, head];
  let [range, ceiling, answers, isForward] = [limit, limit, 0, isOldestFirst];
  const incomplete = (why: string, cause?: unknown): FatalError =>
    new FatalError(
      "SEARCH_INCOMPLETE",
      `The search covered ${all - (last - first + 1)} of ${all} blocks, and left out blocks ${first} to ${last}. ${why} Use a node that keeps all events and searches long ranges of blocks.`,
      { cause, details: { fromBlock: first, toBlock: last } },
    );
  for (let requests = 0; first <= last; requests += 1) {
    signal?.throwIfAborted();
    const isHopeless = requests >= REQUESTS.hopeless && requests + (last - first) / range > REQUESTS.whole;
    if (isHopeless || requests >= mostRequests)
      throw incomplete(`Your node searches ${range} at a time, so the rest would take too long.`);
    const length = Math.min(range, last - first + 1);
    const from = isForward ? first : last - length + 1;
    const blocks = { fromBlock: numberToHex(from), toBlock: numberToHex(from + length - 1) };
    let logs: readonly RpcLog[];
    try {
      const filter = { address: client.market, topics: [...topics], ...blocks };
      logs = await client.public.request({ method: "eth_getLogs", params: [filter] });
    } catch (error) {
      const { kind, most } = refusalOf(error) ?? {};
      const isOfSize = error instanceof BaseError && kind !== "rate" && kind !== "plan" && kind !== "missing";
      answers = 0;
      if (kind === "pruned" && isForward) isForward = false;
      else if (kind === "pruned" && length === 1) throw incomplete("Your node doesn't keep them.", error);
      else if (!isOfSize || length === 1) throw toContractError(error);
      else if (kind === "range" && most !== undefined && most < length) [range, ceiling] = [most, most];
      // Also after words that aren't known, or a timeout: each node has its own.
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
    if (answers % PER_STEP === 0) range = Math.min(ceiling, 2 * range);
    if (first <= last) onProgress?.(1 - (last - first + 1) / all);
  }
}
