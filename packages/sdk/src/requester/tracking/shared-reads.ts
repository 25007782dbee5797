import type { MarketClient } from "../../client/market-client.ts";
import { type BlockHead, getBlockHead } from "../../internal/reading/head.ts";
import type { RequesterContext } from "../context.ts";

type SharedRead = { readonly askedAt: number; readonly value: Promise<unknown> };

const MAX_SHARED_READS = 1_024;

const reads = new WeakMap<MarketClient, Map<string, SharedRead>>();
const chainTimes = new WeakMap<MarketClient, { readonly timestamp: number; readonly seenAt: number }>();

/**
 * Lets a client's jobs share one read, in flight or finished. A failure isn't kept. Never use it for a read that
 * decides whether to pay.
 *
 * @param maxAgeMs Measured from when the read began.
 */
export function shareRead<T>(client: MarketClient, key: string, maxAgeMs: number, read: () => Promise<T>): Promise<T> {
  const known = reads.get(client) ?? new Map<string, SharedRead>();
  reads.set(client, known);

  const askedAt = performance.now();
  const earlier = known.get(key);
  if (earlier !== undefined && askedAt - earlier.askedAt < maxAgeMs) return earlier.value as Promise<T>;

  if (known.size >= MAX_SHARED_READS) known.clear();
  const value = read();
  known.set(key, { askedAt, value });
  value.catch(() => known.delete(key));
  return value;
}

/** The latest block, as of less than one polling interval ago. */
export function getSharedHead({
  client,
  pollIntervalMs,
}: Pick<RequesterContext, "client" | "pollIntervalMs">): Promise<BlockHead> {
  return shareRead(client, "head", 0.9 * pollIntervalMs, async () => {
    const head = await getBlockHead(client);
    chainTimes.set(client, { timestamp: head.timestamp, seenAt: performance.now() });
    return head;
  });
}

/** Chain time in Unix seconds, counted on from the last {@link getSharedHead} without a call. Zero before the first. */
export function estimateChainTime({ client }: Pick<RequesterContext, "client">): number {
  const last = chainTimes.get(client);
  return last === undefined ? 0 : last.timestamp + Math.floor((performance.now() - last.seenAt) / 1_000);
}
