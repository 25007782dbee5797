import { type Address, FatalError, foldJobEvent, type JobFacts } from "@quorate/core/internal";
import type { JobReference } from "@quorate/wire/internal";
import { getStanding } from "../../chain/actions/get-standing.ts";
import { findJobLogInBlock } from "../../chain/actions/job-logs.ts";
import type { MarketClient } from "../../chain/clients/market-client.ts";
import { isRangeKept } from "../../chain/reading/find-log.ts";
import { getBlockHead } from "../../chain/reading/head.ts";
import { isPruned } from "../../chain/reading/probe-history.ts";
import { quorumRead } from "../../chain/reading/quorum-read.ts";
import type { HistoryRule } from "./policy.ts";
import { findCreditedNewcomer, type KnownAccounts, PROVING_JOBS } from "./track-record.ts";

const DEFAULT_RULE = { leastAligned: PROVING_JOBS, mostFaults: 0 };

/**
 * Checks whether the jobs that a newcomer names prove it. They only say where to look, which saves a search of the
 * chain. A newcomer wouldn't name its faults, so those are read from its standing.
 *
 * @returns False unless enough RPC endpoints agree.
 * @throws FatalError `SEARCH_INCOMPLETE` if it depends on jobs that the endpoints have pruned; their other errors.
 */
export async function verifyRecord(
  client: MarketClient,
  { provider, references }: { readonly provider: Address; readonly references: readonly JobReference[] },
  known: KnownAccounts,
  { leastAligned, mostFaults }: Pick<HistoryRule, "leastAligned" | "mostFaults"> = DEFAULT_RULE,
): Promise<boolean> {
  const unique = new Map(references.map((reference) => [reference.jobId.toLowerCase(), reference]));
  if (unique.size < leastAligned) return false;

  const { value: isProven, sure } = await quorumRead(client, async (reader) => {
    const standing = await getStanding(reader, { provider });
    if (standing.aligned < leastAligned || standing.faults > mostFaults) return false;

    let [credited, pruned] = [0, 0];
    for (const reference of unique.values()) {
      if (credited >= leastAligned) break;
      const job = await readNamedJob(reader, reference);
      if (job === "pruned") pruned += 1;
      else if (job !== undefined && findCreditedNewcomer(job, known) === provider.toLowerCase()) credited += 1;
    }

    if (credited >= leastAligned || credited + pruned < leastAligned) return credited >= leastAligned;
    throw new FatalError(
      "SEARCH_INCOMPLETE",
      `The track record of ${provider} can't be verified: your RPC endpoints have pruned ${pruned} of its jobs. ` +
        "Use endpoints that keep all logs, or list the provider by its address.",
      { details: { provider, pruned } },
    );
  });
  return isProven && sure;
}

/**
 * Reads a settled job from the blocks that a provider names.
 *
 * @returns Undefined if they don't have it.
 * @throws The endpoints' errors, other than for pruned history.
 */
export async function readNamedJob(
  client: MarketClient,
  { jobId, openedIn, settledIn }: JobReference,
): Promise<JobFacts | "pruned" | undefined> {
  try {
    const [opened, settled] = await Promise.all([
      findJobLogInBlock(client, jobId, "JobOpened", openedIn),
      findJobLogInBlock(client, jobId, "JobSettled", settledIn),
    ]);
    if (opened === undefined) {
      const head = (await getBlockHead(client)).number;
      return (await isRangeKept(client, { from: openedIn, to: openedIn }, head)) ? undefined : "pruned";
    }
    if (settled === undefined) return undefined;

    const facts = foldJobEvent(undefined, { eventName: "JobOpened", args: opened.args, timestamp: 0 });
    return foldJobEvent(facts, { eventName: "JobSettled", args: settled.args, timestamp: 0 });
  } catch (error) {
    if (isPruned(error)) return "pruned";
    throw error;
  }
}
