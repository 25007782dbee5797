import { isQuorateError, readProgramResult } from "@quorate/core";
import type { Hex } from "viem";
import { checkArguments, pickOptions } from "../internal/check-arguments.ts";
import { encodeFiles, toPackage } from "../internal/encode-files.ts";
import { toPreviousVersion } from "../legacy/previous-version.ts";
import { uniqueAddresses } from "../requester/offers/gather-offers.ts";
import { resolveVia } from "../requester/payment/resolve-via.ts";
import { readPaymentStatus } from "../requester/payment/unpaid.ts";
import { assertNotCanceled } from "../requester/storage/update-record.ts";
import { requireRecord } from "../requester/tracking/recover-job.ts";
import { getContext, type JobClient } from "./client.ts";
import { requireFunds } from "./engine/checks.ts";
import { claimById, claimUnfinished, requireLock } from "./engine/claim.ts";
import { drive } from "./engine/drive.ts";
import { hasIdentity, identifyJob, joinIdentities } from "./engine/identity.ts";
import { dropRequest, publishPart, readPartStatus } from "./engine/request.ts";
import { loadState, saveState, toRun } from "./engine/saved-state.ts";
import type { Session } from "./engine/session.ts";
import { type Attempt, getCurrent, getDishonest, getSpent, lowerLimits, type RunState } from "./engine/state.ts";
import { isSameLimits, withLimits } from "./fit-limits.ts";
import type { CheckedResult } from "./get-job-result.ts";
import { adoptJob, createJobSession, hasLocalResult } from "./job-session.ts";
import { checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "./option-names.ts";
import { withSeed } from "./prepare/draw.ts";
import { type Preparation, prepareRun } from "./prepare/prepare-run.ts";
import { priceRun, withGivenPrice } from "./prepare/price.ts";
import { sizeJob } from "./prepare/size-job.ts";
import type { JobDraft, SizedWork } from "./prepare/types.ts";
import { resolveRunTerms } from "./pricing/prices.ts";
import { getRuntime } from "./runtime.ts";
import { getRequestOptions } from "./second-panel.ts";
import { findRun } from "./storage/run-record.ts";
import type { RunStore } from "./storage/run-store.ts";
import type { Run, RunAttempt, RunOptions, RunOutput, RunParameters } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

type JobSession = Session<CheckedResult>;
type JobCall = RunOptions & Pick<Preparation, "opensNow">;

/** The local result of the run that was started last, so that resuming it needn't wait for a delivery. */
const lastStarted = new WeakMap<RunStore, { readonly jobId: Hex; readonly result: LocalState["result"] }>();

/**
 * Runs a program with several providers, and returns its checked result. It runs the program here, requests offers,
 * pays into escrow, follows the job, and compares the settled result with its own. If that fails or differs, a second
 * panel runs it, within the total that `confirm` was shown. After a crash or an abort, the same call continues, and
 * pays for no job twice.
 *
 * @throws Before any payment: `PREVIEW_FAILED`, `RESULT_EMPTY`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `FUNDS_MISSING`,
 *   `DRAW_REFUSED`, `TOO_FEW_OFFERS`, `RUN_DECLINED`. Without a result: `JOB_FAILED`, `JOB_INCONCLUSIVE`,
 *   `JOB_REPORTED`, `RESULT_WRONG`. After any RetryableError, call again.
 */
export async function runJob(
  client: JobClient,
  parameters: RunParameters,
  options: RunOptions = {},
): Promise<RunOutput> {
  checkJobArguments("runJob", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);
  return runDraft(client, pickOptions(parameters, RUN_PARAMETERS), options);
}

/** {@link runJob} for a connection. */
export async function runDraft(client: JobClient, given: JobDraft, options: RunOptions): Promise<RunOutput> {
  const call = { ...options, opensNow: true };
  const draft = await withSeed(client, given, call);

  const jobId = await draft.hooks?.findEarlierJob?.(toPackage(draft.package));
  if (jobId === undefined) return withJob(client, draft, call, (session) => finishJob(session, options));

  const run = toRun(adoptJob(await requireRecord(getContext(client), jobId)));
  options.onEvent?.({ type: "resumed", jobId, run });
  return resumeRun(client, jobId, { ...options, verify: draft.localRun !== false });
}

/** The first half of {@link runJob}: it publishes the request, and pays nothing. {@link resumeRun} does the rest. */
export async function startRun(client: JobClient, parameters: RunParameters, options: RunOptions = {}): Promise<Run> {
  checkJobArguments("startRun", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);
  return startDraft(client, pickOptions(parameters, RUN_PARAMETERS), { ...options, opensNow: false });
}

/** {@link startRun} for a connection or a series. A run that is resumed at once passes the checks of `runJob`. */
export async function startDraft(client: JobClient, draft: JobDraft, call: JobCall): Promise<Run> {
  return withJob(client, await withSeed(client, draft, call), call, async (session, result) => {
    if (!isNew(session)) return toRun(session.state);

    if (call.opensNow) await requireFunds(session, session.options, undefined);
    const jobId = await publishPart(session, 0, session.options, "first");
    lastStarted.set(client.runStore, { jobId, result });
    return toRun(session.state);
  });
}

/**
 * Continues the run of any job in the key store, from any stage. A job that was requested without a run gets no second
 * panel, because no total was agreed.
 *
 * @throws RetryableError `RUN_LOCKED` while another call has the run; what {@link runJob} throws.
 */
export async function resumeRun(client: JobClient, jobId: Hex, options: RunOptions = {}): Promise<RunOutput> {
  checkArguments("resumeRun", { options: [options, RUN_OPTIONS] });

  options.signal?.throwIfAborted();
  const adopted = adoptJob(await requireRecord(getContext(client), jobId));
  const { key } = (await findRun(client.runStore, jobId)) ?? adopted;

  const unlock = await requireLock(client, key);
  try {
    const state = (await loadState(client.runStore, key)) ?? adopted;
    const started = lastStarted.get(client.runStore);
    const isStartedHere = started !== undefined && started.jobId === state.parts[0]?.[0]?.jobId;
    const local = isStartedHere ? { result: started.result } : {};

    const output = await finishJob(await resumeSession(client, state, local, options), options);
    if (isStartedHere) lastStarted.delete(client.runStore);
    return output;
  } finally {
    await unlock();
  }
}

/** Whether nothing was paid for a job, and nothing that was sent can still pay for it. */
export async function isUnpaid(
  client: JobClient,
  { jobId, end }: RunAttempt,
  signal: AbortSignal | undefined,
  marginS = 0,
): Promise<boolean> {
  if (end !== undefined) return false;
  return (await readPaymentStatus(getContext(client), jobId, { signal, marginS })).isUnpaid;
}

/** Finds or prepares a draft's run, and holds its lock while `use` runs with it. */
async function withJob<T>(
  client: JobClient,
  draft: JobDraft,
  { opensNow, ...call }: JobCall,
  use: (session: JobSession, result?: LocalState["result"]) => Promise<T>,
): Promise<T> {
  const runtime = getRuntime(client);
  const { context } = runtime;
  const calledAt = context.clock.now();
  const { id, label, autoLimits = {} } = draft;
  const { signal } = call;
  signal?.throwIfAborted();

  const asked = withGivenPrice(draft);
  const { options } = resolveRunTerms(asked);
  const given = await context.makePackage({ ...draft.package, files: encodeFiles(draft.package.files) });
  const pkg = given.package;

  // Two local runs may choose different limits, and mustn't lead to two payments.
  const unsized = withLimits(pkg, autoLimits);
  const own = identifyJob(client, unsized, options, draft);
  const previous = await toPreviousVersion(unsized);
  const identity = joinIdentities(own, previous && identifyJob(client, previous, options, draft));
  const { key, saved, unlock } = await (id === undefined
    ? claimUnfinished(client, identity, asked)
    : claimById(client, identity, { ...asked, id }, signal));

  try {
    const status = saved?.parts[0]?.length === 1 ? await readPartStatus(runtime, saved, 0, signal) : undefined;
    if (saved !== undefined && !status?.isUnpaid) {
      await applyLaterCall(client, saved, draft, call);
      const local = { package: pkg, result: typeof draft.localRun === "object" ? draft.localRun : undefined };
      const verify = call.verify ?? ((await needsLocalRun(client, saved, draft)) || undefined);
      return await use(await resumeSession(client, saved, local, { ...call, verify }, hasIdentity(saved, own)));
    }

    // A cancellation also ends the calls that were waiting for the same run.
    const isCanceledSince = (status?.record.canceledAt ?? 0) > calledAt && saved?.finishedAt !== undefined;
    if (status !== undefined && isCanceledSince) assertNotCanceled(status.record);

    const size = (): Promise<SizedWork> => sizeJob(client, pkg, draft, call);
    const plan = await prepareRun(client, draft, { pkg, size, opensNow, call });
    const isRaised = !isSameLimits(plan.pkg.manifest.limits, pkg.manifest.limits);
    const prepared = isRaised ? await context.makePackage(plan.pkg) : given;

    if (saved !== undefined && status !== undefined) await dropRequest(runtime, saved, 0, status, signal);

    const terms = resolveRunTerms({ ...draft, options: plan.options });
    const state: RunState = {
      version: 2,
      key,
      fingerprint: identity.fingerprints[0],
      createdAt: context.clock.now(),
      secondPanel: terms.secondPanel,
      maxTotal: terms.maxTotal,
      via: draft.via ?? (await resolveVia(context)),
      public: draft.public === true,
      preferred: draft.preferred ?? [],
      excluded: draft.excluded,
      snapshot: draft.snapshot,
      candidates: [],
      parts: [[]],
      replaced: saved?.replaced,
    };
    const local = { package: prepared.package, result: plan.result };
    return await use(
      createJobSession(client, { state, options: terms.options, label, local, prepared }, call),
      plan.result,
    );
  } finally {
    await unlock();
  }
}

/** Whether this call asks for a local run that the call which paid went without. */
async function needsLocalRun(client: JobClient, saved: RunState, { localRun }: JobDraft): Promise<boolean> {
  if (localRun === false || saved.finishedAt !== undefined) return false;

  const { localVote } = await requireRecord(getContext(client), (saved.parts.flat()[0] as Attempt).jobId);
  return localVote === undefined;
}

/** A later call can lower a paid run's limits and exclude more providers. */
async function applyLaterCall(client: JobClient, saved: RunState, draft: JobDraft, call: RunOptions): Promise<void> {
  lowerLimits(saved, resolveRunTerms(await priceRun(client, draft, { pkg: draft.package, jobs: 1, saved }, call)));
  if (draft.excluded) saved.excluded = uniqueAddresses([...(saved.excluded ?? []), ...draft.excluded]);
  await saveState(client.runStore, saved);

  call.onEvent?.({ type: "resumed", jobId: (getCurrent(saved, 0) as Attempt).jobId, run: toRun(saved) });
}

function isNew({ state }: JobSession): boolean {
  return getCurrent(state, 0) === undefined;
}

/** Sets up the engine for a saved run, on the terms, the versions and the limits that it began with. */
async function resumeSession(
  client: JobClient,
  state: RunState,
  given: LocalState,
  call: RunOptions,
  isSameProgram = true,
): Promise<JobSession> {
  const first = state.parts[0]?.[0] as Attempt;
  const {
    request,
    requirements,
    label,
    localVote,
    welcomeNewcomers = false,
  } = await requireRecord(getContext(client), first.jobId);
  const job = { state, options: { ...getRequestOptions(request), welcomeNewcomers }, label };

  const { engine, limits } = requirements;
  const pkg = given.package;
  const isSameVersion = isSameProgram && pkg?.manifest.engine.version === engine.version;
  if (pkg === undefined || (isSameVersion && isSameLimits(pkg.manifest.limits, limits)))
    return createJobSession(client, { ...job, local: given }, call);

  // A result from another version, or with other limits, proves nothing about this job.
  const local = isSameVersion ? { package: withLimits(pkg, limits) } : {};
  const verify = call.verify ?? (hasLocalResult(given) && localVote === undefined);
  return createJobSession(client, { ...job, local }, { ...call, verify });
}

/** Takes a job's run to its end. */
async function finishJob(session: JobSession, { onResult }: RunOptions): Promise<RunOutput> {
  const { state, context } = session;
  const finish = (): Promise<void> => {
    state.finishedAt ??= context.clock.now();
    return session.save();
  };

  if (!isNew(session)) await rewind(session);
  await drive(session);

  const problem = session.problems.get(0);
  if (problem?.isFinal || isQuorateError(problem?.error, "JOB_CANCELED")) await finish();
  if (problem !== undefined) throw problem.error;

  const output = toOutput(state, session.collected.get(0)?.result as CheckedResult);
  await onResult?.(output);
  await finish();
  return { ...output, run: toRun(state) };
}

/** Goes back to the last step of a saved run that still holds. */
async function rewind(session: JobSession): Promise<void> {
  const { state, context, work, call } = session;

  // Offers for a second panel that was never paid for may have lapsed, so it's planned again.
  if (getCurrent(state, 0)?.panel === "second") {
    const status = await readPartStatus(session, state, 0, call.signal);
    if (status?.isUnpaid) await dropRequest(session, state, 0, status, call.signal);
  }

  // A reorg may have undone the payment of a job that hasn't ended.
  const attempt = getCurrent(state, 0) as Attempt;
  attempt.isOpened = attempt.end !== undefined;

  // An earlier call may have saved how the job ended without comparing it with anything.
  const record = await requireRecord(context, attempt.jobId);
  const canCompare = call.verify === true || hasLocalResult(await work.getLocal(0, record));
  if (canCompare && record.localVote === undefined) attempt.end = undefined;
}

function toOutput(state: RunState, result: CheckedResult): RunOutput {
  const { bytes, resultHash, from, confirmed = true, verified, recomputed } = result;
  return {
    jobId: (getCurrent(state, 0) as Attempt).jobId,
    bytes,
    text: new TextDecoder().decode(readProgramResult(bytes).output),
    resultHash,
    from,
    confirmed,
    verified,
    recomputed,
    cost: getSpent(state),
    dishonest: getDishonest(state),
    run: toRun(state),
  };
}
