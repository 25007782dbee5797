import { limitSignal } from "@quorate/sdk/internal";
import type { QueryClient } from "@quorate/sdk/queries";
import { useMemo } from "react";
import { queryStore } from "../data/query-stores.ts";
import { spending } from "../market/index.ts";
import { fetchSiteConfig, withSiteKeys } from "./networks.ts";
import { useSession } from "./session-provider.tsx";

const REFRESH_TIMEOUT_MS = 3_000;

/** The client of this browser's questions; undefined where the network has no query market. Without a wallet it only reads. */
export function useQueryClient(): QueryClient | undefined {
  const { questions, network, refreshNetwork } = useSession();
  return useMemo(() => {
    let current = network;
    return (
      questions && {
        client: questions,
        get network() {
          return current;
        },
        // A tab may stay open across a ceremony. A site that is down mustn't stop a question.
        async refresh(signal) {
          if (network.listedServers !== undefined) {
            current = await refreshNetwork();
            return;
          }

          const site = await fetchSiteConfig(limitSignal(signal, REFRESH_TIMEOUT_MS)).catch(() => undefined);
          if (site !== undefined) current = withSiteKeys(current, site);
        },
        queryStore,
        sending: (send, queryId) => spending(queryId, send),
      }
    );
  }, [questions, network, refreshNetwork]);
}
