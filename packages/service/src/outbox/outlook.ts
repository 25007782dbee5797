import type { DatabaseSync } from "node:sqlite";
import { decodeState } from "../journal/codec.ts";
import type { OutboxReason } from "./types.ts";

/** A call that has not ended. */
export type WaitingCall = {
  readonly key: string;
  /** Number of its transaction; absent before it has one. */
  readonly nonce?: number;
  /** Milliseconds since the epoch. */
  readonly since: number;
  /** What it waits for, when it is more than time. */
  readonly problem?: OutboxReason;
};

/** What an outbox has before it, and what it used. */
export type OutboxOutlook = {
  /** In the order in which the calls go. */
  readonly waiting: readonly WaitingCall[];
  /** Gas of all calls of the last day. */
  readonly gasOfDay: bigint;
};

const DAY_MS = 86_400_000;

/**
 * Reads the outbox of a program that may be running: nothing is locked or changed.
 *
 * @param db Its database, also opened to read alone.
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
  /** When it was through, milliseconds since the epoch. */
  readonly at: number;
  readonly wei: bigint;
};

/**
 * What the calls of an outbox cost. Of calls of earlier versions the most that they can have cost is known.
 *
 * @param db Its database, also opened to read alone.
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
