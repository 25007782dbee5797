import { type Address, foldJobEvent, type JobFacts } from "@quorate/core";
import type { JobReference } from "@quorate/wire";
import { getStanding } from "../actions/get-standing.ts";
import { findJobLogInBlock } from "../actions/job-logs.ts";
import type { MarketClient } from "../client/market-client.ts";
import { quorumRead } from "../internal/reading/quorum-read.ts";
import type { HistoryRule } from "./policy.ts";
import { findCreditedNewcomer, type KnownAccounts, PROVING_JOBS } from "./track-record.ts";

const DEFAULT_RULE = { leastAligned: PROVING_JOBS, mostFaults: 0 };

/**
 * Checks whether the jobs that a newcomer names prove it. They only say where to look, which saves a search of the
 * chain. A newcomer wouldn't name its faults, so those are read from its standing.
 *
 * @returns False unless enough RPC endpoints agree.
 * @throws The endpoints' errors.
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

    let credited = 0;
    for (const reference of unique.values()) {
      if (credited >= leastAligned) break;
      const job = await readSettledJob(reader, reference);
      if (job !== undefined && findCreditedNewcomer(job, known) === provider.toLowerCase()) credited += 1;
    }
    return credited >= leastAligned;
  });
  return isProven && sure;
}

async function readSettledJob(
  client: MarketClient,
  { jobId, openedIn, settledIn }: JobReference,
): Promise<JobFacts | undefined> {
  const [opened, settled] = await Promise.all([
    findJobLogInBlock(client, jobId, "JobOpened", openedIn),
    findJobLogInBlock(client, jobId, "JobSettled", settledIn),
  ]);
  if (opened === undefined || settled === undefined) return undefined;

  const facts = foldJobEvent(undefined, { eventName: "JobOpened", args: opened.args, timestamp: 0 });
  return foldJobEvent(facts, { eventName: "JobSettled", args: settled.args, timestamp: 0 });
}
