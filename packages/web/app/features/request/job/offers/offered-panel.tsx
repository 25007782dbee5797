import { isQuorateError } from "@quorate/core";
import type { JobRecord } from "@quorate/sdk";
import { getSelectionCost } from "@quorate/sdk/jobs";
import type { ReactNode } from "react";
import {
  AddressName,
  Amount,
  promptsInWords,
  useBalances,
  useNames,
  useSession,
} from "../../../../connection/index.ts";
import { count, shortHex } from "../../../../lib/format.ts";
import { Connect } from "../../../../shell/connect.tsx";
import { Button, Card, ErrorNote, Note, Sums, Wait } from "../../../../ui/index.ts";
import styles from "../job.module.css";
import { RunAgain } from "../run-again.tsx";
import type { PageRun } from "../use-run.ts";
import type { OffersState } from "./offers.ts";

/** Who would compute, what it costs, and the button that pays. */
export function OfferedPanel({
  record,
  state,
  page,
  isExpired,
}: {
  readonly record: JobRecord;
  readonly state: OffersState;
  readonly page: PageRun;
  readonly isExpired: boolean;
}): ReactNode {
  const { request, jobId } = record;
  const { account } = useSession();
  const { run, trust, consent, error, event } = page;
  const { balances } = useBalances(request.requester, request.token);
  const { selection } = state;
  const escrow = selection.complete
    ? getSelectionCost(request, { ...selection, offers: selection.chosen.map(({ offer }) => offer) }).escrow
    : undefined;
  const free = balances?.jobs.free;
  const missing = escrow === undefined || free === undefined ? undefined : escrow > free ? escrow - free : 0n;
  const isOwner = account?.address.toLowerCase() === request.requester.toLowerCase();
  const allAnswered = trust.policy.allow.length <= state.rows.filter(({ judgement }) => judgement.onAllowList).length;
  const providers = selection.chosen.map(({ offer }) => offer.provider);
  const isWaiting = !isExpired && !allAnswered && trust.policy.allow.length >= request.seats;
  const seated = selection.chosen.filter(({ role }) => role === "seat").length;
  return (
    <aside className={styles.side} aria-label="Chosen providers">
      <Card title={`${seated} of ${count(request.seats, "provider", "providers")}`}>
        <div className="stack">
          {selection.chosen.length === 0 ? (
            <p className="soft">
              {isWaiting
                ? `Waiting for the ${trust.policy.allow.length} you chose.`
                : `Choose ${request.seats} providers to continue.`}{" "}
              You haven't paid.
            </p>
          ) : (
            <p>
              <strong>{count(selection.chosen.length, "provider", "providers")} will see your data:</strong>{" "}
              <Names providers={providers} />.
            </p>
          )}
          {selection.chosen.length === 0 ? undefined : (
            <p className="soft small">
              {run?.secondPanel
                ? "If they give no result, a second round goes to other providers that you trust with this job. Nobody else sees your data."
                : "Nobody else sees your data."}
            </p>
          )}
          {selection.complete || isExpired || selection.chosen.length === 0 ? undefined : (
            <p className="soft">
              {isWaiting ? "Waiting for" : "Choose"} {count(request.seats - seated, "more provider", "more providers")}.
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
                ...(run?.secondPanel
                  ? [
                      [
                        "With a second round, at most",
                        <Amount key="total" value={run.maxTotal} token={request.token} />,
                      ] as const,
                    ]
                  : []),
              ]}
            />
          )}
          {escrow !== undefined && missing !== undefined && !isExpired && account?.isBurner !== true ? (
            <p className="soft small">
              Your wallet will ask {promptsInWords(account, missing, "start the job")}. You get back what they don't
              earn.
            </p>
          ) : undefined}
          {isQuorateError(error, "RUN_DECLINED") ? (
            <Note tone="warn">
              <p>The offers have changed since you saw the price. You haven't paid. Look again, and pay.</p>
            </Note>
          ) : error === undefined || (isQuorateError(error, "TOO_FEW_OFFERS") && !selection.complete) ? undefined : (
            <ErrorNote error={error} />
          )}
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
          ) : consent !== undefined ? (
            <Wait>
              {event?.type === "selected"
                ? "Preparing the payment. Your wallet will ask you to confirm"
                : consent.pay?.providers === undefined
                  ? "It starts by itself as soon as they've answered"
                  : "Checking these offers once more"}
            </Wait>
          ) : (
            <Button
              kind="primary"
              isDisabled={escrow === undefined || !page.canSend}
              onPress={() => page.resume({ pay: { escrow: escrow ?? 0n, providers } })}
            >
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
