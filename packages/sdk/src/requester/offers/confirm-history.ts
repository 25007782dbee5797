import { foldJobEvent, isQuorateError, type JobFacts, type Request } from "@quorate/core";
import { type Address, type Hex, isAddressEqual } from "viem";
import { getJob } from "../../actions/get-job.ts";
import { findJobLog, searchOpening } from "../../actions/job-logs.ts";
import type { MarketClient } from "../../client/market-client.ts";
import { quorumRead } from "../../internal/reading/quorum-read.ts";
import { buildHistory, getProviderHistory } from "../../trust/history.ts";
import type { RequesterContext } from "../context.ts";

/** How many of an unknown provider's most recent jobs are looked up. */
const MAX_JOBS = 16;

/**
 * Confirms an unknown provider's track record. It may come from an untrusted indexer, so its jobs are looked up again
 * with a quorum of RPC endpoints.
 *
 * @returns Also true if the trust policy requires no track record, or if the claimed one is too short anyway.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function confirmHistory(context: RequesterContext, request: Request, provider: Address): Promise<boolean> {
  const { client, policy, history } = context;
  const isKnown = policy.allow.some((trusted) => isAddressEqual(trusted.provider, provider));
  const { aligned, counted } = getProviderHistory(history, provider);
  const { leastAligned: minAligned } = policy.history;
  const reliesOnHistory = policy.accept === "history" && !isKnown && minAligned > 0;
  if (!reliesOnHistory || aligned < minAligned) return true;

  const hasEnough = (found: readonly JobFacts[]): boolean =>
    getProviderHistory(buildHistory(found, policy, request.requester, context.roster?.members), provider).aligned >=
    minAligned;

  const { value: jobs, sure } = await quorumRead(client, async (reader) => {
    const found: JobFacts[] = [];
    for (const jobId of counted.slice(-MAX_JOBS).toReversed()) {
      const job = await readSettled(context, reader, jobId).catch((error: unknown) => {
        // A job that the endpoints can't confirm doesn't count.
        if (isQuorateError(error, "SEARCH_INCOMPLETE")) return undefined;
        throw error;
      });
      if (job !== undefined) found.push(job);
      if (hasEnough(found)) break;
    }
    return found;
  });
  return sure && hasEnough(jobs);
}

/** Reads only a job's panel and verdicts. The events in between don't matter here. */
async function readSettled(context: RequesterContext, client: MarketClient, jobId: Hex): Promise<JobFacts | undefined> {
  const at = { ...context, client };
  if ((await getJob(client, { jobId })).phase === "none") return undefined;

  // An offer can't wait for every job whose events may be pruned, and a missing one only means less trust.
  const opened = await searchOpening(at, jobId);
  if (opened === undefined) return undefined;

  const settled = await findJobLog(at, jobId, "JobSettled", opened.blockNumber);
  if (settled === undefined) return undefined;

  const facts = foldJobEvent(undefined, { eventName: "JobOpened", args: opened.args, timestamp: 0 });
  return foldJobEvent(facts, { eventName: "JobSettled", args: settled.args, timestamp: 0 });
}
