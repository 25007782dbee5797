import type { ReactNode } from "react";
import { formatAmount } from "../../../lib/format.ts";
import { Term } from "../../../parts/term.tsx";
import { Checkbox } from "../../../ui/index.ts";
import { getQuote, type Quote } from "../terms/quote.ts";
import type { Terms } from "../terms/use-terms.ts";
import type { StoredDraft } from "../use-draft.ts";
import styles from "./checkout.module.css";

type Props = { readonly stored: StoredDraft; readonly terms: Terms };

/** Whether a second panel may follow, and what it can cost. */
export function SecondRoundChoice({ stored, terms, quote }: Props & { readonly quote: Quote }): ReactNode {
  const { options, jobs } = quote;
  const most = formatAmount(getQuote([], { options, jobs, secondPanel: true }).max.secondPanel, terms.context);

  return (
    <Checkbox isSelected={quote.secondPanel} onChange={(secondPanel) => stored.change({ secondPanel })}>
      Allow a second round{" "}
      <span className={styles.hint}>Only if the first gives no result, for up to {most} more.</span>
    </Checkbox>
  );
}

/** Starts with a panel of two, whose second panel has three. */
export function TwoFirstChoice({ stored: { draft, change }, terms: { fields } }: Props): ReactNode {
  const choose = (isOn: boolean): void =>
    change({ terms: { ...draft.terms, seats: isOn ? "2" : undefined, quorum: undefined }, secondPanel: true });

  return (
    <section className="stack-tight">
      <Checkbox isSelected={fields.seats === "2" && draft.secondPanel !== false} onChange={choose}>
        Two providers first, up to three more if they disagree
      </Checkbox>
      <p className="soft small">
        A <Term of="second-panel">second round</Term> is a new job with other providers that you trust or chose. They
        can then read your program and data too. If too few are left, you're asked to choose more.
      </p>
    </section>
  );
}
