import type { Hex } from "viem";
import { findOpening } from "../../actions/job-logs.ts";
import { getBlockHead } from "../../internal/reading/head.ts";
import type { RequesterContext } from "../context.ts";

/**
 * Finds a block before which the job has no events, from the key store or else from its `JobOpened` event. For an
 * unopened job, it's the latest block.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`.
 */
export async function findJobBlock(context: RequesterContext, jobId: Hex): Promise<number> {
  const record = await context.keyStore.get(jobId);
  if (record !== undefined) return record.createdAtBlock;
  // Read the head first, so that a job that opens between the two reads comes after it.
  const head = await getBlockHead(context.client);
  return (await findOpening(context, jobId))?.blockNumber ?? head.number;
}
