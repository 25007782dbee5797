import { foldJobEvent, isQuorateError, type JobFacts, type Request } from "@quorate/core/internal";
import { type Address, type Hex, isAddressEqual } from "viem";
import { getJob } from "../../../chain/actions/get-job.ts";
import { getStanding } from "../../../chain/actions/get-standing.ts";
import { findJobLog, searchOpening } from "../../../chain/actions/job-logs.ts";
import type { MarketClient } from "../../../chain/clients/market-client.ts";
import { quorumRead } from "../../../chain/reading/quorum-read.ts";
import { buildHistory, getProviderHistory } from "../../../market/trust/history.ts";
import type { OfferBacking } from "../../../market/trust/judge-offer.ts";
import { applyHistoryRule, countUnread, DOUBTS } from "../../../market/trust/unread-jobs.ts";
import type { RequesterContext } from "../context.ts";

/** How many of an unknown provider's most recent jobs are looked up. */
const MAX_JOBS = 16;

/**
 * Confirms the track record that the caller gave for an unknown provider. It may come from an untrusted indexer, or cover
 * only recent blocks. So its jobs are looked up again with a quorum of RPC endpoints, and the contract's counters show
 * what it lacks.
 *
 * @returns Also sure if the trust policy requires no track record, or if the claimed one fails anyway.
 * @throws RetryableError `NODE_UNREACHABLE`, `NODE_REFUSED`, `NODES_DISAGREE`.
 */
export async function confirmHistory(
  context: RequesterContext,
  request: Request,
  provider: Address,
): Promise<Pick<OfferBacking, "historySure" | "historyDoubt">> {
  const { client, trustPolicy: policy, history } = context;
  const isKnown = policy.allow.some((trusted) => isAddressEqual(trusted.provider, provider));
  const claimed = getProviderHistory(history, provider);
  const { leastAligned: minAligned } = policy.history;
  const reliesOnHistory = policy.accept === "history" && !isKnown && context.trackRecords === undefined;
  if (!reliesOnHistory || claimed.aligned < minAligned) return { historySure: true };

  if (claimed.read !== undefined && applyHistoryRule(policy.history, claimed) === "passes") {
    const { value: standing } = await quorumRead(client, (reader) => getStanding(reader, { provider }));
    const unread = { ...countUnread(standing, claimed.read), doubt: DOUBTS.missing };
    if (applyHistoryRule(policy.history, { ...claimed, unread }) !== "passes")
      return { historySure: false, historyDoubt: unread.doubt };
  }
  if (minAligned === 0) return { historySure: true };

  const hasEnough = (found: readonly JobFacts[]): boolean =>
    getProviderHistory(buildHistory(found, policy, request.requester, context.roster?.members), provider).aligned >=
    minAligned;

  let isIncomplete = false;
  const { value: jobs, sure } = await quorumRead(client, async (reader) => {
    const found: JobFacts[] = [];
    for (const jobId of claimed.counted.slice(-MAX_JOBS).toReversed()) {
      const job = await readSettled(context, reader, jobId).catch((error: unknown) => {
        if (!isQuorateError(error, "SEARCH_INCOMPLETE")) throw error;
        // A job that the endpoints can't confirm doesn't count.
        isIncomplete = true;
        return undefined;
      });
      if (job !== undefined) found.push(job);
      if (hasEnough(found)) break;
    }
    return found;
  });

  if (hasEnough(jobs)) return { historySure: sure };
  return { historySure: false, historyDoubt: isIncomplete ? DOUBTS.missing : undefined };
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
