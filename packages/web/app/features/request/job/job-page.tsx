import { type AttemptOutcome, getJobOutcome } from "@quorate/sdk/internal/jobs";
import { type ReactNode, useEffect } from "react";
import { type Hex, isHash } from "viem";
import { useParams } from "wouter";
import { useSession } from "../../../connection/index.ts";
import { removePurchase } from "../../../data/purchases.ts";
import { shortHex } from "../../../lib/format.ts";
import { useHub, useMarket } from "../../../market/index.ts";
import { useFindBatch } from "../../../parts/own-batches.ts";
import { useNews } from "../../../parts/use-news.tsx";
import type { Word } from "../../../parts/verdicts.ts";
import { routes } from "../../../routes.ts";
import { Badge, Button, ButtonLink, Empty, ErrorNote, Note, Page, Wait } from "../../../ui/index.ts";
import { CanceledView } from "./cancel.tsx";
import { DraftedView } from "./drafted-view.tsx";
import { FirstRound } from "./first-round.tsx";
import { useDrivenRun } from "./job-driver.tsx";
import { OffersView } from "./offers-view.tsx";
import { OpeningView } from "./opening-view.tsx";
import { ProgressCard } from "./progress-card.tsx";
import type { PageStage } from "./stage.ts";
import { useJobView } from "./use-job.ts";
import { getEnd, type PageRun } from "./use-run.ts";
import { WatchView } from "./watch-view.tsx";

/** One job, by its stage. */
export default function JobPage(): ReactNode {
  const { id = "" } = useParams<{ id: string }>();
  const jobId = id.toLowerCase();
  if (!isHash(jobId)) {
    return (
      <Page title="There's no such job" lead="The address of a job ends with its ID: 0x and 64 hexadecimal characters.">
        <div>
          <ButtonLink href={routes.jobs}>See all jobs</ButtonLink>
        </div>
      </Page>
    );
  }
  return <LoadedJob key={jobId} jobId={jobId} />;
}

function LoadedJob({ jobId }: { readonly jobId: Hex }): ReactNode {
  const page = useDrivenRun(jobId);
  return page === undefined ? <Wait isBrief>Loading the job</Wait> : <Job jobId={jobId} page={page} />;
}

function Job({ jobId, page }: { readonly jobId: Hex; readonly page: PageRun }): ReactNode {
  const { networkKey } = useSession();
  const { stage, record, error } = page.current;
  const title = record?.label ?? `Job ${shortHex(jobId)}`;
  const word = getBadge(page);
  const state = getNews(page);
  const news = useNews(title, state);
  const isLoadingResult = stage === "settled" && page.wait?.reason !== "finality";
  const batch = useFindBatch()(jobId);

  const firstId = page.first.jobId;
  const hasEnded = state === "done" || state === "failed";
  useEffect(() => {
    if (hasEnded) void removePurchase(networkKey, firstId);
  }, [hasEnded, networkKey, firstId]);

  return (
    <Page
      width="narrow"
      title={title}
      tab={news.tab}
      actions={
        <>
          {word === undefined ? undefined : <Badge tone={word.tone}>{word.text}</Badge>}
          {isLoadingResult ? undefined : news.button}
        </>
      }
    >
      {error === undefined || error === null ? undefined : <ErrorNote error={error} />}
      {batch && (
        <Note>
          <p>This job is part of a run with many inputs. Its results are in that run's table.</p>
          <ButtonLink isSmall href={routes.tasks(batch.id)}>
            See the results
          </ButtonLink>
        </Note>
      )}
      <Stage page={page} />
      {stage === "opening" ? <FirstRound page={page} /> : undefined}
    </Page>
  );
}

/** The requester's job is done only when its result is here and checked. */
function getNews({ current, consent, output, error, plan }: PageRun): Parameters<typeof useNews>[1] {
  const settled = current.job?.facts.settled;
  if (output !== undefined) return "done";
  if (current.stage === "open") return "running";
  if (settled === undefined) return undefined;
  if (current.record === undefined) return getJobOutcome(settled) === "result" ? "done" : "failed";
  return consent === undefined && (error ?? plan) !== undefined ? "failed" : "running";
}

const stageWords: Readonly<Partial<Record<PageStage, Word>>> = {
  drafted: { text: "Not sent", tone: "warn" },
  published: { text: "Not paid yet", tone: "info" },
  opening: { text: "Paying", tone: "info" },
  open: { text: "Running", tone: "info" },
};

const outcomeWords: Readonly<Record<AttemptOutcome, Word>> = {
  result: { text: "Done", tone: "good" },
  failed: { text: "Program failed", tone: "bad" },
  reported: { text: "Not computed", tone: "bad" },
  inconclusive: { text: "No agreement", tone: "warn" },
  wrong: { text: "Differs from your run", tone: "bad" },
};

function getBadge(page: PageRun): Word | undefined {
  const { stage, record, job } = page.current;
  if (record?.canceledAt !== undefined) return { text: "Canceled", tone: "neutral" };
  if (stage === "open" && page.current !== page.first) return { text: "Second round running", tone: "info" };
  if (stage !== "settled") return stageWords[stage];
  // The requester knows more than the chain once the result is compared with their own run.
  const outcome = record === undefined ? job?.facts.settled && getJobOutcome(job.facts.settled) : getEnd(page)?.outcome;
  return outcome === undefined ? { text: "Checking", tone: "info" } : outcomeWords[outcome];
}

function Stage({ page }: { readonly page: PageRun }): ReactNode {
  const { stage, record } = page.current;
  const { network } = useSession();
  if (record?.canceledAt !== undefined && stage !== "open" && stage !== "settled") {
    return <CanceledView jobId={record.jobId} />;
  }

  switch (stage) {
    case "reading":
      return <Wait isBrief>Reading the job from the chain</Wait>;
    case "unknown":
      return <Unknown />;
    case "unread":
      return <Unread />;
    case "elsewhere":
      return (
        <Note tone="warn">
          <p>
            This job is on another network, chain ID {record?.chainId}. You're on {network.name}. Choose its network in
            the settings.
          </p>
          <ButtonLink isSmall href={routes.settings}>
            Networks and settings
          </ButtonLink>
        </Note>
      );
    case "drafted":
      return <DraftedView jobId={page.current.jobId} />;
    case "published":
      return record === undefined ? undefined : <OffersView record={record} page={page} />;
    case "opening":
      return record === undefined ? undefined : <OpeningView record={record} page={page} />;
    case "open":
    case "settled":
      return <Open page={page} />;
    default:
      return stage satisfies never;
  }
}

function Open({ page }: { readonly page: PageRun }): ReactNode {
  const { current, error, canSend, resume } = page;
  const view = useJobView(current, page.view);
  // A settled job's own cards show its errors.
  const hasError = error !== undefined && (view === undefined || current.stage === "open");

  const renderProgress = (): ReactNode => {
    if (view !== undefined) return <WatchView page={page} view={view} />;

    if (current.stage === "open" && canSend)
      return (
        // The contract may report the job as open before its events arrive, even before the payment's receipt does.
        <ProgressCard step="work" title="Starting your job">
          <Wait>Your payment went through. Loading the job</Wait>
        </ProgressCard>
      );

    return <Wait>Reading the job's history from the chain</Wait>;
  };

  return (
    <div className="stack-wide">
      {hasError ? <ErrorNote error={error} onRetry={() => resume()} retryLabel="Look again" /> : undefined}
      {renderProgress()}
    </div>
  );
}

function Unknown(): ReactNode {
  return (
    <Empty>
      <p>
        Nobody started a job with this ID here. If it still waits for offers, only the browser that made it knows it.
      </p>
      <ButtonLink href={routes.jobs}>See all jobs</ButtonLink>
    </Empty>
  );
}

function Unread(): ReactNode {
  const { isCurrent } = useMarket("isCurrent");
  const { readAll } = useHub();
  if (!isCurrent) return <Wait>Reading the market's history from the chain</Wait>;
  return (
    <Empty>
      <p>
        Your browser hasn't read this job's part of the history. Reading everything may take a while, and needs an
        endpoint that keeps all history.
      </p>
      <Button onPress={() => void readAll()}>Read all of it</Button>
    </Empty>
  );
}
