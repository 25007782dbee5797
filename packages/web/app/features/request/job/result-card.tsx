import { safeFileNames } from "@quorate/core/internal";
import type { IdentifiedProgram } from "@quorate/sdk/internal/certificates";
import type { JobRecord, JobView } from "@quorate/sdk/internal/steps";
import { Share2 } from "lucide-react";
import { lazy, type ReactNode, Suspense, useMemo, useState } from "react";
import { AddressName, useSession } from "../../../connection/index.ts";
import { FinalityWait } from "../../../parts/chain-waits.tsx";
import { useFindBatch } from "../../../parts/own-batches.ts";
import { summarize } from "../../../parts/result.ts";
import { Answer, ResultView } from "../../../parts/result-view.tsx";
import { Button, Card, ErrorNote, Hash, Note, Wait } from "../../../ui/index.ts";
import { emptyDraft, getHeadings } from "../draft.ts";
import { Agreement } from "./agreement.tsx";
import { KeepCopy } from "./keep-copy.tsx";
import { Dissenters } from "./round-outcome.tsx";
import { getEnd, type PageRun } from "./use-run.ts";

const PublishCard = lazy(() => import("./publish-card.tsx"));
const ShareDialog = lazy(() => import("./share-dialog.tsx"));

/** The run's result. It shows only what the SDK has checked against the chain and the local run. */
export function ResultCard({
  record,
  page,
  view,
  program,
}: {
  readonly record: JobRecord;
  readonly page: PageRun;
  readonly view: JobView;
  /** Undefined while it's being identified. */
  readonly program: IdentifiedProgram | undefined;
}): ReactNode {
  const { output, error, draft = emptyDraft, canSend, resume } = page;
  const { account } = useSession();
  // Such a job's output is an archive, which only its batch's page can show.
  const isInBatch = useFindBatch()(record.jobId) !== undefined;
  const [isSharing, setSharing] = useState(false);
  const summary = useMemo(() => output && summarize(program, output.bytes), [program, output]);
  const headings = useMemo(() => getHeadings(draft), [draft]);
  if (output === undefined || program === undefined) {
    return (
      <Card title="Result">
        {error === undefined ? (
          <ResultWait page={page} />
        ) : (
          <ErrorNote error={error} onRetry={() => resume()} retryLabel="Look again">
            {canSend ? (
              <Button isSmall onPress={() => resume({ redelivery: true })}>
                Ask the providers to send it again
              </Button>
            ) : undefined}
          </ErrorNote>
        )}
      </Card>
    );
  }

  // A second round's keys may be random, and a test wallet is evicted along with them.
  const isWalletElsewhere = account?.signsPrivately === true && !account.isBurner;
  const canDeriveKey = draft.derivedKeys && isWalletElsewhere && output.jobId === page.first.jobId;

  return (
    <>
      {draft.link !== undefined && (
        <Suspense>
          <PublishCard jobId={output.jobId} link={draft.link} firstJobId={page.first.jobId} />
        </Suspense>
      )}
      <Agreement view={view}>
        {summary && <Answer summary={summary} />}
        {output.confirmed ? undefined : (
          <Note tone="warn">
            <p>
              Only one RPC endpoint says that the providers agreed on it. To be sure, add a second one in the settings.
            </p>
          </Note>
        )}
        <div className="row">
          <Button kind={draft.link === undefined ? "primary" : "secondary"} onPress={() => setSharing(true)}>
            <Share2 size={16} aria-hidden />
            Share
          </Button>
          {output.verified ? (
            <p className="soft small">
              {output.recomputed
                ? "The providers' result didn't arrive in time, so this browser computed it. It matches what they agreed on."
                : "It matches your own run in this browser."}
            </p>
          ) : undefined}
        </div>
      </Agreement>
      {canDeriveKey ? undefined : <KeepCopy jobId={output.jobId} />}
      {isSharing ? (
        <Suspense>
          <ShareDialog
            jobId={output.jobId}
            jobName={record.label ?? ""}
            program={program}
            isExample={page.isExample}
            onClose={() => setSharing(false)}
          />
        </Suspense>
      ) : undefined}
      {isInBatch ? undefined : (
        <section className="stack" aria-label="Result">
          <ResultView bytes={output.bytes} name={getFileName(record)} headings={headings} summary={summary} />
        </section>
      )}
      {output.recomputed ? undefined : (
        <p className="soft small">
          <AddressName address={output.from} /> computed it, and its hash matches the one on the chain:{" "}
          <Hash value={output.resultHash} label="result hash" />
        </p>
      )}
      <Dissenters providers={getEnd(page)?.dishonest ?? []} trust={page.trust} />
    </>
  );
}

function ResultWait({ page }: { readonly page: PageRun }): ReactNode {
  if (page.wait?.reason === "finality") return <FinalityWait seconds={page.wait.seconds} />;
  return <Wait>{getWaitWords(page)}</Wait>;
}

function getWaitWords({ event, consent }: PageRun): string {
  if (event?.type === "localRun") return "Running your program in this browser, to compare";
  return consent?.redelivery ? "Asking the providers to send it again" : "Fetching the result and decrypting it here";
}

function getFileName({ label, jobId }: JobRecord): string {
  const [name = ""] = label === undefined ? [] : safeFileNames([label.replace(/\.\w+$/, "").replaceAll(": ", " ")]);
  return name === "" ? `result-${jobId.slice(2, 10)}` : name;
}
