import { FatalError, RetryableError, unixSeconds } from "@quorate/core/internal";
import { draftCancellation, type EnvelopeSigner, signEnvelope } from "@quorate/wire/internal";
import { type Hex, isAddressEqual } from "viem";
import { generatePrivateKey, privateKeyToAccount } from "viem/accounts";
import { getJob } from "../../../chain/actions/get-job.ts";
import { mayTakeEffect } from "../../../chain/sending/resolve-pending.ts";
import { getSigner, type RequesterContext } from "../context.ts";
import { createSender } from "../payment/open-selected-job.ts";
import { restoreSharedTransaction } from "../payment/shared-transaction.ts";
import { isPublicJob } from "../storage/derive-job-keys.ts";
import type { JobRecord } from "../storage/record.ts";
import { updateRecord } from "../storage/update-record.ts";

/** A request that won't be paid for. */
export type CanceledRequest = {
  readonly jobId: Hex;
  /** When it was first canceled, in Unix milliseconds. */
  readonly canceledAt: number;
  /** Whether a relay took the notice, or the request has expired. If not, providers keep offering until it does. */
  readonly providersNotified: boolean;
};

/**
 * Cancels an unpaid request for good, and tells providers to release their offers. It costs nothing and is safe to
 * repeat. Only a public job needs the wallet's signature.
 *
 * @throws FatalError `JOB_UNKNOWN`, `JOB_ALREADY_PAID`; RetryableError `JOB_PAYMENT_PENDING`.
 */
export async function cancelRequest(
  context: RequesterContext,
  jobId: Hex,
  { signal }: { readonly signal?: AbortSignal | undefined } = {},
): Promise<CanceledRequest> {
  const record = await restoreSharedTransaction(context, jobId);
  await assertUnpaid(context, record);
  signal?.throwIfAborted();

  const { canceledAt = context.clock.now() } = record;
  await updateRecord(context, jobId, (current) => {
    const hasSentSince = current.transactions.length > record.transactions.length;
    if (hasSentSince || current.askedWalletAt !== record.askedWalletAt) throw paymentPending(jobId);
    return { ...current, canceledAt };
  });

  return { jobId, canceledAt, providersNotified: await notifyProviders(context, record, signal) };
}

async function assertUnpaid(context: RequesterContext, record: JobRecord): Promise<void> {
  const { jobId } = record;
  // In this order, a payment that is mined between the two reads shows in at least one.
  const isPending = await mayTakeEffect(createSender(context, [jobId], {}), "open");
  const { phase } = await getJob(context.client, { jobId });

  if (phase !== "none") {
    throw new FatalError(
      "JOB_ALREADY_PAID",
      `Job ${jobId} is already paid for, so it can't be canceled. Unspent escrow returns to you at settlement.`,
      { details: { jobId } },
    );
  }
  if (isPending) throw paymentPending(jobId);
}

function paymentPending(jobId: Hex): RetryableError {
  return new RetryableError(
    "JOB_PAYMENT_PENDING",
    `A payment for job ${jobId} may still be mined, so the job wasn't canceled. ` +
      "Resume the job, or replace the transaction in your wallet and cancel again.",
    { details: { jobId } },
  );
}

/** Never throws, because the request stays canceled whatever the relays or the wallet do. */
async function notifyProviders(context: RequesterContext, record: JobRecord, signal?: AbortSignal): Promise<boolean> {
  const { domain, relays, logger } = context;
  const { jobId, request, encryptionPrivateKey } = record;
  const now = unixSeconds(context.clock);
  if (request.expiry <= now) return true;

  try {
    const sender = await chooseSender(context, record);
    if (sender === undefined) return false;

    const draft = draftCancellation(request, encryptionPrivateKey, domain, now);
    const { accepted } = await relays.publish(await signEnvelope(draft, sender, domain), signal && { signal });
    return accepted.length > 0;
  } catch (error) {
    logger.warn("cancel.not-published", { jobId, error });
    return false;
  }
}

/** Everyone knows a public job's key, so providers only believe its requester, who must be a plain account. */
async function chooseSender(context: RequesterContext, { request }: JobRecord): Promise<EnvelopeSigner | undefined> {
  const { domain, via } = context;
  const signer = getSigner(context);
  if (!(await isPublicJob(request, domain))) return privateKeyToAccount(generatePrivateKey());

  const canSign = via !== "chain" && signer !== undefined && isAddressEqual(signer.address, request.requester);
  return canSign ? signer : undefined;
}
