import { FatalError } from "@quorate/core";
import type { RunAttempt } from "@quorate/sdk/internal/jobs";
import { type ChosenProvider, chooseFor, useJobClient, useSession } from "../../../connection/index.ts";
import { saveLinkJob } from "../../../data/links.ts";
import { savePurchase, setConfirmed } from "../../../data/purchases.ts";
import { routes } from "../../../routes.ts";
import { getJobName, MAX_NAME_LENGTH, type Parts } from "../draft.ts";
import { deleteDraft, saveJobForm } from "../draft-store.ts";
import { hasMatchingSeed } from "../fixed-list.ts";
import { forgetUnsent } from "../job/forget-unsent.ts";
import { allowQuote } from "../payment/allowance.ts";
import type { Quote } from "../terms/quote.ts";
import type { Order } from "./order.ts";
import { showPurchase } from "./use-submission.ts";

type StartJob = (parts: Parts, quote: Quote, agreed: readonly ChosenProvider[], isReviewing: boolean) => Promise<void>;

/** Publishes the request, and lets this tab pay for it unless the user reviews the offers. */
export function useStartJob({ stored, ready, linked, live, tried }: Order): StartJob {
  const { draft } = stored;
  const { networkKey } = useSession();
  const client = useJobClient({ hasRandomKeys: !draft.derivedKeys });
  return async (parts, quote, agreed, isReviewing) => {
    const { options, secondPanel, maxTotal } = quote;
    if (draft.source === "ready" && !(ready && hasMatchingSeed(ready.program, draft.later, parts))) {
      throw new FatalError("FORM_INCOMPLETE", "Lock the list first. The random number comes after that.");
    }
    const { tag, ...plan } = (await linked?.confirm()) ?? {};
    const link = draft.link && { ...draft.link, ...plan };

    const label = getJobName(stored).slice(0, MAX_NAME_LENGTH) || undefined;
    const startedAt = Date.now();
    try {
      const { startTaggedRun } = await import("../workflow.ts");
      const { loadParts } = await import("../load-parts.ts");
      const parameters = {
        package: await loadParts(parts),
        options,
        secondPanel,
        maxTotal,
        localRun: live.getResult(parts) ?? tried === "ran",
        label,
        // Each press is a new run. Nothing is paid before the form is gone, so an interrupted one costs nothing.
        id: crypto.randomUUID(),
      };
      const { attempts } = await startTaggedRun(client, parameters, tag);
      const { jobId } = attempts[0] as RunAttempt;
      if (draft.companies !== undefined) await chooseFor(jobId, agreed);
      await saveJobForm(jobId, { draft: { ...draft, link }, files: stored.files });
      if (link !== undefined) await saveLinkJob(link.hash, jobId);
      await stored.flush();
      await deleteDraft();

      const allowance = allowQuote(quote, isReviewing);
      setConfirmed(jobId, !isReviewing);
      await savePurchase(networkKey, { kind: "job", id: jobId, allowance });
      showPurchase(routes.job(jobId));
    } catch (error) {
      await forgetUnsent(label, startedAt);
      throw error;
    }
  };
}
