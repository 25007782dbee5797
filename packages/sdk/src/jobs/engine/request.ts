import type { Hex } from "viem";
import type { JobClient } from "../client.ts";
import { saveLocalVote } from "../local-run.ts";
import { getOpener } from "../opener.ts";
import { getMaxJobCost } from "../pricing/budget.ts";
import { type PaymentStatus, readPaymentStatus } from "../steps/payment/unpaid.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import { type RequestedJob, requestJob } from "../steps/request/request-job.ts";
import { updateRecord } from "../steps/storage/update-record.ts";
import { indexJob } from "../storage/run-index.ts";
import type { Session } from "./session.ts";
import { type Attempt, getCurrent, type RunState } from "./state.ts";

/** Requests a job under a fresh key, and saves it as a part's next attempt. */
export async function publishPart(
  session: Session,
  part: number,
  options: JobOptions,
  panel: Attempt["panel"],
): Promise<Hex> {
  const { client, state, opener } = session;
  const { signal } = session.call;

  const reservation = panel === "first" ? session.work.reservation : undefined;
  const { prepared, label, local, notes, runId, tag } = await session.work.prepare(part);
  const job = {
    prepared,
    wishes: options,
    via: state.via,
    public: state.public,
    ...(label !== undefined && { label }),
  };
  const publish = (): Promise<RequestedJob> =>
    tag === undefined
      ? client.requester.requestJob(job, signal && { signal })
      : requestJob(client, job, { signal, tag });
  const requested = await (state.via === "relays" ? publish() : opener.payments.runExclusive(publish, signal));
  const { jobId, request, record, missingRelays = [] } = requested;

  if (local?.result !== undefined) await saveLocalVote(client, record, local.result);
  if (notes !== undefined || runId !== undefined)
    await updateRecord(client, jobId, (current) => ({ ...current, notes, runId }));
  if (state.split === undefined) await indexJob(client.runStore, jobId, state.key);

  state.parts[part]?.push({ jobId, panel, maxCost: getMaxJobCost(options) });
  await session.save();

  // A cancellation that came before this save hasn't found the job.
  await reservation?.requireActive().catch(async (error: unknown) => {
    await opener.cancel(jobId, undefined);
    throw error;
  });

  session.emit(part, { type: "requested", jobId, request, missingRelays });
  return jobId;
}

/** Reads the payment status of a part's current attempt. Undefined if there is none, or it has ended. */
export async function readPartStatus(
  client: JobClient,
  state: RunState,
  part: number,
  signal: AbortSignal | undefined,
): Promise<PaymentStatus | undefined> {
  const attempt = getCurrent(state, part);
  if (attempt === undefined || attempt.end !== undefined) return undefined;

  const siblings = state.parts.flat().map(({ jobId }) => jobId);
  return readPaymentStatus(client, attempt.jobId, { signal, siblings });
}

/**
 * Gives up a part's unpaid request, so that another can take its place. It's canceled first: then no other process pays
 * for it, and providers release their offers.
 */
export async function dropRequest(
  client: JobClient,
  state: RunState,
  part: number,
  { record, isLive }: PaymentStatus,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { jobId } = record;
  if (isLive) await getOpener(client).cancel(jobId, signal);

  state.parts[part]?.pop();
  state.replaced = [...(state.replaced ?? []), jobId];
}
