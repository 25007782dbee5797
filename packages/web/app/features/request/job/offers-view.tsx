import type { JobRecord } from "@quorate/sdk";
import { type ReactNode, useMemo } from "react";
import { AddressName } from "../../../connection/index.ts";
import { count } from "../../../lib/format.ts";
import { useChainTime } from "../../../market/index.ts";
import { Card, Countdown, Disclosure, ErrorNote, Wait } from "../../../ui/index.ts";
import styles from "./job.module.css";
import { Diagnoses } from "./offers/diagnoses.tsx";
import { OfferItem } from "./offers/offer-item.tsx";
import { OfferedPanel } from "./offers/offered-panel.tsx";
import { offersState } from "./offers/offers.ts";
import { useOffers } from "./offers/use-offers.ts";
import type { PageRun } from "./use-run.ts";

/** Offers as they come, who would compute, and the button that pays. */
export function OffersView({ record, page }: { readonly record: JobRecord; readonly page: PageRun }): ReactNode {
  const { jobId, request } = record;
  const now = useChainTime();
  const { trust } = page;
  const { policy, history } = trust;
  const { received, error, isListening } = useOffers(record);
  const state = useMemo(
    () => offersState({ jobId, request, policy, history, received, now: now ?? 0 }),
    [jobId, request, policy, history, received, now],
  );
  const isExpired = now !== undefined && now >= request.expiry;
  return (
    <div className={styles.sides}>
      <div className="stack-wide">
        {error === undefined ? undefined : <ErrorNote error={error} />}
        {state.selection.complete || isExpired ? undefined : <Diagnoses record={record} received={state.judged} />}
        <Card
          title={`${state.rows.length === 0 ? "Offers" : count(state.rows.length, "offer")}`}
          aside={
            <span className="soft small">
              {isExpired ? "Time's up" : <Countdown until={request.expiry} now={now} over="time's up" />}
            </span>
          }
        >
          {state.rows.length === 0 ? (
            isExpired || !isListening ? (
              <p className="soft">Nobody made an offer.</p>
            ) : (
              <Wait>Waiting for providers to answer</Wait>
            )
          ) : (
            <ul className={styles.offers} aria-label="Offers">
              {state.rows.map((row) => (
                <li key={row.received.offer.signature}>
                  <OfferItem row={row} record={record} now={now} trust={trust} />
                </li>
              ))}
            </ul>
          )}
        </Card>
        {state.unusable.length === 0 ? undefined : (
          <Card>
            <Disclosure title={`${count(state.unusable.length, "message")} that can't be used`}>
              <ul className="stack-tight">
                {state.unusable.map(({ sender, code, reason }) => (
                  <li key={`${sender}${code}${reason}`}>
                    <AddressName address={sender} /> <span className="soft">{reason}</span>
                  </li>
                ))}
              </ul>
            </Disclosure>
          </Card>
        )}
      </div>
      <OfferedPanel record={record} state={state} page={page} isExpired={isExpired} />
    </div>
  );
}
