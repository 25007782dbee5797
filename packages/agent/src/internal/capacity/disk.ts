import { statfsSync } from "node:fs";
import type { DatabaseSync } from "node:sqlite";
import { isStranger, type RequesterLists } from "./requesters.ts";

/** Space for results, in bytes. */
export type DiskSpace = {
  /** What is free, and what results take. */
  readonly total: bigint;
  /** What each stranger's results take. They're kept long after their jobs have left the agent's state. */
  readonly strangers: ReadonlyMap<string, bigint>;
};

const STORED_BYTES = `
WITH stored AS (
  SELECT job_id, length(bytes) AS size FROM result UNION ALL SELECT job_id, length(bytes) FROM sealed_result
)
SELECT sum(size) AS bytes, (
  SELECT lower(coalesce(body ->> '$.order.consumer', body ->> '$.request.requester')) FROM journal
  WHERE journal.job_id = stored.job_id AND step = 'offer-fixed' LIMIT 1
) AS requester FROM stored GROUP BY requester`;

/** Measures the disk that holds the journal. Undefined for a journal in memory. */
export function readDiskSpace(db: DatabaseSync, lists: RequesterLists): DiskSpace | undefined {
  const file = db.prepare("PRAGMA database_list").get()?.file;
  if (!file) return undefined;

  const { bavail, bsize } = statfsSync(file as string, { bigint: true });
  const space = { total: bavail * bsize, strangers: new Map<string, bigint>() };
  for (const { bytes, requester } of db.prepare(STORED_BYTES).all()) {
    space.total += BigInt(bytes as number);
    if (isStranger(lists, String(requester))) space.strangers.set(String(requester), BigInt(bytes as number));
  }
  return space;
}
