import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { describe, it, type TestContext } from "node:test";
import { type Bucket, connectPostgres, moveToPostgres, moveToSqlite } from "@quorate/cluster/internal";
import { blocksOf } from "@quorate/core/internal";
import { getRelayStorage, type RelayLimits } from "@quorate/relay/internal";
import { fakeClock, recordingLogger, startTcpLink, testHash, until } from "@quorate/testkit";
import { encodeEnvelope, MAX_WAIT_MS } from "@quorate/wire/internal";
import {
  type Answer,
  call,
  key,
  message,
  metric,
  nowS,
  page,
  post,
  putBlock,
  topic,
} from "../../../packages/relay/src/testing/world.ts";
import { editLink, getSchema, holdUp, start, untilBlocked, untilReady } from "./relay-processes.ts";
import { dropConnections, getBucket, newDatabase, newFolder, sql } from "./servers.ts";

const { cid, bytes } = blocksOf(Uint8Array.of(1, 2, 3))[0] ?? assert.fail();
const listSeqs = ({ json }: Answer): number[] => (json.messages as { seq: number }[]).map(({ seq }) => seq);
const untilWaiting = (url: string) =>
  until(async () => (await metric(url, 'held{what="streams"}')) === 1, { what: "a reader", timeoutMs: 60_000 });

async function startTwo(t: TestContext, limits: Partial<RelayLimits> = {}, bucket?: Bucket) {
  const [url, folder, clock] = [await newDatabase(), newFolder(), fakeClock(nowS * 1_000)];
  await moveToPostgres(getRelayStorage(folder), { url, name: "relay", bucket });
  editLink(folder, { failoverSeconds: 120 });
  const startCopy = () => start(t, newFolder(folder), { limits, clock });
  const [a, b] = await Promise.all([startCopy(), startCopy()]);
  return { url, folder, schema: getSchema(folder), clock, a, b };
}

describe("relay processes on one database", { timeout: 300_000 }, () => {
  for (const place of ["a bucket", "PostgreSQL"])
    it(`act as one relay with one quota, with blocks in ${place}`, async (t) => {
      const bucket = place === "a bucket" ? await getBucket() : undefined;
      const { url, folder, clock, a, b } = await startTwo(t, { perSenderAndTopic: 3 }, bucket);
      const waiting = page(b.url, `?waitMs=${MAX_WAIT_MS}`);
      await untilWaiting(b.url);
      const first = await post(a.url, await message());
      assert.deepEqual(listSeqs(await waiting), [first.json.seq]);
      await post(b.url, await message());
      assert.equal(listSeqs(await page(a.url)).length, 2);

      const uploads = await Promise.all([a, b].map((relay) => putBlock(relay.url, cid, bytes)));
      assert.deepEqual(uploads.map(({ status }) => status).sort(), [200, 201]);
      assert.deepEqual(await (await fetch(`${b.url}/ipfs/${cid}?format=raw`)).bytes(), bytes);
      await assert.rejects(moveToSqlite(getRelayStorage(folder)), { code: "ALREADY_RUNNING" });

      await dropConnections(url);
      const third = await message();
      await until(async () => (await post(a.url, third)).code === undefined, { timeoutMs: 60_000 });
      const fourth = await message();
      await until(async () => (await post(b.url, fourth)).code === "SENDER_QUOTA_EXCEEDED", { timeoutMs: 60_000 });
      const listeners =
        "SELECT FROM pg_locks JOIN pg_database d ON d.oid = database WHERE datname = current_database()";
      await until(async () => (await sql(url, `${listeners} AND locktype = 'advisory'`)).length === 2);
      for (const relay of [a, b]) await untilReady(relay);

      clock.advance(31 * 86_400_000);
      const [byA, byB] = await Promise.all([a.collect(), b.collect()]);
      assert.deepEqual([byA.messages + byB.messages, byA.blocks + byB.blocks], [3, 1]);
      assert.deepEqual(await sql(url, `SELECT * FROM ${getSchema(folder)}.usage`), []);
    });

  it("make clients reread after a failover that lost messages, but not after a mere reconnect", async (t) => {
    const { url, schema, a, b } = await startTwo(t);
    const postOne = async () => {
      const envelope = await message();
      return until(async () => (await post(a.url, envelope)).json.seq, { timeoutMs: 60_000 });
    };
    const untilRead = (relay: { url: string }, cursor: unknown, count: number) =>
      until(
        async () => {
          const answer = await page(relay.url, `?after=${cursor}`);
          return answer.code === undefined && listSeqs(answer).length === count ? answer.json.cursor : undefined;
        },
        { what: `${count} messages`, timeoutMs: 60_000 },
      );
    await postOne();
    const first = (await page(a.url)).json.cursor;
    await dropConnections(url);
    const lost = await postOne();
    const cursor = await untilRead(b, first, 1);
    // What a promoted replica holds: fewer messages, and the record of another server.
    await sql(
      url,
      `SET search_path = ${schema}; DELETE FROM messages WHERE seq = ${lost};
      SELECT setval('messages_seq_seq', ${lost}, false); UPDATE meta SET value = 'other' WHERE name = 'origin'`,
    );
    await dropConnections(url);
    assert.equal(await postOne(), lost);
    assert.equal(await untilRead(a, cursor, 2), await untilRead(b, cursor, 2));
  });

  it("keep cursors through their own restart, and make clients reread after a dump is restored", async (t) => {
    const { url, folder, schema, clock, a, b } = await startTwo(t);
    const dump = execFileSync("pg_dump", ["--schema", schema, url]);
    await post(a.url, await message());
    const { cursor } = (await page(a.url)).json;
    await Promise.all([a.close(), b.close()]);
    const restarted = await start(t, newFolder(folder), { clock });
    assert.deepEqual(listSeqs(await page(restarted.url, `?after=${cursor}`)), []);
    await restarted.close();
    await sql(url, `DROP SCHEMA ${schema} CASCADE`);
    execFileSync("psql", ["--no-psqlrc", "--set", "ON_ERROR_STOP=1", url], { input: dump });
    const restored = await start(t, newFolder(folder), { clock });
    const { seq } = (await post(restored.url, await message())).json;
    assert.deepEqual(listSeqs(await page(restored.url, `?after=${cursor}`)), [seq]);
  });

  it("write other topics while a transaction is slow, and let no cursor pass its message", async (t) => {
    const { url, schema, a, b } = await startTwo(t);
    const release = await holdUp(url, `INSERT ON ${schema}.messages FOR EACH ROW WHEN (new.json LIKE '%slow%')`);
    const slow = post(a.url, await message({ body: { reason: "slow" } }, key(1)));
    await untilBlocked(url, 1);
    assert.equal((await post(b.url, await message({ topic: testHash(1) }, key(2)))).status, 201);
    const later = post(b.url, await message({}, key(3)));
    await untilBlocked(url, 2);
    const before = await page(b.url);
    assert.deepEqual(listSeqs(before), []);
    await release();
    const seqs = [(await slow).json.seq, (await later).json.seq];
    assert.deepEqual(listSeqs(await page(b.url, `?after=${before.json.cursor}`)), seqs);
  });

  for (const [what, limits, second, expected] of [
    ["a duplicate", {}, undefined, 200],
    ["a sender's last place", { messagesPerSender: 1 }, [testHash(1), 1], "SENDER_QUOTA_EXCEEDED"],
    ["a topic's last place", { othersPerTopic: 1 }, [topic, 2], "TOPIC_FULL"],
    ["an address's last place", { messages: 4 }, [testHash(1), 2], "SOURCE_QUOTA_EXCEEDED"],
    ["the relay's last place", { messages: 1 }, [testHash(1), 2], "RELAY_FULL"],
  ] as const)
    it(`store one message when both race for ${what}`, async (t) => {
      const { url, schema, a, b } = await startTwo(t, limits);
      const release = await holdUp(url, `INSERT ON ${schema}.messages FOR EACH ROW`);
      const envelope = await message({}, key(1));
      const winner = post(a.url, envelope);
      await untilBlocked(url, 1);
      const loser = post(b.url, second ? await message({ topic: second[0] }, key(second[1])) : envelope);
      await untilBlocked(url, 2);
      await release();
      assert.deepEqual([(await winner).status, (await loser).code ?? (await loser).status], [201, expected]);
      assert.equal(await metric(b.url, 'held{what="messages"}'), 1);
    });

  it("keep a block that one receives while the other is collecting it", async (t) => {
    const { url, clock, a, b } = await startTwo(t, { blockLifetimeS: 10 });
    await putBlock(a.url, cid, bytes);
    clock.advance(10_000);
    const release = await holdUp(url, "DELETE ON quorate.block FOR EACH ROW");
    const collecting = a.collect();
    await untilBlocked(url, 1);
    const upload = putBlock(b.url, cid, bytes);
    await untilBlocked(url, 2);
    await release();
    assert.deepEqual([(await collecting).blocks, (await upload).status], [1, 201]);
    assert.deepEqual(await (await fetch(`${a.url}/ipfs/${cid}?format=raw`)).bytes(), bytes);
  });

  it("notify each other, and still wake readers if a notification is lost", async (t) => {
    const { url, schema, a, b } = await startTwo(t);
    const listener = await connectPostgres(url);
    t.after(() => listener.end());
    await listener.query(`LISTEN ${schema}`);
    const notified = once(listener, "notification");
    await post(a.url, await message());
    assert.match((await notified)[0].payload, new RegExp(`^${topic} `));

    const waiting = page(b.url, `?after=${(await page(b.url)).json.cursor}&waitMs=${MAX_WAIT_MS}`);
    await untilWaiting(b.url);
    const json = JSON.stringify(encodeEnvelope(await message()));
    await sql(
      url,
      `INSERT INTO ${schema}.messages (digest, topic, kind, sender, source, is_expected, expiry, bytes, json)
       SELECT 'silent', topic, kind, sender, source, is_expected, expiry, bytes, '${json}' FROM ${schema}.messages`,
    );
    assert.deepEqual(listSeqs(await waiting), [2]);
  });

  it("commit synchronously, even if the database's default is not to", async (t) => {
    const [url, folder] = [await newDatabase(), newFolder()];
    await moveToPostgres(getRelayStorage(folder), { url, name: "relay" });
    await sql(
      url,
      `ALTER ROLE CURRENT_USER SET synchronous_commit = off;
       ALTER TABLE ${getSchema(folder)}.messages ADD durability text DEFAULT current_setting('synchronous_commit')`,
    );
    await post((await start(t, folder)).url, await message());
    assert.deepEqual(await sql(url, `SELECT durability FROM ${getSchema(folder)}.messages`), [{ durability: "on" }]);
  });

  it("stop writing once a newer version has upgraded the tables", async (t) => {
    const { url, folder, schema, a } = await startTwo(t);
    await sql(url, `INSERT INTO ${schema}.kysely_migration VALUES ('9999', '2099-01-01')`);
    await untilReady(a, false);
    assert.equal((await post(a.url, await message())).code, "RELAY_BUSY");
    await assert.rejects(start(t, folder), { code: "STATE_NEWER" });
  });

  it("stay healthy but not ready while PostgreSQL hangs, recover, and can stop meanwhile", async (t) => {
    const [url, folder, logger] = [await newDatabase(), newFolder(), recordingLogger()];
    await moveToPostgres(getRelayStorage(folder), { url, name: "relay" });
    using link = await startTcpLink([url]);
    editLink(folder, { url: link.url, failoverSeconds: 3 });
    const relay = await start(t, folder, { logger });
    await putBlock(relay.url, cid, bytes);
    const envelope = await message();

    link.cut();
    const stuck = post(relay.url, envelope);
    assert.equal((await call(relay.url, "GET", "/health")).status, 200);
    await untilReady(relay, false);
    const answers = [await stuck, await page(relay.url), await putBlock(relay.url, cid, bytes)];
    assert.deepEqual(
      answers.map(({ code }) => code),
      Array(3).fill("RELAY_BUSY"),
    );
    assert.equal(await metric(relay.url, 'held{what="streams"}'), 0);

    link.mend();
    await untilReady(relay);
    assert.equal((await post(relay.url, envelope)).code, undefined);
    const events = logger.entries.map(({ event }) => event).filter((event) => event.startsWith("database_"));
    assert.deepEqual([events[0], events.at(-1)], ["database_lost", "database_back"]);

    link.cut();
    const collecting = assert.rejects(relay.collect(), { code: "DATABASE_UNREACHABLE" });
    await relay.close();
    await collecting;
  });
});
