import { getJobOutcome } from "@quorate/sdk/jobs";
import { type ReactNode, useState } from "react";
import { type Hex, isAddressEqual, isHash } from "viem";
import { useParams } from "wouter";
import { useSession } from "../../../connection/index.ts";
import { shortHex } from "../../../lib/format.ts";
import { useHub, useMarket } from "../../../market/index.ts";
import { useNews } from "../../../parts/useNews.tsx";
import type { Word } from "../../../parts/verdicts.ts";
import { routes } from "../../../routes.ts";
import { Badge, Button, ButtonLink, Empty, ErrorNote, Note, Page, Wait } from "../../../ui/index.ts";
import { DraftedView } from "./DraftedView.tsx";
import { OffersView } from "./OffersView.tsx";
import { OpeningView } from "./OpeningView.tsx";
import type { JobStage } from "./stage.ts";
import { type KnownJob, useJobView, useKnownJob } from "./useJob.ts";
import { useOpening } from "./useOpening.ts";
import { WatchView } from "./WatchView.tsx";
import { endWord } from "./words.ts";

/** One job, by its stage. */
export default function JobPage(): ReactNode {
  const { id = "" } = useParams<{ id: string }>();
  const jobId = id.toLowerCase();
  if (!isHash(jobId)) {
    return (
      <Page title="There's no such job" lead="The address of a job ends with its id: 0x and 64 hex digits.">
        <div>
          <ButtonLink href={routes.jobs}>See all jobs</ButtonLink>
        </div>
      </Page>
    );
  }
  return <Job key={jobId} jobId={jobId} />;
}

const leads: Readonly<Partial<Record<JobStage, string>>> = {
  published: "Companies are sending their prices. You pay once enough of those you chose have answered.",
};

function Job({ jobId }: { readonly jobId: Hex }): ReactNode {
  const known = useKnownJob(jobId);
  const { stage, record, error } = known;
  const title = record?.label ?? `Job ${shortHex(jobId)}`;
  const word = stageWord(known);
  const settled = known.job?.facts.settled;
  const hasResult = settled !== undefined && getJobOutcome(settled) === "result";
  const news = useNews(title, stage === "open" ? "running" : settled && (hasResult ? "done" : "failed"));
  return (
    <Page
      title={title}
      tab={news.tab}
      lead={leads[stage]}
      actions={
        <>
          {word === undefined ? undefined : <Badge tone={word.tone}>{word.text}</Badge>}
          {news.button}
        </>
      }
    >
      {error === undefined || error === null ? undefined : <ErrorNote error={error} />}
      <Stage known={known} />
    </Page>
  );
}

function stageWord({ stage, job }: KnownJob): Word | undefined {
  switch (stage) {
    case "drafted":
      return { text: "not sent", tone: "warn" };
    case "published":
      return { text: "asking companies", tone: "info" };
    case "opening":
      return { text: "paying", tone: "info" };
    case "open":
      return { text: "running", tone: "info" };
    case "settled":
      return job?.facts.settled === undefined ? { text: "done", tone: "neutral" } : endWord(job.facts.settled);
    default:
      return undefined;
  }
}

function Stage({ known }: { readonly known: KnownJob }): ReactNode {
  const { jobId, stage, record } = known;
  const opening = useOpening(jobId);
  const { network } = useSession();
  switch (stage) {
    case "reading":
      return <Wait>Reading the job from the chain</Wait>;
    case "unknown":
      return <Unknown />;
    case "unread":
      return <Unread />;
    case "elsewhere":
      return (
        <Note tone="warn">
          <p>
            This job is on another network, chain id {record?.chainId}. You're on {network.name}. Choose its network in
            the settings.
          </p>
          <ButtonLink isSmall href={routes.settings}>
            Networks and settings
          </ButtonLink>
        </Note>
      );
    case "drafted":
      return record === undefined ? undefined : <DraftedView record={record} />;
    case "published":
      return record === undefined ? undefined : <OffersView record={record} opening={opening} />;
    case "opening":
      return record === undefined ? undefined : <OpeningView record={record} opening={opening} />;
    case "open":
    case "settled":
      return <Open known={known} />;
    default:
      return stage satisfies never;
  }
}

function Open({ known }: { readonly known: KnownJob }): ReactNode {
  const { account } = useSession();
  const [isHelping, setHelping] = useState<boolean>();
  // A burner signs by itself; another wallet would open a prompt out of the blue.
  const selfHelp = isHelping ?? account?.isBurner === true;
  const { view, error } = useJobView(known, selfHelp);
  // The contract may report the job as open before its events arrive, even before the payment's receipt does.
  const payer = known.stage === "open" ? known.record?.request.requester : undefined;
  const hasPaid = payer !== undefined && account !== undefined && isAddressEqual(payer, account.address);
  return (
    <div className="stack-wide">
      {error === undefined ? undefined : <ErrorNote error={error} />}
      {view !== undefined ? (
        <WatchView known={known} view={view} selfHelp={selfHelp} onSelfHelp={setHelping} />
      ) : hasPaid ? (
        <Wait>Your payment went through. Loading the job</Wait>
      ) : (
        <Wait>Reading the job's history from the chain</Wait>
      )}
    </div>
  );
}

function Unknown(): ReactNode {
  return (
    <Empty>
      <p>
        Nobody started a job with this id here. If it still waits for offers, only the browser that made it knows it.
      </p>
      <ButtonLink href={routes.jobs}>See all jobs</ButtonLink>
    </Empty>
  );
}

function Unread(): ReactNode {
  const { isCurrent, since } = useMarket("isCurrent", "since");
  const { readAll } = useHub();
  if (!isCurrent) return <Wait>Reading the market's history from the chain</Wait>;
  return (
    <Empty>
      <p>
        This job is older than what your browser has read, which begins at block {since ?? 0}. Reading everything may
        take a while.
      </p>
      <Button onPress={() => void readAll()}>Read all of it</Button>
    </Empty>
  );
}
