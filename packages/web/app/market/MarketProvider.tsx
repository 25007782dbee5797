import { createContext, type ReactNode, use, useEffect, useMemo, useRef, useSyncExternalStore } from "react";
import { type HubOptions, type HubState, MarketHub } from "./hub.ts";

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
  return <MarketContext value={hub}>{children}</MarketContext>;
}

/** What follows the market, for those who want it read again. */
export function useHub(): MarketHub {
  const hub = use(MarketContext);
  if (hub === undefined) throw new TypeError("useHub needs a MarketProvider above");
  return hub;
}

/**
 * The market as this tab knows it.
 *
 * @param parts - What a component shows of it. It's drawn again when one of these changes, and not at every block.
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

/** Time of the chain, ticking; unix s, undefined before the first block. */
export function useChainTime(): number | undefined {
  return useMarket("now").now;
}
