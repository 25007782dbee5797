import {
  blocksOf,
  checkOptions,
  FatalError,
  isQuorateError,
  RetryableError,
  sealAad,
  sealTo,
  systemClock,
  unixSeconds,
} from "@quorate/core/internal";
import { signEnvelope } from "@quorate/wire";
import type { Hex } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { getMarketDomain } from "../chain/clients/market-client.ts";
import type { JobClient } from "./client.ts";
import { fetchWholePackage } from "./local-run.ts";
import { explain } from "./steps/context.ts";
import type { JobResult } from "./steps/results/deliveries.ts";
import { PACKAGE_LIFETIME_MS } from "./steps/results/fetch-package.ts";
import { MAX_SAVED_RESULT_BYTES } from "./steps/results/saved-result.ts";
import type { JobRecord } from "./steps/storage/record.ts";
import type { JobView } from "./steps/tracking/job-view.ts";
import { requireRecord } from "./steps/tracking/recover-job.ts";
import type { WatchJobOptions } from "./steps/tracking/watch-job.ts";
import { findRun } from "./storage/run-record.ts";
import type { RunOptions, RunOutput } from "./types.ts";
import { getAcceptedVote, type LocalState, verifyJob } from "./verify-job.ts";

/** Options of {@link getJobResult}. */
export type GetJobResultOptions = Pick<
  RunOptions,
  "signal" | "onEvent" | "onWait" | "deliveryTimeoutMs" | "redelivery"
> & {
  readonly local?: LocalState | undefined;
};

/** The result of one job. */
export type CheckedResult = JobResult & Pick<RunOutput, "verified" | "recomputed">;

const UNDELIVERED = ["RESULT_NOT_DELIVERED", "RESULT_MISMATCH", "RELAYS_UNREACHABLE", "CLOCK_WRONG"];

const DELIVERY_LIFETIME_S = 7 * 86_400;

/**
 * Gets the result of a settled job. A local result that matches the settled hash is returned at once. If no provider
 * delivers, the result is recomputed here.
 *
 * @throws FatalError `RESULT_EXPIRED`; what `requester.fetchResult` throws.
 */
export async function getJobResult(
  client: JobClient,
  jobId: Hex,
  options: GetJobResultOptions = {},
): Promise<CheckedResult> {
  const { requester } = client;
  const { signal, onEvent, onWait, deliveryTimeoutMs: timeoutMs, local = {}, redelivery = true } = options;
  const call = signal ? { signal } : {};
  const record = await requireRecord(client, jobId);
  const verified = record.localVote !== undefined;

  // A caller that sets a timeout for the delivery wants one.
  const known = timeoutMs === undefined && local.result?.kind === "ok" ? local.result.output : undefined;

  try {
    const result = await requester.fetchResult(jobId, { ...call, timeoutMs, redelivery, onWait, known });
    const isFromSelf = result.from.toLowerCase() === record.request.requester.toLowerCase();
    return { ...result, verified, recomputed: isFromSelf && verified };
  } catch (error) {
    if (!isUndelivered(error)) throw error;

    const needsPackage = local.package === undefined && local.result?.kind !== "ok";
    if (needsPackage && isQuorateError(error, "RESULT_NOT_DELIVERED"))
      local.package = await fetchUnlessExpired(client, record, options);

    onEvent?.({ type: "localRun", purpose: "recover" });
    const view = await waitForSettlement(client, jobId, { signal });
    const { outcome } = await verifyJob(client, view, { signal, onEvent, local, run: true });
    // The record has the local vote now, so this throws RESULT_WRONG.
    if (outcome === "wrong") await requester.fetchResult(jobId, { ...call, timeoutMs: 0, redelivery: false });

    if (outcome !== "result" || local.result?.kind !== "ok") throw error;

    // A local run that wasn't counted against the providers can differ from their result.
    const { localVote } = await requireRecord(client, jobId);
    const accepted = getAcceptedVote(view);
    if (accepted === undefined || !localVote?.resultHash.startsWith(accepted.hashPrefix)) throw error;

    const bytes = local.result.output;
    const { resultHash } = localVote;
    await deliverToSelf(client, record, bytes, signal);
    const from = record.request.requester;
    return { outcome: "ok", bytes, resultHash, from, confirmed: true, verified: true, recomputed: true };
  }
}

/** Fetches the package of a result that no provider is still expected to deliver. If that is gone too, retries end. */
async function fetchUnlessExpired(
  client: JobClient,
  { jobId, createdAt }: JobRecord,
  { signal, deliveryTimeoutMs, redelivery = true }: GetJobResultOptions,
): Promise<LocalState["package"]> {
  const { runStore, clock = systemClock } = client;
  const isOld = clock.now() - createdAt > PACKAGE_LIFETIME_MS;
  const hasWaited = redelivery && deliveryTimeoutMs === undefined;
  const isOver = isOld || (hasWaited && (await findRun(runStore, jobId))?.finishedAt !== undefined);
  if (!isOver) return undefined;

  try {
    return await fetchWholePackage(client, jobId, signal);
  } catch (error) {
    signal?.throwIfAborted();
    // This code means that every relay has answered. A silent one may still have both.
    const cause = isQuorateError(error, "PACKAGE_NOT_ON_RELAYS") ? error.cause : error;
    if (isQuorateError(cause, "BLOCK_NOT_FOUND")) throw resultExpired(jobId);
    return undefined;
  }
}

function resultExpired(jobId: Hex): FatalError {
  return new FatalError(
    "RESULT_EXPIRED",
    `Your relays no longer have the result of job ${jobId}, or its program and data. Nothing more was paid. ` +
      "If you gave it an id, repeat its runJob with the same id, program and data, which recomputes the result " +
      "for free. Otherwise, or if that fails too, pay for a new job. " +
      `There's no copy here: results are saved up to ${MAX_SAVED_RESULT_BYTES / 2 ** 20} MiB, for runs with an id, ` +
      "and earlier releases saved none.",
    { details: { jobId } },
  );
}

/** Whether an error means that a job has a result, which hasn't arrived. */
export function isUndelivered(error: unknown): boolean {
  return UNDELIVERED.some((code) => isQuorateError(error, code));
}

/**
 * Follows a job until its settlement is final.
 *
 * @throws RetryableError `JOB_NOT_SETTLED` if the watch ends before. `JOB_CANCELED` or `REQUEST_EXPIRED` if the job
 *   will never open.
 */
export async function waitForSettlement(
  { requester }: Pick<JobClient, "requester">,
  jobId: Hex,
  options: Pick<RunOptions, "signal" | "onEvent"> & Pick<WatchJobOptions, "throwOnLostPayment"> = {},
): Promise<JobView> {
  checkOptions("waitForSettlement", options, { signal: true, onEvent: true, throwOnLostPayment: "boolean" });
  const { signal, onEvent, throwOnLostPayment } = options;

  let last: JobView | undefined;
  for await (const view of requester.watchJob(jobId, { ...(signal && { signal }), throwOnLostPayment })) {
    onEvent?.({ type: "status", jobId, view });
    last = view;
  }
  signal?.throwIfAborted();
  if (last?.money.refunded !== undefined || last?.pruned !== undefined) return last;
  throw new RetryableError(
    "JOB_NOT_SETTLED",
    `Job ${jobId} isn't settled yet. It goes on without you. Come back to it.`,
  );
}

/** Puts a recomputed result where providers should have, so that later calls and other devices find it as usual. */
async function deliverToSelf(
  { client, relays, clock = systemClock, logger }: JobClient,
  { jobId, request }: JobRecord,
  plaintext: Uint8Array,
  signal: AbortSignal | undefined,
): Promise<void> {
  const call = signal ? { signal } : {};
  const domain = getMarketDomain(client);
  const provider = request.requester;

  try {
    const aad = sealAad({ jobId, provider, ...domain });
    const sealed = await sealTo({ recipient: request.encryptionKey, purpose: "result", aad, plaintext });
    const blocks = blocksOf(sealed);
    for (const { cid, bytes } of blocks) await relays.putBlock(cid, bytes, call);

    const body = { provider, place: 0, cids: blocks.map(({ cid }) => cid), size: sealed.length };
    const createdAt = unixSeconds(clock);
    const draft = { kind: "delivery" as const, topic: jobId, body, createdAt, expiry: createdAt + DELIVERY_LIFETIME_S };
    // The hash vouches for a delivery, not its sender, so the wallet needn't be asked.
    const throwaway = privateKeyToAccount(generatePrivateKey());
    await relays.publish(await signEnvelope<"delivery">(draft, throwaway, domain), call);
  } catch (error) {
    signal?.throwIfAborted();
    logger?.warn("run.self-delivery-failed", { jobId, ...explain(error) });
  }
}
