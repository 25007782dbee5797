// The one preparation of jobs, batches and series. A call that finds its saved run skips it.

import { checkRequest, encryptedBytes, FatalError, type Package } from "@quorate/core/internal";
import { keccak256 } from "viem";
import { requireAccount } from "../../chain/sending/send-call.ts";
import { MAX_LABEL } from "../../common/schemas.ts";
import type { JobClient } from "../client.ts";
import { checkSeed } from "../draws/check-seed.ts";
import { budgetTooLow } from "../engine/checks.ts";
import { getMaxJobCost } from "../pricing/budget.ts";
import { type RunTerms, resolveRunTerms } from "../pricing/prices.ts";
import { compareWithTrusted, listTrusted, requireTakers } from "../pricing/takers.ts";
import { completeJobOptions } from "../steps/request/build-request.ts";
import { getWindowLimits } from "../steps/request/request-job.ts";
import type { RunOptions } from "../types.ts";
import { priceRun, withGivenPrice } from "./price.ts";
import type { BatchDraft, JobDraft, RunPlan, SizedWork } from "./types.ts";
import { fitWindows } from "./windows.ts";

/** What differs between the workflows. */
export type Preparation = {
  /** The draft's package, with its files encoded. */
  readonly pkg: Package;
  /** Runs the program here, if the draft asks for that. */
  readonly size: () => Promise<SizedWork>;
  /** False for a request that is opened later, when other providers may be online. */
  readonly opensNow: boolean;
  readonly call: Pick<RunOptions, "signal" | "diagnose">;
};

/**
 * Validates, sizes and prices a new run, checks its seed, and has it confirmed. It uploads and sends nothing.
 *
 * @throws FatalError `INVALID_REQUEST_…`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `PREVIEW_…`, `DRAW_REFUSED`;
 *   RetryableError `PRICE_UNKNOWN`
 */
export async function prepareRun(
  client: JobClient,
  draft: JobDraft | BatchDraft,
  { pkg, size, opensNow, call }: Preparation,
): Promise<RunPlan> {
  const price = async (work: SizedWork): Promise<RunTerms> => {
    const priced = await priceRun(client, draft, work, call);
    // A batch's jobs queue at the providers, so they keep the long windows.
    const terms = "tasks" in draft ? priced : await withWindows(client, call, priced, work.pkg);
    if (opensNow) await requireTakers(client, work.pkg, resolveRunTerms(terms).options, call);
    return terms;
  };

  if (opensNow) draft.checkTrust?.();

  // Higher limits lower no price and win no provider over, so a refusal needn't wait for the local run. A batch's jobs
  // aren't counted yet.
  const first = { pkg, jobs: 1 };
  if (draft.maxTotal !== undefined && !("tasks" in draft))
    requireBudget(await priceRun(client, draft, first, call), 1, call);
  await validate(client, draft);
  if (opensNow) await price(first);

  await draft.reservation?.requireActive();
  const sized = await size();
  const terms = await price(sized);
  requireBudget(terms, sized.jobs, call);

  // A contract has fixed its order's program, and a keeper runs it as it is.
  if (client.contract === undefined) await checkSeed(client.client, sized.pkg, requireAccount(client.client).address);

  const plan = { ...sized, options: terms.options };
  await draft.hooks?.confirmPlan?.(
    plan,
    await compareWithTrusted(client, sized.pkg, resolveRunTerms(terms).options, call),
  );
  await draft.reservation?.requireActive();
  return plan;
}

/** Fills in the windows that the caller left open. Like the settlement fee, they aren't part of a run's identity. */
async function withWindows(
  client: JobClient,
  call: Pick<RunOptions, "signal">,
  terms: RunTerms,
  pkg: Package,
): Promise<RunTerms> {
  const fitted = fitWindows({
    chainId: client.client.chainId,
    wallTimeMs: pkg.manifest.limits.wallTimeMs,
    packageBytes: encryptedBytes(pkg),
    providers: await listTrusted(client, call),
    limits: await getWindowLimits(client),
  });

  const { commitWindow = fitted.commitWindow, revealWindow = fitted.revealWindow } = terms.options;
  return { ...terms, options: { ...terms.options, commitWindow, revealWindow } };
}

/** Refuses terms that the market or the key store would. */
async function validate(client: JobClient, draft: JobDraft | BatchDraft): Promise<void> {
  const { options } = resolveRunTerms(withGivenPrice(draft));

  // A batch's jobs shorten its label.
  if (!("tasks" in draft) && (draft.label?.length ?? 0) > MAX_LABEL)
    throw new FatalError("INVALID_OPTIONS", `A label has at most ${MAX_LABEL} characters. You haven't paid.`);

  const { address: requester } = client.contract ?? requireAccount(client.client);
  const later = keccak256(requester);
  const hashes = { packageHash: later, contentHash: later, requirementsHash: later, encryptionKey: later };
  const request = { ...completeJobOptions(options), ...hashes, requester, expiry: 0, nonce: 0n };
  checkRequest(request, await getWindowLimits(client));
}

function requireBudget(terms: RunTerms, jobs: number, call: Preparation["call"]): void {
  const { maxTotal } = terms;
  const needed = getMaxJobCost(resolveRunTerms(terms).options) * BigInt(jobs);
  if (maxTotal !== undefined && maxTotal < needed) throw budgetTooLow({ needed, maxTotal, jobs }, call);
}
