import type { Query, QueryClient, QueryKey } from "@tanstack/react-query";
import type { MarketHub } from "./hub.ts";

/** The newest block at each query's last read, so that components with the same query share one read. */
const readAt = new WeakMap<Query, number | undefined>();

/**
 * Reads a query anew after each block. A read that takes longer than a block goes on to its end, and the next one follows.
 *
 * @returns What ends it.
 */
export function readEachBlock(
  hub: Pick<MarketHub, "subscribe" | "state">,
  client: QueryClient,
  queryKey: QueryKey,
): () => void {
  const query = client.getQueryCache().find({ queryKey });
  if (query === undefined) return () => {};
  if (!readAt.has(query)) readAt.set(query, hub.state().head?.number);
  return hub.subscribe(() => {
    const block = hub.state().head?.number;
    if (block === readAt.get(query) || query.state.fetchStatus !== "idle") return;
    readAt.set(query, block);
    void client.refetchQueries({ queryKey, exact: true });
  });
}
