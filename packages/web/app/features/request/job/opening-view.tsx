import { isQuorateError } from "@quorate/core";
import { getSelectionCost } from "@quorate/sdk/internal/jobs";
import type { JobRecord } from "@quorate/sdk/internal/steps";
import type { ReactNode } from "react";
import { Amount, useSession } from "../../../connection/index.ts";
import { PaymentWait } from "../../../parts/chain-waits.tsx";
import { SlowTransaction } from "../../../parts/slow-transaction.tsx";
import { Connect } from "../../../shell/connect.tsx";
import { Button, ErrorNote, Facts, Hash, Note, Wait } from "../../../ui/index.ts";
import type { Consent } from "../payment/continue-run.ts";
import { Cancel } from "./cancel.tsx";
import { ProgressCard } from "./progress-card.tsx";
import type { PageRun } from "./use-run.ts";

const purposes = { approve: "Approval", deposit: "Deposit", open: "Payment" } as const;

/** A payment in progress, or one that was interrupted. */
export function OpeningView({ record, page }: { readonly record: JobRecord; readonly page: PageRun }): ReactNode {
  const { account } = useSession();
  const { jobId, request, selection, transactions, askedWalletAt, askedBatch } = record;
  const { canSend, error, consent, startedAt = 0 } = page;
  const isRunning = consent !== undefined;
  const isPaid = page.paidJobId === jobId;
  const isOwner = account?.address.toLowerCase() === request.requester.toLowerCase();
  const isUnanswered = askedWalletAt !== undefined && !isRunning;
  const isUnknown = isQuorateError(error, "TRANSACTION_UNKNOWN");
  const isReplaced = isQuorateError(error, "TRANSACTION_REPLACED");
  // Its wallet may have queued the payment, so silence doesn't mean that the answer was lost.
  const mayBeQueued = askedBatch !== undefined && account?.isContract === true && !isPaid;
  const waiting = transactions.findLast(({ purpose }) => purpose === "open");
  const isSent = waiting !== undefined;
  // A call that sends something new no longer waits for what was sent before it.
  const isAwaited =
    isSent && (consent?.pay === undefined || consent.pendingPayment?.onlyLook || waiting.sentAt >= startedAt);
  const escrow = selection && getSelectionCost(request, selection).escrow;
  const pay = (pendingPayment: Consent["pendingPayment"]): void =>
    page.resume({ pay: { escrow: escrow ?? 0n }, secondPanel: page.current !== page.first, pendingPayment });

  const renderFailure = (): ReactNode => {
    if (isReplaced)
      return (
        <Note tone="warn">
          <p>
            <strong>This transaction was canceled or replaced in your wallet.</strong> The job hasn't started, and you
            haven't paid for it. You can send it again.
          </p>
        </Note>
      );

    if (error === undefined || isUnknown) return undefined;
    return <ErrorNote error={error} />;
  };

  const renderUncertainty = (): ReactNode => {
    if (mayBeQueued)
      return (
        <Note>
          <p>
            <strong>The payment may be waiting in your wallet.</strong> If this account has several owners, they have to
            confirm and execute it there before the offers expire. You pay only once.
          </p>
        </Note>
      );

    if (isUnanswered || (isUnknown && !isSent))
      return (
        <Note tone="warn">
          <p>
            <strong>Your wallet was asked to pay, and its answer was lost.</strong> Look at the wallet's own history. If
            a transaction is pending there, wait for it and continue. You pay only once.
          </p>
        </Note>
      );

    return undefined;
  };

  const renderActions = (): ReactNode => {
    if (isRunning) return undefined;
    if (account === undefined) return <Connect kind="primary" />;

    return (
      <div className="row">
        <Button
          kind={isPaid ? "secondary" : "primary"}
          isDisabled={!canSend}
          onPress={() => pay({ onlyLook: isSent && isUnknown })}
        >
          {isReplaced ? "Send it again" : "Check again and continue"}
        </Button>
        {isUnanswered || isUnknown ? (
          <Button isDisabled={!canSend} onPress={() => pay({ nothingIsPending: true })}>
            My wallet shows nothing pending: send again
          </Button>
        ) : undefined}
      </div>
    );
  };

  return (
    <ProgressCard step={isPaid ? "work" : "payment"} title="Starting your job" hasFailed={error !== undefined}>
      {escrow === undefined ? undefined : (
        <Facts
          rows={[
            ["Taken now", <Amount key="escrow" value={escrow} token={request.token} />],
            ...transactions.map(
              ({ purpose, hash }) =>
                [
                  purposes[purpose],
                  <Hash key={hash} value={hash} label={`${purposes[purpose]} transaction`} />,
                ] as const,
            ),
          ]}
        />
      )}
      {isRunning && !isPaid ? <PaymentWait isSent={isSent} /> : undefined}
      {isPaid ? <Wait>Your payment went through. Loading the job</Wait> : undefined}
      {isAwaited && canSend && (isRunning || isUnknown) ? (
        <SlowTransaction sentAt={waiting.sentAt} onRaise={() => pay({ onlyLook: true, raiseFee: true })} />
      ) : undefined}
      {renderFailure()}
      {renderUncertainty()}
      {renderActions()}
      {account !== undefined && !isOwner ? (
        <p className="soft small">Connect the account that requested the job to continue.</p>
      ) : undefined}
      {isPaid ? undefined : <Cancel page={page} />}
      <p className="soft small">You can close this page and come back later.</p>
    </ProgressCard>
  );
}
