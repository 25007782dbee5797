import type { Address, Hex } from "viem";
import type { MarketClient } from "../client/market-client.ts";
import { findBlockByTime } from "../internal/reading/find-block-by-time.ts";
import { type FoundLog, findLogs } from "../internal/reading/find-log.ts";
import { getBlockHead } from "../internal/reading/head.ts";

/** The event is in one of the few blocks with its timestamp, so a long search means that the endpoint lacks it. */
const MAX_REQUESTS = 30;

/**
 * Yields a contract's logs from a time on, oldest first. It's for an event whose time the contract has recorded.
 *
 * @param time In Unix seconds.
 * @throws FatalError `SEARCH_INCOMPLETE`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function* findLogsFromTime(
  client: MarketClient,
  contract: Address,
  topics: readonly (Hex | null)[],
  time: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<FoundLog> {
  const block = await findBlockByTime(client.public, time, BigInt((await getBlockHead(client)).number));
  if (block === undefined) return;
  const search = { isOldestFirst: true, maxRequests: MAX_REQUESTS, signal };
  yield* findLogs({ ...client, market: contract }, topics, Number(block), search);
}
