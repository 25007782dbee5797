import { FatalError } from "@quorate/core";
import { getMaxJobCost, type RunAttempt, type RunParameters, resolveRunTerms } from "@quorate/sdk/jobs";
import { type ReactNode, useState } from "react";
import { navigate } from "wouter/use-hash-location";
import { chooseFor, useJobClient, useSecret, useSession, useTrust } from "../../connection/index.ts";
import { formatAmount } from "../../lib/format.ts";
import { routes } from "../../routes.ts";
import { Connect } from "../../shell/connect.tsx";
import { Button, ErrorNote, Wait } from "../../ui/index.ts";
import { useCompanies } from "./companies/use-companies.ts";
import { LONGEST_NAME, nameOfJob, type Parts } from "./draft.ts";
import { hasOwnNumber } from "./fixed-list.ts";
import { agreedEscrows, forgetUnsent } from "./job/begun.ts";
import styles from "./request.module.css";
import type { readTerms, TermsContext } from "./terms.ts";
import { deleteDraft, keepForm, type StoredDraft } from "./use-draft.ts";
import type { Ready } from "./use-ready.ts";

/** Starts a run: the SDK makes its keys and publishes its request. The job page pays. */
export function PublishButton({
  stored,
  parts,
  ready,
  context,
  wishes,
  localRun,
}: {
  readonly stored: StoredDraft;
  readonly parts: Parts;
  /** The program, if it's a ready one. */
  readonly ready: Ready | undefined;
  readonly context: TermsContext;
  readonly wishes: NonNullable<ReturnType<typeof readTerms>["wishes"]>;
  readonly localRun: RunParameters["localRun"];
}): ReactNode {
  const { draft } = stored;
  const { account, jobs } = useSession();
  const { policy } = useTrust();
  const client = useJobClient({ hasRandomKeys: !draft.derivedKeys });
  const secret = useSecret();
  const [step, setStep] = useState<string>();
  const [failure, setFailure] = useState<unknown>();
  const isContract = account?.isContract === true;
  const needsSecret = draft.derivedKeys && !isContract && secret === undefined;
  const { seats = 0 } = wishes;
  const chosen = (draft.companies ?? policy.allow).length;
  const { panel } = useCompanies(context.supply, wishes, draft.companies);
  // Whoever has chosen has said yes to the price: what follows needs no further press.
  const isChosen = chosen >= seats;
  const most = panel?.cost?.escrow ?? getMaxJobCost(wishes);
  const { secondPanel, maxTotal } = resolveRunTerms({ options: wishes, secondPanel: draft.secondPanel });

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
    const label = nameOfJob(stored).slice(0, LONGEST_NAME) || undefined;
    const startedAt = Date.now();
    setStep(
      localRun === true
        ? "Running your program here once more, then waiting for your wallet to sign the request"
        : "Encrypting and sending your program and data, then waiting for your wallet to sign the request",
    );
    try {
      if (draft.later !== undefined && account !== undefined) {
        await (await import("./hold-number.ts")).checkSeed(jobs, parts, account.address);
      }
      const { startRun } = await import("./workflow.ts");
      const { attempts } = await startRun(client, {
        package: parts,
        options: wishes,
        secondPanel,
        maxTotal,
        localRun,
        label,
        via: isContract ? "chain" : "relays",
        // Each press is a new run. Nothing is paid before the form is gone, so an interrupted one costs nothing.
        id: crypto.randomUUID(),
      });
      const { jobId } = attempts[0] as RunAttempt;
      if (draft.companies !== undefined) await chooseFor(jobId, draft.companies);
      await keepForm(jobId, stored);
      await stored.flush();
      await deleteDraft();
      if (isChosen) agreedEscrows.set(jobId, most);
      navigate(routes.job(jobId).slice(1));
    } catch (thrown) {
      setFailure(thrown);
      await forgetUnsent(label, startedAt);
    } finally {
      setStep(undefined);
    }
  };

  const isReady =
    account !== undefined && !account.isOnWrongNetwork && account.isContract !== undefined && jobs.wallet !== undefined;
  return (
    <div className="stack">
      {failure === undefined ? undefined : <ErrorNote error={failure} />}
      {step === undefined ? undefined : <Wait>{step}</Wait>}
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
            {isChosen
              ? `Pay up to ${formatAmount(secondPanel ? maxTotal : most, context)} and start`
              : "Ask for offers"}
          </Button>
        )}
      </div>
    </div>
  );
}
