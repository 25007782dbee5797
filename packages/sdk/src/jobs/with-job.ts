// Takes a job from its call to a session of the engine: on its paid run if it has one, and otherwise on a new one.
import { FatalError, isQuorateError, type Package, RetryableError } from "@quorate/core";
import type { Hex } from "viem";
import { toPackage } from "../common/encode-files.ts";
import type { PreparedPackage } from "../programs/make-package.ts";
import type { JobClient } from "./client.ts";
import { type Claim, claimJobRun, claimNewRun, type FoundRun, idReused, requireLock } from "./engine/claim.ts";
import { isSavedId } from "./engine/identity.ts";
import { dropRequest, readPartStatus } from "./engine/request.ts";
import { loadState, saveState } from "./engine/saved-state.ts";
import { getFirstJob, type RunState } from "./engine/state.ts";
import { isUnhashed, toHashed } from "./find/call-hash.ts";
import { identifyDraft } from "./find/find-job.ts";
import { savedIdUnknown, stopForUnhashedRuns } from "./find/unhashed-runs.ts";
import { isSameLimits } from "./fit-limits.ts";
import { getNewerInterpreter } from "./interpreter.ts";
import { adoptJob, createJobSession, type JobSession } from "./job-session.ts";
import { withLockedSeed, withSeed } from "./prepare/draw.ts";
import { type Preparation, prepareRun } from "./prepare/prepare-run.ts";
import { sizeJob } from "./prepare/size-job.ts";
import type { JobCall, JobDraft, PackagedDraft, SizedWork } from "./prepare/types.ts";
import { resolveRunTerms } from "./pricing/prices.ts";
import { repeatSession } from "./resume-session.ts";
import { resolveVia } from "./steps/payment/resolve-via.ts";
import { assertNotCanceled } from "./steps/storage/update-record.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import { indexCall, isRunWithoutId, markKnown, markOpen } from "./storage/run-index.ts";
import { findRun } from "./storage/run-record.ts";
import type { RunOptions } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

export type StartOptions = RunOptions & Pick<Preparation, "opensNow">;

/** A call, and how to load its program. Its paid run is continued even if that fails. */
type UnloadedJob = JobCall & { readonly load: () => Promise<JobDraft> };

export type Use<T> = (session: JobSession, result?: LocalState["result"]) => Promise<T>;

type PreparedDraft = PackagedDraft & { readonly prepared: PreparedPackage };

/** How far a call got without sending anything. A draw has no `draft` until its list is locked. */
type Loaded = { readonly given?: JobDraft; readonly draft?: PreparedDraft | undefined; readonly error?: unknown };

/** Finds or prepares a call's run, and holds its lock while `use` runs with it. */
export async function withJob<T>(client: JobClient, job: UnloadedJob, options: StartOptions, use: Use<T>): Promise<T> {
  const { opensNow: _, ...call } = options;
  const { signal } = call;
  signal?.throwIfAborted();

  const loaded = await tryLoad(client, job, signal);
  const known = loaded.given ?? job;
  const found = await claimJobRun(client, { ...known, package: loaded.draft?.package }, signal);

  let unlock = found?.unlock;
  try {
    await job.onLookup?.(found?.isPaid ? found : undefined);
    if (found?.isPaid) {
      const session = await continuePaid(client, found, { ...loaded, job: known }, call);
      return await use(session).catch((error: unknown) => endIfExpired(session, error));
    }

    if (loaded.given === undefined) throw loaded.error;
    await job.reservation?.requireActive();
    if (isSavedId(job.id)) throw savedIdUnknown();
    await stopForUnhashedRuns(client, "job", loaded.given, signal);

    const { draft } = loaded;
    if (draft === undefined) {
      await unlock?.();
      unlock = undefined;

      // A lagging endpoint may have missed this draw's lock, so its run is looked up again with the seed.
      const seeded = await withSeed(client, loaded.given, options);
      const again = { ...seeded, onLookup: undefined, load: async () => seeded };
      return await withJob(client, again, options, use);
    }

    const claimed =
      found === undefined ? await claimNewRun(client, draft, signal) : { key: found.run.key, saved: found.run, unlock };
    unlock = claimed.unlock;
    return await withNewRun(client, { ...claimed, draft }, options, use);
  } finally {
    await unlock?.();
  }
}

/** Holds the lock of a job's run while `use` runs with it. A job that was requested without a run gets one. */
export async function withRunOfJob<T>(client: JobClient, jobId: Hex, use: (state: RunState) => Promise<T>): Promise<T> {
  const adopted = adoptJob(await requireRecord(client, jobId));
  const { key } = (await findRun(client.runStore, jobId)) ?? adopted;

  const unlock = await requireLock(client, key);
  try {
    return await use((await loadState(client.runStore, key)) ?? adopted);
  } finally {
    await unlock();
  }
}

async function tryLoad(client: JobClient, job: UnloadedJob, signal: AbortSignal | undefined): Promise<Loaded> {
  try {
    const given = { ...job, ...(await job.load()) };
    const seeded = await withLockedSeed(client, given, signal);
    return { given, draft: seeded && (await prepare(client, seeded)) };
  } catch (error) {
    signal?.throwIfAborted();
    return { error };
  }
}

async function prepare(client: JobClient, draft: JobDraft): Promise<PreparedDraft> {
  const prepared = await client.makePackage({ ...draft.package, ...toPackage(draft.package) });
  return { ...draft, package: prepared.package, prepared };
}

async function continuePaid(
  client: JobClient,
  { run: saved, pkg, isChanged, isPreviousVersion }: FoundRun,
  { job, draft, error }: Loaded & { readonly job: JobCall },
  call: RunOptions,
): Promise<JobSession> {
  const run = await bindToCall(client, saved, job);

  if (draft !== undefined && !isChanged && !isPreviousVersion) {
    if (hasInterpreter(run, draft.package)) return await repeatSession(client, run, { draft, pkg }, call);

    const isOwn = saved.callHash === undefined || run.callHash === draft.callHash;
    if (!isOwn) throw interpreterChanged(run, draft);
  }

  // Data that can't be fetched right now needn't have changed.
  const isRefused = error instanceof FatalError && !error.code.startsWith("ORIGIN_");
  if (error === undefined || isRefused) job.warn?.(describeChange(run, job));

  // A result that the caller passed is from this call's package, so the run's own comes from the relays.
  const later = { ...job, localRun: job.localRun !== false };
  return await repeatSession(client, run, { draft: later, pkg: undefined }, call);
}

/** Ends a run whose result can't be had anymore. Without an `id`, the next such call pays for a new job. */
export async function endIfExpired({ state, client, save }: JobSession, error: unknown): Promise<never> {
  if (isQuorateError(error, "RESULT_EXPIRED")) {
    state.finishedAt ??= client.clock.now();
    await save();
  }
  throw error;
}

/** An unhashed run stops no call once its own has found it. Its `saved:` ID then serves only that call. */
async function bindToCall({ runStore }: JobClient, run: RunState, { id, callHash }: JobCall): Promise<RunState> {
  if (!isUnhashed(run)) return run;
  if (id === undefined) await markKnown(runStore, run.key);
  if (!isSavedId(id) || callHash === undefined) return run;

  const bound = { ...run, ...toHashed(callHash) };
  if (isRunWithoutId(run.key)) await indexCall(runStore, bound);
  await saveState(runStore, bound);
  return bound;
}

/** Prepares a run under a key that the call has locked. It replaces the unpaid request that is `saved` there. */
async function withNewRun<T>(
  client: JobClient,
  { key, saved, draft }: Omit<Claim, "unlock"> & { readonly draft: PreparedDraft },
  { opensNow, ...call }: StartOptions,
  use: Use<T>,
): Promise<T> {
  const { id, label, callHash, calledAt = 0, reservation, package: pkg } = draft;
  const { signal } = call;

  const status = saved && (await readPartStatus(client, saved, 0, signal));
  if (status?.isUnpaid === false)
    throw new RetryableError(
      "JOB_PAYMENT_PENDING",
      `A payment for job ${status.record.jobId} has just turned up. Repeat the call to finish that job.`,
    );

  // A cancellation also ends the calls that were waiting for the same run.
  const isCanceledSince = reservation !== undefined && (status?.record.canceledAt ?? 0) > calledAt;
  if (status !== undefined && isCanceledSince && saved?.finishedAt !== undefined) assertNotCanceled(status.record);

  const size = (): Promise<SizedWork> => sizeJob(client, pkg, draft, call);
  const plan = await prepareRun(client, draft, { pkg, size, opensNow, call });
  const isRaised = !isSameLimits(plan.pkg.manifest.limits, pkg.manifest.limits);
  const prepared = isRaised ? await client.makePackage(plan.pkg) : draft.prepared;

  if (saved !== undefined && status !== undefined) {
    // It may have been canceled during the preparation.
    if (status.record.canceledAt === undefined) assertNotCanceled(await requireRecord(client, status.record.jobId));
    await dropRequest(client, saved, 0, status, signal);
  }

  const terms = resolveRunTerms({ ...draft, options: plan.options });
  const state: RunState = {
    version: 2,
    key,
    fingerprint: identifyDraft(client, draft).fingerprints[0],
    ...toHashed(callHash),
    interpreter: getNewerInterpreter(pkg),
    createdAt: client.clock.now(),
    secondPanel: terms.secondPanel,
    maxTotal: terms.maxTotal,
    via: draft.via ?? (await resolveVia(client)),
    public: draft.public === true,
    preferred: draft.preferred ?? [],
    excluded: draft.excluded,
    snapshot: draft.snapshot,
    candidates: [],
    parts: [[]],
    replaced: saved?.replaced,
  };
  if (id === undefined) await indexCall(client.runStore, state);
  else if (draft.isManaged) await markOpen(client.runStore, key);

  const local = { package: prepared.package, result: plan.result };
  const job = {
    state,
    options: terms.options,
    label,
    local,
    prepared,
    reservation,
    notes: draft.getNotes?.(),
    tag: draft.tag,
    runId: draft.isManaged ? id : undefined,
  };
  return await use(createJobSession(client, job, call), plan.result);
}

/** A run that has `moved` is saved under the package that it was loaded as, and not the one that it paid for. */
function hasInterpreter({ interpreter }: RunState, { manifest }: Package): boolean {
  return interpreter === undefined || interpreter === manifest.program;
}

function interpreterChanged(saved: RunState, { id, package: { manifest } }: PackagedDraft): FatalError {
  const { interpreter } = saved;
  const jobId = getFirstJob(saved);
  if (id !== undefined) return idReused(jobId, `the interpreter ${interpreter}`);

  return new FatalError(
    "USAGE_RUNTIME",
    `Job ${jobId} began on ${interpreter}, but this call asks for ${manifest.program}. Nothing more was paid. ` +
      "Finish it first, by repeating the call that began it.",
    { details: { jobId } },
  );
}

function describeChange(saved: RunState, { id }: JobCall): string {
  return (
    `Job ${getFirstJob(saved)} was paid for when this call's program or data was read differently, as by an earlier ` +
    "release. You get that job's result, which may be one of the corrected results on the upgrade page. " +
    `To pay for a new job, ${id === undefined ? "repeat the call once this one has finished" : "use a new id"}.`
  );
}
