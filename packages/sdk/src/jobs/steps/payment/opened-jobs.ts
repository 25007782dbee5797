import { isQuorateError } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import { findOpenings } from "../../../chain/actions/job-logs.ts";
import { getBlockHead } from "../../../chain/reading/head.ts";
import type { RequesterContext } from "../context.ts";
import { findFirstBlock, findLatestOpenings } from "./tagged-jobs.ts";

/** The jobs that an account has paid for. */
export type OpenedJobs = {
  readonly jobIds: readonly Hex[];
  /** False if the RPC endpoints can't rule out more. */
  readonly isComplete: boolean;
};

/** Where a search begins: at a block, or at a time in Unix seconds. */
export type SearchStart = { readonly block: number } | { readonly time: number };

/** Someone waits for the answer, which takes about half a minute on a free plan. */
const MAX_REQUESTS = 250;

/**
 * Finds every job that an account has opened since some point, on any machine.
 *
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`
 */
export async function findOpenedJobs(
  { client, fromBlock }: Pick<RequesterContext, "client" | "fromBlock">,
  requester: Address,
  since: SearchStart,
  signal?: AbortSignal,
): Promise<OpenedJobs> {
  const head = (await getBlockHead(client)).number;
  const first = "block" in since ? since.block : await findFirstBlock(client, since.time, fromBlock, head);
  const source = { client, fromBlock: Math.max(fromBlock, first ?? 0) };

  const jobIds = new Set<Hex>();
  let isComplete = true;
  try {
    for await (const { args } of findOpenings(source, requester, { signal, maxRequests: MAX_REQUESTS }))
      jobIds.add(args.jobId);
  } catch (error) {
    if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
    isComplete = false;
  }

  for (const { args } of await findLatestOpenings(client, { requester }, head)) jobIds.add(args.jobId);
  return { jobIds: [...jobIds], isComplete };
}
