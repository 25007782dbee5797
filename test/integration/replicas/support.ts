import type { TestContext } from "node:test";
import { type PostgresStore, type PostgresStoreOptions, postgresStore } from "@quorate/postgres";
import { startPooler } from "../cluster/pooler.ts";
import { newDatabase, sql } from "../cluster/servers.ts";

/** So long that no renewal comes during a test, as in a paused process. */
const LEASE_MS = 3_600_000;

/** An empty database behind a PgBouncer that gives each transaction another session, and wipes it afterward. */
export async function newPooledDatabase(t: TestContext): Promise<string> {
  const settings = ["pool_mode = transaction", "server_round_robin = 1", "server_reset_query_always = 1"];
  const pooler = await startPooler(await newDatabase(), settings.join("\n"));
  t.after(() => pooler[Symbol.asyncDispose]());
  return pooler.url;
}

export function openStore(t: TestContext, url: string, options: PostgresStoreOptions = {}): PostgresStore {
  const store = postgresStore(url, { leaseMs: LEASE_MS, ...options });
  t.after(() => store.close());
  return store;
}

export async function expireLeases(url: string): Promise<void> {
  await sql(url, "UPDATE quorate_store.locks SET expires_at = now()");
}
