import type { Package } from "@quorate/core";
import type { JobClient } from "./client.ts";
import { saveState, toRun } from "./engine/saved-state.ts";
import { type Attempt, getCurrent, getFirstJob, lowerLimits, type RunState } from "./engine/state.ts";
import { isSameLimits, withLimits } from "./fit-limits.ts";
import { createJobSession, hasLocalResult, type JobSession } from "./job-session.ts";
import type { JobCall } from "./prepare/types.ts";
import { resolveRunTerms } from "./pricing/prices.ts";
import { getRequestOptions } from "./second-panel.ts";
import { uniqueAddresses } from "./steps/offers/gather-offers.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import type { RunOptions } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

/**
 * Sets up the engine for a paid run that a repeated call has found.
 *
 * @param pkg - The run's own package, if the call has it. Otherwise it's fetched from the relays when it's needed.
 */
export async function repeatSession(
  client: JobClient,
  saved: RunState,
  { draft, pkg }: { readonly draft: JobCall; readonly pkg: Package | undefined },
  call: RunOptions,
): Promise<JobSession> {
  await applyLaterCall(client, saved, draft, call);

  const local = pkg && toLocalState(draft, pkg);
  const verify = call.verify ?? ((await needsLocalRun(client, saved, draft)) || undefined);
  return await resumeSession(client, saved, local ?? {}, { ...call, verify });
}

/** Sets up the engine for a saved run, on the terms, the versions and the limits that it began with. */
export async function resumeSession(
  client: JobClient,
  state: RunState,
  given: LocalState,
  call: RunOptions,
): Promise<JobSession> {
  const {
    request,
    requirements,
    label,
    localVote,
    welcomeNewcomers = false,
  } = await requireRecord(client, getFirstJob(state));
  const job = { state, options: { ...getRequestOptions(request), welcomeNewcomers }, label };

  const { engine, limits } = requirements;
  const pkg = given.package;
  const isSameVersion = pkg?.manifest.engine.version === engine.version;
  if (pkg === undefined || (isSameVersion && isSameLimits(pkg.manifest.limits, limits)))
    return createJobSession(client, { ...job, local: given }, call);

  // A result from another version, or with other limits, proves nothing about this job.
  const local = isSameVersion ? { package: withLimits(pkg, limits) } : {};
  const verify = call.verify ?? (hasLocalResult(given) && localVote === undefined);
  return createJobSession(client, { ...job, local }, { ...call, verify });
}

function toLocalState({ localRun }: JobCall, pkg: Package): LocalState {
  return { package: pkg, result: typeof localRun === "object" ? localRun : undefined };
}

/** Whether this call asks for a local run that the call which paid went without. */
async function needsLocalRun(client: JobClient, saved: RunState, { localRun }: JobCall): Promise<boolean> {
  if (localRun === false || saved.finishedAt !== undefined) return false;

  const { localVote } = await requireRecord(client, getFirstJob(saved));
  return localVote === undefined;
}

/** A later call can lower a paid run's limits and exclude more providers. */
async function applyLaterCall(client: JobClient, saved: RunState, draft: JobCall, call: RunOptions): Promise<void> {
  const { request } = await requireRecord(client, getFirstJob(saved));
  const { priceCeiling = request.priceCeiling, carrierFee = request.carrierFee } = draft.options;
  lowerLimits(saved, resolveRunTerms({ ...draft, options: { ...draft.options, priceCeiling, carrierFee } }));

  if (draft.excluded) saved.excluded = uniqueAddresses([...(saved.excluded ?? []), ...draft.excluded]);
  await saveState(client.runStore, saved);

  call.onEvent?.({ type: "resumed", jobId: (getCurrent(saved, 0) as Attempt).jobId, run: toRun(saved) });
}
