import type { MarketClient } from "../clients/market-client.ts";

type SharedRead = { readonly askedAt: number; readonly value: Promise<unknown> };

const MAX_SHARED_READS = 1_024;

const reads = new WeakMap<MarketClient, Map<string, SharedRead>>();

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
