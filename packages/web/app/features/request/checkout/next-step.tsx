import { FatalError } from "@quorate/core";
import { areFounders, listMissing } from "@quorate/sdk/internal";
import type { ReactNode } from "react";
import { useSecret, useSession, useTrust } from "../../../connection/index.ts";
import { requestPersistence } from "../../../data/persistence.ts";
import { count, formatAmount, type Unit } from "../../../lib/format.ts";
import { useTask } from "../../../lib/use-task.ts";
import { PaymentError } from "../../../parts/payment-error.tsx";
import { filterSelected } from "../../../parts/supply.ts";
import { routes } from "../../../routes.ts";
import { WalletButtons } from "../../../shell/connect.tsx";
import { Button, ButtonLink, Checkbox, ErrorNote, Wait } from "../../../ui/index.ts";
import { goToStep } from "../form-steps.ts";
import { describePublishing, LinkWarnings } from "../link/payment-notes.tsx";
import { useStartBatch } from "../tasks/use-start-batch.ts";
import type { Quote } from "../terms/quote.ts";
import type { Terms } from "../terms/use-terms.ts";
import type { LiveRun } from "../use-live-run.ts";
import type { Order } from "./order.ts";
import { listNames } from "./providers.tsx";
import { useStartJob } from "./use-start-job.ts";

type Props = { readonly order: Order; readonly terms: Terms; readonly quote: Quote };

/** The card's main button. It leads through whatever is still missing: trust, a preview, a wallet, the payment. */
export function NextStep({ order, terms, quote }: Props): ReactNode {
  const { stored, batch, obstacle, live, tried, setSkipped } = order;
  const { account } = useSession();
  const { policy, allowAll } = useTrust();
  const { run, isBusy, error } = useTask();
  const { agreed, proposed } = terms.selection;
  const missing = quote.options.seats - agreed.length;
  const isPolicyOpen = policy.accept !== "allow-list" && (batch !== undefined || stored.draft.companies === undefined);
  // Such a policy decides only once the offers are in, so the card can't name the providers.
  const isReviewing = batch === undefined && (stored.draft.reviewOffers === true || (isPolicyOpen && missing > 0));

  if (proposed.length > 0 && !isReviewing) {
    const names = listNames(proposed.map(({ provider, organization = provider }) => ({ name: organization })));
    return (
      <>
        <Button kind="primary" isDisabled={isBusy} onPress={() => void run(() => allowAll(proposed))}>
          Trust the founding providers
        </Button>
        <p className="soft small">{names} can then read the jobs you send them.</p>
        {error === undefined ? undefined : <ErrorNote error={error} />}
      </>
    );
  }
  if (missing > 0 && !isReviewing && !isPolicyOpen) {
    return (
      <Button kind="primary" onPress={() => goToStep("providers")}>
        Choose {count(missing, "more provider")}
      </Button>
    );
  }

  const selected = filterSelected(terms.candidates, terms.selection);
  const affordable = selected.filter(({ isOverLimit }) => !isOverLimit).length;
  const { priceLimit = 0n } = terms.context;
  if (affordable < Math.min(selected.length, quote.options.seats) && !isReviewing) {
    return (
      <>
        <ButtonLink kind="primary" href={routes.trust}>
          Change your price limit
        </ButtonLink>
        <p className="soft small">
          Your trust settings allow {formatAmount(priceLimit, terms.context)} per provider. That's enough for{" "}
          {affordable} of your providers, and the job needs {quote.options.seats}.
        </p>
      </>
    );
  }
  if (obstacle !== undefined) return <Button isDisabled>{obstacle.label}</Button>;
  const { kind } = live.state;
  const hasEnded = kind === "done" || kind === "failed";

  const renderAction = (): ReactNode => {
    if (tried === undefined && hasEnded)
      return <Button onPress={() => goToStep("preview")}>{describePreview(live.state)}</Button>;

    if (tried === undefined)
      return (
        <Button kind="primary" isDisabled={kind !== "idle"} onPress={live.start}>
          {describePreview(live.state)}
        </Button>
      );

    if (account === undefined) return <WalletButtons isCompact />;

    return <Pay order={order} terms={terms} quote={quote} isReviewing={isReviewing} isPolicyOpen={isPolicyOpen} />;
  };

  return (
    <>
      {tried === "skipped" || (tried === undefined && hasEnded) ? (
        <Checkbox isSelected={tried === "skipped"} onChange={setSkipped}>
          Send it without a successful preview. <span className="soft">I pay even if it fails.</span>
        </Checkbox>
      ) : undefined}
      {renderAction()}
    </>
  );
}

/** Why there's no successful preview. */
function describePreview(state: LiveRun): string {
  if (state.kind === "idle") return "Run the free preview first";
  if (state.kind === "loading" || state.kind === "running") return "Waiting for the preview";

  const isEmpty = state.kind === "done" && state.run.kind === "ok" && state.run.output.length === 0;
  return isEmpty ? "The result is empty" : "The preview failed";
}

function describePayment({ takenNow, isTakenKnown }: Quote, unit: Unit): string {
  const amount = formatAmount(takenNow, unit);
  return isTakenKnown ? `Pay ${amount} and start` : `Pay up to ${amount} and start`;
}

function Pay({
  order,
  terms,
  quote,
  isReviewing,
  isPolicyOpen,
}: Props & { readonly isReviewing: boolean; readonly isPolicyOpen: boolean }): ReactNode {
  const { stored, parts, batch, paying, ready, linked } = order;
  const { account, jobs, network, refreshNetwork } = useSession();
  const secret = useSecret();
  const startJob = useStartJob(order);
  const startBatch = useStartBatch(order);
  if (account === undefined || parts === undefined) return undefined;
  const needsSecret =
    batch === undefined && stored.draft.derivedKeys && account.signsPrivately !== false && secret === undefined;
  const isConnected = !account.isOnWrongNetwork && account.isContract !== undefined && jobs.wallet !== undefined;
  const isTyped = ready?.isFixed === false && ready.program.options.some(({ comesLater }) => comesLater !== undefined);

  const chosen = terms.selection.agreed.map(({ provider }) => provider);
  const mayHaveOtherProviders =
    isPolicyOpen || quote.options.welcomeNewcomers === true || !areFounders(chosen, network);

  const start = async (): Promise<void> => {
    requestPersistence();

    const { foundingProviders = [] } = await refreshNetwork();
    if (listMissing(network.foundingProviders ?? [], foundingProviders).length > 0) {
      throw new FatalError(
        "FORM_INCOMPLETE",
        "The market has just removed a founding provider. You haven't paid. Check the providers and the price, then pay.",
      );
    }

    await (batch === undefined
      ? startJob(parts, quote, terms.selection.agreed, isReviewing)
      : startBatch(account, parts, batch, quote));
  };

  const getAssurance = () => {
    if (needsSecret) return "Under Advanced, let your wallet sign first.";
    if (isReviewing) return "You pay nothing until you accept the offers.";
    if (quote.options.welcomeNewcomers) return "Newcomers that you haven't chosen can read your program and data too.";
    if (isPolicyOpen) return "Any provider that your trust settings accept may get your program and data.";
    if (linked !== undefined) return undefined;
    return "Only providers that you trust or chose can read your program and data.";
  };

  return (
    <>
      {paying.error === undefined ? undefined : <PaymentError error={paying.error} />}
      {isTyped ? <p className="small">A typed number can't show that the draw was fair.</p> : undefined}
      {ready?.isFixed ? <p className="small">The winners are drawn. Paying buys their certificate.</p> : undefined}
      {linked && <LinkWarnings linked={linked} mayHaveOtherProviders={mayHaveOtherProviders} />}
      <Button
        kind="primary"
        isDisabled={!isConnected || needsSecret || paying.isBusy}
        onPress={() => void paying.run(start)}
      >
        {isReviewing ? "Ask for offers" : describePayment(quote, terms.context)}
      </Button>
      {paying.isBusy ? (
        <>
          <Wait>{account.isBurner ? "Sending your job" : "Preparing your job. Your wallet will ask you to sign"}</Wait>
          {account.isContract && batch === undefined ? (
            <p className="soft small">
              If this account has several owners, keep this page open until they have confirmed.
            </p>
          ) : undefined}
        </>
      ) : (
        <p className="soft small">
          {linked && describePublishing(linked)} {getAssurance()}
        </p>
      )}
    </>
  );
}
