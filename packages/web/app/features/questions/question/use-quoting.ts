import { getQueryQuote, type QueryClient, type QueryRecord } from "@quorate/sdk/queries";
import { type UseMutationResult, useMutation } from "@tanstack/react-query";
import { useQueryClient } from "../../../connection/asker.ts";

/** Sends a question with the person's consent, and fetches the provider's price; without a consent the same bytes once more. */
export function useQuoting(record: QueryRecord): UseMutationResult<void, Error, string | undefined> {
  const client = useQueryClient();
  return useMutation({
    mutationFn: async (consent: string | undefined) => {
      await getQueryQuote(client as QueryClient, { queryId: record.queryId, consent }, { withoutKey: true });
    },
  });
}
