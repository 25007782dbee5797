import type { DatabaseSync } from "node:sqlite";
import type { RawLog } from "@quorate/chain/internal";
import { type Address, type Hex, RetryableError } from "@quorate/core/internal";
import { type OrderEvent, type PlacedOrder, toPlacedOrder } from "@quorate/sdk/internal/orders";

const schema = `
CREATE TABLE IF NOT EXISTS kept_order (
  order_id TEXT PRIMARY KEY, block INTEGER NOT NULL, deadline INTEGER NOT NULL, log TEXT NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS declined_order (
  order_id TEXT PRIMARY KEY, block INTEGER NOT NULL, deadline INTEGER NOT NULL, log TEXT NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS keeper_risk (
  job_id TEXT PRIMARY KEY, order_id TEXT NOT NULL, token TEXT NOT NULL, amount TEXT NOT NULL, expiry INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS keeper_announcement (
  id INTEGER PRIMARY KEY, order_id TEXT NOT NULL, consumer TEXT NOT NULL, at INTEGER NOT NULL
) STRICT;`;

const DAY = 86_400;
/**
 * After this many announcements without a job in a day, further ones are spaced at that daily rate. They never stop, so
 * that orders go on soon after an outage. One consumer reaches at most twice its limit, and so never the total.
 */
const ANNOUNCEMENTS = { perConsumer: 24, total: 96 };
/** `OrderStatus.Waiting`: the job computed nothing, so its keeper pays for it. */
const WAITING = 1;
/** Anyone can list a provider in an order, so only the newest declined ones are remembered. */
const MAX_DECLINED = 500;

type OrderTable = "kept_order" | "declined_order";

/** An order that the agent has picked up. */
export type KeptOrder = PlacedOrder & {
  readonly deadline: number;
  /** Its contract. A row without it belongs to the network's first one. */
  readonly jobOrders?: Address | undefined;
};

/** What a keeper risks with one job. */
export type Risk = {
  readonly jobId: Hex;
  readonly orderId: Hex;
  readonly token: Address;
  readonly amount: bigint;
  /** When its request expires. */
  readonly expiry: number;
};

/** The keeper's tables. Everything else about an order is on chain. Times are chain time in Unix seconds. */
export class KeeperStore {
  readonly #db: DatabaseSync;

  constructor(db: DatabaseSync) {
    db.exec(schema);
    this.#db = db;
  }

  add(orderId: Hex, deadline: number, log: RawLog): void {
    this.#insert("kept_order", orderId, deadline, log);
  }

  /** Remembers an order to judge again. It isn't work under way, so it holds up no provider that leaves. */
  addDeclined(orderId: Hex, deadline: number, log: RawLog): void {
    this.#insert("declined_order", orderId, deadline, log);

    const newest = "SELECT order_id FROM declined_order ORDER BY block DESC LIMIT ?";
    this.#db.prepare(`DELETE FROM declined_order WHERE order_id NOT IN (${newest})`).run(MAX_DECLINED);
  }

  listDeclined(): readonly KeptOrder[] {
    return listOrders(this.#db, "declined_order");
  }

  /** Moves a declined order to those under way. */
  keepDeclined(orderId: Hex): void {
    this.#db.prepare("INSERT INTO kept_order SELECT * FROM declined_order WHERE order_id = ?").run(orderId);
    this.#db.prepare("DELETE FROM declined_order WHERE order_id = ?").run(orderId);
  }

  removeDeclined(orderId: Hex, jobOrders: Address): void {
    const remove = this.#db.prepare("DELETE FROM declined_order WHERE order_id = ? AND log ->> 'address' = ?");
    remove.run(orderId, jobOrders);
  }

  has(orderId: Hex): boolean {
    return this.#db.prepare("SELECT 1 FROM kept_order WHERE order_id = ?").get(orderId) !== undefined;
  }

  remove(orderId: Hex): void {
    this.#db.prepare("DELETE FROM kept_order WHERE order_id = ?").run(orderId);
  }

  /** Removes the orders that a reorg has undone, and returns their IDs. */
  rollBack(toBlock: number): readonly Hex[] {
    this.#db.prepare("DELETE FROM declined_order WHERE block > ?").run(toBlock);
    const rows = this.#db.prepare("DELETE FROM kept_order WHERE block > ? RETURNING order_id").all(toBlock);
    return rows.map((row) => row.order_id as Hex);
  }

  list(): readonly KeptOrder[] {
    return listKeptOrders(this.#db);
  }

  /** Records what a job can lose, before it's opened. */
  addRisk({ jobId, orderId, token, amount, expiry }: Risk, now: number): void {
    this.#db.prepare("DELETE FROM keeper_risk WHERE expiry < ?").run(now - DAY);
    this.#db
      .prepare("INSERT OR REPLACE INTO keeper_risk VALUES (?, ?, ?, ?, ?)")
      .run(jobId, orderId, token.toLowerCase(), String(amount), expiry);
  }

  /** A risk lasts while its job can be opened or is open. A loss counts for a day. */
  updateRisk({ eventName, args }: OrderEvent, at: number): void {
    if (eventName === "OrderOpened") {
      const { orderId, jobId } = args;
      const deadline = this.#db.prepare("SELECT deadline FROM kept_order WHERE order_id = ?").get(orderId)?.deadline;
      // The order's other requests have lost the race. Its earlier losses expire later than any request.
      this.#db
        .prepare("UPDATE keeper_risk SET expiry = ? WHERE order_id = ? AND expiry < ?")
        .run(at, orderId, at + 3_600);
      this.#setExpiry(jobId, Number(deadline ?? at) + DAY);
    } else if (eventName === "OrderJobSettled") {
      this.#db.prepare("UPDATE keeper_risk SET amount = ? WHERE job_id = ?").run(String(args.cost), args.jobId);
      this.#setExpiry(args.jobId, args.status === WAITING ? at + DAY : at);
    }
  }

  /** The last day's losses plus what open jobs can still lose, in base units. */
  sumRisk(token: Address, now: number, except: Hex = "0x"): bigint {
    return this.#db
      .prepare("SELECT amount FROM keeper_risk WHERE token = ? AND expiry > ? AND job_id != ?")
      .all(token.toLowerCase(), now, except)
      .reduce((sum, { amount }) => sum + BigInt(amount as string), 0n);
  }

  /**
   * Counts an announcement that's about to be sent. It costs gas, and earns nothing unless a job follows.
   *
   * @param isAllowed Whether the policy names the consumer. Strangers then can't delay its orders.
   * @throws RetryableError `KEEPER_ANNOUNCEMENT_LIMIT`
   */
  addAnnouncement(orderId: Hex, consumer: Address, isAllowed: boolean, now: number): void {
    this.#db.prepare("DELETE FROM keeper_announcement WHERE at <= ?").run(now - DAY);
    this.#requirePace(ANNOUNCEMENTS.perConsumer, now, consumer);
    if (!isAllowed) this.#requirePace(ANNOUNCEMENTS.total, now);
    this.#db.prepare("INSERT INTO keeper_announcement VALUES (NULL, ?, ?, ?)").run(orderId, consumer, now);
  }

  /** Stops counting an order's latest announcements, once this keeper has opened its job. An absent provider takes two. */
  removeAnnouncement(orderId: Hex): void {
    const latest = "SELECT id FROM keeper_announcement WHERE order_id = ? ORDER BY id DESC LIMIT 2";
    this.#db.prepare(`DELETE FROM keeper_announcement WHERE id IN (${latest})`).run(orderId);
  }

  #insert(table: OrderTable, orderId: Hex, deadline: number, { address, topics, data, blockNumber }: RawLog): void {
    const log = JSON.stringify({ address, topics, data, blockNumber });
    this.#db.prepare(`INSERT OR REPLACE INTO ${table} VALUES (?, ?, ?, ?)`).run(orderId, blockNumber, deadline, log);
  }

  #requirePace(limit: number, now: number, consumer?: Address): void {
    const { count, last } = this.#db
      .prepare("SELECT count(*) count, max(at) last FROM keeper_announcement WHERE consumer = coalesce(?, consumer)")
      .get(consumer ?? null) as { count: number; last: number };
    const wait = last + DAY / limit - now;
    if (count < limit || wait <= 0) return;
    throw new RetryableError(
      "KEEPER_ANNOUNCEMENT_LIMIT",
      `In the last day, ${count} announcements for ${consumer ?? "all consumers"} led to no job, so the next one ` +
        `waits up to ${wait} seconds. Nothing was paid. Check the relays, or deny consumers that get no offers.`,
    );
  }

  #setExpiry(jobId: Hex, expiry: number): void {
    this.#db.prepare("UPDATE keeper_risk SET expiry = ? WHERE job_id = ?").run(expiry, jobId);
  }
}

/** Lists the orders in a keeper's database, oldest first. It needn't be writable, or have the table. */
export function listKeptOrders(db: DatabaseSync): readonly KeptOrder[] {
  if (db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'kept_order'").get() === undefined) return [];
  return listOrders(db, "kept_order");
}

function listOrders(db: DatabaseSync, table: OrderTable): readonly KeptOrder[] {
  return db
    .prepare(`SELECT log, deadline FROM ${table} ORDER BY block`)
    .all()
    .flatMap(({ log, deadline }) => {
      const stored: RawLog = JSON.parse(log as string);
      const placed = toPlacedOrder(stored);
      return placed === undefined ? [] : [{ ...placed, deadline: deadline as number, jobOrders: stored.address }];
    });
}
