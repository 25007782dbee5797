// Keeps two machines from paying for a link's job at the same moment.
//
// It runs once a payment is signed, and before it's sent. All transactions with a lower nonce are mined by then, so the
// search shows their jobs, and another machine's payment with the same nonce excludes this one. A wallet that chooses
// the nonce itself only allows a search before its prompt.
import { getChainTimeouts } from "@quorate/chain/internal";
import { FatalError, pause, RetryableError } from "@quorate/core/internal";
import { read } from "../../../chain/reading/read.ts";
import type { SendProgress } from "../../../chain/sending/send-journal.ts";
import type { RequesterContext } from "../context.ts";
import type { JobRecord } from "../storage/record.ts";
import { findTaggedJobs } from "./tagged-jobs.ts";

/** A reorg can move a payment into a block that was searched before. */
const REORG_BLOCKS = 32;

/**
 * Stops a new transaction for a tagged job, if its account has opened another with that tag since the caller looked.
 *
 * @param progress - The journal that is about to replace the record's.
 * @throws RetryableError `LINK_JOB_PAID`, `JOB_PAYMENT_PENDING`; FatalError `SEARCH_INCOMPLETE`
 */
export async function requireNoRival(
  context: RequesterContext,
  record: JobRecord,
  progress: SendProgress,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { jobId, request, tagged, transactions } = record;
  const { raw, nonce } = progress.transactions[transactions.length] ?? {};
  const isSigned = raw !== undefined && nonce !== undefined && !transactions.some((sent) => sent.nonce === nonce);
  const isAsked = progress.askedWalletAt !== undefined && record.askedWalletAt === undefined;
  if (tagged === undefined || !(isSigned || isAsked)) return;

  if (isSigned) await waitForNonce(context, record, nonce, signal);

  const fromBlock = Math.max(context.fromBlock, tagged.searchedAtBlock - REORG_BLOCKS);
  const search = { requester: request.requester, tag: request.nonce >> 128n, fromBlock, signal };
  const { jobs, isComplete } = await findTaggedJobs(context.client, search);

  const rival = jobs.find((job) => job.jobId !== jobId && !tagged.known.includes(job.jobId));
  if (rival !== undefined) {
    throw new RetryableError(
      "LINK_JOB_PAID",
      `Your account has just paid for this link's job ${rival.jobId} elsewhere, so this one wasn't paid for. ` +
        "Run the link again to continue that job.",
      { details: { jobId, paidJobId: rival.jobId } },
    );
  }
  if (isComplete) return;

  throw new FatalError(
    "SEARCH_INCOMPLETE",
    "Your RPC endpoints can't show whether your account has just paid for this link elsewhere, so this job wasn't " +
      "paid for. Use one that keeps events and searches long ranges of blocks.",
  );
}

async function waitForNonce(
  { client, pollIntervalMs }: RequesterContext,
  { jobId, request }: JobRecord,
  nonce: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const deadline = Date.now() + getChainTimeouts(client.chainId).receiptMs;

  while ((await read(client.public.getTransactionCount({ address: request.requester }))) < nonce) {
    if (Date.now() > deadline) {
      throw new RetryableError(
        "JOB_PAYMENT_PENDING",
        "Your account has a pending transaction, which could be a payment for the same link, so this job wasn't " +
          "paid for. Try again once it's mined.",
        { details: { jobId } },
      );
    }
    await pause(pollIntervalMs, signal);
  }
}
