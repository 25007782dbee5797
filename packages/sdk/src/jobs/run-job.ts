import { FatalError } from "@quorate/core";
import type { Hex } from "viem";
import { checkArguments, pickOptions } from "../internal/check-arguments.ts";
import { encodeFiles, toPackage } from "../internal/encode-files.ts";
import type { RunStore } from "../internal/storage/run-store.ts";
import { resolveVia } from "../requester/payment/resolve-via.ts";
import { readPaymentStatus } from "../requester/payment/unpaid.ts";
import { assertNotCanceled } from "../requester/storage/update-record.ts";
import { requireRecord } from "../requester/tracking/recover-job.ts";
import { getRequesterContext, type JobClient } from "./client.ts";
import { requireFunds } from "./engine/checks.ts";
import { claimById, claimPaid, claimUnfinished, idReused, requireLock } from "./engine/claim.ts";
import { findRunsOfPackage, hasPackage, identifyDraft, identifyMoved, type PackagedDraft } from "./engine/match-run.ts";
import { dropRequest, publishPart, readPartStatus } from "./engine/request.ts";
import { loadState, toRun } from "./engine/saved-state.ts";
import { getFirstJob, type RunState } from "./engine/state.ts";
import { getMovedPackage, getNewerInterpreter } from "./fallback.ts";
import { finishJob } from "./finish-job.ts";
import { isSameLimits } from "./fit-limits.ts";
import { adoptJob, createJobSession, isNew, type JobSession } from "./job-session.ts";
import { checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "./option-names.ts";
import { withSeed } from "./prepare/draw.ts";
import { type Preparation, prepareRun } from "./prepare/prepare-run.ts";
import { sizeJob } from "./prepare/size-job.ts";
import type { JobDraft, SizedWork } from "./prepare/types.ts";
import { resolveRunTerms } from "./pricing/prices.ts";
import { repeatSession, resumeSession } from "./resume-session.ts";
import { getRuntime } from "./runtime.ts";
import { indexCall } from "./storage/run-index.ts";
import { findRun } from "./storage/run-record.ts";
import type { Run, RunAttempt, RunOptions, RunOutput, RunParameters } from "./types.ts";
import type { LocalState } from "./verify-job.ts";

type StartOptions = RunOptions & Pick<Preparation, "opensNow">;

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

  const run = toRun(adoptJob(await requireRecord(getRequesterContext(client), jobId)));
  options.onEvent?.({ type: "resumed", jobId, run });
  return resumeRun(client, jobId, { ...options, verify: draft.localRun !== false });
}

/** The first half of {@link runJob}: it publishes the request, and pays nothing. {@link resumeRun} does the rest. */
export async function startRun(client: JobClient, parameters: RunParameters, options: RunOptions = {}): Promise<Run> {
  checkJobArguments("startRun", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);
  return startDraft(client, pickOptions(parameters, RUN_PARAMETERS), { ...options, opensNow: false });
}

/** {@link startRun} for a connection or a series. A run that is resumed at once passes the checks of `runJob`. */
export async function startDraft(client: JobClient, draft: JobDraft, call: StartOptions): Promise<Run> {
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
  const adopted = adoptJob(await requireRecord(getRequesterContext(client), jobId));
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
  return (await readPaymentStatus(getRequesterContext(client), jobId, { signal, marginS })).isUnpaid;
}

/** Finds or prepares a draft's run, and holds its lock while `use` runs with it. */
async function withJob<T>(
  client: JobClient,
  draft: JobDraft,
  { opensNow, ...call }: StartOptions,
  use: (session: JobSession, result?: LocalState["result"]) => Promise<T>,
): Promise<T> {
  const runtime = getRuntime(client);
  const { context } = runtime;
  const calledAt = context.clock.now();
  const { id, label, callHash } = draft;
  const { signal } = call;
  signal?.throwIfAborted();

  const given = await context.makePackage({ ...draft.package, files: encodeFiles(draft.package.files) });
  const pkg = given.package;
  const packaged = { ...draft, package: pkg };
  const { key, saved, unlock } = await (id === undefined
    ? claimUnfinished(client, packaged)
    : claimById(client, { ...packaged, id }, signal));

  try {
    const status = saved?.parts[0]?.length === 1 ? await readPartStatus(runtime, saved, 0, signal) : undefined;
    if (saved !== undefined && !status?.isUnpaid) {
      requireSameInterpreter(saved, packaged);
      const own = (await hasPackage(client, saved, packaged)) ? pkg : undefined;
      return await use(await repeatSession(client, saved, { draft, pkg: own }, call));
    }

    // A cancellation also ends the calls that were waiting for the same run.
    const isCanceledSince = (status?.record.canceledAt ?? 0) > calledAt && saved?.finishedAt !== undefined;
    if (status !== undefined && isCanceledSince) assertNotCanceled(status.record);

    const size = (): Promise<SizedWork> => sizeJob(client, pkg, draft, call);
    const plan = await prepareRun(client, draft, { pkg, size, opensNow, call });
    const movedPackage = getMovedPackage(pkg, plan.pkg);
    const moved = movedPackage && { ...draft, package: movedPackage };

    // A call that chose this interpreter may have paid already.
    const paid = moved && id === undefined && (await claimPaid(client, await findRunsOfPackage(client, moved), signal));
    if (paid)
      return await repeatSession(client, paid.saved, { draft, pkg: movedPackage }, call).then(use).finally(paid.unlock);

    const isRaised = !isSameLimits(plan.pkg.manifest.limits, pkg.manifest.limits);
    const prepared = isRaised || moved !== undefined ? await context.makePackage(plan.pkg) : given;

    if (saved !== undefined && status !== undefined) {
      // It may have been canceled during the preparation.
      if (status.record.canceledAt === undefined) assertNotCanceled(await requireRecord(context, status.record.jobId));
      await dropRequest(runtime, saved, 0, status, signal);
    }

    const terms = resolveRunTerms({ ...draft, options: plan.options });
    const interpreter = getNewerInterpreter(plan.pkg);
    const hasMoved = moved !== undefined || (interpreter !== undefined && saved?.moved !== undefined);
    const state: RunState = {
      version: 2,
      key,
      fingerprint: identifyDraft(client, packaged).fingerprints[0],
      callHash,
      interpreter,
      moved: hasMoved ? identifyMoved(client, moved ?? packaged) : undefined,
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
    if (id === undefined) await indexCall(client.runStore, state);

    const local = { package: prepared.package, result: plan.result };
    return await use(
      createJobSession(
        client,
        { state, options: terms.options, label, local, prepared, notes: draft.getNotes?.() },
        call,
      ),
      plan.result,
    );
  } finally {
    await unlock();
  }
}

/** A call that chooses the default Python loads the same package as one whose preview moved it to another. */
function requireSameInterpreter(saved: RunState, { id, fallback, package: { manifest } }: PackagedDraft): void {
  const { interpreter = manifest.program } = saved;
  if (interpreter === manifest.program || fallback !== undefined) return;

  const jobId = getFirstJob(saved);
  if (id !== undefined) throw idReused(jobId, `the interpreter ${interpreter}`);
  throw new FatalError(
    "USAGE_RUNTIME",
    `Job ${jobId} began on ${interpreter}, but this call asks for ${manifest.program}. Nothing more was paid. ` +
      "Finish it first, by repeating the call that began it.",
    { details: { jobId } },
  );
}
