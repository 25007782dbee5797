import type { Hex } from "viem";
import { getJob } from "../../../chain/actions/get-job.ts";
import { getBlockHead } from "../../../chain/reading/head.ts";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import { mayTakeEffect } from "../../../chain/sending/resolve-pending.ts";
import type { RequesterContext } from "../context.ts";
import { createSender } from "./open-selected-job.ts";
import { restoreSharedTransaction } from "./shared-transaction.ts";

/** Only a new signature can pay an `unpaid` escrow. A `pending` one may be paid without. */
export type EscrowStatus = "unpaid" | "pending" | "paid" | "settled";

/**
 * Finds out where a job's escrow is. The caller holds the job's payment lock.
 *
 * @param knownExpiry Its request's expiry, in case the key store no longer has the job.
 */
export async function readEscrowStatus(
  context: RequesterContext,
  jobId: Hex,
  knownExpiry: number = Number.POSITIVE_INFINITY,
): Promise<EscrowStatus> {
  const { client, keyStore } = context;
  const { phase } = await getJob(client, { jobId });
  if (phase !== "none") return phase === "open" ? "paid" : "settled";

  const record = (await keyStore.get(jobId)) && (await restoreSharedTransaction(context, jobId));
  if (record !== undefined && record.selection === undefined) return "unpaid";

  const { timestamp } = await getBlockHead(client);
  const isOver = record?.canceledAt !== undefined || timestamp > (record?.request.expiry ?? knownExpiry);
  if (!isOver) {
    const hasJournal = record !== undefined && context.contract === undefined;
    if (!hasJournal || (await mayTakeEffect(createSender(context, [jobId], {}), "open"))) return "pending";
  }

  // It may have been mined since the first read. And one endpoint's word isn't enough to write off a payment.
  const { value } = await quorumRead(client, (reader) => getJob(reader, { jobId }));
  return value.phase === "none" ? "unpaid" : "paid";
}
