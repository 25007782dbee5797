import { readQueryRecord } from "@quorate/sdk/internal/actions";
import { skipToken, useQuery } from "@tanstack/react-query";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { useSession } from "../../connection/index.ts";
import { count, formatInteger } from "../../lib/format.ts";

/** A data provider's track record, from the contract's counters. */
export function AnswerRecord({ provider }: { readonly provider: Address }): ReactNode {
  const { questions, networkKey } = useSession();
  const { data, error } = useQuery({
    queryKey: ["answer record", networkKey, provider],
    queryFn: questions ? () => readQueryRecord(questions, { provider }) : skipToken,
  });
  if (data === undefined) return error ? "Track record unavailable" : "…";
  const ended = data.answered + data.expired;
  return ended === 0
    ? "No track record yet"
    : `Answered ${formatInteger(data.answered)} of ${count(ended, "question")}`;
}
