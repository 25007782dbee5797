import { FatalError } from "@quorate/core";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../chain/clients/market-client.ts";
import { awaitEvent } from "../chain/reading/await-event.ts";
import { findBlockByTime } from "../chain/reading/find-block-by-time.ts";
import { type FoundLog, findLogs } from "../chain/reading/find-log.ts";
import { getBlockHead } from "../chain/reading/head.ts";
import { isPruned } from "../chain/reading/probe-history.ts";

/** The event is in one of the few blocks with its timestamp, so a long search means that the endpoint lacks it. */
const MAX_REQUESTS = 30;

type Search<T> = {
  readonly contract: Address;
  readonly topics: readonly (Hex | null)[];
  /** In Unix seconds. */
  readonly time: number;
  /** Returns undefined for a log that isn't the one. */
  readonly parse: (log: FoundLog) => T | undefined;
  readonly signal: AbortSignal | undefined;
};

/**
 * Finds an event whose time the contract has recorded.
 *
 * @throws FatalError `SEARCH_INCOMPLETE`; RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export function findLogFromTime<T>(client: MarketClient, search: Search<T>): Promise<T | undefined> {
  const { contract, topics, time, parse, signal } = search;

  const find = async (): Promise<T | undefined> => {
    const head = BigInt((await getBlockHead(client)).number);
    const block = await findBlockByTime(client.public, time, head).catch((cause: unknown) => {
      if (!isPruned(cause)) throw cause;
      const message =
        "Your RPC endpoint has pruned the block with this event. Use one that keeps all blocks and events.";
      throw new FatalError("SEARCH_INCOMPLETE", message, { cause });
    });
    if (block === undefined) return undefined;

    const options = { isOldestFirst: true, maxRequests: MAX_REQUESTS, signal };
    for await (const log of findLogs({ ...client, market: contract }, topics, Number(block), options)) {
      const found = parse(log);
      if (found !== undefined) return found;
    }
    return undefined;
  };
  return awaitEvent(client, find, { byTime: time, signal });
}
