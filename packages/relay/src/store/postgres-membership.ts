// A process's standing connection. It receives notifications, notices outages, and holds a shared lock on the relay's
// data, so that `quorate migrate` can't move it away.
import { randomBytes } from "node:crypto";
import { connectSession, type Link } from "@quorate/cluster/internal";
import { FatalError, type Logger, pause } from "@quorate/core/internal";
import { createNewerError, SCHEMA_VERSION } from "./migrations.ts";
import {
  type Client,
  changeSchema,
  clientOptions,
  createBehindError,
  createEmptyError,
  docsPath,
  explain,
  getSchemaName,
  prepareSession,
  upgradeSchema,
} from "./postgres-schema.ts";

/** The first half of each data folder's advisory lock key: "Quor" in ASCII. Every process has to use the same. */
const LOCK_NAMESPACE = 0x51756f72;

const HEARTBEAT_MS = 500;
const RECONNECT_MS = 1_000;

/**
 * Changes whenever commits may have been lost: a failover or a physical restore leads to another server process, and
 * restoring a dump creates a new table. The timeline would miss both a dump and a disk snapshot.
 */
const ORIGIN = "extract(epoch FROM pg_postmaster_start_time()) || ' ' || 'messages'::regclass::oid";

export type Membership = {
  /** The key of the advisory lock on the relay's data. */
  readonly lock: readonly [number, number];
  /** Why the database can't be used right now. */
  getProblem(): unknown;
  /** The epoch of cursors, as of the latest connection. */
  getEpoch(): string;
  close(): Promise<void>;
};

export type MembershipOptions = {
  /** The last commit in this machine's working copy of the table of text, or 0. */
  readonly copyVersion: number;
  readonly logger: Logger;
  onNotification(payload: string): void;
};

/**
 * Joins the processes of a relay, upgrades its tables if necessary, and reconnects after every outage.
 *
 * @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED`, `DATABASE_POOLED`, `DATABASE_EMPTY`, `DATABASE_BEHIND`,
 *   `STATE_MOVED`, `STATE_NEWER`, `ALREADY_RUNNING`
 */
export async function joinRelay(link: Link, options: MembershipOptions): Promise<Membership> {
  const { copyVersion, logger, onNotification } = options;
  const timeoutMs = link.failoverSeconds * 1_000;
  const closing = new AbortController();
  /** Drops a connection that's still being made. */
  const dropping = new AbortController();

  let epoch = "";

  async function connect(): Promise<{ readonly client: Client; readonly lock: Membership["lock"] }> {
    const timeouts = { query_timeout: timeoutMs, connectionTimeoutMillis: timeoutMs };
    const client = await connectSession(link.url, { ...clientOptions, ...timeouts }, dropping.signal);
    try {
      await prepareSession(client, link);
      const lock = await takeLock(client, link);
      client.on("notification", ({ payload = "" }) => onNotification(payload));
      await client.query(`LISTEN ${getSchemaName(link)}`);
      const [{ isThere }] = (await client.query(`SELECT to_regclass('kysely_migration') IS NOT NULL AS "isThere"`))
        .rows;
      if (!isThere || (await readVersion(client)) < SCHEMA_VERSION)
        await changeSchema(link, (connection) => upgradeSchema(connection, link, copyVersion), dropping.signal);
      epoch = await renewEpoch(client);
      // A frozen listener would keep its lock, and make the server's queue of notifications grow.
      await client.query(`SET idle_session_timeout = ${Math.max(3 * timeoutMs, 30_000)}`);
      return { client, lock };
    } catch (error) {
      await client.end();
      throw error;
    }
  }

  const first = await connect().catch((error: unknown) => Promise.reject(explain(link, error)));
  let client: Client | undefined = first.client;
  let problem: unknown;

  async function stayConnected(): Promise<void> {
    while (!closing.signal.aborted) {
      const wasConnected = client !== undefined;
      try {
        client ??= (await connect()).client;
        if (problem !== undefined) logger.info("database_back");
        problem = undefined;
        await pause(HEARTBEAT_MS, closing.signal);
        await readVersion(client);
      } catch (error) {
        if (closing.signal.aborted) return;
        const [before, now] = [problem as Error | undefined, explain(link, error) as Error];
        if (before?.message !== now.message) logger.error("database_lost", { reason: now.message });
        problem = now;
        await client?.end();
        client = undefined;
        if (!wasConnected) await pause(RECONNECT_MS, closing.signal).catch(() => {});
      }
    }
  }

  const staying = stayConnected();
  return {
    lock: first.lock,
    getProblem: () => problem,
    getEpoch: () => epoch,
    async close() {
      closing.abort();
      // Saying goodbye frees the lock before this returns.
      await client?.end();
      dropping.abort();
      await staying;
    },
  };
}

/** @throws FatalError `STATE_NEWER`, because this process must not write to tables that it doesn't know. */
async function readVersion(client: Client): Promise<number> {
  const [{ version }] = (await client.query("SELECT count(*) AS version FROM kysely_migration")).rows;
  if (version > SCHEMA_VERSION) throw createNewerError();
  return version;
}

/** Returns the epoch, which is new if sequence numbers may repeat. Of several processes, only the first renews it. */
async function renewEpoch(client: Client): Promise<string> {
  await client.query(`BEGIN ISOLATION LEVEL READ COMMITTED;
    INSERT INTO meta VALUES ('origin', ${ORIGIN}) ON CONFLICT DO NOTHING;
    WITH moved AS (UPDATE meta SET value = ${ORIGIN} WHERE name = 'origin' AND value != ${ORIGIN} RETURNING 1)
    UPDATE meta SET value = '${randomBytes(8).toString("hex")}' WHERE name = 'epoch' AND EXISTS (SELECT FROM moved);
    COMMIT`);
  return (await client.query("SELECT value FROM meta WHERE name = 'epoch'")).rows[0].value;
}

async function takeLock(client: Client, link: Link): Promise<Membership["lock"]> {
  const tables = await client.query("SELECT WHERE to_regclass('quorate.folder') IS NOT NULL");
  const select = `SELECT lock, taken_by, is_behind, pg_try_advisory_lock_shared($2, lock) AS is_locked
    FROM quorate.folder WHERE id = $1`;
  const [folder] = tables.rows.length === 0 ? [] : (await client.query(select, [link.id, LOCK_NAMESPACE])).rows;
  if (folder === undefined) throw createEmptyError(link);
  if (folder.taken_by !== null)
    throw new FatalError(
      "STATE_MOVED",
      "This relay's data was moved back to SQLite on another machine. Run it there.",
      {
        docsPath,
      },
    );
  if (folder.is_behind) throw createBehindError();
  if (!folder.is_locked)
    throw new FatalError("ALREADY_RUNNING", "quorate migrate is moving this relay's data. Wait until it's done.", {
      docsPath,
    });
  return [LOCK_NAMESPACE, folder.lock];
}
