import assert from "node:assert/strict";
import { cpSync, existsSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { describe, it } from "node:test";
import { moveToPostgres, moveToSqlite, openFolder, type StorageLayout, whileLeading } from "@quorate/cluster/internal";
import { silentLogger as logger, untilAborted } from "@quorate/core/internal";
import { inTransaction, openDatabase, type StateDatabase } from "@quorate/service/internal";
import { dumpSqlite, seededRandom, until } from "@quorate/testkit";
import { dropConnections, newDatabase, newFolder, sql } from "./servers.ts";

const file = "state.db";
const migrations = [
  `CREATE TABLE item (id INTEGER PRIMARY KEY AUTOINCREMENT, name TEXT UNIQUE, value ANY) STRICT;
   CREATE TABLE "order" (a BLOB, b INTEGER, value ANY, PRIMARY KEY (b, a)) STRICT, WITHOUT ROWID;
   CREATE TABLE note (text TEXT);
   CREATE TRIGGER noted AFTER INSERT ON item BEGIN INSERT INTO note VALUES (new.name); END`,
];
const holdings = (folder: string): StorageLayout => ({ folder, files: [file] });
const notes = (db: StateDatabase): unknown[] =>
  db
    .prepare("SELECT text FROM note")
    .all()
    .map(({ text }) => text);
const note = (db: StateDatabase, text: string): unknown => db.prepare("INSERT INTO note VALUES (?)").run(text);

function inFolder<T>(path: string, work: (db: StateDatabase) => T, scripts = migrations): T {
  const folder = openFolder(path);
  try {
    return work(folder.open(file, { migrations: scripts }));
  } finally {
    folder.close();
  }
}

/** Two machines with the same data in PostgreSQL. */
async function machines(): Promise<{ url: string; first: string; second: string }> {
  const [url, first] = [await newDatabase(), newFolder()];
  inFolder(first, (db) => note(db, "old"));
  await moveToPostgres(holdings(first), { url, name: "test" });
  return { url, first, second: newFolder(first) };
}

describe("data in PostgreSQL", () => {
  it("matches a single SQLite file on every machine, whoever leads (seed 21)", async () => {
    const { first, second } = await machines();
    const plain = openDatabase(join(newFolder(), file), { migrations });
    note(plain, "old");
    const { next } = seededRandom(21);
    const pick = <T>(list: readonly T[]): T => list[Math.floor(next() * list.length)] as T;
    const values = [null, 2n ** 63n - 1n, 1n, 1, 0.1, "", "a\0b", "Zoë '\"\\ 😀", Uint8Array.of(0, 255)];
    const texts = [
      "INSERT INTO item (name, value) VALUES (:n, :v)",
      "REPLACE INTO item (name, value) VALUES (:n, :v) RETURNING id",
      "UPDATE OR REPLACE item SET name = :n, value = :v WHERE id % 3 = 0",
      "DELETE FROM item WHERE name = :n OR value = :v",
      `INSERT INTO "order" VALUES (x'00', :n, :v) ON CONFLICT DO UPDATE SET b = b + 1`,
      `DELETE FROM "order" WHERE b = :n OR value = :v`,
    ];
    const write = (db: StateDatabase, steps: readonly { text: string; n: bigint; v: (typeof values)[number] }[]) => {
      const run = () => steps.map(({ text, ...bound }) => db.prepare(text).all(bound));
      try {
        return steps.length === 1 ? run() : inTransaction(db, run);
      } catch (error) {
        return (error as Error).message;
      }
    };
    try {
      for (const leader of [first, second, first, second, first])
        inFolder(leader, (db) => {
          for (let round = 0; round < 30; round += 1) {
            const steps = Array.from({ length: pick([1, 1, 4]) }, () => ({
              text: pick(texts),
              n: pick([1n, 2n, 3n, 4n, 5n]),
              v: pick(values),
            }));
            assert.deepEqual(write(db, steps), write(plain, steps));
          }
        });
    } finally {
      plain.close();
    }
    const third = newFolder();
    cpSync(join(first, "database.json"), join(third, "database.json"));
    for (const folder of [second, third]) inFolder(folder, () => {});
    for (const folder of [first, second, third])
      assert.deepEqual(dumpSqlite(join(folder, file)), dumpSqlite(plain.path));
  });

  it("is never committed locally alone, however the commit is written", async () => {
    const { first, second } = await machines();
    inFolder(first, (db) => {
      assert.throws(() => db.exec("BEGIN; INSERT INTO note VALUES ('script'); COMMIT"), /within a transaction/);
      for (const commit of [() => db.exec("/* quietly */ COMMIT"), () => db.prepare("COMMIT").run()]) {
        db.exec("BEGIN");
        note(db, "bypassed");
        assert.throws(commit, /FOREIGN KEY/);
        db.exec("ROLLBACK");
      }
      inTransaction(db, () => {
        note(db, "kept");
        assert.throws(() => inTransaction(db, () => [note(db, "undone"), assert.fail()]));
      });
    });
    for (const folder of [first, second]) assert.deepEqual(inFolder(folder, notes), ["old", "kept"]);
  });

  it("is replaced whole after a schema change, however many pages it has", async () => {
    const { url, first, second } = await machines();
    const fill =
      "WITH RECURSIVE n (i) AS (VALUES (1) UNION ALL SELECT i + 1 FROM n LIMIT 11000) INSERT INTO note SELECT i FROM n";
    inFolder(first, (db) => db.exec(fill));
    inFolder(first, () => {}, [...migrations, "DELETE FROM note WHERE text != 'old'; CREATE TABLE more (n)"]);
    assert.deepEqual(await sql(url, "SELECT tbl FROM quorate.row"), [{ tbl: "note" }]);
    assert.throws(() => inFolder(second, notes), { code: "STATE_NEWER" });
    assert.deepEqual(dumpSqlite(join(second, file)), dumpSqlite(join(first, file)));
  });

  it("gets a new schema once, for all machines, and an older program refuses it", async () => {
    const { first, second } = await machines();
    const newer = [...migrations, "ALTER TABLE note ADD COLUMN mood TEXT DEFAULT 'fine'; CREATE TABLE more (n)"];
    inFolder(first, (db) => db.exec("INSERT INTO more VALUES (7)"), newer);
    assert.throws(() => inFolder(second, notes), { code: "STATE_NEWER" });
    assert.deepEqual(dumpSqlite(join(second, file)), dumpSqlite(join(first, file)));
  });

  it("reaches a machine that was offline longer than changes are kept, including deletions", async () => {
    const { url, first, second } = await machines();
    inFolder(first, (db) => db.exec("DELETE FROM note"));
    await sql(
      url,
      "UPDATE quorate.store SET version = 9999; UPDATE quorate.writer SET version = 9999 WHERE version = 2",
    );
    inFolder(first, (db) => db.exec(`INSERT INTO "order" VALUES (x'01', 1, 1)`));
    assert.deepEqual(await sql(url, "SELECT tbl FROM quorate.row"), [{ tbl: "order" }]);
    assert.deepEqual(inFolder(second, notes), []);
  });

  for (const [how, depose] of Object.entries({
    "lost its connection": dropConnections,
    "was replaced while its connection lives": (url: string) =>
      sql(url, "UPDATE quorate.store SET leader = gen_random_uuid()"),
  }))
    it(`accepts no writes from a leader that ${how}, nor does that leader's own copy`, async () => {
      const { url, first, second } = await machines();
      const folder = openFolder(first);
      try {
        const db = folder.open(file);
        assert.throws(() => openFolder(second), { code: "ALREADY_RUNNING" });
        await assert.rejects(moveToSqlite(holdings(second), { force: true }), { code: "ALREADY_RUNNING" });
        await depose(url);
        assert.throws(() => note(db, "late"), { code: "DATABASE_UNREACHABLE" });
        assert.deepEqual(notes(db), ["old"]);
      } finally {
        folder.close();
      }
      assert.deepEqual(await until(() => inFolder(second, notes), { what: "the lead" }), ["old"]);
    });

  it("is led by a standby when the leader ends, and again after an outage", async () => {
    const { url, first, second } = await machines();
    const folder = openFolder(first);
    const stop = new AbortController();
    const standing = Promise.withResolvers<void>();
    const terms: unknown[] = [];
    const running = whileLeading(
      second,
      { signal: stop.signal, logger, onStandby: standing.resolve },
      async (own, signal) => {
        terms.push(notes(own.open(file)));
        await untilAborted(signal);
      },
    );
    try {
      await standing.promise;
      note(folder.open(file), "last");
      assert.equal(terms.length, 0);
      folder.close();
      await until(() => terms.length === 1, { what: "the takeover", timeoutMs: 60_000 });
      await dropConnections(url);
      await until(() => terms.length === 2, { what: "the second term", timeoutMs: 60_000 });
      assert.deepEqual(terms, [
        ["old", "last"],
        ["old", "last"],
      ]);
    } finally {
      folder.close();
      stop.abort();
      await running;
    }
  });

  it("is rejected when older than a machine's copy, which can continue alone", async () => {
    const { url, first, second } = await machines();
    inFolder(first, (db) => note(db, "a vote"));
    await sql(
      url,
      `DELETE FROM quorate.writer WHERE version > 1; DELETE FROM quorate.row WHERE version > 1;
      UPDATE quorate.store SET (version, stamp) = (SELECT version, stamp FROM quorate.writer)`,
    );
    // An equally old copy can't tell, and advances beyond the first one.
    inFolder(second, (db) => ["a", "b", "c"].map((text) => note(db, text)));
    for (const folder of [first, second]) assert.throws(() => inFolder(folder, notes), { code: "DATABASE_BEHIND" });
    await assert.rejects(moveToSqlite(holdings(first)), { code: "DATABASE_BEHIND" });
    await moveToSqlite(holdings(first), { force: true });
    assert.deepEqual(inFolder(first, notes), ["old", "a vote"]);
    assert.deepEqual(await sql(url, "SELECT FROM quorate.store"), []);
  });
});

describe("a move", () => {
  it("back brings what another machine wrote, leaves nothing, and retires the other copies", async () => {
    const { url, first, second } = await machines();
    assert.equal(statSync(join(first, "database.json")).mode & 0o077, 0);
    inFolder(second, (db) => note(db, "new"));
    assert.deepEqual(await moveToSqlite(holdings(first)), { rows: 2, blobs: 0, lostBlobs: 0 });
    assert.deepEqual(inFolder(first, notes), ["old", "new"]);
    assert.deepEqual(await sql(url, "SELECT FROM quorate.row"), []);
    assert.throws(() => openFolder(second), { code: "STATE_MOVED" });
    await assert.rejects(moveToSqlite(holdings(second), { force: true }), { code: "STATE_MOVED" });
    rmSync(join(second, "database.json"));
    assert.throws(() => inFolder(second, notes), { code: "STATE_IS_A_COPY" });
  });

  it("that was interrupted keeps servers from starting, and can be repeated or undone", async () => {
    const [url, folder] = [await newDatabase(), newFolder()];
    inFolder(folder, (db) => note(db, "old"));
    const there = (signal?: AbortSignal) => moveToPostgres(holdings(folder), { url, name: "test" }, signal);
    const back = (signal?: AbortSignal) => moveToSqlite(holdings(folder), signal && { signal });
    for (const [stopped, finished] of [
      [there, back],
      [there, there],
      [back, back],
    ] as const) {
      await assert.rejects(stopped(AbortSignal.abort()), { name: "AbortError" });
      assert.throws(() => openFolder(folder), { code: "MOVE_UNFINISHED" });
      await finished();
      assert.equal(await finished(), undefined);
      assert.deepEqual(inFolder(folder, notes), ["old"]);
    }
  });

  it("changes nothing when the place is taken or wrong, and never shows the password", async () => {
    const { url, first } = await machines();
    const other = newFolder();
    inFolder(other, (db) => note(db, "mine"));
    const message = /^(?!.*secret)/s;
    await assert.rejects(moveToPostgres(holdings(other), { url, name: "test" }), { code: "MOVE_CONFLICT", message });
    await assert.rejects(moveToPostgres(holdings(other), { url: `${url}x`, name: "test" }), {
      code: "DATABASE_REFUSED",
      message,
    });
    assert.equal(existsSync(join(other, "database.json")), false);
    cpSync(join(first, "database.json"), join(other, "database.json"));
    assert.throws(() => inFolder(other, notes), { code: "STATE_NOT_A_COPY" });
  });
});
