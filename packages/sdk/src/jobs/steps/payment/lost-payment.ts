import { FatalError, isQuorateError, RetryableError } from "@quorate/core";
import type { Hex } from "viem";
import { getJob } from "../../../chain/actions/get-job.ts";
import type { BlockHead } from "../../../chain/reading/head.ts";
import { mayTakeEffect } from "../../../chain/sending/resolve-pending.ts";
import { explain, type RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { assertNotCanceled } from "../storage/update-record.ts";
import { createSender } from "./open-selected-job.ts";

/** Whether an error of {@link assertMayOpen} ended a watch. */
export function isPaymentLost(error: unknown): boolean {
  return ["JOB_CANCELED", "REQUEST_EXPIRED", "TRANSACTION_REPLACED"].some((code) => isQuorateError(error, code));
}

/**
 * Checks that a job that isn't on chain is still worth waiting for. It passes if the key store or the RPC endpoint
 * can't tell.
 *
 * @param head A block at which the job wasn't open.
 * @param checksPayment Also fails if the payment can't be mined.
 * @throws FatalError `JOB_CANCELED`, `REQUEST_EXPIRED`; RetryableError `TRANSACTION_REPLACED`.
 */
export async function assertMayOpen(
  context: RequesterContext,
  jobId: Hex,
  head: BlockHead,
  checksPayment: boolean,
): Promise<void> {
  const record = await findStranded(context, jobId, head, checksPayment).catch((error: unknown) => {
    context.logger.debug("watch.payment-unread", { jobId, ...explain(error) });
    return undefined;
  });
  if (record === undefined) return;

  assertNotCanceled(record);
  if (hasExpired(record, head)) {
    throw new FatalError(
      "REQUEST_EXPIRED",
      `The chain has no payment for job ${jobId}, and its request has expired. You haven't paid. Request it again.`,
      { details: { jobId } },
    );
  }
  throw new RetryableError(
    "TRANSACTION_REPLACED",
    `The payment for job ${jobId} was replaced or reverted, so you haven't paid. Open the job again, or cancel it.`,
    { details: { jobId } },
  );
}

/** Returns a job's record if nothing that was sent will open it. */
async function findStranded(
  context: RequesterContext,
  jobId: Hex,
  head: BlockHead,
  checksPayment: boolean,
): Promise<JobRecord | undefined> {
  const record = await context.keyStore.get(jobId);
  if (record === undefined) return undefined;

  const isOver = record.canceledAt !== undefined || hasExpired(record, head);
  const isStranded = isOver || (checksPayment && (await hasDeadPayment(context, record)));
  if (!isStranded) return undefined;

  // Read last: a wallet's faster version of the payment, or another machine, may have opened it.
  const { phase } = await getJob(context.client, { jobId });
  return phase === "none" ? record : undefined;
}

function hasExpired({ request }: JobRecord, { timestamp }: BlockHead): boolean {
  return timestamp > request.expiry;
}

async function hasDeadPayment(context: RequesterContext, { jobId, transactions }: JobRecord): Promise<boolean> {
  if (!transactions.some(({ purpose }) => purpose === "open")) return false;

  // With explicit nonces, a transaction would count as dead just because a lagging endpoint doesn't know it.
  const client = { ...context.client, hasExplicitNonces: false };
  return !(await mayTakeEffect(createSender({ ...context, client }, [jobId], {}), "open"));
}
