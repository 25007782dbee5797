// State and logs may come from different nodes, even behind one URL. So state can show what the logs don't have yet.
import { getChainTimeouts } from "@quorate/chain/internal";
import { getBackoffMs, pause } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { getBlockHead } from "./head.ts";

/** Options of {@link awaitEvent}. With neither bound, the event may be from the latest block. */
export type AwaitEventOptions = {
  /** The latest time at which it can have been emitted, in Unix seconds. */
  readonly byTime?: number | undefined;
  /** The latest block in which it can have been emitted. */
  readonly byBlock?: number | undefined;
  readonly signal?: AbortSignal | undefined;
};

const BACKOFF_MS = { first: 250, max: 4_000 } as const;

/**
 * Finds an event that contract state has proven to exist, and searches again for as long as a node may lag. An old event
 * isn't waited for: an endpoint that lacks it has pruned it.
 *
 * @returns Undefined if it's still missing.
 * @throws What `find` throws; the signal's reason.
 */
export async function awaitEvent<T>(
  client: Pick<MarketClient, "public" | "chainId">,
  find: () => Promise<T | undefined>,
  options: AwaitEventOptions = {},
): Promise<T | undefined> {
  const until = performance.now() + getChainTimeouts(client.chainId).lagMs;

  for (let attempt = 1; ; attempt++) {
    const isLast = performance.now() >= until;
    const found = await find();
    if (found !== undefined || isLast) return found;
    if (attempt === 1 && (await isOld(client, options))) return undefined;

    await pause(getBackoffMs(attempt, BACKOFF_MS.first, BACKOFF_MS.max), options.signal);
  }
}

async function isOld(
  client: Pick<MarketClient, "public" | "chainId">,
  { byTime = Number.POSITIVE_INFINITY, byBlock = Number.POSITIVE_INFINITY }: AwaitEventOptions,
): Promise<boolean> {
  const { lagMs, blockMs } = getChainTimeouts(client.chainId);
  const { number, timestamp } = await getBlockHead(client);
  return Math.max((timestamp - byTime) * 1_000, (number - byBlock) * blockMs) > lagMs;
}
