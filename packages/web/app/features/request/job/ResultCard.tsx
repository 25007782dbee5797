import { isQuorateError, JobStatus, safeFileNames } from "@quorate/core";
import type { JobRecord, JobResult, JobView } from "@quorate/sdk";
import { useQuery } from "@tanstack/react-query";
import { lazy, type ReactNode, Suspense, useEffect, useRef, useState } from "react";
import { AddressName, useRequester, useSession } from "../../../connection/index.ts";
import { ResultView } from "../../../parts/ResultView.tsx";
import { Button, Card, Disclosure, ErrorNote, Hash, Note, Wait } from "../../../ui/index.ts";
import { emptyDraft, headingsOf } from "../draft.ts";
import { formOf } from "../useDraft.ts";

const ShowToOthers = lazy(async () => ({ default: (await import("../../../parts/ShowToOthers.tsx")).ShowToOthers }));

const DELIVERY_WAIT_MS = 20_000;

type State =
  | { readonly kind: "fetching"; readonly asks: boolean }
  | { readonly kind: "done"; readonly result: JobResult }
  | { readonly kind: "failed"; readonly error: unknown };

/** The result: fetched, decrypted here, held against the hash on chain. */
export function ResultCard({ record, view }: { readonly record: JobRecord; readonly view: JobView }): ReactNode {
  const { jobId } = record;
  const requester = useRequester();
  const { relays, account } = useSession();
  const [state, setState] = useState<State>({ kind: "fetching", asks: false });
  const latest = useRef(requester);
  latest.current = requester;
  const controller = useRef<AbortController>(undefined);
  const isInconclusive = view.status === JobStatus.Inconclusive;

  const headings = useQuery({
    queryKey: ["headings", jobId],
    networkMode: "always",
    queryFn: async () => headingsOf((await formOf(jobId))?.draft ?? emptyDraft),
  });

  const fetchResult = (asks: boolean): void => {
    controller.current?.abort();
    const mine = new AbortController();
    controller.current = mine;
    setState({ kind: "fetching", asks });
    // Asking again is signed by the wallet: never without a press.
    const options = { redelivery: asks, timeoutMs: DELIVERY_WAIT_MS, signal: mine.signal };
    latest.current.fetchResult(jobId, options).then(
      (result) => {
        if (!mine.signal.aborted) setState({ kind: "done", result });
      },
      (error: unknown) => {
        if (!mine.signal.aborted) setState({ kind: "failed", error });
      },
    );
  };
  // biome-ignore lint/correctness/useExhaustiveDependencies: other relays may have what these did not
  useEffect(() => {
    if (isInconclusive) return;
    fetchResult(false);
    return () => controller.current?.abort();
  }, [jobId, relays, isInconclusive]);

  if (isInconclusive) return;
  return (
    <Card title="Result">
      {state.kind === "fetching" ? (
        <Wait>
          {state.asks ? "Asking the companies to send it again" : "Fetching the result and decrypting it here"}
        </Wait>
      ) : state.kind === "done" ? (
        <div className="stack">
          <ResultView bytes={state.result.bytes} name={fileName(record)} headings={headings.data} />
          {state.result.confirmed === false ? (
            <Note tone="warn">
              <p>Only one node says that the companies agreed on it. To be sure, add a second node in the settings.</p>
            </Note>
          ) : undefined}
          <Suspense>
            <ShowToOthers jobId={jobId} />
          </Suspense>
          <Disclosure title="How you know it's the right one">
            <p>
              <AddressName address={state.result.from} /> delivered it. This browser decrypted it, and its hash matches
              the one the chain accepted: <Hash value={state.result.resultHash} label="result hash" />
            </p>
          </Disclosure>
        </div>
      ) : (
        <ErrorNote
          error={state.error}
          {...(isFinal(state.error) ? {} : { onRetry: () => fetchResult(false), retryLabel: "Look again" })}
        >
          {isFinal(state.error) || account === undefined ? undefined : (
            <Button isSmall onPress={() => fetchResult(true)}>
              Ask the companies to send it again
            </Button>
          )}
        </ErrorNote>
      )}
    </Card>
  );
}

/** As its owner named the job. */
function fileName({ label, jobId }: JobRecord): string {
  const [name = ""] = label === undefined ? [] : safeFileNames([label.replace(/\.\w+$/, "").replaceAll(": ", " ")]);
  return name === "" ? `result-${jobId.slice(2, 10)}` : name;
}

/** Looking again cannot help: the job has no result. */
function isFinal(error: unknown): boolean {
  return ["JOB_INCONCLUSIVE", "JOB_FAILED", "JOB_REPORTED"].some((code) => isQuorateError(error, code));
}
