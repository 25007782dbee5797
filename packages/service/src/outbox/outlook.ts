import type { DatabaseSync } from "node:sqlite";
import { decodeState } from "../journal/codec.ts";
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
  const used = db.prepare("SELECT gas_used FROM outbox_item WHERE created_at > ? AND gas_used IS NOT NULL");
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
 * Lists what an outbox's calls cost. For calls from earlier versions, it gives an upper bound. `db` may be read-only.
 */
export function readGasCosts(db: DatabaseSync): readonly GasCost[] {
  const columns = db.prepare("SELECT name FROM pragma_table_info('outbox_item')").all();
  if (columns.length === 0) return [];
  const fee = columns.some(({ name }) => name === "fee") ? "fee" : "NULL";
  return db
    .prepare(`
      SELECT updated_at, gas_used, ${fee} AS fee, max_fee FROM outbox_item
      JOIN outbox_transaction ON hash = mined_hash WHERE gas_used IS NOT NULL`)
    .all()
    .map(({ updated_at: at, gas_used: gas, fee: paid, max_fee: max }) => ({
      at: at as number,
      wei: paid === null ? BigInt(gas as string) * BigInt(max as string) : BigInt(paid as string),
    }));
}
