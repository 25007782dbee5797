import type { JobRecord, Selection } from "@quorate/sdk";
import { getSelectionCost } from "@quorate/sdk/jobs";
import { type ReactNode, useEffect, useRef, useState } from "react";
import {
  AddressName,
  Amount,
  promptsInWords,
  useBalances,
  type useJobTrust,
  useNames,
  useRequester,
  useSession,
} from "../../../../connection/index.ts";
import { count, shortHex } from "../../../../lib/format.ts";
import { Connect } from "../../../../shell/Connect.tsx";
import { Button, Card, ErrorNote, Note, Sums, Wait } from "../../../../ui/index.ts";
import { hasBegun, takeBegun } from "../begun.ts";
import styles from "../job.module.css";
import { RunAgain } from "../RunAgain.tsx";
import type { Opening } from "../useOpening.ts";
import { type OffersState, samePanel } from "./offers.ts";

/** Others that were chosen may still answer, and be cheaper; milliseconds. */
const PATIENCE_MS = 8_000;

/** Who would compute, what it costs, and the button that pays. */
export function OfferedPanel({
  record,
  state,
  opening,
  isExpired,
  trust,
}: {
  readonly record: JobRecord;
  readonly state: OffersState;
  readonly opening: Opening;
  readonly isExpired: boolean;
  readonly trust: ReturnType<typeof useJobTrust>;
}): ReactNode {
  const { request, jobId } = record;
  const { account, jobs } = useSession();
  const requester = useRequester({ trustPolicy: trust.policy });
  const { balances } = useBalances(request.requester, request.token);
  const [isLooking, setLooking] = useState(false);
  const [failure, setFailure] = useState<unknown>();
  const [hasChanged, setChanged] = useState(false);
  const { selection } = state;
  const escrow = selection.complete
    ? getSelectionCost(request, { ...selection, offers: selection.chosen.map(({ offer }) => offer) }).escrow
    : undefined;
  const free = balances?.jobs.free;
  const missing = escrow === undefined || free === undefined ? undefined : escrow > free ? escrow - free : 0n;
  const isOwner = account?.address.toLowerCase() === request.requester.toLowerCase();
  const isBusy = isLooking || opening.isRunning;
  const canPay =
    selection.complete &&
    isOwner &&
    !isBusy &&
    !isExpired &&
    jobs.wallet !== undefined &&
    account?.isContract !== undefined;

  const open = async (): Promise<void> => {
    setFailure(undefined);
    setChanged(false);
    setLooking(true);
    let now: Selection;
    try {
      now = await requester.selectOffers(jobId, state.judged);
    } catch (thrown) {
      setFailure(thrown);
      return;
    } finally {
      setLooking(false);
    }
    // What is opened is what was shown: a balance that changed since then may not seat somebody else unseen.
    if (!samePanel(now, selection)) {
      setChanged(true);
      return;
    }
    await opening.run(now);
  };

  // Whoever started the job on this page has chosen companies and a highest price, and need not press again.
  const isAwaited = canPay && escrow !== undefined && hasBegun(jobId, escrow);
  const allAnswered = trust.policy.allow.length <= state.rows.filter(({ judgement }) => judgement.onAllowList).length;
  const pay = useRef(open);
  pay.current = open;
  useEffect(() => {
    if (!isAwaited) return;
    const timer = setTimeout(() => takeBegun(jobId) && void pay.current(), allAnswered ? 0 : PATIENCE_MS);
    return () => clearTimeout(timer);
  }, [isAwaited, allAnswered, jobId]);

  const isWaiting = !isExpired && !allAnswered && trust.policy.allow.length >= request.seats;
  const seated = selection.chosen.filter(({ role }) => role === "seat").length;
  return (
    <aside className={styles.side} aria-label="Chosen companies">
      <Card title={`${seated} of ${count(request.seats, "company", "companies")}`}>
        <div className="stack">
          {selection.chosen.length === 0 ? (
            <p className="soft">
              {isWaiting
                ? `Waiting for the ${trust.policy.allow.length} you chose.`
                : `Choose ${request.seats} companies to continue.`}{" "}
              You haven't paid.
            </p>
          ) : (
            <p>
              <strong>{count(selection.chosen.length, "company", "companies")} will see your data:</strong>{" "}
              <Names providers={selection.chosen.map(({ offer }) => offer.provider)} />. Nobody else.
            </p>
          )}
          {selection.complete || isExpired || selection.chosen.length === 0 ? undefined : (
            <p className="soft">
              {isWaiting ? "Waiting for" : "Choose"} {count(request.seats - seated, "more company", "more companies")}.
            </p>
          )}
          {escrow === undefined ? undefined : (
            <Sums
              rows={[
                [
                  "You pay at most",
                  <strong key="escrow">
                    <Amount value={escrow} token={request.token} />
                  </strong>,
                ],
                ...(missing === undefined || missing === escrow
                  ? []
                  : [
                      [
                        "of which from your balance here",
                        <Amount key="free" value={escrow - missing} token={request.token} />,
                      ] as const,
                    ]),
              ]}
            />
          )}
          {escrow !== undefined && missing !== undefined && !isExpired && account?.isBurner !== true ? (
            <p className="soft small">
              Your wallet will ask {promptsInWords(account, missing, "start the job")}. You get back what they don't
              earn.
            </p>
          ) : undefined}
          {hasChanged ? (
            <Note tone="warn">
              <p>Something changed on the chain, so others would compute now. You haven't paid. Look again, and pay.</p>
            </Note>
          ) : undefined}
          {failure === undefined ? undefined : <ErrorNote error={failure} />}
          {opening.error === undefined ? undefined : <ErrorNote error={opening.error} />}
          {isLooking ? <Wait>Checking these offers once more</Wait> : undefined}
          {opening.isRunning ? <Wait>Preparing the payment. Your wallet will ask you to confirm</Wait> : undefined}
          {account !== undefined && !isOwner ? (
            <Note tone="warn">
              <p>
                <AddressName address={request.requester} /> requested this job. Connect that account to pay for it.
              </p>
            </Note>
          ) : undefined}
          {isExpired ? (
            <RunAgain jobId={jobId} label="Request it again" />
          ) : account === undefined ? (
            <Connect kind="primary" />
          ) : isBusy ? undefined : hasBegun(jobId, escrow ?? 0n) ? (
            <p className="soft">It starts by itself as soon as they've answered.</p>
          ) : (
            <Button kind="primary" isDisabled={!canPay} onPress={() => void open()}>
              Pay and start
            </Button>
          )}
        </div>
      </Card>
    </aside>
  );
}

function Names({ providers }: { readonly providers: readonly `0x${string}`[] }): ReactNode {
  const nameOf = useNames();
  return providers.map((provider) => nameOf(provider).name ?? shortHex(provider)).join(", ");
}
