import { safeFileNames } from "@quorate/core";
import type { JobRecord } from "@quorate/sdk";
import { lazy, type ReactNode, Suspense } from "react";
import { AddressName } from "../../../connection/index.ts";
import { ResultView } from "../../../parts/result-view.tsx";
import { Button, Card, Disclosure, ErrorNote, Hash, Note, Wait } from "../../../ui/index.ts";
import { emptyDraft, headingsOf } from "../draft.ts";
import { Dissenters } from "./round-outcome.tsx";
import { getEnd, type PageRun } from "./use-run.ts";

const ShowToOthers = lazy(async () => ({ default: (await import("../../../parts/show-to-others.tsx")).ShowToOthers }));

/** The run's result. It shows only what the SDK has checked against the chain and the local run. */
export function ResultCard({ record, page }: { readonly record: JobRecord; readonly page: PageRun }): ReactNode {
  const { output, error, draft = emptyDraft, canSend, resume } = page;
  return (
    <Card title="Result">
      {output !== undefined ? (
        <div className="stack">
          <ResultView bytes={output.bytes} name={fileName(record)} headings={headingsOf(draft)} />
          {output.verified ? (
            <Note tone="good">
              <p>
                {output.recomputed
                  ? "No provider delivered the result, so this browser computed it. It matches what they agreed on."
                  : "It matches your own run in this browser."}
              </p>
            </Note>
          ) : undefined}
          {output.confirmed ? undefined : (
            <Note tone="warn">
              <p>Only one node says that the providers agreed on it. To be sure, add a second node in the settings.</p>
            </Note>
          )}
          <Dissenters providers={getEnd(page)?.dishonest ?? []} trust={page.trust} />
          <Suspense>
            <ShowToOthers jobId={output.jobId} />
          </Suspense>
          <Disclosure title="How you know it's the right one">
            {output.recomputed ? (
              <p>
                Its hash matches the one the chain accepted: <Hash value={output.resultHash} label="result hash" />
              </p>
            ) : (
              <p>
                <AddressName address={output.from} /> delivered it. This browser decrypted it, and its hash matches the
                one the chain accepted: <Hash value={output.resultHash} label="result hash" />
              </p>
            )}
          </Disclosure>
        </div>
      ) : error === undefined ? (
        <Wait>{getWaitWords(page)}</Wait>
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

function getWaitWords({ event, consent }: PageRun): string {
  if (event?.type === "localRun") return "Running your program in this browser, to compare";
  return consent?.redelivery ? "Asking the providers to send it again" : "Fetching the result and decrypting it here";
}

/** As its owner named the job. */
function fileName({ label, jobId }: JobRecord): string {
  const [name = ""] = label === undefined ? [] : safeFileNames([label.replace(/\.\w+$/, "").replaceAll(": ", " ")]);
  return name === "" ? `result-${jobId.slice(2, 10)}` : name;
}
