// Relay processes that share a database, and ways to hold up their transactions.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { connectPostgres, type Link, readLink } from "@quorate/cluster/internal";
import { type RunningRelay, type StartRelayOptions, startRelay } from "@quorate/relay";
import { fakeClock, testDomain, until } from "@quorate/testkit";
import { getSchemaName } from "../../../packages/relay/src/store/postgres-schema.ts";
import { nowS } from "../../../packages/relay/src/testing/world.ts";
import { sql } from "./servers.ts";

/** Starts a relay that's closed after the test. */
export async function start(
  t: TestContext,
  dataDir: string,
  options: Partial<StartRelayOptions> = {},
): Promise<RunningRelay> {
  const relay = await startRelay({
    dataDir,
    markets: [testDomain],
    port: 0,
    clock: fakeClock(nowS * 1_000),
    ...options,
  });
  t.after(relay.close);
  return relay;
}

export function getSchema(folder: string): string {
  return getSchemaName(readLink(folder) as Link);
}

export function editLink(folder: string, changes: Partial<Link>): void {
  const file = join(folder, "database.json");
  writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file, "utf8")), ...changes }));
}

export async function untilReady({ url }: RunningRelay, isReady = true): Promise<void> {
  await until(async () => (await fetch(`${url}/ready`)).ok === isReady, { what: "/ready", timeoutMs: 60_000 });
}

/** Waits until this many of the database's sessions are waiting for a lock. */
export async function untilBlocked(url: string, count: number): Promise<void> {
  const select = "SELECT FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'";
  await until(async () => (await sql(url, select)).length >= count, { what: "a blocked session", timeoutMs: 60_000 });
}

/**
 * Stops transactions in a row trigger until the returned function is called.
 *
 * @param event Such as `DELETE ON a FOR EACH ROW`.
 */
export async function holdUp(url: string, event: string): Promise<() => Promise<void>> {
  const client = await connectPostgres(url);
  await client.query(`SELECT pg_advisory_lock(1);
    CREATE FUNCTION wait() RETURNS trigger LANGUAGE plpgsql AS $$
      BEGIN PERFORM pg_advisory_xact_lock_shared(1); RETURN NULL; END $$;
    CREATE TRIGGER wait AFTER ${event} EXECUTE FUNCTION wait()`);
  return () => client.end();
}
