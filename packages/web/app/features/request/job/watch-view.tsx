import { JobStatus } from "@quorate/core";
import type { JobView } from "@quorate/sdk";
import { getJobCost, getRunCost } from "@quorate/sdk/jobs";
import type { ReactNode } from "react";
import { AddressName, Amount } from "../../../connection/index.ts";
import { count } from "../../../lib/format.ts";
import { Card, Disclosure } from "../../../ui/index.ts";
import { FailedCard } from "./failed-card.tsx";
import { FindKeys } from "./find-keys.tsx";
import styles from "./job.module.css";
import { MoneyPicture } from "./money-picture.tsx";
import { ResultCard } from "./result-card.tsx";
import { RoundOutcome } from "./round-outcome.tsx";
import { RunAgain } from "./run-again.tsx";
import { SecondRound } from "./second-round.tsx";
import { getEnd, type PageRun } from "./use-run.ts";
import { HelpCard } from "./watch/help-card.tsx";
import { HistoryCard } from "./watch/history-card.tsx";
import { JobPanel } from "./watch/job-panel.tsx";
import { Progression } from "./watch/progression.tsx";
import { TallyCard } from "./watch/tally-card.tsx";
import { TermsCard } from "./watch/terms-card.tsx";

/** A job that runs or is done, for anybody: what came out first, everything else under details. */
export function WatchView({ page, view }: { readonly page: PageRun; readonly view: JobView }): ReactNode {
  const { current: known, run } = page;
  const { record, job, jobId } = known;
  const isSettled = view.status === JobStatus.Accepted || view.status === JobStatus.Inconclusive;
  const end = getEnd(page);
  const isOwn = record !== undefined;
  const isLate = view.status === JobStatus.Settleable || view.help.length > 0;
  const help = <HelpCard known={known} view={view} selfHelp={page.isHelping} onSelfHelp={page.setHelping} />;
  const isSecond = known !== page.first;
  const mayRepair = !isSecond && run?.secondPanel === true && run.finishedAt === undefined;
  return (
    <div className="stack-wide">
      {!isSettled ? (
        <Progression view={view} />
      ) : !isOwn ? (
        <FindKeys jobId={jobId} requester={job?.facts.request.requester} />
      ) : end === undefined || end.outcome === "result" ? (
        <ResultCard record={record} page={page} />
      ) : end.outcome === "failed" ? (
        <FailedCard jobId={page.first.jobId} />
      ) : (
        <>
          <Card title={mayRepair ? "No result yet" : "No result"}>
            <RoundOutcome end={end} trust={page.trust} />
          </Card>
          {mayRepair ? <SecondRound page={page} record={record} end={end} /> : undefined}
        </>
      )}
      {isSettled ? (
        <Summary
          view={view}
          isOwn={isOwn}
          isWrong={end?.outcome === "wrong"}
          total={isSecond && run && end ? getRunCost(run) : undefined}
        />
      ) : undefined}
      {isSettled && isOwn && end?.outcome !== "failed" ? <RunAgain jobId={page.first.jobId} /> : undefined}
      {!isSettled && isLate ? help : undefined}
      <Card>
        <Disclosure title="Details">
          <div className={styles.details}>
            {isSettled || isLate ? undefined : help}
            <JobPanel view={view} isSettled={isSettled} />
            {isSettled ? <MoneyPicture view={view} facts={job?.facts} /> : <TallyCard view={view} />}
            {job === undefined ? undefined : <HistoryCard job={job} />}
            {view.terms === undefined ? undefined : <TermsCard view={view} facts={job?.facts} />}
          </div>
        </Disclosure>
      </Card>
    </div>
  );
}

/** Who agreed, and what was paid. */
function Summary({
  view,
  isOwn,
  isWrong,
  total,
}: {
  readonly view: JobView;
  readonly isOwn: boolean;
  readonly isWrong: boolean;
  /** For both jobs of the run, if this is the second. */
  readonly total: bigint | undefined;
}): ReactNode {
  const { seats = 0, token, requester } = view.terms ?? {};
  const [leading] = view.tally;
  const votes = leading?.votes ?? 0;
  const hasAgreed = view.status === JobStatus.Accepted;
  const agreed = view.panel.filter(({ paid = 0n, seat }) => seat !== undefined && paid > 0n);
  const paid = getJobCost(view);
  return (
    <Card>
      <div className={styles.summary}>
        <div className="stack-tight">
          <strong className={styles.figure}>
            {hasAgreed ? `${votes} of ${count(seats, "provider", "providers")} agreed` : "The providers didn't agree"}
          </strong>
          {isWrong ? (
            <span className="soft">Their answer isn't the one this browser got.</span>
          ) : hasAgreed ? (
            <span className={styles.agreed}>
              {agreed.map(({ provider }) => (
                <AddressName key={provider} address={provider} />
              ))}
            </span>
          ) : (
            <span className="soft">
              {votes === 0 ? "Nobody answered in time." : `At most ${votes} gave the same answer, which isn't enough.`}
            </span>
          )}
        </div>
        {token === undefined ? undefined : (
          <div className="stack-tight">
            <strong className={styles.figure}>
              {isOwn ? "You paid " : "Paid: "}
              <Amount value={total ?? paid} token={token} />
            </strong>
            {total === undefined ? undefined : (
              <span className="soft">
                That's for both rounds. The second cost <Amount value={paid} token={token} />.
              </span>
            )}
            <span className="soft">
              <Amount value={view.money.refunded ?? 0n} token={token} />{" "}
              {isOwn ? "came back to your balance here." : "went back to "}
              {isOwn || requester === undefined ? undefined : <AddressName address={requester} />}
            </span>
          </div>
        )}
      </div>
    </Card>
  );
}
