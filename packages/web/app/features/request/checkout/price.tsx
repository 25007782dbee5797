import type { ReactNode } from "react";
import { useSession } from "../../../connection/index.ts";
import { formatAmount, formatNumber, type Unit } from "../../../lib/format.ts";
import { Sums } from "../../../ui/index.ts";
import type { Quote } from "../terms/quote.ts";
import styles from "./checkout.module.css";
import { useGasEstimate } from "./use-gas.ts";

type Props = { readonly quote: Quote; readonly unit: Unit };

/** The likely cost, the most, and gas. */
export function Amounts({ quote, unit }: Props): ReactNode {
  const { options, jobs, likelyCost, maxTotal, secondPanel } = quote;
  const { account, network } = useSession();
  const gas = useGasEstimate(options, jobs);

  const likely = likelyCost === undefined ? "–" : formatAmount(likelyCost, unit);
  const isSponsored = account?.takesPaymaster === true && network.paymaster !== undefined;

  const describeGas = (): string => {
    if (gas === undefined) return isSponsored ? "Plus gas, unless it's sponsored." : "Plus gas.";
    return isSponsored ? `Plus around ${gas} of gas, unless it's sponsored.` : `Plus around ${gas} of gas.`;
  };

  return (
    <section className={styles.amounts} aria-label="Amounts">
      <Sums
        rows={[
          ["Likely cost", likely],
          [secondPanel ? "At most, with a second round" : "At most", formatAmount(maxTotal, unit)],
        ]}
      />
      <p className="soft small">
        <span>{describeGas()}</span> <span>You get back what the job doesn't use.</span>
      </p>
    </section>
  );
}

/** The same two amounts in a line, for the bar that stays in view on a phone. */
export function describeAmounts({ likelyCost, maxTotal }: Quote, unit: Unit): string {
  const most = formatAmount(maxTotal, unit);
  if (likelyCost === undefined) return `At most ${most}, plus gas`;
  return `Likely ${formatNumber(likelyCost, unit.decimals)}, at most ${most}, plus gas`;
}

/** The likely cost and the most, each with its parts. */
export function PriceDetails({ quote, unit }: Props): ReactNode {
  const { options, jobs, likelyCost, takenNow, maxCost, maxTotal, max } = quote;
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
      <section className={styles.likely} aria-label="Likely cost">
        {jobs === 1 ? <Sums rows={[["Settlement fee", format(options.carrierFee)]]} /> : undefined}
        <p className={styles.total}>
          Likely cost <strong>{likelyCost === undefined ? "–" : format(likelyCost)}</strong>
        </p>
        <Sums
          rows={[
            [quote.isTakenKnown ? "Taken now" : "Taken now, at most", format(takenNow)],
            [
              "Likely comes back",
              likelyCost === undefined ? "What providers don't earn" : format(takenNow - likelyCost),
            ],
          ]}
        />
        <p className="soft small">
          The contract holds your money until the job ends, as if each provider charged the highest of their prices. You
          get back what they don't earn.
        </p>
        {maxCost > takenNow && (
          <p className="soft small">If their offers are higher than listed, up to {format(maxCost)} is taken.</p>
        )}
      </section>
      <section className={styles.maximum} aria-label="At most">
        <p className={styles.total}>
          At most <strong>{format(maxTotal)}</strong>
        </p>
        <Sums rows={lines.filter(([, amount]) => amount > 0n).map(([name, amount]) => [name, format(amount)])} />
      </section>
    </>
  );
}
