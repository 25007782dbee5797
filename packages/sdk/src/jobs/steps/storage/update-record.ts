import { FatalError, Mutex } from "@quorate/core/internal";
import type { Hex } from "viem";
import type { RequesterContext } from "../context.ts";
import { requireRecord } from "../tracking/recover-job.ts";
import type { RequesterKeyStore } from "./key-store.ts";
import type { JobRecord } from "./record.ts";

const locks = new WeakMap<RequesterKeyStore, Mutex>();

type Change = (record: JobRecord) => JobRecord;

/** Changes a job's current record. A store's updates take turns, so that a slow step can't undo a cancellation. */
export async function updateRecord(context: RequesterContext, jobId: Hex, change: Change): Promise<JobRecord> {
  const [next] = await updateRecords(context, [jobId], change);
  return next as JobRecord;
}

/** Like {@link updateRecord} for several jobs. If `change` throws for one, none is stored. */
export function updateRecords(context: RequesterContext, jobIds: readonly Hex[], change: Change): Promise<JobRecord[]> {
  const { keyStore } = context;
  const lock = locks.get(keyStore) ?? new Mutex();
  locks.set(keyStore, lock);

  return lock.run(async () => {
    const records = await Promise.all(jobIds.map((jobId) => requireRecord(context, jobId)));
    const changed = records.map(change);
    for (const record of changed) await keyStore.put(record);
    return changed;
  });
}

/**
 * Stops a step that would publish or pay for a canceled request.
 *
 * @throws FatalError `JOB_CANCELED`.
 */
export function assertNotCanceled({ jobId, canceledAt }: JobRecord): void {
  if (canceledAt === undefined) return;
  throw new FatalError("JOB_CANCELED", `Job ${jobId} was canceled, and you haven't paid for it. Request a new job.`, {
    details: { jobId },
  });
}
