import type { JobRecord } from "@quorate/sdk/internal/steps";
import { type ReactNode, useMemo } from "react";
import { AddressName, useNames, useProfiles, useToken } from "../../../connection/index.ts";
import { useIsLocked } from "../../../data/use-lock.ts";
import { count, formatAmount, shortHex } from "../../../lib/format.ts";
import { useTask } from "../../../lib/use-task.ts";
import { useChainTime } from "../../../market/index.ts";
import { getPriceLimit, hasProvider } from "../../../parts/supply.ts";
import { routes } from "../../../routes.ts";
import { ButtonLink, Countdown, Disclosure, ErrorNote, Note, Wait } from "../../../ui/index.ts";
import { ProviderRow } from "../checkout/provider-row.tsx";
import { Cancel } from "./cancel.tsx";
import { Diagnoses } from "./offers/diagnoses.tsx";
import { OfferPayment } from "./offers/offer-payment.tsx";
import { getOffersState, type OfferRow } from "./offers/offers.ts";
import { useOffers } from "./offers/use-offers.ts";
import { ProgressCard } from "./progress-card.tsx";
import type { PageRun } from "./use-run.ts";
import { sentence } from "./words.ts";

/**
 * A request that isn't paid yet. After a checkout it only waits. Otherwise it lists the offers and asks for payment.
 */
export function OffersView({ record, page }: { readonly record: JobRecord; readonly page: PageRun }): ReactNode {
  const { jobId, request, welcomeNewcomers } = record;
  const now = useChainTime();
  const { policy, history, choose } = page.trust;
  const { received, error, isListening } = useOffers(record);
  const unit = useToken(request.token);
  const { symbol, decimals } = unit;
  const state = useMemo(() => {
    const format = (amount: bigint): string => formatAmount(amount, { symbol, decimals });
    return getOffersState({
      jobId,
      request,
      welcomeNewcomers,
      policy,
      history,
      received,
      now: now ?? 0,
      formatAmount: format,
    });
  }, [jobId, request, welcomeNewcomers, policy, history, received, now, symbol, decimals]);
  const { profiles } = useProfiles();
  const getLabel = useNames();
  const choosing = useTask();
  const isExpired = now !== undefined && now >= request.expiry;
  const isPayingHere = page.consent !== undefined || (page.canSend && page.isConfirmed);
  const isPaying = !isExpired && (isPayingHere || page.canceling.isBusy);
  const isPayingElsewhere = useIsLocked(`spend/${jobId}`) && !isPaying && page.error === undefined;
  const isSelected = page.event?.type === "selected";
  const failure = choosing.error ?? error;

  const toggle = ({ received: { offer } }: OfferRow, isOn: boolean): Promise<void> => {
    const { provider } = offer;
    const others = policy.allow.filter((entry) => !hasProvider([offer], entry));
    const organization = profiles.get(provider.toLowerCase())?.profile.body.name;
    const next = isOn ? [...others, { provider, organization }] : others;
    return choose(next.map((entry) => ({ provider: entry.provider, organization: entry.organization })));
  };
  const describe = ({ received: { facts, offer }, judgement, role, reasons }: OfferRow): string | undefined => {
    if (hasProvider(policy.deny, offer)) return "Blocked by you";
    if (judgement.onAllowList && role === undefined) {
      return reasons.map(sentence).join(" ");
    }
    if (facts.onProbation) return "On probation";
    if (role === "spare") return "Spare";
    return undefined;
  };
  const offers = (
    <ul className="stack-tight" aria-label="Offers">
      {state.rows.map((row) => {
        const { provider, price, signature } = row.received.offer;
        return (
          <ProviderRow
            key={signature}
            provider={provider}
            name={getLabel(provider).name ?? shortHex(provider)}
            price={price}
            token={request.token}
            note={describe(row)}
            isSelected={row.judgement.onAllowList}
            onChange={(isOn) => void choosing.run(() => toggle(row, isOn))}
          />
        );
      })}
    </ul>
  );

  const renderShortage = (): ReactNode => {
    const limit = getPriceLimit(policy, request.token);
    const trusted = state.rows.filter(({ judgement }) => judgement.onAllowList);
    const isOverLimit = limit !== undefined && trusted.some(({ received }) => received.offer.price > limit);
    if (!isOverLimit || trusted.length < request.seats) return <Diagnoses record={record} received={state.judged} />;

    return (
      <Note tone="warn">
        <p>Your trust settings allow {formatAmount(limit, unit)} per provider, and too few offers are that low.</p>
        <ButtonLink isSmall href={routes.trust}>
          Change your price limit
        </ButtonLink>
      </Note>
    );
  };

  const renderOffers = (): ReactNode => {
    if (state.rows.length > 0) return offers;

    if (isExpired || !isListening) return <p className="soft">Nobody made an offer.</p>;

    return <Wait>Waiting for providers to answer</Wait>;
  };

  return (
    <ProgressCard
      step={isPaying && isSelected ? "payment" : "offers"}
      title={isPaying ? "Starting your job" : "Offers"}
      hasFailed={isExpired}
      aside={
        isPaying ? undefined : (
          <span className="soft small">
            Time to pay: <Countdown until={request.expiry} now={now} over="Time's up" />
          </span>
        )
      }
    >
      {isPayingElsewhere ? <Wait>Another tab is paying for this job</Wait> : undefined}
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      {state.selection.complete || isExpired ? undefined : renderShortage()}
      {isPaying ? (
        <>
          {page.canceling.isBusy ? undefined : (
            <Wait>{isSelected ? "Preparing the payment" : "Waiting for your providers to confirm"}</Wait>
          )}
          <Disclosure title="Offers so far">{offers}</Disclosure>
        </>
      ) : (
        <>
          {renderOffers()}
          <OfferPayment record={record} selection={state.selection} page={page} isExpired={isExpired} />
        </>
      )}
      {isExpired ? undefined : <Cancel page={page} />}
      {state.unusable.length === 0 ? undefined : (
        <Disclosure title={`${count(state.unusable.length, "message")} that can't be used`}>
          <ul className="stack-tight">
            {state.unusable.map(({ sender, code, reason }) => (
              <li key={`${sender}${code}${reason}`}>
                <AddressName address={sender} /> <span className="soft">{reason}</span>
              </li>
            ))}
          </ul>
        </Disclosure>
      )}
    </ProgressCard>
  );
}
