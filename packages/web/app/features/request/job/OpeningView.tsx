import { isQuorateError } from "@quorate/core";
import type { JobRecord } from "@quorate/sdk";
import { getSelectionCost } from "@quorate/sdk/jobs";
import { type ReactNode, useEffect, useRef } from "react";
import { Amount, useSession } from "../../../connection/index.ts";
import { SlowTransaction } from "../../../parts/SlowTransaction.tsx";
import { Connect } from "../../../shell/Connect.tsx";
import { Button, Card, ErrorNote, Facts, Hash, Note, type Step, Stepper, Wait } from "../../../ui/index.ts";
import { type OpeningStep, openingSteps } from "./stage.ts";
import type { Opening } from "./useOpening.ts";

const titles: Readonly<Record<OpeningStep["id"], string>> = {
  allow: "Your wallet allows the payment",
  send: "Your wallet pays",
  confirm: "The chain confirms it",
};

const purposes = { approve: "Approval", deposit: "Deposit", open: "Payment" } as const;

/** An opening under way, or one that a page left half done. */
export function OpeningView({ record, opening }: { readonly record: JobRecord; readonly opening: Opening }): ReactNode {
  const { account, jobs } = useSession();
  const { request, selection, transactions, askedWalletAt } = record;
  const isOwner = account?.address.toLowerCase() === request.requester.toLowerCase();
  const canSend = isOwner && jobs.wallet !== undefined && account?.isContract !== undefined;
  const isUnanswered = askedWalletAt !== undefined && !opening.isRunning;
  const isUnknown = isQuorateError(opening.error, "TRANSACTION_UNKNOWN");
  const isReplaced = isQuorateError(opening.error, "TRANSACTION_REPLACED");
  const waiting = transactions.findLast(({ purpose }) => purpose === "open");
  const steps = openingSteps({ record, isOpen: opening.isPaid, hasFailed: opening.error !== undefined });
  // What was sent is only looked for, and nothing is sent anew: this needs nobody's word.
  const isSent = waiting !== undefined;
  const hasLooked = useRef(opening.isRunning);
  const { run } = opening;
  useEffect(() => {
    if (!isSent || !canSend || hasLooked.current || askedWalletAt !== undefined) return;
    hasLooked.current = true;
    void run(undefined, { onlyLook: true });
  }, [isSent, canSend, askedWalletAt, run]);

  return (
    <Card title="Paying">
      <div className="stack">
        {selection === undefined ? undefined : (
          <Facts
            rows={[
              [
                "At most",
                <Amount key="escrow" value={getSelectionCost(request, selection).escrow} token={request.token} />,
              ],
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
        <Stepper
          isVertical
          label="Steps of the payment"
          steps={steps.map(
            ({ id, state }): Step => ({
              title: titles[id],
              state,
              ...(state === "current" && opening.isRunning ? { note: "Waiting for it" } : {}),
            }),
          )}
        />
        {opening.isRunning ? (
          <Wait>{isSent ? "Waiting for the chain" : "Waiting for your wallet. Look for its window"}</Wait>
        ) : undefined}
        {opening.isPaid ? <Wait>Your payment went through. Loading the job</Wait> : undefined}
        {waiting !== undefined && waiting.sentAt >= opening.since && canSend && (opening.isRunning || isUnknown) ? (
          <SlowTransaction
            sentAt={waiting.sentAt}
            onRaise={() => void opening.run(undefined, { onlyLook: true, raiseFee: true })}
          />
        ) : undefined}
        {isReplaced ? (
          <Note tone="warn">
            <p>
              <strong>This transaction was canceled or replaced in your wallet.</strong> The job hasn't started, and you
              haven't paid for it. You can send it again.
            </p>
          </Note>
        ) : opening.error === undefined || isUnknown ? undefined : (
          <ErrorNote error={opening.error} />
        )}
        {isUnanswered || (isUnknown && !isSent) ? (
          <Note tone="warn">
            <p>
              <strong>Your wallet was asked to pay, and its answer was lost.</strong> Look at the wallet's own history.
              If a transaction is pending there, wait for it and continue. You pay only once.
            </p>
          </Note>
        ) : undefined}
        {opening.isRunning ? undefined : account === undefined ? (
          <Connect kind="primary" />
        ) : (
          <div className="row">
            <Button
              kind={opening.isPaid ? "secondary" : "primary"}
              isDisabled={!canSend}
              onPress={() => void opening.run(undefined, { onlyLook: isSent && isUnknown })}
            >
              {isReplaced ? "Send it again" : "Check again and continue"}
            </Button>
            {isUnanswered || isUnknown ? (
              <Button isDisabled={!canSend} onPress={() => void opening.run(undefined, { nothingIsPending: true })}>
                My wallet shows nothing pending: send again
              </Button>
            ) : undefined}
          </div>
        )}
        {account !== undefined && !isOwner ? (
          <p className="soft small">Connect the account that requested the job to continue.</p>
        ) : undefined}
        <p className="soft small">You can close this page and come back later.</p>
      </div>
    </Card>
  );
}
