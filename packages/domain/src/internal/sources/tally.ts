// What a source's import reports. Nothing here changes what's stored. Times are in Unix seconds.
import type { IdentityField } from "@quorate/proofs/internal";
import type { MappedRow } from "../import/mapper.ts";
import { listFirst } from "../import/notes.ts";
import type { PlannedImport } from "../import/planned.ts";
import type { HeldBackRow } from "../import/report.ts";
import { isSameRecord, type RecordBody } from "../storage/records.ts";
import { type Job, listConflicts, toReference } from "./career.ts";
import { sharesAttribute } from "./file.ts";
import type { SourceFile } from "./jobs.ts";
import type { Matching } from "./match.ts";
import type { Person } from "./people.ts";

type Note = "ended" | "settled" | "conflicting" | "unsourced" | "lower";

/** What an import has found so far. */
export type Tally = {
  readonly counts: { subjects: number; added: number; corrected: number; unchanged: number };
  readonly heldBack: HeldBackRow[];
  readonly newPapers: { reference: string; parts: readonly IdentityField[] }[];
  readonly toEnrol: string[];
  /** The references that each note lists. */
  readonly noted: Record<Note, string[]>;
};

const NOTES: Readonly<Record<Note, (list: string) => string>> = {
  ended: (list) => `These people have no row in this file, so their jobs end: ${list}.`,
  settled: (list) =>
    `These jobs were settled as ended since this file's day, so their rows were skipped: ${list}. ` +
    "If that was a mistake, import the file again with --new and their numbers.",
  conflicting: (list) =>
    `These people have several jobs that can't be added up yet, so they get no answers: ${list}. ` +
    "quorate data-provider status says why.",
  unsourced: (list) =>
    `These people also have a record without a source, so they get no answers: ${list}. ` +
    "Import the file of that record's employer with --source and --take-over.",
  lower: (list) =>
    `These people's values are lower than in the records that were taken over: ${list}. ` +
    "If those included another job, import its file now.",
};

/** Creates an empty tally. */
export function createTally(): Tally {
  return {
    counts: { subjects: 0, added: 0, corrected: 0, unchanged: 0 },
    heldBack: [],
    newPapers: [],
    toEnrol: [],
    noted: { ended: [], settled: [], conflicting: [], unsourced: [], lower: [] },
  };
}

/** Words a tally, and omits its empty parts. */
export function toReport({ counts, heldBack, newPapers, toEnrol, noted }: Tally): PlannedImport["report"] {
  const notes = Object.entries(noted)
    .filter(([, references]) => references.length > 0)
    .map(([name, references]) => NOTES[name as Note](listFirst(references)));

  return {
    ...counts,
    notes,
    ...(noted.ended.length === 0 ? {} : { ended: noted.ended.length }),
    ...(heldBack.length === 0 ? {} : { heldBack }),
    ...(newPapers.length === 0 ? {} : { newPapers }),
    ...(toEnrol.length === 0 ? {} : { toEnrol }),
  };
}

/** Counts the values that a job's rows add, correct or repeat. */
export function countValues(
  { counts }: Tally,
  earlier: Job | undefined,
  job: Job,
  rows: readonly MappedRow[],
  now: number,
): void {
  const stored = earlier?.values ?? [];
  const isIn = (list: readonly RecordBody[], body: RecordBody): boolean => list.some((one) => isSameRecord(one, body));
  const listed = rows.flatMap(({ records }) => records).filter((body) => job.values.includes(body));
  const unchanged = listed.filter((body) => isIn(stored, body)).length;
  counts.unchanged += unchanged;
  counts.added += listed.length - unchanged;
  counts.corrected += stored.filter((body) => body.validUntil >= now && !isIn(job.values, body)).length;
}

/** Notes a job that pays less than a record that it took over, which may have included another job. */
export function noteLowerValue({ noted }: Tally, job: Job, takenOver: readonly RecordBody[], now: number): void {
  const isLower = (old: RecordBody): boolean => {
    const [only, second] = job.values.filter((body) => body.topic === old.topic && body.validUntil >= now);
    if (old.sumOf || old.validUntil < now || only === undefined || second !== undefined) return false;
    return (only.values[0] ?? 0n) < (old.values[0] ?? 0n);
  };
  if (takenOver.some(isLower)) noted.lower.push(toReference(job));
}

/** @param parts Those that changed. Undefined if there were no details to compare with. */
export function noteNewPapers(
  { newPapers, toEnrol }: Tally,
  { subject }: Person,
  job: Job,
  parts: readonly IdentityField[] | undefined,
): void {
  if (parts === undefined) return;

  newPapers.push({ reference: toReference(job), parts });
  if (subject.keys !== undefined && parts.length > 1) toEnrol.push(toReference(job));
}

/** Notes a job whose person will get no answers. */
export function noteHolds(
  run: Tally & Matching & { readonly file: SourceFile; readonly hasUnsourced: boolean },
  person: Person,
  job: Job,
): void {
  const { people, file, now, noted, hasUnsourced, isListed } = run;
  // Their job under an old number ends with this file.
  const isLeaving = (other: Job): boolean =>
    other.source === job.source && !isListed(other.number) && file.listsEveryone;
  const jobs = person.jobs.filter((other) => !isLeaving(other));
  if (listConflicts(file.definition, { jobs, doubts: [] }, now).length > 0) noted.conflicting.push(toReference(job));
  if (!hasUnsourced || person.isNew || job.endsAt < now) return;

  const unsourced = people.byIdentity(job.papers).flatMap(people.listUnsourced);
  if (unsourced.some(({ body }) => body.validUntil >= now && sharesAttribute(file, body)))
    noted.unsourced.push(toReference(job));
}
