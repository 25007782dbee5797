import { FatalError } from "@quorate/core";
import type { JobRecord } from "@quorate/sdk";
import { getMaxJobCost } from "@quorate/sdk/jobs";
import { type ReactNode, useState } from "react";
import { navigate } from "wouter/use-hash-location";
import { chooseFor, useRequester, useSecret, useSession, useTrust } from "../../connection/index.ts";
import { jobStore } from "../../data/stores.ts";
import { explain } from "../../lib/explain.ts";
import { formatAmount } from "../../lib/format.ts";
import { routes } from "../../routes.ts";
import { Connect } from "../../shell/Connect.tsx";
import { Button, ErrorNote, Wait } from "../../ui/index.ts";
import { useCompanies } from "./companies/useCompanies.ts";
import { nameOfJob } from "./draft.ts";
import { hasOwnNumber } from "./fixedList.ts";
import { begin } from "./job/begun.ts";
import { findByNonce, freshNonce, type Parts, publish } from "./publish.ts";
import styles from "./request.module.css";
import type { readTerms, TermsContext } from "./terms.ts";
import { deleteDraft, keepForm, type StoredDraft } from "./useDraft.ts";
import type { Ready } from "./useReady.ts";

/** A publication that ended between the keys and the relays. */
export type Stopped = { readonly error: unknown; readonly record: JobRecord };

const stepWords = {
  packing: "Encrypting your program and data",
  publishing: "Sending them, then waiting for your wallet to sign the request",
} as const;

/** Makes the keys of a job and publishes its request. */
export function PublishButton({
  stored,
  parts,
  ready,
  context,
  wishes,
  onStopped,
}: {
  readonly stored: StoredDraft;
  readonly parts: Parts;
  /** The program, if it's a ready one. */
  readonly ready: Ready | undefined;
  readonly context: TermsContext;
  readonly wishes: NonNullable<ReturnType<typeof readTerms>["wishes"]>;
  readonly onStopped: (stopped: Stopped) => void;
}): ReactNode {
  const { draft } = stored;
  const { account, jobs } = useSession();
  const { policy } = useTrust();
  const requester = useRequester({ hasRandomKeys: !draft.derivedKeys });
  const secret = useSecret();
  const [step, setStep] = useState<keyof typeof stepWords>();
  const [failure, setFailure] = useState<unknown>();
  const isContract = account?.isContract === true;
  const needsSecret = draft.derivedKeys && !isContract && secret === undefined;
  const { seats = 0 } = wishes;
  const chosen = (draft.companies ?? policy.allow).length;
  const { panel } = useCompanies(context.supply, wishes, draft.companies);
  // Whoever has chosen has said yes to the price: what follows needs no further press.
  const isChosen = chosen >= seats;
  const most = panel?.cost?.escrow ?? getMaxJobCost(wishes);

  const send = async (): Promise<void> => {
    setFailure(undefined);
    if (draft.source === "ready" && !(ready && hasOwnNumber(ready.program, draft.later, parts))) {
      setFailure(
        new FatalError(
          "FORM_INCOMPLETE",
          "Go back and lock this list first. The number that decides comes after that.",
        ),
      );
      return;
    }
    setStep("packing");
    try {
      if (draft.later !== undefined && account !== undefined) {
        await (await import("./holdNumber.ts")).checkSeed(jobs, parts, account.address);
      }
    } catch (thrown) {
      setFailure(thrown);
      setStep(undefined);
      return;
    }
    // The nonce is known before the keys are made: whatever happens from here on, the form finds its job again.
    const nonce = freshNonce();
    try {
      stored.change({ nonce: nonce.toString() });
      await stored.flush();
      const jobId = await publish({
        requester,
        parts,
        wishes,
        nonce,
        via: isContract ? "chain" : "relays",
        label: nameOfJob(stored),
        secret: draft.derivedKeys ? secret : undefined,
        domain: { chainId: jobs.chainId, market: jobs.market },
        onStep: setStep,
      });
      if (draft.companies !== undefined) await chooseFor(jobId, draft.companies);
      if (isChosen) begin(jobId, most);
      await keepForm(jobId, stored);
      await deleteDraft();
      navigate(routes.job(jobId).slice(1));
    } catch (thrown) {
      const record = await findByNonce(nonce.toString()).catch(() => undefined);
      if (record === undefined || explain(thrown).isRejection) {
        // Nobody has heard of it: the form is as it was.
        if (record !== undefined) await jobStore.delete(record.jobId);
        stored.change({ nonce: undefined });
        setFailure(thrown);
      } else onStopped({ error: thrown, record });
    } finally {
      setStep(undefined);
    }
  };

  const isReady =
    account !== undefined && !account.isOnWrongNetwork && account.isContract !== undefined && jobs.wallet !== undefined;
  return (
    <div className="stack">
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      {step === undefined ? undefined : <Wait>{stepWords[step]}</Wait>}
      {needsSecret ? <p className="soft small">Under Advanced, let your wallet sign first.</p> : undefined}
      <div className={styles.nav}>
        <span className="soft small">
          {account === undefined
            ? "To pay, you need a wallet."
            : account.isBurner
              ? ""
              : isContract
                ? "Your wallet asks you to announce the job, and later to pay."
                : "Your wallet asks you to sign the request, which is free, and then to pay."}
        </span>
        {account === undefined ? (
          <Connect kind="primary" />
        ) : (
          <Button kind="primary" isDisabled={!isReady || needsSecret || step !== undefined} onPress={() => void send()}>
            {isChosen ? `Pay up to ${formatAmount(most, context)} and start` : "Ask for offers"}
          </Button>
        )}
      </div>
    </div>
  );
}
