import type { QueryClient } from "@quorate/sdk/queries";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { useEffect } from "react";
import { useSession } from "../../../connection/index.ts";
import { useQueryClient } from "../../../connection/query-client.ts";
import { onChange } from "../../../data/db.ts";
import { checkSetting, listOpenChecks, type OpenCheck } from "./stored.ts";
import type { CheckSession, ReplyStatus } from "./workflow.ts";

const POLL_INTERVAL_MS = 15_000;

/** Only for a network with a query market. */
export function useCheckSession(): CheckSession {
  const { relays, networkKey } = useSession();
  return { client: useQueryClient() as QueryClient, relays, networkKey };
}

/** This network's checks without a consent, as all tabs change them. */
export function useOpenChecks(): UseQueryResult<readonly OpenCheck[]> {
  const { networkKey } = useSession();
  const checks = useQuery({ queryKey: ["checks", networkKey], gcTime: 0, queryFn: () => listOpenChecks(networkKey) });

  const { refetch } = checks;
  useEffect(
    () =>
      onChange(({ key }) => {
        if (key.startsWith(checkSetting(networkKey, ""))) void refetch();
      }),
    [networkKey, refetch],
  );
  return checks;
}

/** Follows a check until the person replies. With `wait`, it keeps a connection open instead of polling. */
export function useReply(check: OpenCheck, { wait }: { readonly wait: boolean }): UseQueryResult<ReplyStatus> {
  const session = useCheckSession();
  return useQuery({
    queryKey: ["check-reply", check.started.id, wait],
    refetchInterval: ({ state: { data = "pending" } }) => data === "pending" && POLL_INTERVAL_MS,
    async queryFn({ signal }): Promise<ReplyStatus> {
      const { receive } = await import("./workflow.ts");
      return await receive(session, check, { wait, signal });
    },
  });
}
