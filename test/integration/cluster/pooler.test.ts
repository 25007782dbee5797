import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import {
  connectWorkers,
  listWorkers,
  moveToPostgres,
  moveToSqlite,
  openFolder,
  readLink,
  runWorker,
  whileLeading,
} from "@quorate/cluster/internal";
import { silentLogger as logger } from "@quorate/core/internal";
import { getRelayStorage, startRelay } from "@quorate/relay/internal";
import { testAddress, until } from "@quorate/testkit";
import { startPooler } from "./pooler.ts";
import { newDatabase, newFolder, sql } from "./servers.ts";

const pooled = { code: "DATABASE_POOLED", message: /pooler in transaction mode, such as PgBouncer/ };
const toLayout = (folder: string) => ({ folder, files: ["state.db"] });

function pointAt(folder: string, url: string): void {
  writeFileSync(join(folder, "database.json"), JSON.stringify({ ...readLink(folder), url }));
}

describe("PgBouncer", () => {
  for (const settings of [
    "pool_mode = transaction",
    "pool_mode = transaction\nserver_round_robin = 1",
    "pool_mode = transaction\ndefault_pool_size = 1",
    "pool_mode = statement",
  ])
    it(`is refused, whether idle, warm or busy: ${settings.replace("\n", ", ")}`, async () => {
      await using pooler = await startPooler(await newDatabase(), settings);
      const { url } = pooler;
      await assert.rejects(listWorkers(url), pooled);
      await Promise.all([1, 2, 3].map(() => sql(url, "SELECT pg_sleep(0.05)")));
      await assert.rejects(listWorkers(url), pooled);
      await Promise.all(Array.from({ length: 10 }, () => assert.rejects(listWorkers(url), pooled)));
    });

  it("in transaction mode is refused by moves, servers, workers and relays, which change nothing", async () => {
    const direct = await newDatabase();
    await using pooler = await startPooler(direct, "pool_mode = transaction");
    const { url } = pooler;
    const { signal } = new AbortController();
    const [folder, relay] = [newFolder(), newFolder()];
    await assert.rejects(moveToPostgres(toLayout(folder), { url, name: "agent" }), pooled);
    await assert.rejects(moveToPostgres(getRelayStorage(relay), { url, name: "relay" }), pooled);
    await assert.rejects(connectWorkers({ url, logger }), pooled);
    await assert.rejects(runWorker({ url, logger, slots: 1, tasks: {} }, signal), pooled);
    for (const path of [folder, relay]) assert.equal(existsSync(join(path, "database.json")), false);
    assert.deepEqual(await sql(direct, "SELECT FROM pg_namespace WHERE nspname LIKE 'quorate%'"), []);

    await moveToPostgres(toLayout(folder), { url: direct, name: "agent" });
    await moveToPostgres(getRelayStorage(relay), { url: direct, name: "relay" });
    for (const path of [folder, relay]) pointAt(path, url);
    assert.throws(() => openFolder(folder), pooled);
    await assert.rejects(whileLeading(folder, { signal, logger }, assert.fail as never), pooled);
    await assert.rejects(moveToSqlite(toLayout(folder), { force: true }), pooled);
    await assert.rejects(
      startRelay({ dataDir: relay, markets: [{ chainId: 31_337, market: testAddress(1) }], port: 0 }),
      pooled,
    );
  });

  it("in session mode gives one leader, and serves workers", async () => {
    await using pooler = await startPooler(await newDatabase(), "pool_mode = session");
    const first = newFolder();
    await moveToPostgres(toLayout(first), { url: pooler.url, name: "agent" });
    const second = newFolder(first);
    const folder = await until(() => openFolder(first), { what: "the lead", timeoutMs: 30_000 });
    try {
      assert.throws(() => openFolder(second), { code: "ALREADY_RUNNING" });
    } finally {
      folder.close();
    }
    assert.deepEqual(await listWorkers(pooler.url), []);
  });
});
