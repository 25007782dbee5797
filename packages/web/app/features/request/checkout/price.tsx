import type { ReactNode } from "react";
import { count, formatAmount, type Unit } from "../../../lib/format.ts";
import { Sums } from "../../../ui/index.ts";
import type { Quote } from "../terms/quote.ts";
import styles from "./checkout.module.css";

/** The likely price, the maximum with its parts, and what comes back. */
export function Price({ quote, unit }: { readonly quote: Quote; readonly unit: Unit }): ReactNode {
  const { options, jobs, likelyCost, parts, maxTotal, max } = quote;
  const format = (amount: bigint): string => formatAmount(amount, unit);
  const ceiling = format(options.priceCeiling);
  const [held, returned] = parts === undefined ? [] : [parts.escrow, parts.escrow - parts.total].map(format);
  const lines = [
    [`${options.seats * jobs} × ${ceiling} price limit`, max.seats],
    ["Standby fee at that limit", max.standby],
    ["Non-voting providers", max.shadows],
    ["Settlement fee", max.settlementFee],
    ["Larger second round, only if needed", max.secondPanel],
  ] as const;
  return (
    <>
      <section className={styles.likely} aria-label="Likely price">
        {jobs === 1 ? <Sums rows={[["Settlement fee", format(options.carrierFee)]]} /> : undefined}
        <p className={styles.total}>
          Likely price <strong>{likelyCost === undefined ? "–" : format(likelyCost)}</strong>
        </p>
        <p className="soft small">
          {jobs > 1
            ? `That's for ${count(jobs, "job")}. You get back what providers don't earn.`
            : parts === undefined || parts.escrow === parts.total
              ? "The contract holds your money until the job ends. You get back what providers don't earn."
              : `The contract holds ${held}, as if each charged the highest price above. If all agree, ${returned} comes back.`}
        </p>
      </section>
      <section className={styles.maximum} aria-label="Maximum">
        <p className={styles.total}>
          Maximum <strong>{format(maxTotal)}</strong>
        </p>
        <Sums rows={lines.filter(([, amount]) => amount > 0n).map(([name, amount]) => [name, format(amount)])} />
      </section>
    </>
  );
}
