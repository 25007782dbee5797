// Locks as leases with fencing tokens. Only the database's clock counts, and only for when a lock may be taken over.
import { randomUUID } from "node:crypto";
import { RetryableError, type Store } from "@quorate/core/internal";
import type { Database } from "./database.ts";

type Lease = { readonly key: string; readonly token: string; readonly onLost: ((error: Error) => void) | undefined };
type TokenRow = { readonly token: string };

const RENEWALS_PER_LEASE = 4;

// The first condition spares a waiter's polls a row lock and a disk write.
const ACQUIRE = `INSERT INTO quorate_store.locks AS lock
  SELECT $1::text, $2::uuid, now() + $3 * interval '1 millisecond'
  WHERE NOT EXISTS (SELECT FROM quorate_store.locks WHERE key = $1 AND expires_at > now())
  ON CONFLICT (key) DO UPDATE SET token = excluded.token, expires_at = excluded.expires_at
  WHERE lock.expires_at <= now()
  RETURNING token`;

const RENEW = `UPDATE quorate_store.locks SET expires_at = now() + $2 * interval '1 millisecond'
  WHERE token = ANY($1::uuid[]) RETURNING token`;

const RELEASE = "DELETE FROM quorate_store.locks WHERE token = $1";

// The row locks make a takeover wait for the write, so the next holder reads it. They don't block a renewal.
const HELD = "SELECT token FROM quorate_store.locks WHERE token = ANY($1::uuid[]) FOR KEY SHARE";

/** The condition that a statement for {@link Leases.write} must have. */
export const HOLDS_ALL_LOCKS = "(SELECT count(*) FROM held) = cardinality($1::uuid[])";

/** The locks that one store holds. A lease that ran out still counts, unless another process has taken it. */
export class Leases {
  readonly #database: Database;
  /** A connection of its own, so that a renewal never waits behind a burst of other statements. */
  readonly #renewals: Database;
  readonly #leaseMs: number;
  readonly #held = new Map<string, Lease>();
  readonly #acquiring = new Set<string>();
  readonly #writes = new Set<Promise<unknown>>();
  #timer: NodeJS.Timeout | undefined;

  constructor(database: Database, renewals: Database, leaseMs: number) {
    this.#database = database;
    this.#renewals = renewals;
    this.#leaseMs = leaseMs;
  }

  async acquire(key: string, onLost: Lease["onLost"]): ReturnType<Store["lock"]> {
    if (this.#held.has(key) || this.#acquiring.has(key)) return undefined;

    const lease = { key, token: randomUUID(), onLost };
    this.#acquiring.add(key);
    try {
      const rows = await this.#database.query(ACQUIRE, [key, lease.token, this.#leaseMs]);
      if (rows.length === 0) return undefined;
    } finally {
      this.#acquiring.delete(key);
    }

    this.#held.set(key, lease);
    this.#scheduleRenewal();
    return () => this.#release(lease);
  }

  /**
   * Runs a statement, unless a lock was lost. Its own values start at `$2`.
   *
   * @throws RetryableError `LOCK_LOST`
   */
  async write(statement: string, values: readonly unknown[]): Promise<void> {
    const leases = [...this.#held.values()];
    const fenced = `WITH held AS (${HELD}), written AS (${statement}) SELECT token FROM held`;

    const writing = this.#database.query<TokenRow>(fenced, [leases.map(({ token }) => token), ...values]);
    this.#writes.add(writing);
    const kept = await writing.finally(() => this.#writes.delete(writing));
    if (kept.length === leases.length) return;

    this.#reportLost(leases, kept);
    throw lockLost();
  }

  async #release(lease: Lease): Promise<void> {
    if (this.#held.get(lease.key) !== lease) return;
    this.#held.delete(lease.key);

    // Writes that are under way name this token.
    await Promise.allSettled(this.#writes);
    // If this fails, the lease runs out. The caller's work is done either way.
    await this.#database.query(RELEASE, [lease.token]).catch(() => {});
  }

  #scheduleRenewal(): void {
    if (this.#held.size === 0) return;
    this.#timer ??= setTimeout(() => void this.#renew(), this.#leaseMs / RENEWALS_PER_LEASE).unref();
  }

  async #renew(): Promise<void> {
    const leases = [...this.#held.values()];
    const tokens = leases.map(({ token }) => token);
    try {
      if (leases.length > 0) this.#reportLost(leases, await this.#renewals.query(RENEW, [tokens, this.#leaseMs]));
    } catch {
      // The next renewal may get through, and each write checks for itself.
    }

    this.#timer = undefined;
    this.#scheduleRenewal();
  }

  #reportLost(leases: readonly Lease[], kept: readonly TokenRow[]): void {
    const tokens = new Set(kept.map(({ token }) => token));
    const lost = leases.filter((lease) => !tokens.has(lease.token) && this.#held.get(lease.key) === lease);
    for (const { onLost } of lost) onLost?.(lockLost());
  }
}

function lockLost(): RetryableError {
  return new RetryableError(
    "LOCK_LOST",
    "This process was paused or cut off from PostgreSQL, and another one took over its work. " +
      "This call paid nothing more. Repeat it with the same id.",
    { docsPath: "integrate/sdk.md#failures" },
  );
}
