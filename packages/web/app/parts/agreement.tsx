import { Verdict } from "@quorate/core/internal";
import { CircleCheck } from "lucide-react";
import type { ReactNode } from "react";
import type { Address } from "viem";
import { AddressName } from "../connection/index.ts";
import { count } from "../lib/format.ts";
import type { MarketJob } from "../market/index.ts";
import styles from "./agreement.module.css";

/** Heads an accepted result with the providers that agreed on it. */
export function AgreementCard({
  title,
  providers,
  notes = [],
  children,
}: {
  readonly title: string;
  readonly providers: readonly Address[];
  /** About the providers that didn't agree. */
  readonly notes?: readonly string[];
  readonly children?: ReactNode;
}): ReactNode {
  return (
    <section className={styles.agreement} aria-label="Agreement">
      <div className="stack-tight">
        <h2>
          <CircleCheck size={20} aria-hidden />
          {title}
        </h2>
        <p className={styles.names}>
          {providers.map((provider) => (
            <AddressName key={provider} address={provider} />
          ))}
        </p>
        {notes.map((note) => (
          <p key={note} className={styles.other}>
            {note}
          </p>
        ))}
      </div>
      {children}
    </section>
  );
}

/** The providers whose votes made a settled job's result. */
export function listAgreeing({ facts: { terms, settled } }: MarketJob): readonly Address[] {
  const voters = terms.places.slice(0, terms.seats + terms.spares);
  return voters
    .filter((_, place) => settled?.results[place]?.verdict === Verdict.Aligned)
    .map(({ provider }) => provider);
}

/** Such as `3 of 3 providers agreed`. */
export function describeAgreement(agreed: number, seats: number): string {
  return `${agreed} of ${count(seats, "provider")} agreed`;
}
