import type { DatabaseSync } from "node:sqlite";
import { decodeState } from "../database/codec.ts";
import { getCost, hasItemColumn, selectCosts } from "./compaction.ts";
import type { OutboxReason } from "./types.ts";

/** A pending call. */
export type WaitingCall = {
  readonly key: string;
  /** Absent until one is assigned. */
  readonly nonce?: number;
  /** Milliseconds since the epoch. */
  readonly since: number;
  /** What is blocking it, if anything. */
  readonly problem?: OutboxReason;
};

/** An outbox's pending calls and recent gas usage. */
export type OutboxOutlook = {
  /** In sending order. */
  readonly waiting: readonly WaitingCall[];
  /** Total gas used in the last day. */
  readonly gasOfDay: bigint;
};

const DAY_MS = 86_400_000;

/**
 * Reads an outbox without locking or changing it, so the service may be running and `db` may be read-only.
 *
 * @param now Milliseconds since the epoch.
 */
export function readOutbox(db: DatabaseSync, now: number): OutboxOutlook {
  if (db.prepare("SELECT 1 FROM sqlite_master WHERE name = 'outbox_item'").get() === undefined)
    return { waiting: [], gasOfDay: 0n };
  const open = db.prepare(`
    SELECT key, nonce, created_at, problem FROM outbox_item
    WHERE status NOT IN ('mined', 'reverted', 'abandoned') ORDER BY nonce IS NULL, nonce, id`);
  const used = db.prepare(`
    SELECT gas_used FROM outbox_item
    WHERE ${filterWhole(db)} AND updated_at > ?1 AND created_at > ?1 AND gas_used IS NOT NULL`);
  return {
    waiting: open.all().map(({ key, nonce, created_at: since, problem }) => ({
      key: key as string,
      since: since as number,
      ...(nonce === null ? {} : { nonce: nonce as number }),
      ...(problem === null ? {} : { problem: decodeState(problem as string) as OutboxReason }),
    })),
    gasOfDay: used.all(now - DAY_MS).reduce((sum, { gas_used: gas }) => sum + BigInt(gas as string), 0n),
  };
}

/** What a transaction cost. */
export type GasCost = {
  /** When it became final, in milliseconds since the epoch. */
  readonly at: number;
  readonly wei: bigint;
};

/**
 * Lists what an outbox's calls cost. Those that ended over 30 days ago may be summed by day. For calls without a
 * recorded fee, it gives an upper bound. `db` may be read-only.
 */
export function readGasCosts(db: DatabaseSync): readonly GasCost[] {
  if (!hasItemColumn(db, "id")) return [];

  const days = hasItemColumn(db, "data_hash") ? db.prepare("SELECT day, wei FROM outbox_cost").all() : [];
  const calls = db.prepare(`${selectCosts(db)} WHERE ${filterWhole(db)} AND gas_used IS NOT NULL ORDER BY updated_at`);
  return [
    ...days.map(({ day, wei }) => ({ at: day as number, wei: BigInt(wei as string) })),
    ...calls.all().map((row) => ({ at: row.updated_at as number, wei: getCost(row) })),
  ];
}

/** The condition for calls that weren't compacted, which have their own index. */
function filterWhole(db: DatabaseSync): string {
  return hasItemColumn(db, "data_hash") ? "data_hash IS NULL" : "TRUE";
}
