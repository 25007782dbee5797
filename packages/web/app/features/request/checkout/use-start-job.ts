import { FatalError } from "@quorate/core";
import type { RunAttempt } from "@quorate/sdk/jobs";
import { navigate } from "wouter/use-hash-location";
import { chooseFor, useJobClient, useSession } from "../../../connection/index.ts";
import { routes } from "../../../routes.ts";
import { LONGEST_NAME, nameOfJob, type Parts } from "../draft.ts";
import { hasOwnNumber } from "../fixed-list.ts";
import { agreedEscrows, forgetUnsent } from "../job/begun.ts";
import type { Quote } from "../terms/quote.ts";
import { deleteDraft, keepForm } from "../use-draft.ts";
import type { Order } from "./next-step.tsx";

type StartJob = (parts: Parts, quote: Quote, isReviewing: boolean) => Promise<void>;

/** Publishes the request and opens the job's page. That page pays by itself, unless the user reviews the offers. */
export function useStartJob({ stored, ready, live, tried }: Order): StartJob {
  const { draft } = stored;
  const { account, jobs } = useSession();
  const client = useJobClient({ hasRandomKeys: !draft.derivedKeys });
  return async (parts, { options, secondPanel, maxCost, maxTotal }, isReviewing) => {
    if (draft.source === "ready" && !(ready && hasOwnNumber(ready.program, draft.later, parts))) {
      throw new FatalError("FORM_INCOMPLETE", "Lock the list first. The number that decides comes after that.");
    }
    const label = nameOfJob(stored).slice(0, LONGEST_NAME) || undefined;
    const startedAt = Date.now();
    try {
      if (draft.later !== undefined && account !== undefined) {
        await (await import("../hold-number.ts")).checkSeed(jobs, parts, account.address);
      }
      const { startRun } = await import("../workflow.ts");
      const { attempts } = await startRun(client, {
        package: parts,
        options,
        secondPanel,
        maxTotal,
        localRun: live.getResult(parts) ?? tried === "ran",
        label,
        via: account?.isContract ? "chain" : "relays",
        // Each press is a new run. Nothing is paid before the form is gone, so an interrupted one costs nothing.
        id: crypto.randomUUID(),
      });
      const { jobId } = attempts[0] as RunAttempt;
      if (draft.companies !== undefined) await chooseFor(jobId, draft.companies);
      await keepForm(jobId, stored);
      await stored.flush();
      await deleteDraft();
      if (!isReviewing) agreedEscrows.set(jobId, maxCost);
      navigate(routes.job(jobId).slice(1));
    } catch (error) {
      await forgetUnsent(label, startedAt);
      throw error;
    }
  };
}
