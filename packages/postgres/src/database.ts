import { FatalError } from "@quorate/core";
import type { Pool } from "pg";
import { openStatementPool } from "./driver/connect.ts";
import { databaseError, databaseName } from "./driver/url.ts";

/** Runs single statements. Nothing outlasts one, so a pooler may give each to another session. */
export type Database = {
  query<Row>(text: string, values: readonly unknown[]): Promise<readonly Row[]>;
  close(): Promise<void>;
};

const VERSION = 1;
const MAX_CONNECTIONS = 5;

// One statement, and so one transaction. Replicas that start together take turns.
const CREATE = `DO $$ BEGIN
  PERFORM pg_advisory_xact_lock(hashtext('quorate_store'));
  IF EXISTS (SELECT FROM pg_tables WHERE schemaname = 'quorate_store' AND tablename = 'version') THEN RETURN; END IF;
  IF NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'quorate_store') THEN CREATE SCHEMA quorate_store; END IF;

  CREATE TABLE quorate_store.records (
    key text COLLATE "C" PRIMARY KEY, value text NOT NULL, writer uuid NOT NULL, sequence bigint NOT NULL
  );
  CREATE TABLE quorate_store.locks (
    key text COLLATE "C" PRIMARY KEY, token uuid NOT NULL UNIQUE, expires_at timestamptz NOT NULL
  );
  CREATE TABLE quorate_store.version AS SELECT ${VERSION} AS version;
END $$`;

/** Connects on first use, and creates the tables. Idle connections don't keep the process alive. */
export function openDatabase(url: string, timeoutMs: number): Database {
  let opening: Promise<Pool> | undefined;

  return {
    async query(text, values) {
      opening ??= connect(url, timeoutMs).catch((error: unknown) => {
        opening = undefined;
        throw error;
      });

      try {
        const pool = await opening;
        return (await pool.query(text, [...values])).rows;
      } catch (error) {
        throw databaseError(url, error);
      }
    },

    async close() {
      const closing = opening?.catch(() => undefined);
      opening = undefined;
      await (await closing)?.end();
    },
  };
}

async function connect(url: string, timeoutMs: number): Promise<Pool> {
  const pool = await openStatementPool(url, {
    application_name: "quorate store",
    max: MAX_CONNECTIONS,
    allowExitOnIdle: true,
    connectionTimeoutMillis: timeoutMs,
    query_timeout: timeoutMs,
  });

  try {
    await pool.query(CREATE);
    const { rows } = await pool.query("SELECT version FROM quorate_store.version");
    if (rows[0]?.version === VERSION) return pool;

    throw new FatalError(
      "STORE_VERSION_UNKNOWN",
      `The store at ${databaseName(url)} is from a newer version of Quorate. Nothing was changed. Update this program.`,
    );
  } catch (error) {
    await pool.end();
    throw error;
  }
}
