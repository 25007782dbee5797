import type { DatabaseSync } from "node:sqlite";
import type { Hex } from "@quorate/core/internal";
import { type Counts, countJob, createJobReader, MILESTONE_COLUMNS, type Milestones } from "./past-jobs.ts";

/** A job in an agent's journal. */
export type KnownJob = {
  readonly jobId: Hex;
  /** The last journal step. See `journalSteps`. */
  readonly lastStep: string;
  /** False once nothing is left to do. The result is kept for a while after settlement. */
  readonly isOpen: boolean;
  /** Whether the job has settled, with or without payment. */
  readonly isSettled: boolean;
  /** Whether the provider got a place. */
  readonly wasHired?: boolean;
};

/** All jobs in an agent's journal. */
export type JobCounts = {
  readonly jobs: number;
  /** The settled ones in which the provider had a place. */
  readonly done: number;
  /** Those that were opened and settled while the agent was away, with a panel that it couldn't read. */
  readonly unknown: number;
  /** The open ones that aren't settled, newest first. */
  readonly unsettled: readonly KnownJob[];
};

type Row = Milestones & { job_id: Hex; seq: number; last_step: string; is_open: number };

/** IDs are lowercase hex, so all that begin with a prefix sort before it and this letter. */
const HAS_PREFIX = "job_id >= ?1 AND job_id < ?1 || 'g'";

/** Lists the newest jobs whose IDs begin with a prefix. */
export function selectKnownJobs(db: DatabaseSync, limit: number, prefix: string): readonly KnownJob[] {
  const recent = selectRecent(db, limit, prefix, { jobs: 0, done: 0, unknown: 0 });

  // Without a prefix, the rows are read in order instead of being sorted.
  const filter = prefix === "0x" ? "?1 = '0x'" : HAS_PREFIX;
  const select = `SELECT job_id, seq, last_step, is_settled, was_hired FROM past_job
    WHERE ${filter} AND job_id NOT IN (SELECT job_id FROM journal) ORDER BY seq DESC LIMIT ?2`;
  const past = createJobReader(db).hasPast ? (db.prepare(select).all(prefix, limit) as Row[]) : [];

  return [...recent, ...past]
    .sort((a, b) => b.seq - a.seq)
    .slice(0, limit)
    .map(toKnownJob);
}

/** Counts all jobs, without reading the past ones. */
export function countJobs(db: DatabaseSync): JobCounts {
  const past = createJobReader(db).hasPast ? db.prepare("SELECT jobs, done, unknown FROM past_count").get() : undefined;
  const counts = { jobs: 0, done: 0, unknown: 0, ...past };

  const recent = selectRecent(db, Number.MAX_SAFE_INTEGER, "0x", counts);
  return { ...counts, unsettled: recent.filter((row) => row.is_open === 1 && row.is_settled === 0).map(toKnownJob) };
}

/** Lists the jobs in the journal's table, newest first, and adds them to counts. One that came back includes its past. */
function selectRecent(db: DatabaseSync, limit: number, prefix: string, counts: Counts): readonly Row[] {
  const selectJobs = db.prepare(`
    SELECT job_id, seq, (SELECT step FROM journal WHERE journal.seq = job.seq) AS last_step,
      job_id IN (SELECT job_id FROM open_job) AS is_open
    FROM (SELECT job_id, max(seq) AS seq FROM journal WHERE ${HAS_PREFIX} GROUP BY job_id ORDER BY 2 DESC LIMIT ?2) AS job
    ORDER BY seq DESC`);
  const selectMilestones = db.prepare(`SELECT ${MILESTONE_COLUMNS} FROM journal WHERE job_id = ?`);
  const selectPast = createJobReader(db).hasPast
    ? db.prepare("SELECT was_hired, has_voted, is_settled, is_unknown FROM past_job WHERE job_id = ?")
    : undefined;

  return (selectJobs.all(prefix, limit) as Row[]).map((row) => {
    const past = selectPast?.get(row.job_id) as Milestones | undefined;
    return { ...row, ...countJob(counts, selectMilestones.get(row.job_id) as Milestones, past) };
  });
}

function toKnownJob(row: Row): KnownJob {
  return {
    jobId: row.job_id,
    lastStep: row.last_step,
    isOpen: row.is_open === 1,
    isSettled: row.is_settled === 1,
    wasHired: row.was_hired === 1,
  };
}
