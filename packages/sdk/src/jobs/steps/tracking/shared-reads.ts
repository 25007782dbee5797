import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { type BlockHead, getBlockHead } from "../../../chain/reading/head.ts";
import { shareRead } from "../../../chain/reading/share-read.ts";
import type { RequesterContext } from "../context.ts";

const chainTimes = new WeakMap<MarketClient, { readonly timestamp: number; readonly seenAt: number }>();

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
