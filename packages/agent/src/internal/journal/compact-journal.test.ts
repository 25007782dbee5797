import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { type TestContext, test } from "node:test";
import { silentLogger } from "@quorate/core";
import { testHash } from "@quorate/testkit";
import { settledJob } from "../../testing/agent.ts";
import { World } from "../../testing/world.ts";
import { countKnownJobs, listKnownJobs, readEarnings, readExplanation } from "../runtime/offline.ts";
import { compactJournal } from "./compact-journal.ts";
import { encodeEntry, type JournalEntry } from "./journal-entry.ts";
import { packJobs } from "./past-jobs.ts";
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
