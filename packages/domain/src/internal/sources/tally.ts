// What an import reports. Nothing here changes what's stored. Times are in Unix seconds.
import { type IdentityField, NOBODY } from "@quorate/proofs/internal";
import type { MappedRow } from "../import/mapper.ts";
import { listFirst } from "../import/notes.ts";
import type { HeldBackRow, ImportReport } from "../import/report.ts";
import { isSameRecord, type RecordBody } from "../storage/records.ts";
import type { Job, JobValue } from "./career.ts";
import { toReference } from "./names.ts";
import type { Person } from "./people.ts";

type Note = "ended" | "returned" | "settled" | "conflicting" | "several" | "unsourced" | "lower" | "replaced";

/** What an import has found so far. */
export type Tally = {
  readonly counts: { subjects: number; added: number; corrected: number; unchanged: number };
  readonly heldBack: HeldBackRow[];
  readonly newPapers: { reference: string; parts: readonly IdentityField[] }[];
  readonly toEnrol: string[];
  /** The references that each note lists. */
  readonly noted: Record<Note, Set<string>>;
};

const NOTES: Readonly<Record<Note, (list: string) => string>> = {
  ended: (list) => `These people have no row in this file, so their jobs end: ${list}.`,
  returned: (list) => `These people had left, and get answers again: ${list}. Is this file up to date?`,
  settled: (list) =>
    `These jobs were settled as ended since this file's day, so their rows were skipped: ${list}. ` +
    "If that was a mistake, import the file again with --new and their numbers.",
  conflicting: (list) =>
    `These people have several jobs that can't be added up yet, so they get no answers: ${list}. ` +
    "quorate data-provider status says why.",
  several: (list) =>
    `These people get no answers, because they have current records under several references: ${list}. ` +
    "Import their rows together with --add-up, or give the outdated ones a last day.",
  unsourced: (list) =>
    `These people are in the default source and in a named one, so they get no answers: ${list}. ` +
    "Import the default source's file with its employer's --source, and --take-over.",
  replaced: (list) =>
    `--add-up only adds the rows of one file, so these people's earlier pay was replaced: ${list}. ` +
    "If that was from another employer, import each employer's file with --source instead.",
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
    noted: {
      ended: new Set(),
      returned: new Set(),
      settled: new Set(),
      conflicting: new Set(),
      several: new Set(),
      unsourced: new Set(),
      lower: new Set(),
      replaced: new Set(),
    },
  };
}

/** Words a tally, and omits its empty parts. */
export function toReport({ counts, heldBack, newPapers, toEnrol, noted }: Tally): Omit<ImportReport, "rows"> {
  const notes = Object.entries(noted)
    .filter(([, references]) => references.size > 0)
    .map(([name, references]) => NOTES[name as Note](listFirst([...references])));

  return {
    ...counts,
    notes,
    ...(noted.ended.size === 0 ? {} : { ended: noted.ended.size }),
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

/** Notes a job that pays less than one that it took over, which may have included another. */
export function noteLowerValue({ noted }: Tally, job: Job, takenOver: readonly Job[], now: number): void {
  const isLower = (old: JobValue): boolean => {
    const [only, second] = job.values.filter((body) => body.topic === old.topic && body.validUntil >= now);
    if (old.sumParts || old.validUntil < now || only === undefined || second !== undefined) return false;
    return (only.values[0] ?? 0n) < (old.values[0] ?? 0n);
  };
  if (takenOver.some(({ values }) => values.some(isLower))) noted.lower.add(toReference(job));
}

/** @param parts Those that changed. Undefined if there were no details to compare with. */
export function noteNewPapers(
  { newPapers, toEnrol }: Tally,
  { subject }: Person,
  reference: string,
  parts: readonly IdentityField[] | undefined,
): void {
  const isSomeoneElse = parts === undefined ? subject.person === NOBODY : parts.length > 1;
  if (subject.keys !== undefined && isSomeoneElse) toEnrol.push(reference);
  if (parts !== undefined) newPapers.push({ reference, parts });
}
