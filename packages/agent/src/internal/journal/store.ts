import type { DatabaseSync } from "node:sqlite";
import { afterCommit, inTransaction } from "@quorate/chain/internal/sqlite";
import type { Hex } from "@quorate/core/internal";
import { checkpointWal } from "@quorate/service/internal";
import { decodeEntry, encodeEntry, getJournalStep, type JournalEntry } from "./journal-entry.ts";
import { createJobReader, pastJobsSchema } from "./past-jobs.ts";
import { createStoredBytesCounter, type StoredBytes } from "./stored-bytes.ts";

const schema = `
CREATE TABLE IF NOT EXISTS journal (
  seq INTEGER PRIMARY KEY AUTOINCREMENT,
  job_id TEXT NOT NULL,
  step TEXT NOT NULL,
  body TEXT NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS journal_by_job ON journal (job_id, seq);
CREATE TABLE IF NOT EXISTS open_job (job_id TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS resting_job (job_id TEXT PRIMARY KEY, settled_at INTEGER NOT NULL) STRICT, WITHOUT ROWID;
CREATE INDEX IF NOT EXISTS resting_by_time ON resting_job (settled_at);
CREATE TABLE IF NOT EXISTS offer_seed (job_id TEXT PRIMARY KEY, seed BLOB NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS canceled_request (job_id TEXT PRIMARY KEY) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS result (job_id TEXT PRIMARY KEY, bytes BLOB NOT NULL) STRICT, WITHOUT ROWID;
CREATE TABLE IF NOT EXISTS sealed_result (job_id TEXT PRIMARY KEY, bytes BLOB NOT NULL) STRICT, WITHOUT ROWID;`;

/** The agent's tables, apart from the follower's cursor and the outbox. */
export type AgentStore = {
  /** Appends entries; durable together when it returns, or with the surrounding transaction. */
  append(entries: readonly JournalEntry[]): void;
  /** Entries of all jobs that are neither closed nor archived, in order within each job. */
  openEntries(): JournalEntry[];
  /** Entries of one job, closed or not, in order. */
  getEntries(jobId: Hex): JournalEntry[];
  /** Whether the journal knows the job. */
  has(jobId: Hex): boolean;
  counts(): { readonly entries: number; readonly openJobs: number; readonly restingJobs: number };
  /** Archives jobs that only need to retain their results, with their settlement times. */
  archive(jobs: ReadonlyMap<Hex, number>): void;
  /** Lists archived jobs that were settled by a given time, newest first. */
  listArchived(until: number): Hex[];
  isArchived(jobId: Hex): boolean;
  unarchive(jobId: Hex): void;
  /** Notes that the requester canceled a request that got an offer. */
  markCanceled(jobId: Hex): void;
  isCanceled(jobId: Hex): boolean;
  /** 32 random bytes that the offer's key is derived from together with the agent's secret. */
  getSeed(jobId: Hex): Uint8Array | undefined;
  /** Stores a job's seed, unless it already has one. */
  saveSeed(jobId: Hex, seed: Uint8Array): void;
  deleteSeed(jobId: Hex): void;
  /** Result bytes: output, or the encoded failure. */
  getResult(jobId: Hex): Uint8Array | undefined;
  saveResult(jobId: Hex, bytes: Uint8Array): void;
  /** The result as it's delivered, encrypted for the requester. */
  getSealedResult(jobId: Hex): Uint8Array | undefined;
  /** Replaces a job's result with its encrypted form. Does nothing if it has been replaced or deleted. */
  saveSealedResult(jobId: Hex, bytes: Uint8Array): void;
  /** Deletes a result in either form. */
  deleteResult(jobId: Hex): void;
  getStoredBytes(): StoredBytes;
  /** Runs several operations atomically. */
  transaction<R>(work: () => R): R;
};

/**
 * Opens the agent's tables. Deleted seeds and results are overwritten, in the WAL too.
 *
 * @param db In WAL mode with `synchronous=FULL`.
 */
export function createAgentStore(db: DatabaseSync): AgentStore {
  db.exec("PRAGMA secure_delete = ON");
  db.exec(schema + pastJobsSchema);
  const insert = db.prepare("INSERT INTO journal (job_id, step, body) VALUES (?, ?, ?)");
  const open = db.prepare("INSERT INTO open_job VALUES (?) ON CONFLICT DO NOTHING");
  const close = db.prepare("DELETE FROM open_job WHERE job_id = ?");
  // Query by job, since most of the journal belongs to jobs that are settled or closed.
  const selectOpen = db.prepare(
    `SELECT body FROM open_job CROSS JOIN journal USING (job_id)
     WHERE job_id NOT IN (SELECT job_id FROM resting_job) ORDER BY job_id, seq`,
  );
  const insertArchived = db.prepare("INSERT INTO resting_job VALUES (?, ?) ON CONFLICT DO NOTHING");
  const selectArchived = db.prepare("SELECT job_id FROM resting_job WHERE settled_at <= ? ORDER BY settled_at DESC");
  const selectIsArchived = db.prepare("SELECT 1 FROM resting_job WHERE job_id = ?");
  const removeArchived = db.prepare("DELETE FROM resting_job WHERE job_id = ?");
  const countArchived = db.prepare("SELECT count(*) AS n FROM resting_job");
  const selectKnown = db.prepare(
    "SELECT 1 FROM journal WHERE job_id = ?1 UNION ALL SELECT 1 FROM past_job WHERE job_id = ?1 LIMIT 1",
  );
  const countEntries = db.prepare("SELECT coalesce(max(seq), 0) AS n FROM journal");
  const countOpen = db.prepare("SELECT count(*) AS n FROM open_job");
  const insertCanceled = db.prepare("INSERT INTO canceled_request VALUES (?) ON CONFLICT DO NOTHING");
  const selectCanceled = db.prepare("SELECT 1 FROM canceled_request WHERE job_id = ?");
  const selectSeed = db.prepare("SELECT seed FROM offer_seed WHERE job_id = ?");
  const insertSeed = db.prepare("INSERT INTO offer_seed VALUES (?, ?) ON CONFLICT DO NOTHING");
  const removeSeed = db.prepare("DELETE FROM offer_seed WHERE job_id = ?");
  const selectResult = db.prepare("SELECT bytes FROM result WHERE job_id = ?");
  const insertResult = db.prepare(
    "INSERT INTO result VALUES (?, ?) ON CONFLICT (job_id) DO UPDATE SET bytes = excluded.bytes",
  );
  const removeResult = db.prepare("DELETE FROM result WHERE job_id = ?");
  const selectSealed = db.prepare("SELECT bytes FROM sealed_result WHERE job_id = ?");
  const insertSealed = db.prepare(
    "INSERT INTO sealed_result SELECT job_id, ? FROM result WHERE job_id = ? ON CONFLICT DO NOTHING",
  );
  const removeSealed = db.prepare("DELETE FROM sealed_result WHERE job_id = ?");
  const stored = createStoredBytesCounter(db);
  const changeResult = (jobId: Hex, write: () => void): void => inTransaction(db, () => stored.count(jobId, write));
  // Deleted secrets must not survive in the WAL. If a reader blocks the checkpoint, the next entry retries it.
  let isLogged = false;
  const forget = (): void =>
    afterCommit(db, () => {
      isLogged = !checkpointWal(db);
    });
  const bodies = (rows: Record<string, unknown>[]): JournalEntry[] =>
    rows.map((row) => decodeEntry(row.body as string));

  return {
    append(entries) {
      inTransaction(db, () => {
        for (const entry of entries) {
          insert.run(entry.jobId, getJournalStep(entry), encodeEntry(entry));
          if (entry.kind === "job-closed") close.run(entry.jobId);
          else open.run(entry.jobId);
        }
      });
      if (isLogged) forget();
    },
    openEntries: () => bodies(selectOpen.all()),
    getEntries: createJobReader(db).getEntries,
    has: (jobId) => selectKnown.get(jobId) !== undefined,
    counts: () => ({
      entries: countEntries.get()?.n as number,
      openJobs: countOpen.get()?.n as number,
      restingJobs: countArchived.get()?.n as number,
    }),
    archive(jobs) {
      if (jobs.size === 0) return;
      inTransaction(db, () => {
        for (const [jobId, settledAt] of jobs) insertArchived.run(jobId, settledAt);
      });
    },
    isArchived: (jobId) => selectIsArchived.get(jobId) !== undefined,
    listArchived: (until) => selectArchived.all(until).map((row) => row.job_id as Hex),
    unarchive: (jobId) => void removeArchived.run(jobId),
    markCanceled: (jobId) => void insertCanceled.run(jobId),
    isCanceled: (jobId) => selectCanceled.get(jobId) !== undefined,
    getSeed: (jobId) => selectSeed.get(jobId)?.seed as Uint8Array | undefined,
    saveSeed: (jobId, seed) => void insertSeed.run(jobId, seed),
    deleteSeed(jobId) {
      removeSeed.run(jobId);
      forget();
    },
    getResult: (jobId) => selectResult.get(jobId)?.bytes as Uint8Array | undefined,
    saveResult: (jobId, bytes) => changeResult(jobId, () => insertResult.run(jobId, bytes)),
    getSealedResult: (jobId) => selectSealed.get(jobId)?.bytes as Uint8Array | undefined,
    saveSealedResult(jobId, bytes) {
      changeResult(jobId, () => {
        insertSealed.run(bytes, jobId);
        removeResult.run(jobId);
      });
    },
    deleteResult(jobId) {
      changeResult(jobId, () => {
        removeResult.run(jobId);
        removeSealed.run(jobId);
      });
      forget();
    },
    getStoredBytes: stored.get,
    transaction: (work) => inTransaction(db, work),
  };
}
