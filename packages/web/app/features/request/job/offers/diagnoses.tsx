import { getMaxJobCost } from "@quorate/sdk/internal/jobs";
import type { JobRecord, OfferDiagnosis, ReceivedOffer } from "@quorate/sdk/internal/steps";
import { keepPreviousData, useQuery } from "@tanstack/react-query";
import { type ReactNode, useRef } from "react";
import { useBalances, useRequester, useSession, useToken } from "../../../../connection/index.ts";
import { formatAmount } from "../../../../lib/format.ts";
import { Note } from "../../../../ui/index.ts";
import { RunAgain } from "../run-again.tsx";
import { describeDiagnosis } from "./diagnosis.ts";

const DIAGNOSE_MS = 5_000;

/** Why offers are missing, as far as this browser can tell. */
export function Diagnoses({
  record,
  received,
}: {
  readonly record: JobRecord;
  readonly received: readonly ReceivedOffer[];
}): ReactNode {
  const requester = useRequester();
  const { network } = useSession();
  const { request, jobId } = record;
  const unit = useToken(request.token);
  const { balances } = useBalances(request.requester, request.token);
  const latest = useRef(received);
  latest.current = received;
  const refused = received.filter((item) => item.kind === "offer" && !item.judgement.accepted).length;
  const format = (amount: bigint): string => formatAmount(amount, unit);
  const query = useQuery<readonly OfferDiagnosis[]>({
    queryKey: ["diagnosis", jobId, received.length, refused, unit.symbol],
    refetchInterval: DIAGNOSE_MS,
    placeholderData: keepPreviousData,
    gcTime: 10_000,
    queryFn: ({ signal }) => requester.diagnoseOffers(jobId, latest.current, { signal, format }),
  });
  // Right after publishing, it's normal that the trusted providers haven't answered yet.
  const isEarly = query.dataUpdatedAt - (record.publishedAt ?? 0) < DIAGNOSE_MS;
  const shown = query.data?.filter(
    ({ code }) => !isEarly || (code !== "NO_ANSWER_YET" && code !== "ALL_OFFERS_REFUSED"),
  );
  const words = (shown ?? []).map((diagnosis) =>
    describeDiagnosis(diagnosis, {
      record,
      needed: getMaxJobCost(request),
      available: balances === undefined ? undefined : balances.wallet + balances.jobs.free,
      relays: network.relays.length,
      refused,
      format,
    }),
  );
  if (words.length === 0) return;
  return (
    <div className="stack-tight">
      {words.map(({ code, title, text, isWait }) => (
        <Note key={code} tone={isWait ? "info" : "warn"}>
          <p>
            <strong>{title}.</strong> {text}
          </p>
          {code === "PRICE_TOO_LOW" || code === "REQUEST_EXPIRED" ? (
            <RunAgain jobId={jobId} label="Request it again" />
          ) : undefined}
        </Note>
      ))}
    </div>
  );
}
