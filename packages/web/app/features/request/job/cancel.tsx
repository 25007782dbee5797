import type { ReactNode } from "react";
import type { Hex } from "viem";
import { Button, Card, ErrorNote, Wait } from "../../../ui/index.ts";
import { RunAgain } from "./run-again.tsx";
import type { PageRun } from "./use-run.ts";

/** Cancels a request for as long as no payment for it can be on its way. */
export function Cancel({ page: { current, first, canceling } }: { readonly page: PageRun }): ReactNode {
  const { record } = current;
  const isSent = record?.transactions.some(({ purpose }) => purpose === "open") || record?.askedWalletAt !== undefined;
  if (isSent || current !== first) return;

  if (canceling.isBusy) return <Wait>Canceling. If your wallet is still asking you, decline there</Wait>;
  return (
    <>
      {canceling.error === undefined ? undefined : <ErrorNote error={canceling.error} />}
      <div className="row">
        <Button onPress={canceling.start}>Cancel the job</Button>
        <span className="soft small">You haven't paid, so canceling is free.</span>
      </div>
    </>
  );
}

/** A request that was canceled. */
export function CanceledView({ jobId }: { readonly jobId: Hex }): ReactNode {
  return (
    <Card title="You canceled this job">
      <div className="stack">
        <p>You haven't paid for it, and no provider can read your program or data.</p>
        <RunAgain jobId={jobId} label="Back to the form" />
      </div>
    </Card>
  );
}
