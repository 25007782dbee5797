import { type GetStandingReturnType, getQuarantine } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { type ReactNode, useMemo } from "react";
import type { Address } from "viem";
import { Amount, useSession, useToken } from "../../../connection/index.ts";
import { count, formatAmount } from "../../../lib/format.ts";
import { bucketFor, useChainTime, useMarket } from "../../../market/index.ts";
import { type emptyRecord, incomeOf, lockedBonds } from "../../../parts/seats.ts";
import { type Series, TimeBars } from "../../../parts/time-bars.tsx";
import { TokenChoice, useTokenChoice } from "../../../parts/token-choice.tsx";
import { Card, Empty, ErrorNote, Stat } from "../../../ui/index.ts";

const incomeSeries: readonly Series<"jobs" | "answers" | "carrying">[] = [
  { id: "jobs", title: "for jobs", colour: "var(--chart-1)" },
  { id: "answers", title: "for answers", colour: "var(--chart-3)" },
  { id: "carrying", title: "for finishing jobs", colour: "var(--chart-5)" },
];

/** What a provider earned, and what it has at stake. */
export function Money({
  provider,
  record,
  agents,
  standing,
}: {
  readonly provider: Address;
  readonly record: ReturnType<typeof emptyRecord>;
  readonly agents: readonly Address[];
  readonly standing: GetStandingReturnType | undefined;
}): ReactNode {
  const { model } = useMarket("model");
  const { jobs, networkKey } = useSession();
  const now = useChainTime("calm") ?? 0;
  const { token, onChange } = useTokenChoice();
  const unit = useToken(token);
  const income = useMemo(() => incomeOf(model, record, agents), [model, record, agents]);
  const events = useMemo(
    () =>
      income
        .filter((entry) => entry.token.toLowerCase() === token.toLowerCase())
        .map(({ at, series, amount }) => ({ at, series, value: Number(amount) / 10 ** unit.decimals })),
    [income, token, unit.decimals],
  );
  const bucket = useMemo(() => bucketFor(events), [events]);
  const number = standing?.probation ?? 0;
  const quarantine = useQuery({
    queryKey: ["quarantine", networkKey, provider, token, number, model.movements.length],
    enabled: number > 0,
    placeholderData: (before, query) => (query?.queryKey.includes(token) ? before : undefined),
    queryFn: async () => {
      let sum = 0n;
      for (let entry = 1; entry <= number; entry += 1)
        sum += (await getQuarantine(jobs, { provider, token, number: entry })).amount;
      return sum;
    },
  });

  const total = income
    .filter((entry) => entry.token.toLowerCase() === token.toLowerCase())
    .reduce((sum, { amount }) => sum + amount, 0n);
  return (
    <Card title="Income and bonds">
      <div className="stack">
        <TokenChoice label="Show amounts in" token={token} onChange={onChange} />
        <div className="grid-3">
          <Stat label="Earned" value={<Amount value={total} token={token} />} note={count(events.length, "payment")} />
          <Stat
            label="Bonds locked now"
            value={<Amount value={lockedBonds(record, now).get(token.toLowerCase()) ?? 0n} token={token} />}
            note={`in ${count(record.open, "running job")}`}
          />
          <Stat
            label="Bonds on hold"
            value={
              number === 0 ? (
                <Amount value={0n} token={token} />
              ) : quarantine.data === undefined ? (
                "–"
              ) : (
                <Amount value={quarantine.data} token={token} />
              )
            }
            note={number === 0 ? "never on probation" : "after wrong answers"}
          />
        </div>
        {quarantine.error ? <ErrorNote error={quarantine.error} /> : undefined}
        {events.length === 0 ? (
          <Empty>No income in {unit.symbol} yet.</Empty>
        ) : (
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
