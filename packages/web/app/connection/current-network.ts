import type { NetworkClients } from "@quorate/sdk/internal";
import { useQuery } from "@tanstack/react-query";
import { useCallback, useMemo } from "react";
import type { NetworkConfig } from "../../src/config.ts";

const POLL_MS = 30_000;

/** A network with its market's current servers, founders and keys, if the market is listed on its chain. */
export function useCurrentNetwork(
  configured: NetworkConfig,
  clients: NetworkClients,
): { readonly network: NetworkConfig; readonly refreshNetwork: () => Promise<NetworkConfig> } {
  const isListed = configured.listedServers !== undefined;
  const query = useMemo(
    () => ({
      // Each new connection has to be updated.
      queryKey: ["listing", Math.random()],
      queryFn: async () => (await import("./follow-market.ts")).followMarket(configured, clients),
    }),
    [configured, clients],
  );
  const { data, refetch } = useQuery({
    ...query,
    enabled: isListed,
    refetchInterval: POLL_MS,
    refetchIntervalInBackground: true,
  });

  const refreshNetwork = useCallback(
    async () => (isListed ? ((await refetch()).data ?? configured) : configured),
    [isListed, refetch, configured],
  );
  return { network: data ?? configured, refreshNetwork };
}
