import type { Hex } from "viem";
import type { RequesterContext } from "../context.ts";
import type { JobRecord, SentTransaction } from "../storage/record.ts";
import { updateRecord } from "../storage/update-record.ts";
import { requireRecord } from "../tracking/recover-job.ts";

/**
 * Reads a job's record. A crash can leave a transaction that opens several jobs in only the first one's record, so it's
 * copied from there.
 *
 * @param siblings The other jobs of its batch. A stored record may not say which job leads its group.
 */
export async function restoreSharedTransaction(
  context: RequesterContext,
  jobId: Hex,
  siblings: readonly Hex[] = [],
): Promise<JobRecord> {
  const record = await requireRecord(context, jobId);
  const { selection, groupLeader, request } = record;
  if (selection === undefined || hasOpening(record)) return record;

  // No two requests have the same package hash, because each has its own key.
  const opensThisJob = ({ raw }: SentTransaction): boolean => raw?.includes(request.packageHash.slice(2)) === true;

  for (const leader of groupLeader === undefined ? siblings : [groupLeader]) {
    const shared = (await context.keyStore.get(leader))?.transactions.filter(opensThisJob) ?? [];
    if (shared.length === 0) continue;

    return updateRecord(context, jobId, (current) =>
      hasOpening(current) ? current : { ...current, transactions: [...current.transactions, ...shared] },
    );
  }
  return record;
}

function hasOpening({ transactions }: JobRecord): boolean {
  return transactions.some(({ purpose }) => purpose === "open");
}
