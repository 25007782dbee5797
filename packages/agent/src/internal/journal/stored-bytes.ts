// How much room each requester's results take.
import type { DatabaseSync } from "node:sqlite";
import { onRollback } from "@quorate/chain/internal/sqlite";
import type { Hex } from "@quorate/core/internal";

/** Bytes by requester, in lowercase. An order's results count for its consumer. */
export type StoredBytes = ReadonlyMap<string, bigint>;

/** A running total, for the only process that writes results. */
export type StoredBytesCounter = {
  get(): StoredBytes;
  /** Runs a write that changes one job's result, and counts the change. */
  count(jobId: Hex, write: () => void): void;
};

/** A stored journal may lack the second table until an agent opens it. */
const SELECT_TABLES = "SELECT name FROM sqlite_schema WHERE name IN ('result', 'sealed_result')";

/** Adds up the results of all jobs, or of one. */
export function readStoredBytes(db: DatabaseSync, jobId?: Hex): Map<string, bigint> {
  const [filter, ...values] = jobId === undefined ? [""] : ["WHERE job_id = ?", jobId];
  const totals = new Map<string, bigint>();

  for (const { name } of db.prepare(SELECT_TABLES).all()) {
    const select = db.prepare(`
      SELECT sum(length(bytes)) AS size, (
        SELECT lower(coalesce(body ->> '$.order.consumer', body ->> '$.request.requester')) FROM journal
        WHERE journal.job_id = stored.job_id AND step = 'offer-fixed' LIMIT 1
      ) AS requester FROM ${name} AS stored ${filter} GROUP BY requester`);
    for (const { requester, size } of select.all(...values)) add(totals, String(requester), BigInt(size as number));
  }
  return totals;
}

/** Scans the results once, when first asked. A scan for each request would let strangers stall the agent for free. */
export function createStoredBytesCounter(db: DatabaseSync): StoredBytesCounter {
  let totals: Map<string, bigint> | undefined;

  function forgetOnRollback(): void {
    onRollback(db, () => {
      totals = undefined;
    });
  }

  return {
    get() {
      if (totals === undefined) forgetOnRollback();
      totals ??= readStoredBytes(db);
      return totals;
    },
    count(jobId, write) {
      const known = totals;
      if (known === undefined) return write();

      const before = readStoredBytes(db, jobId);
      write();
      forgetOnRollback();

      for (const [requester, bytes] of before) add(known, requester, -bytes);
      for (const [requester, bytes] of readStoredBytes(db, jobId)) add(known, requester, bytes);
    },
  };
}

function add(totals: Map<string, bigint>, requester: string, bytes: bigint): void {
  const total = (totals.get(requester) ?? 0n) + bytes;
  if (total === 0n) totals.delete(requester);
  else totals.set(requester, total);
}
