import { checkArguments } from "@quorate/core/internal";
import type { Hex } from "viem";
import { withPlainJson } from "../common/with-plain-json.ts";
import type { JobClient } from "./client.ts";
import { requireFunds } from "./engine/checks.ts";
import { publishPart } from "./engine/request.ts";
import { toRun } from "./engine/saved-state.ts";
import { finishJob } from "./finish-job.ts";
import { isNew, type JobSession } from "./job-session.ts";
import { checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "./option-names.ts";
import type { JobDraft } from "./prepare/types.ts";
import { withReservation } from "./reservation.ts";
import { resumeSession } from "./resume-session.ts";
import { readPaymentStatus } from "./steps/payment/unpaid.ts";
import { toDraft } from "./to-draft.ts";
import type { Run, RunAttempt, RunOptions, RunOutput, RunParameters } from "./types.ts";
import { type StartOptions, type Use, withJob, withRunOfJob } from "./with-job.ts";

/**
 * Runs a program with several providers, and returns its checked result. It runs the program here, requests offers,
 * pays into escrow, follows the job, and compares the settled result with its own. If that fails or differs, a second
 * panel runs it, within the total that `confirm` was shown. After a crash or an abort, the same call continues, and
 * pays for no job twice.
 *
 * @throws Before any payment: `PREVIEW_…`, `RESULT_EMPTY`, `BUDGET_TOO_LOW`, `TERMS_NOT_TAKEN`, `FUNDS_MISSING`,
 *   `DRAW_REFUSED`, `TOO_FEW_OFFERS`, `RUN_DECLINED`, `RUN_UNMATCHED`. Without a result: `JOB_FAILED`,
 *   `JOB_INCONCLUSIVE`, `JOB_REPORTED`, `RESULT_WRONG`. After any RetryableError, call again.
 */
export async function runJob(
  client: JobClient,
  parameters: RunParameters,
  options: RunOptions = {},
): Promise<RunOutput> {
  checkJobArguments("runJob", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);

  const warnings: string[] = [];
  const draft = { ...toDraft(client, parameters), warn: (text: string) => warnings.push(text) };
  const output = await withDraft(client, draft, { ...options, opensNow: true }, (session) =>
    finishJob(session, options, draft.id),
  );
  return warnings.length === 0 ? output : withPlainJson({ ...output, warnings });
}

/** The first half of {@link runJob}: it publishes the request, and pays nothing. {@link resumeRun} does the rest. */
export async function startRun(client: JobClient, parameters: RunParameters, options: RunOptions = {}): Promise<Run> {
  checkJobArguments("startRun", [parameters, RUN_PARAMETERS], [options, RUN_OPTIONS]);
  return startTaggedRun(client, parameters, undefined, options);
}

/** {@link startRun} for a front end that takes a link's steps one by one. */
export function startTaggedRun(
  client: JobClient,
  parameters: RunParameters,
  tag: JobDraft["tag"],
  options: RunOptions = {},
): Promise<Run> {
  const warn = (message: string): void => client.logger?.warn("run.read-differently", { message });
  return startDraft(client, { ...toDraft(client, parameters), tag, warn }, { ...options, opensNow: false });
}

/** {@link startRun} for a connection or a series. A run that is resumed at once passes the checks of `runJob`. */
export async function startDraft(client: JobClient, draft: JobDraft, call: StartOptions): Promise<Run> {
  return withDraft(client, draft, call, async (session, result) => {
    const jobId = await publishNewRun(session, call);
    if (jobId !== undefined) client.workflows.started.last = { jobId, result };
    return toRun(session.state);
  });
}

/** Publishes a run's first request. Undefined if it has one. */
export async function publishNewRun(session: JobSession, { opensNow }: StartOptions): Promise<Hex | undefined> {
  if (!isNew(session)) return undefined;

  if (opensNow) await requireFunds(session, session.options, undefined);
  return await publishPart(session, 0, session.options, "first");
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
  return await withRunOfJob(client, jobId, async (state) => {
    const started = client.workflows.started.last;
    const isStartedHere = started !== undefined && started.jobId === state.parts[0]?.[0]?.jobId;
    const local = isStartedHere ? { result: started.result } : {};

    const output = await finishJob(await resumeSession(client, state, local, options), options);
    if (isStartedHere) client.workflows.started.last = undefined;
    return output;
  });
}

/** Whether nothing was paid for a job, and nothing that was sent can still pay for it. */
export async function isUnpaid(
  client: JobClient,
  { jobId, end }: RunAttempt,
  signal: AbortSignal | undefined,
  marginS = 0,
): Promise<boolean> {
  if (end !== undefined) return false;
  return (await readPaymentStatus(client, jobId, { signal, marginS })).isUnpaid;
}

function withDraft<T>(client: JobClient, draft: JobDraft, call: StartOptions, use: Use<T>): Promise<T> {
  return withReservation(client, { kind: "job", id: draft.id, signal: call.signal }, (begun) =>
    withJob(client, { ...draft, ...begun, load: async () => draft }, call, use),
  );
}
