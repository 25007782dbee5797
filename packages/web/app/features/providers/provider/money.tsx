import { type ReactNode, useMemo } from "react";
import type { Address } from "viem";
import { Amount, useBalances, useToken } from "../../../connection/index.ts";
import { count, formatAmount } from "../../../lib/format.ts";
import { chooseBucket, useIsHistoryPartial, useMarket } from "../../../market/index.ts";
import { getLedger, sumEntries } from "../../../market/ledger.ts";
import { type Series, TimeBars } from "../../../parts/time-bars.tsx";
import { TokenChoice, useTokenChoice } from "../../../parts/token-choice.tsx";
import { useHeldBonds } from "../../../parts/use-held-bonds.ts";
import { Card, ErrorNote, Stat } from "../../../ui/index.ts";

const incomeSeries: readonly Series<string>[] = [
  { id: "job", title: "for jobs", color: "var(--chart-1)" },
  { id: "question", title: "for answers", color: "var(--chart-3)" },
  { id: "fee", title: "settlement fees", color: "var(--chart-5)" },
];

/** What a provider earned, including the settlement fees of its agents, and what it has at stake. */
export function Money({
  provider,
  agents,
}: {
  readonly provider: Address;
  readonly agents: readonly Address[] | undefined;
}): ReactNode {
  const { model } = useMarket("model");
  const isPartial = useIsHistoryPartial();
  const { token, onChange } = useTokenChoice();
  const unit = useToken(token);
  const { balances } = useBalances(provider, token);
  const held = useHeldBonds(provider, token);
  const { total, fees, events } = useMemo(() => {
    const entries = getLedger(model, [provider, ...(agents ?? [])], token);
    const income = entries.filter(({ kind }) => kind === "earning" || kind === "fee");
    return {
      total: sumEntries(income),
      fees: sumEntries(income, "fee"),
      events: income.map(({ at, kind, subject, amount }) => ({
        at,
        series: kind === "fee" ? kind : String(subject?.kind),
        value: Number(amount) / 10 ** unit.decimals,
      })),
    };
  }, [model, provider, agents, token, unit.decimals]);
  const bucket = useMemo(() => chooseBucket(events), [events]);
  const show = (value: bigint | undefined) => (value === undefined ? "…" : <Amount value={value} token={token} />);
  return (
    <Card isPlain title="Income and bonds">
      <div className="stack">
        <TokenChoice label="Show amounts in" token={token} onChange={onChange} />
        <div className="grid-3">
          <Stat
            label={isPartial ? "Earned recently" : "Earned"}
            value={show(total)}
            note={fees === 0n ? undefined : `${formatAmount(fees, unit)} of it in settlement fees`}
          />
          <Stat
            label="Locked in bonds"
            value={show(balances && balances.jobs.locked + (balances.questions?.locked ?? 0n))}
          />
          <Stat label="Bonds on hold" value={show(held.data?.reduce((sum, { amount }) => sum + amount, 0n))} />
        </div>
        {held.error ? <ErrorNote error={held.error} /> : undefined}
        {events.length === 0 ? undefined : (
          <TimeBars
            events={events}
            series={incomeSeries}
            bucket={bucket}
            unit={unit.symbol}
            summary={`Income by ${bucket.title}: ${formatAmount(total, unit)} in ${count(events.length, "payment")}.`}
          />
        )}
      </div>
    </Card>
  );
}
