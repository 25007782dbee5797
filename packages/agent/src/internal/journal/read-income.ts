import type { DatabaseSync } from "node:sqlite";
import type { Hex } from "@quorate/core/internal";
import { addIncome, type Income, incomeSteps, listJobIncome } from "./job-totals.ts";
import { decodeEntry } from "./journal-entry.ts";
import { createJobReader, readPastIncome } from "./past-jobs.ts";

/**
 * Reads all accounts' income by day: the totals of past jobs, and each job that is still in the journal's table.
 *
 * @param since The start of a day, in Unix seconds.
 */
export function readIncome(db: DatabaseSync, since: number): readonly Income[] {
  const { hasPast, getPast, getEntries } = createJobReader(db);
  const totals = new Map<string, Income>();
  if (hasPast) addIncome(totals, readPastIncome(db, since));

  const steps = incomeSteps.map(() => "?").join(", ");
  const select = db.prepare(`SELECT body FROM journal WHERE job_id = ? AND step IN (${steps}) ORDER BY seq`);
  for (const jobId of listRecentJobs(db, since)) {
    const past = getPast(jobId);
    const recent = select.all(jobId, ...incomeSteps).map(({ body }) => decodeEntry(body as string));
    const isWhole = past.length === 0 && recent.every(({ kind }) => kind !== "job-checked");
    addIncome(totals, listJobIncome(isWhole ? recent : getEntries(jobId)));
    addIncome(totals, listJobIncome(past), -1);
  }
  return [...totals.values()].filter(({ day }) => day >= since);
}

/** A running agent's status page asks for two weeks, which mustn't decode a long journal that it's still compacting. */
function listRecentJobs(db: DatabaseSync, since: number): ReadonlySet<Hex> {
  if (since === 0) {
    const rows = db.prepare("SELECT DISTINCT job_id FROM journal").all();
    return new Set(rows.map((row) => row.job_id as Hex));
  }

  const jobIds = new Set<Hex>();
  const select = db.prepare("SELECT job_id, body ->> '$.at' AS at FROM journal WHERE step = ? ORDER BY seq DESC");
  for (const row of select.iterate("chain-fact/JobSettled")) {
    if (Number(row.at) < since) break;
    jobIds.add(row.job_id as Hex);
  }
  return jobIds;
}
