// What the tests of several machines share: one PostgreSQL server, one S3 server, and folders.
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after } from "node:test";
import { connectPostgres } from "@quorate/cluster/internal";
import { startPostgres } from "@quorate/testkit";
import { startBucket, type TestBucket } from "./bucket.ts";

const postgres = await startPostgres();
const root = mkdtempSync(join(tmpdir(), "quorate-cluster-"));
let count = 0;
let s3: Promise<TestBucket> | undefined;

after(async () => {
  await postgres[Symbol.asyncDispose]();
  await (await s3?.catch(() => undefined))?.[Symbol.asyncDispose]();
  rmSync(root, { recursive: true, force: true });
});

export async function sql(url: string, text: string): Promise<readonly Record<string, unknown>[]> {
  const client = await connectPostgres(url);
  return (await client.query(text).finally(() => client.end())).rows;
}

/** URL of an empty database, for a user who owns it and may do nothing else. */
export async function newDatabase(): Promise<string> {
  const name = `test${count++}`;
  await sql(postgres.url, `CREATE ROLE ${name} LOGIN`);
  await sql(postgres.url, `CREATE DATABASE ${name} OWNER ${name}`);
  return `postgres://${name}:secret@${new URL(postgres.url).host}/${name}`;
}

/** A bucket with its owner's key. Each data folder has its own prefix in it. */
export async function getBucket(): Promise<TestBucket["bucket"]> {
  s3 ??= startBucket(newFolder());
  return (await s3).bucket;
}

/** Ends all connections to a database, as a restart of the server does. */
export async function dropConnections(url: string): Promise<void> {
  await sql(
    url,
    "SELECT pg_terminate_backend(pid, 5000) FROM pg_stat_activity WHERE usename = user AND pid != pg_backend_pid()",
  );
}

/** A new folder: empty, or a copy. */
export function newFolder(from?: string): string {
  const folder = mkdtempSync(join(root, "f"));
  if (from !== undefined) cpSync(from, folder, { recursive: true });
  return folder;
}

/** Runs something with these variables set. */
export async function withEnvironment<T>(env: Readonly<Record<string, string>>, work: () => Promise<T>): Promise<T> {
  const before = Object.keys(env).map((name) => [name, process.env[name]] as const);
  Object.assign(process.env, env);
  try {
    return await work();
  } finally {
    for (const [name, value] of before)
      if (value === undefined) delete process.env[name];
      else process.env[name] = value;
  }
}
