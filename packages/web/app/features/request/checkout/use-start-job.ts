import { FatalError } from "@quorate/core";
import type { RunAttempt } from "@quorate/sdk/jobs";
import { navigate } from "wouter/use-hash-location";
import { chooseFor, useJobClient, useSession } from "../../../connection/index.ts";
import { routes } from "../../../routes.ts";
import { getJobName, MAX_NAME_LENGTH, type Parts } from "../draft.ts";
import { hasMatchingSeed } from "../fixed-list.ts";
import { agreedEscrows, forgetUnsent } from "../job/begun.ts";
import type { Quote } from "../terms/quote.ts";
import { deleteDraft, saveJobForm } from "../use-draft.ts";
import type { Order } from "./order.ts";

type StartJob = (parts: Parts, quote: Quote, isReviewing: boolean) => Promise<void>;

/** Publishes the request and opens the job's page. That page pays by itself, unless the user reviews the offers. */
export function useStartJob({ stored, ready, live, tried }: Order): StartJob {
  const { draft } = stored;
  const { account, jobs } = useSession();
  const client = useJobClient({ hasRandomKeys: !draft.derivedKeys });
  return async (parts, { options, secondPanel, maxCost, maxTotal }, isReviewing) => {
    if (draft.source === "ready" && !(ready && hasMatchingSeed(ready.program, draft.later, parts))) {
      throw new FatalError("FORM_INCOMPLETE", "Lock the list first. The random number comes after that.");
    }
    const label = getJobName(stored).slice(0, MAX_NAME_LENGTH) || undefined;
    const startedAt = Date.now();
    try {
      if (draft.later !== undefined && account !== undefined) {
        await (await import("../check-seed.ts")).checkSeed(jobs, parts, account.address);
      }
      const { startRun } = await import("../workflow.ts");
      const { attempts } = await startRun(client, {
        package: parts,
        options,
        secondPanel,
        maxTotal,
        localRun: live.getResult(parts) ?? tried === "ran",
        label,
        // Each press is a new run. Nothing is paid before the form is gone, so an interrupted one costs nothing.
        id: crypto.randomUUID(),
      });
      const { jobId } = attempts[0] as RunAttempt;
      if (draft.companies !== undefined) await chooseFor(jobId, draft.companies);
      await saveJobForm(jobId, stored);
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
