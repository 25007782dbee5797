import { isQuorateError } from "@quorate/core";
import type { Hex } from "viem";
import { getJob } from "../../../chain/actions/get-job.ts";
import { findJobLog, findOpening } from "../../../chain/actions/job-logs.ts";
import { isRangeKept } from "../../../chain/reading/find-log.ts";
import { getBlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";

/**
 * Finds a block before which the job has no events, from the key store or else from its `JobOpened` event. For an
 * unopened job, it's the latest block.
 *
 * @param requestedIn The block of the job's request, if the caller knows it. The search then starts there.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`; FatalError `SEARCH_INCOMPLETE`.
 */
export async function findJobBlock(context: RequesterContext, jobId: Hex, requestedIn?: number): Promise<number> {
  const { client, keyStore } = context;
  const record = await keyStore.get(jobId);
  if (record !== undefined) return record.createdAtBlock;

  // Read the head first, so that a job that opens between the two reads comes after it.
  const { number: head } = await getBlockHead(client);
  const from = requestedIn ?? context.fromBlock;
  try {
    if (requestedIn === undefined) return (await findOpening(context, jobId))?.blockNumber ?? head;
    if ((await getJob(client, { jobId })).phase === "none") return head;
    return (await findJobLog(context, jobId, "JobOpened", from))?.blockNumber ?? from;
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    if (requestedIn === undefined && (await isRangeKept(client, { from, to: head }, head))) throw error;

    // A watch from that far back begins with the contract's state.
    return from;
  }
}
