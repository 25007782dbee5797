import { type ReactNode, useState } from "react";
import { type ChosenProvider, useBalances, useSession } from "../../../connection/index.ts";
import { formatAmount, shortHex } from "../../../lib/format.ts";
import { filterSelected } from "../../../parts/supply.ts";
import { TokenChoice } from "../../../parts/token-choice.tsx";
import { Button, Disclosure, Note, Wait } from "../../../ui/index.ts";
import { goToStep } from "../form-steps.ts";
import { useNeedsPayingAccount } from "../tasks/paying.ts";
import { getQuote, type Quote, withPrepayment } from "../terms/quote.ts";
import { switchToken, type TermsContext } from "../terms/read-terms.ts";
import type { Terms } from "../terms/use-terms.ts";
import { listWarnings } from "../terms/warnings.ts";
import styles from "./checkout.module.css";
import { Item } from "./item.tsx";
import { NextStep } from "./next-step.tsx";
import type { Order } from "./order.ts";
import { Amounts, describeAmounts, PriceDetails } from "./price.tsx";
import { listNames, Providers } from "./providers.tsx";
import { SecondRoundChoice } from "./second-round-choice.tsx";

/** The item, its preview and two amounts, above a button that stays in view. */
export function Checkout({ order, terms }: { readonly order: Order; readonly terms: Terms | undefined }): ReactNode {
  const { stored, paying } = order;
  const { draft, change } = stored;
  const quote = useQuote(order, terms);
  const details = useDetails(quote);

  const renderAction = (): ReactNode => {
    const { label, step } = order.obstacle ?? {};
    const hasOwnButton = step === "mapping" || step === "lock";
    if (step !== undefined)
      return (
        <Button kind={hasOwnButton ? "secondary" : "primary"} onPress={() => goToStep(step)}>
          {label}
        </Button>
      );

    if (terms === undefined || quote === undefined) return <NoPrice order={order} terms={terms} />;
    return (
      <>
        <p className={styles.summary}>
          <span>{describeAmounts(quote, terms.context)}</span>
          <Button kind="quiet" isSmall onPress={() => goToStep("providers")}>
            Details
          </Button>
        </p>
        <NextStep order={order} terms={terms} quote={quote} />
      </>
    );
  };

  return (
    <aside className={styles.checkout} aria-label="Checkout">
      <div className={styles.card} data-step="providers" inert={paying.isBusy}>
        <Item order={order} />
        {terms === undefined || quote === undefined ? undefined : (
          <>
            <Amounts quote={quote} unit={terms.context} />
            <Dropped providers={terms.selection.dropped} />
            <Warnings quote={quote} context={terms.context} />
            <Disclosure
              title={`Details: ${quote.options.quorum} of ${quote.options.seats} providers must agree`}
              {...details}
            >
              <div className={styles.details}>
                <Providers stored={stored} terms={terms} quote={quote} />
                <SecondRoundChoice stored={stored} terms={terms} quote={quote} />
                <PriceDetails quote={quote} unit={terms.context} />
              </div>
            </Disclosure>
          </>
        )}
        {terms === undefined ? undefined : (
          <TokenChoice
            label="Pay with"
            token={terms.context.token}
            onChange={(token) => change({ terms: switchToken(draft.terms, token) })}
          />
        )}
      </div>
      <div className={styles.action}>{renderAction()}</div>
    </aside>
  );
}

function useQuote({ stored, batch }: Order, terms: Terms | undefined): Quote | undefined {
  const hasOwnAccount = useNeedsPayingAccount();
  if (terms?.options === undefined) return undefined;

  const jobs = batch?.jobs ?? 1;
  const selected = filterSelected(terms.candidates, terms.selection);
  const quote = getQuote(selected, { options: terms.options, secondPanel: stored.draft.secondPanel, jobs });
  return batch !== undefined && hasOwnAccount(jobs) ? withPrepayment(quote) : quote;
}

/** Whether the providers and the price's parts are shown. They unfold when the user has to choose providers. */
function useDetails(quote: Quote | undefined): {
  readonly isOpen: boolean;
  readonly onToggle: (isOpen: boolean) => void;
} {
  const isShort = quote !== undefined && quote.panel.length < quote.options.seats;

  const [isOpen, setOpen] = useState(false);
  const [wasShort, setWasShort] = useState(false);
  if (isShort !== wasShort) {
    setWasShort(isShort);
    if (isShort) setOpen(true);
  }

  return { isOpen, onToggle: setOpen };
}

function NoPrice({ order, terms }: { readonly order: Order; readonly terms: Terms | undefined }): ReactNode {
  const isUnpriced = order.stored.draft.terms.priceCeiling === undefined && terms?.fields.priceCeiling === "";
  if (isUnpriced && terms.isUnreachable)
    return <p className="soft">The providers can't be reached right now. The price appears once they can.</p>;
  if (isUnpriced)
    return <p className="soft">No provider online has a price for this job. Wait, or set your own under Advanced.</p>;
  if (terms !== undefined) return <p className="soft">Correct the marked fields under Advanced to see the price.</p>;
  if (order.parts === undefined)
    return <p className="soft">The price appears once your program and data are complete.</p>;
  return <Wait>Asking providers for their prices</Wait>;
}

function Dropped({ providers }: { readonly providers: readonly ChosenProvider[] }): ReactNode {
  if (providers.length === 0) return undefined;

  const names = listNames(providers.map(({ provider, organization = shortHex(provider) }) => ({ name: organization })));
  return <p className="soft small">No longer on your trust list, and left out: {names}.</p>;
}

function Warnings({ quote, context }: { readonly quote: Quote; readonly context: TermsContext }): ReactNode {
  const { account } = useSession();
  const { balances } = useBalances(account?.address, context.token);
  const needsPayingAccount = useNeedsPayingAccount();
  // A batch's own account is funded from the wallet, not from the balance in the market.
  const free = needsPayingAccount(quote.jobs) ? 0n : (balances?.jobs.free ?? 0n);
  const owned = free + (balances?.wallet ?? 0n);
  const warnings = [...listWarnings(quote.options, context)];
  if (balances !== undefined && quote.maxCost > owned) {
    const [has, needs] = [owned, quote.maxCost].map((amount) => formatAmount(amount, context));
    warnings.push(`You have ${has}. Providers won't answer unless you can cover the first round's limit, ${needs}.`);
  }
  return warnings.map((warning) => (
    <Note key={warning} tone="warn">
      <p>{warning}</p>
    </Note>
  ));
}
