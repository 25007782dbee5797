import type { QueryClient } from "@quorate/sdk/queries";
import { useMemo } from "react";
import { queryStore } from "../data/query-stores.ts";
import { spending } from "../market/index.ts";
import { useSession } from "./session-provider.tsx";

/** The client of this browser's questions; undefined where the network has no query market. Without a wallet it only reads. */
export function useQueryClient(): QueryClient | undefined {
  const { questions, network } = useSession();
  return useMemo(
    () => questions && { client: questions, network, queryStore, sending: (send, queryId) => spending(queryId, send) },
    [questions, network],
  );
}
