import { type ReactNode, useMemo } from "react";
import { type Address, isAddressEqual } from "viem";
import { AddressName, Amount, useSession, useToken } from "../../connection/index.ts";
import { count, formatAmount, formatNumber } from "../../lib/format.ts";
import {
  chooseBucket,
  countActivity,
  jobOutcomes,
  type OutcomeSeries,
  payments,
  sumMoney,
  useMarket,
} from "../../market/index.ts";
import { JobTable } from "../../parts/job-table.tsx";
import { type Series, TimeBars } from "../../parts/time-bars.tsx";
import { TokenChoice, useTokenChoice } from "../../parts/token-choice.tsx";
import { useProviders } from "../../parts/use-providers.ts";
import { routes } from "../../routes.ts";
import { Card, Empty, ErrorNote, Stat, Wait } from "../../ui/index.ts";
import styles from "./home.module.css";

const NEWEST_JOBS = 6;
const SHOWN_PROVIDERS = 8;

/** Current market activity: totals, the newest jobs and who is online. */
export default function MarketNow(): ReactNode {
  const { model, head, isCurrent, problem } = useMarket("model", "head", "isCurrent", "problem");
  const { network } = useSession();
  const isEmpty = model.jobs.size === 0 && model.questions.size === 0;
  const { token, onChange } = useTokenChoice();
  return (
    <>
      {head === undefined && problem === undefined ? (
        <Wait>Waiting for the first block of {network.name}</Wait>
      ) : undefined}
      <TokenChoice label="Show amounts in" token={token} onChange={onChange} />
      <Figures token={token} />
      {isEmpty ? (
        isCurrent && <Empty>Nothing has happened on this market yet. The first job can be yours.</Empty>
      ) : (
        <>
          <Charts token={token} />
          <div className={styles.sides}>
            <Card isPlain title="Newest jobs" aside={<a href={routes.jobs}>See all jobs</a>}>
              {model.jobs.size === 0 ? (
                <Empty>There are no jobs yet.</Empty>
              ) : (
                <JobTable isShort label="Newest jobs" jobs={[...model.jobs.values()].slice(-NEWEST_JOBS).reverse()} />
              )}
            </Card>
            <Online token={token} />
          </div>
        </>
      )}
    </>
  );
}

function Figures({ token }: { readonly token: Address }): ReactNode {
  const { model } = useMarket("model");
  const { providers, online, isLoaded } = useProviders();
  const figures = useMemo(() => countActivity(model), [model]);
  const money = useMemo(() => sumMoney(model, token), [model, token]);
  const { jobs, questions } = figures;
  const settled = jobs.accepted + jobs.inconclusive;
  const others = new Set([...model.jobs.values()].map(({ facts }) => facts.terms.token.toLowerCase()));
  others.delete(token.toLowerCase());
  return (
    <Card isPlain title="This market so far">
      <div className="stack">
        <div className={styles.figures}>
          <Stat
            label="Jobs finished"
            value={settled}
            note={`${formatNumber(BigInt(jobs.accepted), 0)} with a result`}
          />
          <Stat
            label="Paid to providers"
            value={<Amount value={money.paidForJobs + money.paidForAnswers} token={token} />}
            note={
              <>
                <Amount value={money.paidForAnswers} token={token} /> of it for questions
              </>
            }
          />
          <Stat label="Questions answered" value={questions.answered} note={`${questions.asked} asked`} />
          <Stat
            label="Providers online"
            value={isLoaded ? online.length : "–"}
            note={isLoaded ? `of ${providers.length} in all` : "asking who is there"}
          />
        </div>
        {others.size === 0 ? undefined : (
          <p className="soft small">Money in {count(others.size, "other token")} isn't counted here.</p>
        )}
      </div>
    </Card>
  );
}

const outcomeSeries: readonly Series<OutcomeSeries>[] = [
  { id: "accepted", title: "with a result", color: "var(--chart-1)" },
  { id: "inconclusive", title: "no result", color: "var(--chart-2)" },
  { id: "open", title: "still running", color: "var(--chart-3)" },
];
const paymentSeries: readonly Series<"jobs" | "answers">[] = [
  { id: "jobs", title: "for jobs", color: "var(--chart-1)" },
  { id: "answers", title: "for answers", color: "var(--chart-3)" },
];

function Charts({ token }: { readonly token: Address }): ReactNode {
  const { model } = useMarket("model");
  const unit = useToken(token);
  const outcomes = useMemo(() => jobOutcomes(model), [model]);
  const paid = useMemo(() => payments(model, token, unit.decimals), [model, token, unit.decimals]);
  const bucket = useMemo(() => chooseBucket([...outcomes, ...paid]), [outcomes, paid]);
  const since = outcomes[0]?.at;
  const { jobs } = useMemo(() => countActivity(model), [model]);
  const money = useMemo(() => sumMoney(model, token), [model, token]);
  return (
    <div className="grid-2">
      <Card isPlain title="Jobs over time">
        {outcomes.length === 0 ? (
          <Empty>There are no jobs yet.</Empty>
        ) : (
          <TimeBars
            events={outcomes}
            series={outcomeSeries}
            bucket={bucket}
            since={since}
            unit="jobs"
            summary={`Jobs opened by ${bucket.title}: ${jobs.accepted} with a result, ${jobs.inconclusive} without, ${jobs.open} still running.`}
          />
        )}
      </Card>
      <Card isPlain title="Paid over time">
        {paid.length === 0 ? (
          <Empty>Nobody has paid in {unit.symbol} yet.</Empty>
        ) : (
          <TimeBars
            events={paid}
            series={paymentSeries}
            bucket={bucket}
            since={since}
            unit={unit.symbol}
            summary={`Paid by ${bucket.title}: ${formatAmount(money.paidForJobs, unit)} for jobs, ${formatNumber(money.paidForAnswers, unit.decimals)} ${unit.symbol} for answers.`}
          />
        )}
      </Card>
    </div>
  );
}

function Online({ token }: { readonly token: Address }): ReactNode {
  const { online, isLoaded, error } = useProviders();

  const renderProviders = (): ReactNode => {
    if (error) return <ErrorNote error={error} />;

    if (!isLoaded) return <Wait>Asking who is online</Wait>;

    if (online.length === 0) return <Empty>Nobody is online right now.</Empty>;

    return (
      <ul className="stack" aria-label="Providers online">
        {online.slice(0, SHOWN_PROVIDERS).map(({ profile }) => (
          <li key={profile.provider} className="row-apart">
            <AddressName address={profile.provider} />
            <span className="soft small">
              {(profile.body.prices ?? [])
                .filter((price) => isAddressEqual(price.token, token))
                .map(({ from }) => (
                  <span key={token}>
                    from <Amount value={from} token={token} />
                  </span>
                ))}
            </span>
          </li>
        ))}
      </ul>
    );
  };

  return (
    <Card isPlain title="Providers online" aside={<a href={routes.providers}>All of them</a>}>
      {renderProviders()}
    </Card>
  );
}
