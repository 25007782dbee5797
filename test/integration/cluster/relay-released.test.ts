// `relay-released.tgz` has a relay as the second release left it, with some of its blocks: in SQLite (`sqlite-3`), and
// after that release moved it to PostgreSQL and ran there (`postgres`, with a dump). Each JSON file has hashes of what
// that release answered, also for the first release's relay. Its paths include that release's cursors.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { hash } from "node:crypto";
import { cpSync, globSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, it, type TestContext } from "node:test";
import {
  type Bucket,
  connectPostgres,
  moveToPostgres,
  moveToSqlite,
  openBlobs,
  readLink,
} from "@quorate/cluster/internal";
import { getRelayStorage } from "@quorate/relay/internal";
import { backupState, openDatabase, restoreState } from "@quorate/service/internal";
import { fakeClock, testHash } from "@quorate/testkit";
import { message, post } from "../../../packages/relay/src/testing/world.ts";
import { unpackReleasedData } from "../../support/released.ts";
import { editLink, getSchema, holdUp, start, untilBlocked } from "./relay-processes.ts";
import { getBucket, newDatabase, newFolder, sql } from "./servers.ts";

const samples = newFolder();
execFileSync("tar", ["-xzf", join(import.meta.dirname, "relay-released.tgz"), "--no-same-owner", "-C", samples]);
unpackReleasedData("a7a4c89", samples, "relay");
unpackReleasedData("c8374195", samples, "sqlite-4", "sqlite-4.json", "postgres-4", "postgres-4.sql");
unpackReleasedData("9c138307", samples, "launcher/relay", "expected");
unpackReleasedData("f63ebccb", samples, "market/launcher/relay", "market/expected");
mkdirSync(join(samples, "d86bb7be"));
unpackReleasedData("d86bb7be", join(samples, "d86bb7be"), "market/launcher/relay", "market/expected");

/** Each sample's folder, and the file with its answers. */
const SAMPLES = {
  "sqlite-1": { folder: "relay", recorded: "sqlite-1.json" },
  "sqlite-3": { folder: "sqlite-3", recorded: "sqlite-3.json" },
  "sqlite-4": { folder: "sqlite-4", recorded: "sqlite-4.json" },
  postgres: { folder: "postgres", recorded: "postgres.json" },
  "9c138307": { folder: "launcher/relay", recorded: "expected/launcher-relay.json" },
  f63ebccb: { folder: "market/launcher/relay", recorded: "market/expected/launcher-relay.json" },
  d86bb7be: { folder: "d86bb7be/market/launcher/relay", recorded: "d86bb7be/market/expected/launcher-relay.json" },
};

type Sample = keyof typeof SAMPLES;
type Recorded = Record<"nowMs" | "lastSeq" | "requesters", number> & {
  secret: string;
  held: string[];
  answers: Record<string, string>;
};

const readRecorded = (name: Sample): Recorded =>
  JSON.parse(readFileSync(join(samples, SAMPLES[name].recorded), "utf8"));
const copySample = (name: Sample): string => newFolder(join(samples, SAMPLES[name].folder));
const listBlocks = (folder: string): string[] => globSync("blocks/*/*", { cwd: folder });

function queryFile(folder: string, text: string): unknown[] {
  const file = openDatabase(join(folder, "relay.sqlite"), { readOnly: true });
  const values = file.prepare(text).all().flatMap(Object.values);
  file.close();
  return values;
}

function assertNoLocalData(folder: string): void {
  assert.deepEqual(queryFile(folder, "SELECT name FROM sqlite_schema WHERE name NOT GLOB 'sqlite_*'"), [
    "quorate_copy",
  ]);
  assert.deepEqual(listBlocks(folder), []);
}

/** Starts a relay on the folder, and compares its answers with the released version's. */
async function assertAnswers(t: TestContext, folder: string, name: Sample): Promise<void> {
  const { nowMs, answers, held } = readRecorded(name);
  const relay = await start(t, folder, { clock: fakeClock(nowMs) });
  const ask = async (path: string): Promise<[string, string]> => {
    const response = await fetch(relay.url + path);
    const digest = hash("sha256", await response.bytes()).slice(0, 16);
    return [path, response.ok ? digest : String(response.status)];
  };
  const got: [string, string][] = [];
  for (const paths = Object.keys(answers); paths.length > 0; )
    got.push(...(await Promise.all(paths.splice(0, 8).map(ask))));
  assert.deepEqual(Object.fromEntries(got), answers);
  const metrics = await (await fetch(`${relay.url}/metrics`)).text();
  // The samples have records of blocks without their bytes, which only a start on SQLite removes.
  for (const line of held.filter((line) => !line.includes('"block'))) assert.ok(metrics.includes(`${line}\n`), line);
  await relay.close();
}

/** Checks what no answer shows, in a folder that has the data. */
async function assertWhole(t: TestContext, folder: string, name: Sample): Promise<void> {
  await assertAnswers(t, folder, name);
  const { secret, requesters, lastSeq } = readRecorded(name);
  const facts = "SELECT value, (SELECT count(*) FROM requesters) FROM meta WHERE name = 'secret'";
  assert.deepEqual(queryFile(folder, facts), [secret, requesters]);
  const strangers = "SELECT count(*) FROM messages WHERE NOT is_expected";
  const counted = "SELECT coalesce(sum(items), 0) FROM usage WHERE key = 'messages/strangers'";
  assert.deepEqual(queryFile(folder, counted), queryFile(folder, strangers));
  const agents =
    "SELECT count(*) FROM (SELECT provider, value FROM profiles, json_each(profiles.json, '$.body.agents')";
  assert.deepEqual(queryFile(folder, `${agents} EXCEPT SELECT provider, account FROM profile_accounts)`), [0]);
  const relay = await start(t, folder);
  assert.equal((await post(relay.url, await message({ topic: testHash(1) }))).json.seq, lastSeq + 1);
}

/** Restores the second release's database, optionally with its blocks in a bucket. */
async function restorePostgres(bucket?: Bucket): Promise<{ url: string; folder: string }> {
  const [url, folder] = [await newDatabase(), copySample("postgres")];
  await sql(url, readFileSync(join(samples, "postgres.sql"), "utf8"));
  editLink(folder, { url, bucket, failoverSeconds: 120 });
  if (bucket === undefined) return { url, folder };
  const blobs = await openBlobs(readLink(folder) ?? assert.fail());
  for (const { name, bytes } of await sql(url, "DELETE FROM quorate.block RETURNING name, bytes"))
    await blobs.put(name as string, bytes as Buffer);
  await blobs.close();
  return { url, folder };
}

describe("a released relay's data in SQLite", { timeout: 300_000 }, () => {
  for (const name of ["sqlite-1", "sqlite-3", "sqlite-4", "9c138307", "f63ebccb", "d86bb7be"] as const) {
    it(`opens whole: ${name}`, (t) => assertWhole(t, copySample(name), name));

    it(`moves to PostgreSQL, serves from a restored backup, and moves back whole: ${name}`, async (t) => {
      const [url, folder] = [await newDatabase(), copySample(name)];
      // A move merges the lanes of each quota counter into one row.
      const hasLanes = name !== "sqlite-1" && name !== "sqlite-3";
      const [merged] = hasLanes ? queryFile(folder, "SELECT count(*) - count(DISTINCT key) FROM usage") : [0];
      const moved = (await moveToPostgres(getRelayStorage(folder), { url, name: "relay" })) ?? assert.fail();
      assertNoLocalData(folder);
      const [backup, other] = [newFolder(), newFolder()];
      await backupState(folder, backup);
      await restoreState(backup, other);
      await assertAnswers(t, other, name);
      assert.deepEqual(await moveToSqlite(getRelayStorage(folder)), { ...moved, rows: moved.rows - Number(merged) });
      await assertWhole(t, folder, name);
      assert.deepEqual(await sql(url, "SELECT FROM pg_namespace WHERE nspname LIKE 'quorate_relay%'"), []);
      await assert.rejects(start(t, other), { code: "STATE_MOVED" });
    });
  }

  it("survives an interruption of either move", async (t) => {
    const [url, folder] = [await newDatabase(), copySample("sqlite-3")];
    const layout = getRelayStorage(folder);
    const { blobs = assert.fail() } = layout;
    const fail = (): Promise<never> => Promise.reject(new Error("power cut"));
    const failing = { ...layout, blobs: { ...blobs, local: { ...blobs.local, get: fail, put: fail } } };
    const destination = { url, name: "relay" };
    await assert.rejects(moveToPostgres(layout, destination, AbortSignal.abort()), { name: "AbortError" });
    await assert.rejects(moveToPostgres(failing, destination), /power cut/);
    await assert.rejects(start(t, folder), { code: "MOVE_UNFINISHED" });
    // An unfinished move can be called off, or completed.
    await moveToSqlite(layout);
    await assert.rejects(moveToPostgres(failing, destination), /power cut/);
    await moveToPostgres(layout, destination);
    await assert.rejects(moveToSqlite(layout, { signal: AbortSignal.abort() }), { name: "AbortError" });
    await assert.rejects(moveToSqlite(failing), /power cut/);
    await assert.rejects(start(t, folder), { code: "MOVE_UNFINISHED" });
    await moveToSqlite(layout);
    await assertWhole(t, folder, "sqlite-3");
  });

  it("moves back with a missing block only when forced, keeping all the others", async () => {
    const [url, layout] = [await newDatabase(), getRelayStorage(copySample("sqlite-3"))];
    const count = listBlocks(layout.folder).length;
    await moveToPostgres(layout, { url, name: "relay" });
    await sql(url, "DELETE FROM quorate.block WHERE name = (SELECT min(name) FROM quorate.block)");
    await assert.rejects(moveToSqlite(layout), { code: "BLOCKS_MISSING" });
    assert.equal((await moveToSqlite(layout, { force: true }))?.blobs, count - 1);
    assert.equal(listBlocks(layout.folder).length, count - 1);
  });

  it("is never hidden by a lost or misplaced database.json, or a lost database", async (t) => {
    const [url, folder] = [await newDatabase(), copySample("sqlite-3")];
    await moveToPostgres(getRelayStorage(folder), { url, name: "relay" });
    const [without, own] = [newFolder(folder), copySample("sqlite-3")];
    rmSync(join(without, "database.json"));
    await assert.rejects(start(t, without), { code: "STATE_IS_A_COPY" });
    cpSync(join(folder, "database.json"), join(own, "database.json"));
    await assert.rejects(start(t, own), { code: "STATE_NOT_A_COPY" });
    await sql(url, `DROP SCHEMA ${getSchema(folder)} CASCADE`);
    await assert.rejects(start(t, folder), { code: "DATABASE_EMPTY" });
    await assert.rejects(moveToSqlite(getRelayStorage(folder)), { code: "DATABASE_EMPTY" });
    assert.equal((await moveToSqlite(getRelayStorage(folder), { force: true }))?.lostTables, true);
    assert.equal((await post((await start(t, folder)).url, await message())).json.seq, 1);
  });
});

describe("a released relay's data in PostgreSQL", { timeout: 300_000 }, () => {
  for (const place of ["PostgreSQL", "a bucket"])
    it(`is upgraded whole by processes that start together, with blocks in ${place}`, async (t) => {
      const bucket = place === "a bucket" ? await getBucket() : undefined;
      const { url, folder } = await restorePostgres(bucket);
      const release = await holdUp(url, "DELETE ON quorate.store FOR EACH ROW");
      const starting = Promise.all([newFolder(folder), newFolder(folder)].map((copy) => start(t, copy)));
      await untilBlocked(url, 2);
      await release();
      for (const relay of await starting) await relay.close();
      await assertAnswers(t, folder, "postgres");
      assertNoLocalData(folder);
      await moveToSqlite(getRelayStorage(folder));
      await assertWhole(t, folder, "postgres");
    });

  it("includes a released process's last write, and allows it no further one", async (t) => {
    const { url, folder } = await restorePostgres();
    // That release starts every write with this statement, and gives up if it finds no row.
    const begin = "BEGIN; SELECT version, stamp FROM quorate.store FOR UPDATE";
    const old = await connectPostgres(url);
    t.after(() => old.end());
    await old.query(begin);
    const starting = start(t, folder);
    await untilBlocked(url, 1);
    await old.query(`INSERT INTO quorate.row SELECT id, 'blocks', '["last"]', version, '[1,"a",2]' FROM quorate.store`);
    await old.query("COMMIT");
    await starting;
    assert.equal((await sql(url, `SELECT FROM ${getSchema(folder)}.blocks WHERE cid = 'last'`)).length, 1);
    assert.deepEqual(await sql(url, "SELECT FROM quorate.store UNION ALL SELECT FROM quorate.row"), []);
  });

  it("moves to SQLite without a start in between", async (t) => {
    const { folder } = await restorePostgres();
    rmSync(join(folder, "relay.sqlite"));
    await moveToSqlite(getRelayStorage(folder));
    await assertWhole(t, folder, "postgres");
  });

  it("doesn't replace a working copy that's ahead of it", async (t) => {
    const { url, folder } = await restorePostgres();
    await sql(url, "UPDATE quorate.store SET version = version - 1; DELETE FROM quorate.row WHERE tbl = 'messages'");
    await assert.rejects(start(t, folder), { code: "DATABASE_BEHIND" });
    await assert.rejects(moveToSqlite(getRelayStorage(folder)), { code: "DATABASE_BEHIND" });
    await moveToSqlite(getRelayStorage(folder), { force: true });
    await assertWhole(t, folder, "postgres");
  });
});

it("a relay's data that c8374195 stored in PostgreSQL serves the same answers, and moves back whole", async (t) => {
  const [url, folder] = [await newDatabase(), newFolder(join(samples, "postgres-4"))];
  await sql(url, readFileSync(join(samples, "postgres-4.sql"), "utf8"));
  editLink(folder, { url });
  // Otherwise the relay would notice the restore and renew its cursors, which it doesn't in an upgrade.
  await sql(url, `DELETE FROM ${getSchema(folder)}.meta WHERE name = 'origin'`);
  await assertAnswers(t, folder, "sqlite-4");

  await moveToSqlite(getRelayStorage(folder));
  await assertWhole(t, folder, "sqlite-4");
});
