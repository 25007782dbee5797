import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@quorate/core/internal";
import { COPY_TABLE } from "@quorate/service/internal";
import { recordingLogger, testHash } from "@quorate/testkit";
import { settledJob } from "../../testing/agent.ts";
import { memoryDb } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { countKnownJobs, listKnownJobs, readEarnings, readExplanation } from "../runtime/offline.ts";
import { compactJournal, keepJournalCompact } from "./compact-journal.ts";
import { encodeEntry, type JournalEntry } from "./journal-entry.ts";
import { countJob, packJobs } from "./past-jobs.ts";
import { createAgentStore } from "./store.ts";

const JOBS = 220;
const world = new World({ own: 1 });
const { provider } = world.settings;
const settled = settledJob(world);
const closing = { kind: "job-closed", jobId: world.jobId, at: 1_200, why: "settled" } as const;
const expired = [world.offerFixed(), { ...closing, why: "offer-expired" } as const];

/** A copy with another job ID, some days later. */
const copy = (entries: readonly JournalEntry[], id: number): JournalEntry[] =>
  entries.map((entry) => ({ ...entry, jobId: testHash(id), at: entry.at + (id % 10) * 86_400 }));

/** Job 1 is open, job 2 an expired offer, and the others are settled and closed. */
function setUp(t: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), "quorate-journal-"));
  const db = new DatabaseSync(join(folder, "agent.db"));
  db.exec("PRAGMA synchronous = OFF");
  t.after(() => {
    db.close();
    rmSync(folder, { recursive: true });
  });

  const store = createAgentStore(db);
  const closed = Array.from({ length: JOBS - 2 }, (_, index) => copy([...settled, closing], index + 3));
  store.append([...copy(settled.slice(0, 4), 1), ...copy(expired, 2), ...closed.flat()]);

  return {
    db,
    folder,
    store,
    compact: () => compactJournal({ db, logger: silentLogger, isIdle: () => true }, t.signal),
    countPast: () => db.prepare("SELECT count(*) AS n FROM past_job").get()?.n,
    read: () => ({
      counts: countKnownJobs(folder),
      jobs: listKnownJobs(folder, 1_000),
      earnings: readEarnings(folder, { provider }),
      explanations: [1, 2, 3, JOBS].map((id) => readExplanation(folder, provider, testHash(id))),
    }),
  };
}

test("counts, earnings and explanations are the same before, during and after compaction", async (t) => {
  const { db, folder, store, compact, countPast, read } = setUp(t);
  db.exec("DROP TABLE past_job; DROP TABLE past_count; DROP TABLE past_income");
  const before = read();
  assert.partialDeepStrictEqual(before.counts, { jobs: JOBS, done: JOBS - 2, unsettled: [{ jobId: testHash(1) }] });
  const paid = before.earnings.flatMap(({ tokens }) => tokens).reduce((sum, { paid }) => sum + paid, 0n);
  assert.equal(paid, BigInt(JOBS - 2) * (world.places[1]?.price as bigint));

  // It stops in the second batch, after that has moved its jobs and before it has counted them.
  createAgentStore(db);
  db.exec("CREATE TEMP TRIGGER crash BEFORE UPDATE ON past_count BEGIN SELECT RAISE(ABORT, 'crash'); END");
  await assert.rejects(compact(), /crash/);
  assert.deepEqual([countPast(), read()], [100, before]);

  db.exec("DROP TRIGGER crash");
  await compact();
  assert.deepEqual(read(), before);
  assert.ok(Number(countPast()) > 140);
  assert.deepEqual([store.has(testHash(3)), store.openEntries().length], [true, 4]);
  assert.deepEqual(
    listKnownJobs(folder, 9, testHash(3)).map(({ jobId }) => jobId),
    [testHash(3)],
  );
});

test("counts a job once if it comes back after compaction, and leaves it until it's closed again", async (t) => {
  const { db, store, compact, read } = setUp(t);
  await compact();
  const { earnings } = read();

  // The same settlement is read from the chain again.
  store.append(copy(settled, 3));
  packJobs(db, [testHash(3)]);
  assert.equal(store.openEntries().length, 4 + settled.length);
  assert.deepEqual(read().earnings, earnings);

  store.append([...copy([closing], 3), ...copy([...settled, closing], 2)]);
  const before = read();
  assert.partialDeepStrictEqual(before.counts, { jobs: JOBS, done: JOBS - 1 });

  packJobs(db, [testHash(2), testHash(3)]);
  assert.deepEqual(read(), before);
});

test("counts rows that were added to a compacted journal", async (t) => {
  const { db, compact, read } = setUp(t);
  await compact();
  db.prepare("INSERT INTO journal (job_id, step, body) VALUES (?, 'offer-fixed', ?)").run(
    testHash(999),
    encodeEntry(world.offerFixed()),
  );
  assert.equal(read().counts.jobs, JOBS + 1);
});

test("counts a payment whose events were pruned as unknown, not as zero", (t) => {
  const { db, store, read } = setUp(t);
  const checked = { block: 9_000, phase: "accepted", outcome: 1, resultHashPrefix: "0x", agreeing: 2 } as const;
  const check = { kind: "job-checked", jobId: world.jobId, at: 1_200, checked } as const;
  store.append(copy([check, closing], 1));
  store.append(copy([world.offerFixed(), check, { ...closing, pruned: true }], 501));

  const before = read();
  assert.deepEqual(before.counts, { jobs: JOBS + 1, done: JOBS - 1, unknown: 1, unsettled: [] });
  const sums = before.earnings.flatMap(({ tokens }) => tokens);
  const add = (field: "jobs" | "unknownJobs"): number => sums.reduce((sum, each) => sum + (each[field] ?? 0), 0);
  assert.deepEqual([add("jobs"), add("unknownJobs")], [JOBS - 2, 2]);

  packJobs(db, [testHash(1), testHash(501)]);
  assert.deepEqual(read(), before);
});

test("keeps a packed job's vote and every other entry, without the key wraps", () => {
  const db = memoryDb();
  const store = createAgentStore(db);
  store.append([...settled, closing]);
  const expected = store.getEntries(world.jobId);
  Object(expected[1]).fact.event.args.keyWraps = [];

  packJobs(db, [world.jobId, world.jobId]);
  assert.deepEqual(store.getEntries(world.jobId), expected);

  db.exec("UPDATE past_job SET format = 2");
  assert.throws(() => store.getEntries(world.jobId), { code: "STATE_NEWER" });
});

test("a job that comes back keeps its earlier milestones", () => {
  const none = { was_hired: 0, has_voted: 0, is_settled: 0, is_unknown: 0 };
  const all = { was_hired: 1, has_voted: 1, is_settled: 1, is_unknown: 1 };

  assert.deepEqual(countJob({ jobs: 0, done: 0, unknown: 0 }, none, all), all);
});

test("blocks the agent to shrink the file only if it's idle, half of a large file is free, and it's no replica", async (t) => {
  const shrinks = async ({ free = 64, pages = 128, isIdle = true, isCopy = false, signal = t.signal }) => {
    const db = memoryDb();
    createAgentStore(db);
    if (isCopy) db.exec(`CREATE TABLE ${COPY_TABLE} (id)`);
    const prepare = db.prepare.bind(db);
    const pragmas = `SELECT ${free} freelist_count, ${pages} page_count, ${2 ** 20} page_size`;
    t.mock.method(db, "prepare", (sql: string) => prepare(/^PRAGMA (free|page)/.test(sql) ? pragmas : sql));
    const exec = t.mock.method(db, "exec");

    await compactJournal({ db, logger: silentLogger, isIdle: () => isIdle }, signal);
    return exec.mock.calls.map(({ arguments: [sql] }) => sql).join();
  };

  assert.match(await shrinks({}), /temp_store = MEMORY; VACUUM/);
  for (const changes of [
    { free: 63, pages: 64 },
    { pages: 129 },
    { isIdle: false },
    { isCopy: true },
    { signal: AbortSignal.abort() },
  ])
    assert.equal(await shrinks(changes), "");
});

test("compacts as soon as it starts, and logs it only if jobs were moved", async (t) => {
  const listEvents = async (db: DatabaseSync): Promise<readonly string[]> => {
    const [logger, stop] = [recordingLogger(), new AbortController()];
    await keepJournalCompact({ db, logger, isIdle: () => Boolean(stop.abort()) }, stop.signal);
    return logger.entries.map(({ event }) => event);
  };
  const empty = memoryDb();
  createAgentStore(empty);

  assert.deepEqual([await listEvents(setUp(t).db), await listEvents(empty)], [["journal_compacted"], []]);
});
