import type { Hex } from "viem";
import { getBlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { type ResumedJob, resumeJob } from "../tracking/resume-job.ts";
import { restoreSharedTransaction } from "./shared-transaction.ts";

/** A request with less time left is replaced rather than opened. */
const MIN_TIME_LEFT_S = 300;

/** What can still become of a request. */
export type PaymentStatus = Pick<ResumedJob, "stage" | "record"> & {
  /** Nothing was paid, and nothing that was sent can still pay. Only then may another request take its place. */
  readonly isUnpaid: boolean;
  /** Whether providers may still be holding offers for it. */
  readonly isLive: boolean;
  /** Whether there's enough time left to collect offers and open it. */
  readonly isUsable: boolean;
};

type Options = {
  readonly signal?: AbortSignal | undefined;
  /** How far the RPC endpoint may be behind, in seconds. */
  readonly marginS?: number | undefined;
  /** The other jobs of its batch. */
  readonly siblings?: readonly Hex[] | undefined;
};

/** Reads a request's payment status from the key store and the chain. */
export async function readPaymentStatus(
  context: RequesterContext,
  jobId: Hex,
  { signal, marginS = 0, siblings }: Options = {},
): Promise<PaymentStatus> {
  await restoreSharedTransaction(context, jobId, siblings);

  // Read first: a job that's still absent after a block past its request's expiry can never be opened.
  const { timestamp } = await getBlockHead(context.client);
  const { stage, record } = await resumeJob(context, jobId, signal);
  const timeLeft = record.request.expiry - timestamp;

  const isPaid = stage === "open" || stage === "settled";
  // A request is only canceled once nothing that was sent can pay for it.
  const mayBePending = stage === "opening" && record.canceledAt === undefined && timeLeft + marginS > 0;
  const isLive = stage === "published" && record.canceledAt === undefined && timeLeft > 0;

  return { stage, record, isUnpaid: !isPaid && !mayBePending, isLive, isUsable: isLive && timeLeft >= MIN_TIME_LEFT_S };
}
