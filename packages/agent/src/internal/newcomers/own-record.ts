import type { DatabaseSync } from "node:sqlite";
import { type Hex, Outcome, roleOfPlace, Verdict } from "@quorate/core";
import { findCreditedNewcomer } from "@quorate/sdk/internal";
import { type JobReference, MAX_JOB_REFERENCES } from "@quorate/wire";
import { decodeEntry } from "../journal/journal-entry.ts";
import { replay } from "../journal/reduce.ts";
import { findPlace, getJobFacts } from "../journal/state.ts";
import { listKnownAccounts, type RecordSettings } from "./known-accounts.ts";

/** How many of the latest jobs that the provider voted in are considered. */
const MAX_JOBS = 256;
/** References that are kept for requesters who count their own jobs, although the market doesn't know them. */
const UNCREDITED_REFERENCES = 4;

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
  const selectVoted = db.prepare("SELECT job_id FROM journal WHERE step = 'vote-fixed' ORDER BY seq DESC LIMIT ?");
  const selectEvents = db.prepare(`
    SELECT body FROM journal
    WHERE job_id = ? AND step IN ('chain-fact/JobOpened', 'chain-fact/JobSettled', 'chain-rolled-back') ORDER BY seq`);

  const credited: JobReference[] = [];
  const uncredited: JobReference[] = [];
  for (const jobId of new Set(selectVoted.all(MAX_JOBS).map((row) => row.job_id as Hex))) {
    const entries = selectEvents.all(jobId).map((row) => decodeEntry(row.body as string));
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
