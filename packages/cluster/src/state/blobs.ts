// Blob storage for a data folder, in an S3 bucket or in PostgreSQL.

import { databaseError, openPool } from "@quorate/postgres/internal/driver";
import type { Pool } from "pg";
import type { Blobs } from "./blob-store.ts";
import { createBucketBlobs } from "./bucket.ts";
import type { Link } from "./link.ts";

/** A blob store that all processes of a data folder share. */
export type SharedBlobs = Blobs & {
  /** Runs a task under a cross-process lock for this name. */
  exclusively<T>(name: string, task: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
};

/** How long a task may hold its lock. A bucket that asks to slow down can take most of a minute for each call. */
const LOCK_TIMEOUT_MS = 120_000;

/**
 * Opens the blob store of a folder whose data is in PostgreSQL.
 *
 * @param link From `readLink`.
 * @throws `DATABASE_UNREACHABLE`, `DATABASE_REFUSED`. Its calls also throw `BUCKET_UNREACHABLE` and `BUCKET_REFUSED`.
 */
export async function openBlobs(link: Link): Promise<SharedBlobs> {
  const explain = (error: unknown): never => {
    throw databaseError(link.url, error);
  };
  // A separate pool, or tasks could deadlock waiting for the connections that hold their locks.
  const locks = await openPool(link.url, { max: 8, idle_in_transaction_session_timeout: LOCK_TIMEOUT_MS }).catch(
    explain,
  );
  const data = await openPool(link.url, { max: 2 }).catch(explain);
  const closing = new AbortController();
  return {
    ...(link.bucket === undefined
      ? createTableBlobs(data, link.id, explain)
      : createBucketBlobs(link.bucket, link.id, closing.signal)),
    async exclusively(name, task) {
      const client = await locks.connect().catch(explain);
      try {
        await client.query("BEGIN").catch(explain);
        await client.query("SELECT pg_advisory_xact_lock(hashtextextended($1, 0))", [link.id + name]).catch(explain);
        return await task();
      } finally {
        await client.query("ROLLBACK").then(
          () => client.release(),
          (error: Error) => client.release(error),
        );
      }
    },
    async close() {
      closing.abort();
      await Promise.all([locks.end(), data.end()]);
    },
  };
}

function createTableBlobs(pool: Pool, folder: string, explain: (error: unknown) => never): Blobs {
  const ask = async (text: string, ...values: readonly unknown[]): Promise<Uint8Array | undefined> =>
    (await pool.query(text, [folder, ...values]).catch(explain)).rows[0]?.bytes;
  return {
    get: (name) => ask("SELECT bytes FROM quorate.block WHERE folder = $1 AND name = $2", name),
    async put(name, bytes) {
      await ask(
        "INSERT INTO quorate.block VALUES ($1, $2, $3) ON CONFLICT (folder, name) DO UPDATE SET bytes = $3",
        name,
        bytes,
      );
    },
    remove: async (name) => void (await ask("DELETE FROM quorate.block WHERE folder = $1 AND name = $2", name)),
  };
}
