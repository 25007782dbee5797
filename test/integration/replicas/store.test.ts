import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { postgresStore } from "@quorate/postgres";
import { connectPostgres } from "@quorate/postgres/internal/driver";
import { assertCode, startTcpLink, until } from "@quorate/testkit";
import { dropConnections, newDatabase, sql } from "../cluster/servers.ts";
import { expireLeases, newPooledDatabase, openStore } from "./support.ts";

const WAITING = "SELECT FROM pg_stat_activity WHERE usename = user AND wait_event_type = 'Lock'";

const untilRows = (url: string, text: string, count: number) =>
  until(async () => (await sql(url, text)).length === count, { what: text, timeoutMs: 60_000 });

describe("postgresStore", () => {
  it("is set up by replicas that start together, and gives one of them a lock", async (t) => {
    const url = await newPooledDatabase(t);
    const stores = Array.from({ length: 6 }, () => openStore(t, url));
    const race = async (racers: typeof stores) =>
      (await Promise.all([...racers, ...racers].map((store) => store.lock("a")))).filter(Boolean);

    const winners = await race(stores);
    assert.equal(winners.length, 1);
    await winners[0]?.();
    assert.equal((await race(stores)).length, 1);
    await expireLeases(url);
    assert.equal((await race(stores)).length, 1);
  });

  for (const state of ["free", "expired"]) {
    it(`gives a lock to only one of two replicas that both saw it ${state}`, async (t) => {
      const url = await newDatabase();
      const racers = [1, 2].map(() => openStore(t, url, { timeoutMs: 60_000 }));
      await Promise.all(racers.map((store) => store.get("a")));
      const insertExpired = "INSERT INTO quorate_store.locks VALUES ('run', gen_random_uuid(), now())";
      if (state === "expired") await sql(url, insertExpired);

      // Both pass the check for a holder, and then wait for this transaction, which is rolled back.
      const blocker = await connectPostgres(url);
      await blocker.query(`BEGIN; ${state === "free" ? insertExpired : "SELECT FROM quorate_store.locks FOR UPDATE"}`);
      const locking = Promise.all(racers.map((store) => store.lock("run")));
      await untilRows(url, WAITING, 2);
      await blocker.end();

      assert.equal((await locking).filter(Boolean).length, 1);
    });
  }

  it("shares values, and lists keys by their literal prefix", async (t) => {
    const url = await newPooledDatabase(t);
    const [first, second] = [openStore(t, url), openStore(t, url)];
    for (const key of ["a_2", "a_1", "ab1", "a_3"]) await first.put(key, "old");
    await second.put("a_1", "neü");
    await second.delete("a_3");

    assert.deepEqual(await first.keys("a_"), ["a_1", "a_2"]);
    assert.deepEqual([await first.get("a_1"), await first.get("a_3")], ["neü", undefined]);
  });

  it("fences off a holder once its lock is taken, until it unlocks", async (t) => {
    const url = await newPooledDatabase(t);
    const [paused, other] = [openStore(t, url), openStore(t, url)];
    const onLost = t.mock.fn();
    const unlock = await paused.lock("run", onLost);
    await expireLeases(url);
    await paused.put("job", "still mine");

    assert.ok(await other.lock("run"));
    await assertCode(paused.put("job", "stale"), "LOCK_LOST");
    assert.equal(onLost.mock.callCount(), 1);
    await assertCode(paused.delete("job"), "LOCK_LOST");
    assert.equal(await other.get("job"), "still mine");

    await unlock?.();
    await paused.put("another job", "fine");
    assert.equal(await paused.lock("run"), undefined);
  });

  it("makes a takeover wait for a write that has passed the fence", async (t) => {
    const url = await newDatabase();
    const [slow, other] = [openStore(t, url, { timeoutMs: 60_000 }), openStore(t, url, { timeoutMs: 60_000 })];
    await slow.lock("run");
    await other.put("job", "unpaid");
    await expireLeases(url);

    const blocker = await connectPostgres(url);
    await blocker.query("BEGIN; SELECT FROM quorate_store.records FOR UPDATE");
    const writing = slow.put("job", "paid");
    await untilRows(url, WAITING, 1);
    const reading = other.lock("run").then((unlock) => unlock && other.get("job"));
    await untilRows(url, WAITING, 2);
    await blocker.end();

    assert.deepEqual(await Promise.all([reading, writing]), ["paid", undefined]);
  });

  it("renews its leases, also after losing its connections", async (t) => {
    const url = await newDatabase();
    await openStore(t, url, { leaseMs: 2_000 }).lock("run");
    await dropConnections(url);
    await expireLeases(url);

    await untilRows(url, "SELECT FROM quorate_store.locks WHERE expires_at > now()", 1);
  });

  it("fails clearly while the database hangs or is gone, and recovers", async (t) => {
    using link = await startTcpLink([await newDatabase()]);
    const [warm, cold] = [openStore(t, link.url, { timeoutMs: 1_000 }), openStore(t, link.url, { timeoutMs: 1_000 })];
    const untilUp = (store: typeof warm) => until(() => store.keys(""), { what: "PostgreSQL", timeoutMs: 60_000 });
    await untilUp(warm);

    link.cut();
    await Promise.all(
      [warm.put("a", "1"), warm.lock("a"), cold.get("a")].map((call) => assertCode(call, "DATABASE_UNREACHABLE")),
    );
    link.mend();
    await Promise.all([warm, cold].map(untilUp));

    link[Symbol.dispose]();
    assert.doesNotMatch((await assertCode(warm.get("a"), "DATABASE_UNREACHABLE")).message, /secret/);
  });

  it("refuses a wrong URL or option, and tables of a newer version", async (t) => {
    const url = await newDatabase();
    assert.throws(() => postgresStore(undefined as never), { code: "INVALID_OPTIONS" });
    assert.throws(() => postgresStore(url, { leaseMs: 30 }), { code: "INVALID_OPTIONS" });
    await assertCode(openStore(t, `${url}x`).get("a"), "DATABASE_REFUSED");

    await openStore(t, url).get("a");
    await sql(url, "UPDATE quorate_store.version SET version = 2");
    await assertCode(openStore(t, url).get("a"), "STORE_VERSION_UNKNOWN");
  });
});
