// Closed jobs leave the journal's table. Each becomes one compressed row, and its figures are added to running totals.
import type { DatabaseSync } from "node:sqlite";
import { deflateRawSync, inflateRawSync } from "node:zlib";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import { FatalError, type Hex } from "@quorate/core/internal";
import { decodeState, encodeState } from "@quorate/service/internal";
import { addIncome, decodeIncomeRows, type Income, listJobIncome } from "./job-totals.ts";
import { decodeEntry, getJournalStep, type JournalEntry } from "./journal-entry.ts";

/** `seq` is that of the job's last entry. A job that comes back has further entries in the journal. */
export const pastJobsSchema: string = `
CREATE TABLE IF NOT EXISTS past_job (
  seq INTEGER PRIMARY KEY, job_id TEXT NOT NULL UNIQUE, last_step TEXT NOT NULL,
  was_hired INTEGER NOT NULL, has_voted INTEGER NOT NULL, is_settled INTEGER NOT NULL, is_unknown INTEGER NOT NULL,
  format INTEGER NOT NULL, entries BLOB NOT NULL
) STRICT;
CREATE INDEX IF NOT EXISTS past_job_voted ON past_job (seq) WHERE has_voted;
CREATE TABLE IF NOT EXISTS past_count (
  id INTEGER PRIMARY KEY, jobs INTEGER NOT NULL, done INTEGER NOT NULL, unknown INTEGER NOT NULL
) STRICT;
CREATE TABLE IF NOT EXISTS past_income (day INTEGER PRIMARY KEY, incomes TEXT NOT NULL) STRICT;`;

/** Of `entries`: the journal's rows as lines, compressed with DEFLATE. */
const FORMAT = 1;

/** What a job's entries show, each as 0 or 1. It's unknown if its panel is. */
export type Milestones = Record<"was_hired" | "has_voted" | "is_settled" | "is_unknown", number>;

/** The columns of {@link Milestones}, for a query on one job's rows in the journal's table. */
export const MILESTONE_COLUMNS: string = `
  max(step = 'panel-judged') AS was_hired,
  max(step = 'vote-fixed') AS has_voted,
  max(CASE step WHEN 'job-checked' THEN body ->> '$.checked.phase' IN ('accepted', 'inconclusive')
    ELSE step = 'chain-fact/JobSettled' END) AS is_settled,
  max(CASE step WHEN 'job-closed' THEN body ->> '$.pruned' IS TRUE ELSE 0 END) AS is_unknown`;

/** A number of jobs. They're done if the provider had a place and they're settled. */
export type Counts = Record<"jobs" | "done" | "unknown", number>;

/** Adds a job's recent entries to counts that already include its past ones. Returns the milestones of both. */
export function countJob(counts: Counts, recent: Milestones, past: Milestones | undefined): Milestones {
  const all = {
    was_hired: recent.was_hired | (past?.was_hired ?? 0),
    has_voted: recent.has_voted | (past?.has_voted ?? 0),
    is_settled: recent.is_settled | (past?.is_settled ?? 0),
    is_unknown: recent.is_unknown | (past?.is_unknown ?? 0),
  };
  const add = (job: Milestones, sign: number): void => {
    const isDone = job.was_hired === 1 && job.is_settled === 1;
    counts.jobs += sign;
    if (isDone) counts.done += sign;
    else counts.unknown += sign * job.is_unknown;
  };

  add(all, 1);
  if (past !== undefined) add(past, -1);
  return all;
}

/** Reads jobs, wherever their entries are. */
export type JobReader = {
  /** A stored journal may lack the tables, until an agent opens them. */
  readonly hasPast: boolean;
  /** The entries that have left the journal's table. */
  getPast(jobId: Hex): JournalEntry[];
  /** All of a job's entries, in order. */
  getEntries(jobId: Hex): JournalEntry[];
};

/** Creates a reader, for which `db` may be read-only. */
export function createJobReader(db: DatabaseSync): JobReader {
  const hasPast = db.prepare("SELECT 1 FROM sqlite_schema WHERE name = 'past_job'").get() !== undefined;
  const selectPast = hasPast ? db.prepare("SELECT format, entries FROM past_job WHERE job_id = ?") : undefined;
  const selectRecent = db.prepare("SELECT body FROM journal WHERE job_id = ? ORDER BY seq");

  const getPast = (jobId: Hex): JournalEntry[] => unpack(selectPast?.get(jobId)).map(decodeEntry);
  const getRecent = (jobId: Hex): JournalEntry[] => selectRecent.all(jobId).map((row) => decodeEntry(String(row.body)));
  return { hasPast, getPast, getEntries: (jobId) => [...getPast(jobId), ...getRecent(jobId)] };
}

/** Reads the income of past jobs from a time on, in Unix seconds. */
export function readPastIncome(db: DatabaseSync, since: number): readonly Income[] {
  const rows = db.prepare("SELECT incomes FROM past_income WHERE day >= ?").all(since);
  return rows.flatMap(({ incomes }) => decodeState(incomes as string) as Income[]);
}

/**
 * Moves jobs out of the journal's table, in one transaction. Those that are open stay.
 *
 * @throws FatalError `STATE_NEWER`.
 */
export function packJobs(db: DatabaseSync, jobIds: readonly Hex[]): void {
  const selectOpen = db.prepare("SELECT 1 FROM open_job WHERE job_id = ?");
  const selectRows = db.prepare("SELECT seq, step, body FROM journal WHERE job_id = ? ORDER BY seq");
  const selectMilestones = db.prepare(`SELECT ${MILESTONE_COLUMNS} FROM journal WHERE job_id = ?`);
  const selectPast = db.prepare("SELECT * FROM past_job WHERE job_id = ?");
  const insertPast = db.prepare("REPLACE INTO past_job VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)");
  const removeRows = db.prepare("DELETE FROM journal WHERE job_id = ?");
  const addCounts = db.prepare(`
    INSERT INTO past_count VALUES (1, ?1, ?2, ?3)
    ON CONFLICT DO UPDATE SET jobs = jobs + ?1, done = done + ?2, unknown = unknown + ?3`);

  const counts = { jobs: 0, done: 0, unknown: 0 };
  const income = new Map<string, Income>();

  const pack = (jobId: Hex): void => {
    const rows = selectRows.all(jobId) as { seq: number; step: string; body: string }[];
    const last = rows.at(-1);
    if (last === undefined || selectOpen.get(jobId) !== undefined) return;

    const past = selectPast.get(jobId);
    const earlier = unpack(past).map((body) => ({ step: getJournalStep(decodeEntry(body)), body }));
    const all = [...earlier, ...rows.map(({ step, body }) => ({ step, body: dropKeyWraps(step, body) }))];
    const recent = selectMilestones.get(jobId) as Milestones;
    const { was_hired, has_voted, is_settled, is_unknown } = countJob(counts, recent, past as Milestones | undefined);

    const entries = deflateRawSync(all.map(({ body }) => body).join("\n"));
    insertPast.run(last.seq, jobId, last.step, was_hired, has_voted, is_settled, is_unknown, FORMAT, entries);
    removeRows.run(jobId);

    addIncome(income, listJobIncome(decodeIncomeRows(all)));
    addIncome(income, listJobIncome(decodeIncomeRows(earlier)), -1);
  };

  inTransaction(db, () => {
    for (const jobId of jobIds) pack(jobId);
    saveIncome(db, [...income.values()]);
    addCounts.run(counts.jobs, counts.done, counts.unknown);
  });
}

/** Amounts can exceed SQLite's integers, so they're added here. */
function saveIncome(db: DatabaseSync, incomes: readonly Income[]): void {
  const select = db.prepare("SELECT incomes FROM past_income WHERE day = ?");
  const insert = db.prepare("REPLACE INTO past_income VALUES (?, ?)");

  for (const day of new Set(incomes.map((income) => income.day))) {
    const saved = decodeState(String(select.get(day)?.incomes ?? "[]")) as Income[];
    const totals = new Map<string, Income>();
    addIncome(totals, [...saved, ...incomes.filter((income) => income.day === day)]);
    insert.run(day, encodeState([...totals.values()]));
  }
}

/** They don't compress, and the key that opens this provider's is deleted. */
function dropKeyWraps(step: string, body: string): string {
  return step === "chain-fact/JobOpened" ? body.replace(/"keyWraps":\[[^\]]*\]/, '"keyWraps":[]') : body;
}

function unpack(row: Record<string, unknown> | undefined): readonly string[] {
  if (row === undefined) return [];
  if (row.format !== FORMAT)
    throw new FatalError("STATE_NEWER", "A newer version of Quorate wrote this agent's journal. Use that version.");
  return String(inflateRawSync(row.entries as Uint8Array)).split("\n");
}
