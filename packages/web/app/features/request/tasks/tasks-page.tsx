import { isQuorateError } from "@quorate/core";
import { type ReactNode, useEffect, useMemo } from "react";
import type { Hex } from "viem";
import { useParams } from "wouter";
import { navigate } from "wouter/use-hash-location";
import { AddressName, Amount, useSession } from "../../../connection/index.ts";
import { removePurchase } from "../../../data/purchases.ts";
import {
  countJobs,
  forgetRun,
  isComplete as hasAllResults,
  type TaskRun,
  useTaskRuns,
} from "../../../data/task-runs.ts";
import { useDriver, useDriverState } from "../../../lib/drivers.tsx";
import { count } from "../../../lib/format.ts";
import { FinalityWait } from "../../../parts/chain-waits.tsx";
import { JobLink } from "../../../parts/job-table.tsx";
import { PaymentError } from "../../../parts/payment-error.tsx";
import { useNews } from "../../../parts/use-news.tsx";
import { routes } from "../../../routes.ts";
import { Connect } from "../../../shell/connect.tsx";
import {
  Button,
  ButtonLink,
  Card,
  Disclosure,
  Empty,
  ErrorNote,
  Note,
  Page,
  Progress,
  Wait,
} from "../../../ui/index.ts";
import { RunAgain } from "../job/run-again.tsx";
import { estimateRest } from "../payment/batch-payment.ts";
import { getPaidElsewhere } from "../payment/paid-elsewhere.ts";
import { BatchAgreement } from "./batch-agreement.tsx";
import { BatchDriver } from "./batch-driver.tsx";
import { PaidElsewhereNote } from "./paid-elsewhere-note.tsx";
import { ResultsCard } from "./results-card.tsx";
import type { RunStep } from "./run-tasks.ts";
import { useBatchCost } from "./use-batch-cost.ts";
import { useResults } from "./use-results.ts";
import type { Running } from "./use-running.ts";

/** One program over many inputs: its progress, and one table of all results. */
export default function TasksPage(): ReactNode {
  const { id } = useParams<{ id: string }>();
  const { networkKey } = useSession();
  const { isLoaded, value = [] } = useTaskRuns(networkKey);
  const run = value.find((each) => each.id === id);

  useDriver(run?.id, BatchDriver);
  const running = useDriverState<Running>(run?.id);

  if (run !== undefined && running !== undefined) return <Run key={run.id} run={run} running={running} />;
  if (run !== undefined || !isLoaded) return <Wait isBrief>Looking for it in this browser</Wait>;
  return (
    <Page title="This run isn't in this browser">
      <Empty>
        <p>Open it in the browser where you started it, on the same network.</p>
        <ButtonLink href={routes.jobs}>See all jobs</ButtonLink>
      </Empty>
    </Page>
  );
}

function Run({ run, running }: { readonly run: TaskRun; readonly running: Running }): ReactNode {
  const { networkKey } = useSession();
  const { data, error } = useResults(networkKey, run);
  const isDone = hasAllResults(run);
  const news = useNews(run.label, isDone ? "done" : running.step && "running");

  const hasEnded = isDone && running.step === undefined && run.purseState !== "full";
  useEffect(() => {
    if (hasEnded) void removePurchase(networkKey, run.id);
  }, [hasEnded, networkKey, run.id]);

  const [jobId] = Object.values(run.jobs);
  const progress = <ProgressCard run={run} running={running} />;
  return (
    <Page title={run.label} tab={news.tab} actions={news.button} lead={`One program, run ${count(run.count, "time")}.`}>
      <div className="stack-wide">
        {isDone ? <BatchAgreement run={run} /> : progress}
        {error ? <ErrorNote error={error} /> : undefined}
        <Checks run={run} />
        {data === undefined ? undefined : <ResultsCard run={run} all={data} isOutdated={isOutdated(running)} />}
        {isDone ? progress : undefined}
        {isDone && jobId !== undefined ? <RunAgain jobId={jobId} /> : undefined}
      </div>
    </Page>
  );
}

/** Whether inputs are left that this run can never request. */
function isOutdated({ problems }: Running): boolean {
  return [...problems.values()].some((problem) => isQuorateError(problem, "BATCH_OUTDATED"));
}

/** What this browser's own runs say about the results. */
function Checks({ run }: { readonly run: TaskRun }): ReactNode {
  if (run.progress === undefined || (Object.keys(run.costs).length === 0 && run.progress.dishonest.length === 0))
    return undefined;
  const { checked, dishonest, isFinished } = run.progress;
  return (
    <>
      <p className="soft">
        {isFinished
          ? `This browser checked ${checked} of ${count(countJobs(run).all, "job")}.`
          : "These results can still change. This browser checks a random sample once the jobs have ended."}
      </p>
      {dishonest.length === 0 ? undefined : (
        <Note tone="bad">
          <p>These providers' results differed from your own run, so they get no more jobs of this run:</p>
          <ul>
            {dishonest.map((provider) => (
              <li key={provider}>
                <AddressName address={provider} />
              </li>
            ))}
          </ul>
          <ButtonLink href={routes.trust}>Choose who you trust</ButtonLink>
        </Note>
      )}
    </>
  );
}

const steps: Readonly<Record<Exclude<RunStep, "finality">, string>> = {
  searching: "Checking what has been paid for already",
  paying: "Waiting for your wallet. Look for its window",
  working: "Providers are working on it",
  checking: "Running a job in this browser, to check it",
  returning: "Sending back what's left",
};

function describePaid(opened: number, jobs: number): string {
  if (opened === jobs) return "Everything is paid for. You may close this page, and come back for the results.";
  if (jobs === 1)
    return "The job isn't paid for yet. Keep this tab open until it is. If you close it, you can continue later without paying twice.";
  return `${opened} of ${count(jobs, "job")} ${opened === 1 ? "is" : "are"} open. Keep this tab open until all are. If you close it, you can continue later without paying twice.`;
}

function ProgressCard({ run, running }: { readonly run: TaskRun; readonly running: Running }): ReactNode {
  const { account, networkKey } = useSession();
  const { costs, perJob, wishes } = run;
  const { all: jobs, paid: opened } = countJobs(run);
  const ended = Object.keys(costs).map(Number);
  const done = useMemo(
    () => ended.reduce((sum, number) => sum + Math.min(perJob, run.count - number * perJob), 0),
    [ended, perJob, run.count],
  );
  const isDone = hasAllResults(run);
  const { total, withoutResults, isComplete } = useBatchCost(run);
  // A job that another browser has requested may well have results there.
  const wasRequested = (jobId: Hex): boolean => run.requested?.includes(jobId) ?? true;
  const replaced = [...withoutResults.keys()].filter(
    (jobId) => wasRequested(jobId) && !Object.values(run.jobs).includes(jobId),
  );
  const lost = replaced.reduce((sum, jobId) => sum + (withoutResults.get(jobId) ?? 0n), 0n);
  const hasMoney = run.purse !== undefined && run.purseState !== "empty";
  const mayBeExposed = run.purse !== undefined && run.isPursePrivate !== true;
  const isAtRisk = !isDone && mayBeExposed && account?.isBurner !== true;
  const forget = async (): Promise<void> => {
    await removePurchase(networkKey, run.id);
    await forgetRun(networkKey, run);
    navigate(routes.jobs.slice(1));
  };
  const { step, problems, error } = running;
  const elsewhere = getPaidElsewhere(error);
  const isOnlyOutdated = isOutdated(running) && opened === ended.length;

  const renderActions = (): ReactNode => {
    if (step !== undefined || (isDone && !hasMoney)) return undefined;
    if (running.canStart)
      return (
        <div className="row">
          {elsewhere === undefined ? undefined : (
            <>
              <Button onPress={() => running.start()}>Look again</Button>
              <Button kind="danger" onPress={() => running.start(elsewhere)}>
                Pay anyway
              </Button>
            </>
          )}
          {isDone || isOnlyOutdated || elsewhere ? undefined : (
            <Button kind="primary" onPress={() => running.start()}>
              {problems.size > 0 || error !== undefined ? "Try again" : "Continue"}
            </Button>
          )}
          {hasMoney ? <Button onPress={running.takeBack}>Send back what's left</Button> : undefined}
          {!isDone && !hasMoney && opened === ended.length ? <Button onPress={forget}>Forget it</Button> : undefined}
        </div>
      );

    if (account === undefined) return <Connect kind="primary" />;

    return <p className="soft">Connect the account that started it to continue.</p>;
  };

  return (
    <Card title="Progress">
      <div className="stack">
        <Progress label="Results" value={done} max={run.count} note={`${done} of ${run.count}`} />
        {step === "finality" ? <FinalityWait /> : undefined}
        {step === undefined || step === "finality" ? undefined : (
          <Wait>{step === "working" && opened < jobs ? "Looking for providers and paying them" : steps[step]}</Wait>
        )}
        {isDone || isOutdated(running) || elsewhere ? undefined : <p className="soft">{describePaid(opened, jobs)}</p>}
        {step === undefined || step === "returning" || opened === jobs ? undefined : (
          <div className="row">
            <Button onPress={running.stop}>Stop paying</Button>
            <span className="soft small">Jobs that are paid for go on.</span>
          </div>
        )}
        {[...problems].map(([message, problem]) => (
          <ErrorNote key={message} error={problem} />
        ))}
        {elsewhere && <PaidElsewhereNote found={elsewhere} />}
        {error === undefined || elsewhere ? undefined : <PaymentError error={error} />}
        {step !== undefined || opened === jobs || isOutdated(running) ? undefined : (
          <p className="soft">
            The remaining jobs cost at most <Amount value={estimateRest(run).maxTotal} token={wishes.token} />.
          </p>
        )}
        {isAtRisk ? (
          <Note tone="warn">
            <p>
              If you started this over WalletConnect, others may be able to take the money in its account, including any
              that you add by continuing. In that case, send back what's left and make a new request for the rest.
            </p>
          </Note>
        ) : undefined}
        {renderActions()}
        {ended.length === 0 && total === 0n ? undefined : (
          <div className="stack-tight">
            <p>
              {isDone ? "You paid" : "Paid so far:"} {run.progress?.pruned ? "at most " : ""}
              <Amount value={total} token={wishes.token} />
              {isDone && run.purseState === "empty" ? ". What was left is back in your wallet." : "."}
            </p>
            {lost === 0n ? undefined : (
              <p className="soft">
                That includes <Amount value={lost} token={wishes.token} /> for jobs that gave no results.
              </p>
            )}
            {isComplete ? undefined : (
              <p className="soft">This browser is still reading the chain, so it may be more.</p>
            )}
            {run.again === undefined ? undefined : <p className="soft">The first try isn't included.</p>}
          </div>
        )}
        {Object.keys(run.jobs).length + replaced.length === 0 ? undefined : (
          <Disclosure title={jobs + replaced.length === 1 ? "Its job" : `Its ${count(jobs + replaced.length, "job")}`}>
            <div className="stack">
              <ul className="stack-tight">
                {Object.entries(run.jobs).map(([number, jobId]) => {
                  const label = run.opened.includes(Number(number)) ? "open" : "requested";
                  return (
                    <li key={number} className="row">
                      <JobLink jobId={jobId} />
                      <span className="soft small">{Number(number) in costs ? "done" : label}</span>
                    </li>
                  );
                })}
                {replaced.map((jobId) => (
                  <li key={jobId} className="row">
                    <JobLink jobId={jobId} />
                    <span className="soft small">no results</span>
                  </li>
                ))}
              </ul>
              {isDone && !hasMoney ? (
                <div>
                  <Button isSmall onPress={forget}>
                    Forget these results
                  </Button>
                </div>
              ) : undefined}
            </div>
          </Disclosure>
        )}
      </div>
    </Card>
  );
}
