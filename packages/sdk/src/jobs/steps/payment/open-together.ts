import { isQuorateError } from "@quorate/core";
import { type Hex, isAddressEqual } from "viem";
import { type Payment, payAndSend } from "../../../chain/actions/paying/pay-and-send.ts";
import { encodeMulticall } from "../../../chain/sending/encode-multicall.ts";
import { requireAccount } from "../../../chain/sending/send-call.ts";
import type { Selection } from "../../../market/trust/select-offers.ts";
import type { RequesterContext } from "../context.ts";
import { updateRecords } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import { createSender, prepareOpening } from "./open-selected-job.ts";

/** A job and its panel. */
export type SelectedJob = { readonly jobId: Hex; readonly selection: Selection };

/**
 * Tries to open several jobs in one transaction, which saves about 60,000 gas per additional job. It's journaled in
 * each job's record before the broadcast. Call `openSelectedJob` for each afterward, which finds it open, opens it
 * alone, or says why it can't.
 *
 * @param jobs Those with an earlier transaction are skipped.
 * @returns The jobs that it opened.
 * @throws RetryableError `TRANSACTION_UNKNOWN`; the signal's reason.
 */
export async function openTogether(
  context: RequesterContext,
  jobs: readonly SelectedJob[],
  signal?: AbortSignal,
): Promise<readonly Hex[]> {
  // A user who declines this prompt would otherwise be asked again for every job.
  const canGroup =
    jobs.length >= 2 && context.contract === undefined && requireAccount(context.client).type === "local";
  if (!canGroup) return [];

  const prepared = await Promise.allSettled(jobs.map((job) => prepareIfUnsent(context, job, signal)));
  const [first, ...rest] = prepared.flatMap((each) => (each.status === "fulfilled" ? (each.value ?? []) : []));
  const others = rest.filter(({ token }) => first !== undefined && isAddressEqual(token, first.token));
  if (first === undefined || others.length === 0) return [];

  const jobIds = [first.jobId, ...others.map(({ jobId }) => jobId)] as const;
  const needed = others.reduce((sum, payment) => sum + payment.needed, first.needed);
  const call = encodeMulticall(context.client.market, [first.call, ...others.map((payment) => payment.call)]);

  await updateRecords(context, jobIds, (record) => ({ ...record, groupLeader: first.jobId }));
  try {
    const sender = createSender(context, jobIds, signal ? { signal } : {});
    await payAndSend(sender, "open", { token: first.token, needed, call });
    return jobIds;
  } catch (error) {
    signal?.throwIfAborted();
    if (isQuorateError(error, "TRANSACTION_UNKNOWN")) throw error;

    // The funds may cover only some of the jobs, or a provider's balance only some of its bonds.
    context.logger.info("open.not-together", { jobs: jobIds.length, error });
    return [];
  }
}

async function prepareIfUnsent(
  context: RequesterContext,
  { jobId, selection }: SelectedJob,
  signal: AbortSignal | undefined,
): Promise<(Payment & { readonly jobId: Hex }) | undefined> {
  const record = await requireRecord(context, jobId);
  if (record.transactions.length > 0 || record.askedWalletAt !== undefined) return undefined;
  return { jobId, ...(await prepareOpening(context, record, selection, signal)) };
}
