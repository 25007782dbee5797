import { randomUUID } from "node:crypto";
import { checkOptions, FatalError, type Store } from "@quorate/core/internal";
import * as z from "zod";
import { openDatabase } from "./database.ts";
import { postgresSetting } from "./driver/url.ts";
import { HOLDS_ALL_LOCKS, Leases } from "./leases.ts";

/** Options of {@link postgresStore}. */
export type PostgresStoreOptions = {
  /** How long the locks of a dead or silent process hold up the others. Default 30,000. */
  readonly leaseMs?: number | undefined;
  /** How long to wait for a connection, and then for each statement. Default 10,000. */
  readonly timeoutMs?: number | undefined;
};

/** A store in PostgreSQL. */
export type PostgresStore = Store & {
  /** Closes the connections, once your calls have ended. A process can exit without it. */
  close(): Promise<void>;
};

const duration = z.int().min(1_000).max(3_600_000);
const argumentsSchema = z.object({
  url: postgresSetting,
  options: z.strictObject({ leaseMs: duration.default(30_000), timeoutMs: duration.default(10_000) }),
});

const GET = "SELECT value FROM quorate_store.records WHERE key = $1";
const KEYS = "SELECT key FROM quorate_store.records WHERE key LIKE $1 ORDER BY key";
const DELETE = `DELETE FROM quorate_store.records WHERE key = $2 AND ${HOLDS_ALL_LOCKS}`;

// A write that timed out may still arrive. Its sequence number keeps it from replacing this process's next one.
const PUT = `INSERT INTO quorate_store.records AS record
  SELECT $2::text, $3::text, $4::uuid, $5::bigint WHERE ${HOLDS_ALL_LOCKS}
  ON CONFLICT (key) DO UPDATE SET value = excluded.value, writer = excluded.writer, sequence = excluded.sequence
  WHERE record.writer <> excluded.writer OR record.sequence < excluded.sequence`;

/**
 * A store for `connect`, in the schema `quorate_store`, which it creates on first use. The URL means what it means to
 * `psql`, and may lead to a pooler in transaction mode.
 *
 * @returns A store whose methods throw RetryableError `DATABASE_UNREACHABLE`, `LOCK_LOST`; FatalError
 *   `DATABASE_REFUSED`, `STORE_VERSION_UNKNOWN`.
 * @throws FatalError `INVALID_OPTIONS`
 */
export function postgresStore(url: string, options: PostgresStoreOptions = {}): PostgresStore {
  checkOptions("postgresStore", options, { leaseMs: true, timeoutMs: true });
  const { data, error } = argumentsSchema.safeParse({ url, options });
  if (error) throw new FatalError("INVALID_OPTIONS", `postgresStore can't use this:\n${z.prettifyError(error)}`);

  const database = openDatabase(url, data.options.timeoutMs);
  const renewals = openDatabase(url, data.options.timeoutMs);
  const leases = new Leases(database, renewals, data.options.leaseMs);
  const writer = randomUUID();
  let sequence = 0;

  return {
    async get(key) {
      const [row] = await database.query<{ value: string }>(GET, [key]);
      return row?.value;
    },
    async keys(prefix) {
      const rows = await database.query<{ key: string }>(KEYS, [`${prefix.replace(/[\\%_]/g, "\\$&")}%`]);
      return rows.map(({ key }) => key);
    },
    put: (key, value) => leases.write(PUT, [key, value, writer, ++sequence]),
    delete: (key) => leases.write(DELETE, [key]),
    lock: (key, onLost) => leases.acquire(key, onLost),
    close: async () => void (await Promise.all([database.close(), renewals.close()])),
  };
}
