import type { DatabaseSync } from "node:sqlite";
import { type Hex, Outcome, roleOfPlace, Verdict } from "@quorate/core/internal";
import { findCreditedNewcomer } from "@quorate/sdk/internal";
import { type JobReference, MAX_JOB_REFERENCES } from "@quorate/wire/internal";
import { getJournalStep } from "../journal/journal-entry.ts";
import { createJobReader } from "../journal/past-jobs.ts";
import { replay } from "../journal/reduce.ts";
import { findPlace, getJobFacts } from "../journal/state.ts";
import { listKnownAccounts, type RecordSettings } from "./known-accounts.ts";

/** How many of the latest jobs that the provider voted in are considered. */
const MAX_JOBS = 256;
/** References that are kept for requesters who count their own jobs, although the market doesn't know them. */
const UNCREDITED_REFERENCES = 4;
const STEPS = ["chain-fact/JobOpened", "chain-fact/JobSettled", "chain-rolled-back"];

/** A provider's own track record, by its journal. */
export type OwnRecord = {
  /** Jobs that count for everyone who knows the same founders and members. */
  readonly credited: number;
  /** Other jobs in which it matched the result as a shadow. */
  readonly uncredited: number;
  /** What it publishes, best first. */
  readonly references: readonly JobReference[];
};

/** Finds the jobs that a provider can name as its track record. */
export function findOwnRecord(db: DatabaseSync, settings: RecordSettings): OwnRecord {
  const known = listKnownAccounts(settings, "itself");
  const { hasPast, getEntries } = createJobReader(db);
  const latest = (rows: string): string => `SELECT * FROM (SELECT job_id, seq FROM ${rows} ORDER BY seq DESC LIMIT ?1)`;
  const tables = ["journal WHERE step = 'vote-fixed'", ...(hasPast ? ["past_job WHERE has_voted"] : [])];
  const selectVoted = db.prepare(`${tables.map(latest).join(" UNION ALL ")} ORDER BY seq DESC LIMIT ?1`);

  const credited: JobReference[] = [];
  const uncredited: JobReference[] = [];
  for (const jobId of new Set(selectVoted.all(MAX_JOBS).map((row) => row.job_id as Hex))) {
    const entries = getEntries(jobId).filter((entry) => STEPS.includes(getJournalStep(entry)));
    const chain = replay(entries).jobs.get(jobId)?.chain ?? [];
    const [opened, settled] = chain;
    const facts = getJobFacts({ chain });
    if (opened === undefined || settled === undefined || facts?.settled?.outcome !== Outcome.Ok) continue;

    const own = findPlace(facts, settings.provider);
    if (own === undefined || facts.settled.results[own]?.verdict !== Verdict.Aligned) continue;

    const reference = { jobId, openedIn: opened.block.number, settledIn: settled.block.number };
    if (findCreditedNewcomer(facts, known) === settings.provider.toLowerCase()) credited.push(reference);
    else if (roleOfPlace(facts.terms, own) === "shadow") uncredited.push(reference);
  }

  const room = MAX_JOB_REFERENCES - Math.min(uncredited.length, UNCREDITED_REFERENCES);
  const references = [...credited.slice(0, room), ...uncredited].slice(0, MAX_JOB_REFERENCES);
  return { credited: credited.length, uncredited: uncredited.length, references };
}
