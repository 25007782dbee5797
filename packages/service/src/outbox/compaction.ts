// An old call keeps its key, nonce and result, so that it's never sent again. Its bytes go, and its cost joins a total.
import { createHash } from "node:crypto";
import type { DatabaseSync } from "node:sqlite";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Hex } from "viem";

/** A call is compacted once it has a `data_hash`. `day` is when a day began, in milliseconds since the epoch. */
export const compactionSchema: string = `
CREATE INDEX IF NOT EXISTS outbox_item_whole ON outbox_item (updated_at) WHERE data_hash IS NULL;
CREATE TABLE IF NOT EXISTS outbox_cost (day INTEGER PRIMARY KEY, wei TEXT NOT NULL) STRICT;`;

const DAY_MS = 86_400_000;
/** Far beyond any reorg, after which a transaction would be sent again. */
const KEEP_MS = 30 * DAY_MS;
const BATCH_CALLS = 500;

/** Whether the outbox's table exists, and has a column. */
export function hasItemColumn(db: DatabaseSync, name: string): boolean {
  return db.prepare("SELECT 1 FROM pragma_table_info('outbox_item') WHERE name = ?").get(name) !== undefined;
}

/** Hashes a call's data, whatever the case of its digits. */
export function hashCallData(data: Hex): string {
  return createHash("sha256").update(data.toLowerCase()).digest("base64");
}

/** The start of a query whose rows {@link getCost} takes. */
export function selectCosts(db: DatabaseSync): string {
  return `SELECT id, updated_at, gas_used, ${hasItemColumn(db, "fee") ? "fee" : "NULL"} AS fee,
    (SELECT max_fee FROM outbox_transaction WHERE hash = mined_hash) AS max_fee FROM outbox_item`;
}

/** What a call cost in wei, or at most, if its row doesn't record that. */
export function getCost({ fee, gas_used: gas, max_fee: maxFee }: Record<string, unknown>): bigint {
  if (gas === null || maxFee === null) return 0n;
  return fee === null ? BigInt(gas as string) * BigInt(maxFee as string) : BigInt(fee as string);
}

/** Compacts a batch of calls that ended long ago, in one transaction. */
export function compactCalls(db: DatabaseSync, now: number): void {
  const isOld = "data_hash IS NULL AND updated_at < ? AND status IN ('mined', 'reverted', 'abandoned')";
  if (db.prepare(`SELECT 1 FROM outbox_item WHERE ${isOld}`).get(now - KEEP_MS) === undefined) return;

  const selectOld = db.prepare(`${selectCosts(db)} WHERE ${isOld} LIMIT ${BATCH_CALLS}`);
  const selectData = db.prepare("SELECT data FROM outbox_item WHERE id = ?");
  const dropData = db.prepare("UPDATE outbox_item SET data = '0x', data_hash = ? WHERE id = ?");
  const dropSigned = db.prepare("UPDATE outbox_transaction SET raw = '0x' WHERE item_id = ?");
  const selectDay = db.prepare("SELECT wei FROM outbox_cost WHERE day = ?");
  const saveDay = db.prepare("REPLACE INTO outbox_cost VALUES (?, ?)");

  inTransaction(db, () => {
    for (const row of selectOld.all(now - KEEP_MS)) {
      const id = row.id as number;
      dropData.run(hashCallData(selectData.get(id)?.data as Hex), id);
      dropSigned.run(id);

      const day = Math.floor((row.updated_at as number) / DAY_MS) * DAY_MS;
      const wei = getCost(row);
      if (wei > 0n) saveDay.run(day, String(BigInt(String(selectDay.get(day)?.wei ?? 0)) + wei));
    }
  });
}
