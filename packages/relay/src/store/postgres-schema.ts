// Where a relay's tables are in PostgreSQL, and how they're created and upgraded there.
import { connectSession, databaseError, databaseName, type Link } from "@quorate/cluster/internal";
import { FatalError, isQuorateError } from "@quorate/core";
import { sql } from "kysely";
import { type Connection, createConnection } from "./database.ts";
import { migrate } from "./migrations.ts";
import { importTextStore, lockTextStore } from "./version-3-store.ts";

export type Client = Awaited<ReturnType<typeof connectSession>>;

export const docsPath = "operate/cluster.md";

/** How long one step of an upgrade or a copy may take, including the wait for another process's upgrade. */
const BULK_TIMEOUT_MS = 600_000;

/** The type IDs of bigint, smallint, integer and numeric. All our numbers are safe integers. */
const NUMBER_TYPES: readonly number[] = [20, 21, 23, 1700];
const BOOLEAN_TYPE = 16;

/** Client options that make values read as they do from SQLite. */
export const clientOptions: NonNullable<Parameters<typeof connectSession>[1]> = {
  application_name: "quorate relay",
  types: {
    getTypeParser: (type: number) => {
      if (NUMBER_TYPES.includes(type)) return Number;
      return type === BOOLEAN_TYPE ? (text: string) => text === "t" : String;
    },
  },
};

/** Each relay has its own schema, so that several can share a database. It's also the notification channel. */
export function getSchemaName({ id }: Pick<Link, "id">): string {
  return `quorate_relay_${id.toLowerCase().replaceAll("-", "")}`;
}

/** Selects the relay's schema, and makes commits durable whatever the server's default. */
export async function prepareSession(client: Pick<Client, "query">, link: Link): Promise<void> {
  await client.query(
    `SELECT set_config('search_path', $1, false),
      set_config('synchronous_commit', replace(current_setting('synchronous_commit'), 'off', 'on'), false)`,
    [getSchemaName(link)],
  );
}

/** Converts a client's error, and keeps ours. */
export function explain({ url }: Link, error: unknown): unknown {
  return isQuorateError(error) ? error : databaseError(url, error);
}

/** Runs work in one transaction, while no other process changes the relay's schema. */
export async function changeSchema<T>(
  link: Link,
  work: (connection: Connection) => Promise<T>,
  signal?: AbortSignal,
): Promise<T> {
  const fail = (error: unknown): never => {
    signal?.throwIfAborted();
    throw explain(link, error);
  };
  const options = { ...clientOptions, query_timeout: BULK_TIMEOUT_MS, idle_in_transaction_session_timeout: 60_000 };
  const client = await connectSession(link.url, options, signal).catch(fail);
  const connection = createConnection("postgres", (query) =>
    client.query(query.sql, [...query.parameters]).then(({ rows }) => rows, fail),
  );
  try {
    await prepareSession(client, link).catch(fail);
    await sql`BEGIN ISOLATION LEVEL READ COMMITTED`.execute(connection.query);
    await sql`SELECT pg_advisory_xact_lock(hashtextextended(${getSchemaName(link)}, 0))`.execute(connection.query);
    const result = await work(connection);
    await sql`COMMIT`.execute(connection.query);
    return result;
  } finally {
    await client.end();
  }
}

/**
 * Upgrades the relay's tables, or creates them from its rows in the table of text.
 *
 * @param copyVersion The last commit in this machine's working copy of that table, or 0.
 * @throws FatalError `DATABASE_EMPTY`, `DATABASE_BEHIND`, `STATE_NEWER`
 */
export async function upgradeSchema(connection: Connection, link: Link, copyVersion: number): Promise<void> {
  const schema = getSchemaName(link);
  const found = await sql`SELECT FROM pg_namespace WHERE nspname = ${schema}`.execute(connection.query);
  if (found.rows.length > 0) return await migrate(connection, schema);
  const stored = await lockTextStore(connection, link.id);
  if (stored === undefined) throw createEmptyError(link);
  if (stored.version < copyVersion) throw createBehindError();
  await migrate(connection, schema);
  await importTextStore(connection, stored);
  await analyze(connection);
}

/** Updates the planner's statistics after a bulk load. */
export async function analyze({ query }: Connection): Promise<void> {
  await sql`ANALYZE messages, usage, blocks, profiles, profile_accounts, statements, requesters`.execute(query);
}

export function createEmptyError({ url }: Link): FatalError {
  return new FatalError(
    "DATABASE_EMPTY",
    `PostgreSQL at ${databaseName(url)} doesn't have this relay's data. Check the URL in database.json. ` +
      "If the data is lost, quorate migrate --to sqlite --force goes on without it.",
    { docsPath: `${docsPath}#if-postgresql-is-lost` },
  );
}

export function createBehindError(): FatalError {
  return new FatalError(
    "DATABASE_BEHIND",
    "PostgreSQL has lost messages that one of the relay's machines has, so it may have come from a backup. " +
      "Stop all machines, then run quorate migrate --to sqlite --force on the one that worked last.",
    { docsPath: `${docsPath}#if-postgresql-is-lost` },
  );
}
