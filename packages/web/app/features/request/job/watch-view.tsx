import { isSettled, JobStatus } from "@quorate/core/internal";
import { getJobCost, getJobOutcome, type RunAttempt } from "@quorate/sdk/internal/jobs";
import type { JobView } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { lazy, Suspense } from "react";
import { Amount } from "../../../connection/index.ts";
import { useOrderOfJob } from "../../../parts/order-of-job.ts";
import { routes } from "../../../routes.ts";
import { ButtonLink, Card, Disclosure, Note } from "../../../ui/index.ts";
import { Agreement } from "./agreement.tsx";
import { FindKeys } from "./find-keys.tsx";
import { FirstRound } from "./first-round.tsx";
import { ResultCard } from "./result-card.tsx";
import { RoundOutcome } from "./round-outcome.tsx";
import { RunAgain } from "./run-again.tsx";
import { SecondRound } from "./second-round.tsx";
import { useProgram } from "./use-program.ts";
import { getEnd, type PageRun } from "./use-run.ts";
import { HelpCard } from "./watch/help-card.tsx";
import { HistoryCard } from "./watch/history-card.tsx";
import { LanesView } from "./watch/lanes-view.tsx";
import { LiveCard } from "./watch/live-card.tsx";
import { MoneyCard } from "./watch/money-card.tsx";
import { TermsCard } from "./watch/terms-card.tsx";

const FailedCard = lazy(async () => ({ default: (await import("./failed-card.tsx")).FailedCard }));

/** A running or settled job, for anybody. */
export function WatchView({ page, view }: { readonly page: PageRun; readonly view: JobView }): ReactNode {
  const { current: known, run } = page;
  const { record, job, jobId } = known;
  const program = useProgram(record);
  const { isOrdered, order } = useOrderOfJob(job);
  const isOver = isSettled(view.status);
  const end = getEnd(page);
  const isLate = view.status === JobStatus.Settleable || view.help.length > 0;
  const help = <HelpCard known={known} view={view} selfHelp={page.isHelping} onSelfHelp={page.setHelping} />;
  const isSecond = known !== page.first;
  const mayRepair = !isSecond && run?.secondPanel === true && run.finishedAt === undefined;

  const renderOutcome = (): ReactNode => {
    if (!isOver) return <LiveCard view={view} />;

    if (record === undefined)
      return (
        <>
          {job?.facts.settled && getJobOutcome(job.facts.settled) === "result" ? <Agreement view={view} /> : undefined}
          {isOrdered ? undefined : <FindKeys jobId={jobId} requester={job?.facts.request.requester} />}
        </>
      );

    if (end === undefined || end.outcome === "result")
      return <ResultCard record={record} page={page} view={view} program={program} />;

    if (end.outcome === "failed")
      return (
        <Suspense>
          <FailedCard jobId={page.first.jobId} />
        </Suspense>
      );

    return (
      <Card title={mayRepair ? "No result yet" : "No result"}>
        <RoundOutcome end={end} trust={page.trust} />
      </Card>
    );
  };

  const renderParticipants = (): ReactNode => {
    if (view.pruned !== undefined)
      return (
        <Note>
          <p>
            Your endpoint no longer keeps this job's history, so its providers and cost are unknown. Any refund is in
            your balance.
          </p>
        </Note>
      );

    if (isOver)
      return (
        <Card title={isSecond ? "Second round" : "Who took part"}>
          <div className="stack">
            <LanesView view={view} differing={end?.dishonest} />
            <Payment view={view} isOwn={record !== undefined} first={isSecond ? run?.attempts[0]?.end : undefined} />
          </div>
        </Card>
      );

    if (isLate) return help;

    return undefined;
  };

  return (
    <>
      {renderOutcome()}
      {isOrdered ? (
        <Note>
          <p>A smart contract ordered this job, so its program, input and result are public.</p>
          {order && (
            <ButtonLink isSmall href={routes.order(order.orderId)}>
              See the order and its result
            </ButtonLink>
          )}
        </Note>
      ) : undefined}
      {mayRepair && record && end && end.outcome !== "result" && end.outcome !== "failed" ? (
        <SecondRound page={page} record={record} end={end} />
      ) : undefined}
      {renderParticipants()}
      <FirstRound page={page} />
      {isOver && record && end?.outcome !== "failed" ? <RunAgain jobId={page.first.jobId} /> : undefined}
      <Disclosure title="Details">
        <div className="stack-wide">
          {isOver || isLate ? undefined : help}
          <MoneyCard view={view} />
          {job && <HistoryCard job={job} />}
          <TermsCard view={view} facts={job?.facts} />
        </div>
      </Disclosure>
    </>
  );
}

function Payment({
  view,
  isOwn,
  first,
}: {
  readonly view: JobView;
  readonly isOwn: boolean;
  /** Set if this job is a second round. */
  readonly first: RunAttempt["end"];
}): ReactNode {
  const { terms, money } = view;
  if (terms === undefined) return;
  const amount = (value = 0n): ReactNode => <Amount value={value} token={terms.token} />;
  const [total, held, back] = [getJobCost(view) + (first?.cost ?? 0n), money.escrow, money.refunded].map(amount);
  const bound = first?.pruned ? "at most " : "";

  const renderBreakdown = (): ReactNode => {
    if (first !== undefined)
      return (
        <>
          {bound}
          {amount(first.cost)} for the first round + {held} held for the second − {back} back in your balance
        </>
      );

    if (isOwn)
      return (
        <>
          {held} held by the contract − {back} back in your balance
        </>
      );

    return (
      <>
        {held} held by the contract − {back} refunded
      </>
    );
  };

  return (
    <div>
      <p>
        <strong>
          {isOwn ? "You paid" : "The job cost"} {bound}
          {total}
        </strong>
      </p>
      <p className="soft small">{renderBreakdown()}</p>
    </div>
  );
}
