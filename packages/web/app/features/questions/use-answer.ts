import type { Asker, OpenedAnswer, QueryView } from "@quorate/sdk/internal/queries";
import { type UseQueryResult, useQuery } from "@tanstack/react-query";
import { useAsker } from "../../connection/asker.ts";
import { useSession } from "../../connection/index.ts";

/** The answer of a question of this browser, verified and decrypted here once it has one. */
export function useAnswer({ queryId, stage }: Pick<QueryView, "queryId" | "stage">): UseQueryResult<OpenedAnswer> {
  const asker = useAsker();
  const { networkKey } = useSession();
  return useQuery({
    queryKey: ["answer", networkKey, queryId, stage],
    enabled: asker !== undefined && stage === "answered",
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: () => (asker as Asker).answer(queryId),
  });
}
