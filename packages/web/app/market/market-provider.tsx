import {
  hashKey,
  type UseQueryOptions,
  type UseQueryResult,
  useIsMutating,
  useQuery,
  useQueryClient,
} from "@tanstack/react-query";
import { createContext, type ReactNode, use, useEffect, useMemo, useRef, useSyncExternalStore } from "react";
import { useAttention } from "../lib/attention.ts";
import { readEachBlock } from "./each-block.ts";
import { type HubOptions, type HubState, MarketHub } from "./hub.ts";

/** The interval between clock ticks. */
const SECONDS = { exact: 1, calm: 10 } as const;

const MarketContext = createContext<MarketHub | undefined>(undefined);

/** Follows the markets of one network for everything below. */
export function MarketProvider({
  options,
  children,
}: {
  readonly options: HubOptions;
  readonly children: ReactNode;
}): ReactNode {
  const hub = useMemo(() => new MarketHub(options), [options]);
  useEffect(() => {
    hub.start();
    return () => hub.stop();
  }, [hub]);
  return (
    <MarketContext value={hub}>
      <MutationWatch />
      {children}
    </MarketContext>
  );
}

function MutationWatch(): undefined {
  useAttention(useIsMutating() > 0);
}

/** The hub that follows the market, for components that restart it. */
export function useHub(): MarketHub {
  const hub = use(MarketContext);
  if (hub === undefined) throw new TypeError("useHub needs a MarketProvider above");
  return hub;
}

/**
 * The market as this tab knows it.
 *
 * @param parts - The component renders again only when one of these changes.
 */
export function useMarket<Part extends keyof HubState>(...parts: readonly Part[]): Pick<HubState, Part> {
  const hub = useHub();
  const shown = useRef(hub.state());
  return useSyncExternalStore(hub.subscribe, () => {
    const state = hub.state();
    if (parts.some((part) => state[part] !== shown.current[part])) shown.current = state;
    return shown.current;
  });
}

/** Evaluates a predicate on the market's state. */
export function useMarketIs(holds: (state: HubState) => boolean): boolean {
  const hub = useHub();
  return useSyncExternalStore(hub.subscribe, () => holds(hub.state()));
}

/** A query that is read anew with each block. Its component is drawn again when the answer changes. */
export function useEachBlock<Data>(options: UseQueryOptions<Data>): UseQueryResult<Data> {
  const [hub, client] = [useHub(), useQueryClient()];
  // What nobody shows isn't kept up, so it isn't kept.
  const query = useQuery({ ...options, gcTime: 0 });
  // biome-ignore lint/correctness/useExhaustiveDependencies: a key counts by its content
  useEffect(() => readEachBlock(hub, client, options.queryKey), [hub, client, hashKey(options.queryKey)]);
  return query;
}

/**
 * Time of the chain, ticking; unix s, undefined before the first block.
 *
 * @param pace - `calm` renders less often, for components that show no seconds.
 */
export function useChainTime(pace: keyof typeof SECONDS = "exact"): number | undefined {
  const hub = useHub();
  useSyncExternalStore(hub.subscribe, () => Math.floor((hub.state().now ?? -1) / SECONDS[pace]));
  return hub.state().now;
}

/** Whether the model lacks the market's oldest blocks. */
export function useIsHistoryPartial(): boolean {
  const { fromBlock } = useHub().options;
  return useMarketIs(({ since = fromBlock, missing }) => since > fromBlock || missing !== undefined);
}
