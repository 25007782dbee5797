import { isQuorateError, type Package, readProgramResult } from "@quorate/core";
import type { Hex } from "viem";
import { checkArguments } from "../internal/check-arguments.ts";
import { encodeFiles } from "../internal/encode-files.ts";
import { uniqueAddresses } from "../requester/offers/gather-offers.ts";
import { resolveVia } from "../requester/payment/resolve-via.ts";
import { readPaymentStatus } from "../requester/payment/unpaid.ts";
import { assertNotCanceled } from "../requester/storage/update-record.ts";
import { requireRecord } from "../requester/tracking/recover-job.ts";
import { getContext, type JobClient } from "./client.ts";
import { budgetTooLow, requireFunds } from "./engine/checks.ts";
import { claimById, claimUnfinished, requireLock } from "./engine/claim.ts";
import { withDefaultFee } from "./engine/default-fee.ts";
import { drive } from "./engine/drive.ts";
import { hasIdentity, identifyJob, joinIdentities } from "./engine/identity.ts";
import { dropRequest, publishPart, readPartStatus } from "./engine/request.ts";
import { loadState, saveState, toRun } from "./engine/saved-state.ts";
import type { Session } from "./engine/session.ts";
import { type Attempt, getCurrent, getDishonest, getSpent, lowerLimits, type RunState } from "./engine/state.ts";
import { isSameLimits, withLimits } from "./fit-limits.ts";
import type { CheckedResult } from "./get-job-result.ts";
import { adoptJob, createJobSession, hasLocalResult } from "./job-session.ts";
import { previewWithLimits, requireOutput, requireSuccess } from "./local-run.ts";
import { checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "./option-names.ts";
import { toPreviousVersion } from "./previous-version.ts";
import { getMaxJobCost } from "./pricing/budget.ts";
import { resolveRunTerms } from "./pricing/prices.ts";
import { requireTakers } from "./pricing/takers.ts";
import { getRuntime } from "./runtime.ts";
import { getRequestOptions } from "./second-panel.ts";
import { findRun } from "./storage/run-record.ts";
import type { Run, RunAttempt, RunOptions, RunOutput, RunParameters } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

type JobSession = Session<CheckedResult>;

/**
 * Runs a program with several providers, and returns its checked result. It runs the program here, requests offers,
 * pays into escrow, follows the job, and compares the settled result with its own. If that fails or differs, a second
 * panel runs it, within the total that `confirm` was shown. After a crash or an abort, the same call continues, and
 * pays for no job twice.
 *
 * @throws Before any payment: `PREVIEW_FAILED`, `RESULT_EMPTY`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `FUNDS_MISSING`,
 *   `TOO_FEW_OFFERS`, `RUN_DECLINED`. Without a result: `JOB_FAILED`, `JOB_INCONCLUSIVE`, `JOB_REPORTED`,
 *   `RESULT_WRONG`. After any RetryableError, call again.
 */
export async function runJob(
  client: JobClient,
  parameters: RunParameters,
  options: RunOptions = {},
): Promise<RunOutput> {
  checkJobArguments("runJob", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);

  return withJob(client, parameters, options, async (session, pkg) => {
    if (isNew(session)) await requireTakers(client, pkg, session.options, options);
    return finishJob(session, options);
  });
}

/** The first half of {@link runJob}: it publishes the request, and pays nothing. {@link resumeRun} does the rest. */
export async function startRun(client: JobClient, parameters: RunParameters, options: RunOptions = {}): Promise<Run> {
  checkJobArguments("startRun", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);

  return withJob(client, parameters, options, async (session) => {
    if (isNew(session)) await publishPart(session, 0, session.options, "first");
    return toRun(session.state);
  });
}

/** Like {@link startRun} for a new run that is resumed at once, and so has to pass the checks of {@link runJob}. */
export async function startCheckedRun(client: JobClient, parameters: RunParameters, options: RunOptions): Promise<Hex> {
  checkJobArguments("runSeries", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);

  return withJob(client, parameters, options, async (session, pkg) => {
    await requireTakers(client, pkg, session.options, options);
    await requireFunds(session, session.options, undefined);
    return publishPart(session, 0, session.options, "first");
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
    return await finishJob(await resumeSession(client, state, {}, options), options);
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

/** Finds or starts the run of some parameters, and holds its lock while `use` runs with it and its package. */
async function withJob<T>(
  client: JobClient,
  parameters: RunParameters,
  call: RunOptions,
  use: (session: JobSession, pkg: Package) => Promise<T>,
): Promise<T> {
  const runtime = getRuntime(client);
  const calledAt = runtime.context.clock.now();
  const { id, label, localRun = true, autoLimits = {} } = parameters;
  const { signal, onEvent } = call;
  signal?.throwIfAborted();

  const { options, secondPanel, maxTotal } = resolveRunTerms(parameters);
  const needed = getMaxJobCost(options);
  if (maxTotal < needed) throw budgetTooLow({ needed, maxTotal, jobs: 1 }, call);

  const files = encodeFiles(parameters.package.files);
  let prepared = await runtime.context.makePackage({ ...parameters.package, files });
  const local: LocalState = { package: prepared.package, result: typeof localRun === "object" ? localRun : undefined };

  // Two local runs may choose different limits, and mustn't lead to two payments.
  const unsized = withLimits(prepared.package, autoLimits);
  const own = identifyJob(client, unsized, options, parameters);
  const previous = await toPreviousVersion(unsized);
  const identity = joinIdentities(own, previous && identifyJob(client, previous, options, parameters));
  const { key, saved, unlock } = await (id === undefined
    ? claimUnfinished(client, identity, parameters)
    : claimById(client, identity, id, signal));

  try {
    const status = saved?.parts[0]?.length === 1 ? await readPartStatus(runtime, saved, 0, signal) : undefined;
    if (saved !== undefined && !status?.isUnpaid) {
      lowerLimits(saved, resolveRunTerms(await withDefaultFee(client, parameters, saved)));
      if (parameters.excluded) saved.excluded = uniqueAddresses([...(saved.excluded ?? []), ...parameters.excluded]);
      await saveState(client.runStore, saved);
      onEvent?.({ type: "resumed", jobId: (getCurrent(saved, 0) as Attempt).jobId, run: toRun(saved) });
      return await use(await resumeSession(client, saved, local, call, hasIdentity(saved, own)), prepared.package);
    }

    // A cancellation also ends the calls that were waiting for the same run.
    const isCanceledSince = (status?.record.canceledAt ?? 0) > calledAt && saved?.finishedAt !== undefined;
    if (status !== undefined && isCanceledSince) assertNotCanceled(status.record);

    if (localRun === true) {
      onEvent?.({ type: "localRun", purpose: "preview" });
      const { pkg, result } = await previewWithLimits(client, prepared.package, autoLimits, signal);
      const isRaised = !isSameLimits(pkg.manifest.limits, prepared.requirements.limits);
      if (isRaised) prepared = await runtime.context.makePackage(pkg);

      local.package = prepared.package;
      local.result = result;
    }
    if (local.result !== undefined) {
      requireSuccess(local.result);
      requireOutput(local.result);
    }

    if (saved !== undefined && status !== undefined) await dropRequest(runtime, saved, 0, status, signal);

    // The fee follows gas, so it's no part of the run's identity.
    const terms = resolveRunTerms(await withDefaultFee(client, parameters));
    const state: RunState = {
      version: 2,
      key,
      fingerprint: identity.fingerprints[0],
      createdAt: runtime.context.clock.now(),
      secondPanel,
      maxTotal: terms.maxTotal,
      via: parameters.via ?? (await resolveVia(runtime.context)),
      public: parameters.public === true,
      preferred: parameters.preferred ?? [],
      excluded: parameters.excluded,
      snapshot: parameters.snapshot,
      candidates: [],
      parts: [[]],
      replaced: saved?.replaced,
    };
    const session = createJobSession(client, { state, options: terms.options, label, local, prepared }, call);
    return await use(session, prepared.package);
  } finally {
    await unlock();
  }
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
  const { request, requirements, label, localVote } = await requireRecord(getContext(client), first.jobId);
  const job = { state, options: getRequestOptions(request), label };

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
