// Blob storage for a data folder, in an S3 bucket or in PostgreSQL.
import { FatalError, RetryableError } from "@quorate/core";
import { AwsClient } from "aws4fetch";
import type { Pool } from "pg";
import { openPool } from "../connect.ts";
import { databaseError, docsPath } from "../url.ts";
import type { Bucket, Link } from "./link.ts";

/** A store of bytes by name. */
export type Blobs = {
  /** Returns undefined for a missing blob. */
  get(name: string): Promise<Uint8Array | undefined>;
  /** Durable when it resolves. */
  put(name: string, bytes: Uint8Array): Promise<void>;
  remove(name: string): Promise<void>;
};

/** A blob store that all processes of a data folder share. */
export type SharedBlobs = Blobs & {
  /** Runs a task under a cross-process lock for this name. */
  exclusively<T>(name: string, task: () => Promise<T>): Promise<T>;
  close(): Promise<void>;
};

const TIMEOUT_MS = 20_000;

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
  const locks = await openPool(link.url, { max: 8, idle_in_transaction_session_timeout: 3 * TIMEOUT_MS }).catch(
    explain,
  );
  const data = await openPool(link.url, { max: 2 }).catch(explain);
  return {
    ...(link.bucket === undefined ? createTableBlobs(data, link.id, explain) : createBucketBlobs(link.bucket, link.id)),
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
    close: async () => void (await Promise.all([locks.end(), data.end()])),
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

export function createBucketBlobs({ url, ...keys }: Bucket, folder: string): Blobs {
  const client = new AwsClient({ ...keys, service: "s3", retries: 2 });
  const unreachable = (why: string): RetryableError =>
    new RetryableError(
      "BUCKET_UNREACHABLE",
      `Can't use the bucket ${url}: ${why}. Check that this machine can reach it.`,
      { docsPath },
    );
  const ask = async (method: string, name: string, bytes?: Uint8Array): Promise<Uint8Array | undefined> => {
    const body = (bytes ?? null) as Uint8Array<ArrayBuffer> | null;
    const { status, reply } = await client
      .fetch(`${url.replace(/\/+$/, "")}/${folder}/${name}`, {
        method,
        body,
        redirect: "manual",
        signal: AbortSignal.timeout(TIMEOUT_MS),
      })
      .then(async (response) => ({ status: response.status, reply: Buffer.from(await response.arrayBuffer()) }))
      .catch((error: Error) =>
        Promise.reject(unreachable((error.cause as Error | undefined)?.message || error.message)),
      );
    if (status < 300) return reply;
    const why = /<Code>(\w+)</.exec(reply.toString())?.[1] ?? `HTTP ${status}`;
    if (why === "NoSuchKey") return undefined;
    if (status >= 500 || status === 429) throw unreachable(why);
    throw new FatalError(
      "BUCKET_REFUSED",
      `The bucket ${url} refused: ${why}. Check that it exists, its region, and that the keys may list, read, ` +
        "write and delete.",
      { docsPath },
    );
  };
  return {
    get: (name) => ask("GET", name),
    put: async (name, bytes) => void (await ask("PUT", name, bytes)),
    remove: async (name) => void (await ask("DELETE", name)),
  };
}
