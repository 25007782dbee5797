import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { formatAmount, type Unit } from "../../../lib/format.ts";
import { Sums } from "../../../ui/index.ts";
import type { Quote } from "../terms/quote.ts";
import styles from "./checkout.module.css";
import { useGasEstimate } from "./use-gas.ts";

type Props = { readonly quote: Quote; readonly unit: Unit };

/** What is taken now, what likely comes back, and gas. */
export function Amounts({ quote, unit }: Props): ReactNode {
  const { options, jobs, likelyCost, takenNow } = quote;
  const { account, network } = useSession();
  const gas = useGasEstimate(options, jobs);

  const returned = likelyCost === undefined ? "What providers don't earn" : formatAmount(takenNow - likelyCost, unit);
  const isSponsored = account?.takesPaymaster === true && network.paymaster !== undefined;
  const ownGas = gas === undefined ? "–" : `Around ${gas}`;

  return (
    <section className={styles.amounts} aria-label="Amounts">
      <Sums
        rows={[
          [quote.isTakenKnown ? "Taken now" : "Taken now, at most", formatAmount(takenNow, unit)],
          ["Likely comes back", returned],
          ["Gas", isSponsored ? `${ownGas}, unless sponsored` : ownGas],
        ]}
      />
    </section>
  );
}

/** The likely price and the maximum, each with its parts. */
export function PriceDetails({ quote, unit }: Props): ReactNode {
  const { options, jobs, likelyCost, maxTotal, max } = quote;
  const format = (amount: bigint): string => formatAmount(amount, unit);

  const ceiling = format(options.priceCeiling);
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
          The contract holds your money until the job ends, as if each provider charged the highest of their prices. You
          get back what they don't earn.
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
