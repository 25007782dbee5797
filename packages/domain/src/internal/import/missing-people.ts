// People who have a current record, but no row or no value in a file.
import { FatalError, oneLine, systemClock, unixSeconds } from "@quorate/core/internal";
import type { Dataset } from "../context.ts";
import { getLastPastSecond } from "../sources/jobs.ts";
import { setMissing } from "../storage/freshness.ts";
import type { StoredRecord, WantedRecord } from "../storage/records.ts";
import type { StoredSubject } from "../storage/subjects.ts";
import { getToday } from "./cells.ts";
import type { Draft } from "./draft.ts";
import { listMappedTopics } from "./mapper.ts";
import { listFirst } from "./notes.ts";
import type { Import } from "./report.ts";

/** What a file had, once its rows are stored. */
type Listing = {
  isListed(record: Pick<StoredRecord, "id">): boolean;
  /** References whose rows were skipped on request. */
  readonly skipped: ReadonlySet<string>;
  /** The IDs of people who have a row without a value. */
  readonly withBlankRow: ReadonlySet<number>;
  /** The last second of any row's record, or 0 without records. */
  readonly lastEnd: number;
  /** The number of known people for whom it has a current value. */
  readonly staying: number;
  /** When an import last listed the records that it has rows for. */
  readonly stayingTimes: ReadonlySet<number>;
  /** It has several people, and none of those who were known. */
  readonly hasOnlyStrangers: boolean;
  /** The number of known people without a row, if looking at each would take long. */
  readonly manyAbsent: number | undefined;
};

type Missing = { readonly subject: StoredSubject; readonly unlisted: readonly StoredRecord[] };

/** For the import's report. */
type Outcome = { readonly ended?: number; readonly missing?: number; readonly notes: readonly string[] };

/** The `meta` entry that is set once a dataset has had a file of strangers. */
const getMixedKey = ({ id }: Dataset): string => `several-files/${id}`;

const USE_SOURCES =
  "Without --source, one employer's file can end or replace another's records, and leavers keep theirs. " +
  "Import each employer's file with --source and its name.";

/** An import may end the records of this share of people, or of a few, but never of most. */
const USUAL = { share: 0.1, few: 5 } as const;

/** A record that begins this soon is taken for the next pay period, and not for a return after a break. */
const NEXT_PERIOD_S = 45 * 86_400;

/**
 * Ends the records of missing people if the file lists everyone, and counts them if its mapping doesn't say.
 *
 * @throws FatalError `IMPORT_ENDS_MANY`
 */
export async function settleMissingPeople(
  input: Import,
  draft: Draft,
  listing: Listing,
): Promise<Outcome & { onCommit(): void }> {
  const { state, dataset, mapping } = input;
  const topics = listMappedTopics(mapping, dataset.definition);

  let outcome: Outcome = { notes: [] };
  if (mapping.lists === undefined) outcome = await warnOfMissing(input, draft, listing, topics);
  if (mapping.lists === "everyone") outcome = await endMissing(input, draft, listing, topics);

  const stranger = `Nobody in this file is known, so it may be another employer's. ${USE_SOURCES}`;
  const isMixing = listing.hasOnlyStrangers && outcome.ended === undefined;
  return {
    ...outcome,
    notes: isMixing ? [...outcome.notes, stranger] : outcome.notes,
    onCommit() {
      setMissing(state, dataset.id, topics, outcome.missing ?? 0);
      if (isMixing) state.db.prepare("REPLACE INTO meta VALUES (?, x'')").run(getMixedKey(dataset));
    },
  };
}

async function endMissing(
  input: Import,
  draft: Draft,
  listing: Listing,
  topics: ReadonlySet<bigint>,
): Promise<Outcome> {
  const { state, dataset, pacer } = input;
  const missing = await findMissing(input, draft, listing, topics, getToday());
  if (missing.length === 0) return { notes: [] };

  requireUsualCount(
    missing.map(({ subject }) => subject.reference),
    listing.staying,
    input.allowEnding,
    "If this file covers only some people, or the past, repeat with --lists changes. A mapping keeps the first " +
      "--lists that it's given, so import a complete file with --lists everyone before that. If the others work " +
      "for another employer, import each employer's file with --source instead.",
  );
  for (const record of missing.flatMap(({ unlisted }) => unlisted)) {
    draft.records.end(record, getLastSecond(dataset, record));
    await pacer.pause();
  }

  const wasMixed = state.db.prepare("SELECT 1 FROM meta WHERE name = ?").get(getMixedKey(dataset)) !== undefined;
  const cameTogether = missing.some(({ unlisted }) =>
    unlisted.some((one) => listing.stayingTimes.has(one.confirmedAt)),
  );
  const isMixed = missing.length > 1 && listing.staying > 0 && (wasMixed || !cameTogether);
  const note = `${describeCount(missing.length)}, so their records end: ${listReferences(missing)}.`;
  const warning = `They may have come from another employer's file. ${USE_SOURCES}`;
  return { ended: missing.length, notes: isMixed ? [note, warning] : [note] };
}

async function warnOfMissing(
  input: Import,
  draft: Draft,
  listing: Listing,
  topics: ReadonlySet<bigint>,
): Promise<Outcome> {
  // A file about the past is compared with the records of its own time.
  const day = Math.min(listing.lastEnd || getToday(), getToday());
  const named = listing.manyAbsent === undefined ? await findMissing(input, draft, listing, topics, day) : [];
  const missing = listing.manyAbsent ?? named.length;
  if (missing === 0) return { notes: [] };

  const references = named.length === 0 ? "" : `: ${listReferences(named)}`;
  const note =
    `${describeCount(missing)}, and their records stay valid${references}. ` +
    "Import once with --lists everyone to end such records, or with --lists changes to keep them.";
  return { missing, notes: [note] };
}

async function findMissing(
  { pacer }: Import,
  { subjects, records }: Draft,
  { isListed, skipped, withBlankRow }: Listing,
  topics: ReadonlySet<bigint>,
  day: number,
): Promise<readonly Missing[]> {
  const candidates = new Set<number>();
  for (const record of records.listLasting(day)) {
    if (!isListed(record)) candidates.add(record.subjectId);
    if (pacer.isDue()) await pacer.pause();
  }

  const missing: Missing[] = [];
  for (const id of [...candidates].sort((a, b) => a - b)) {
    await pacer.pause();

    const lasting = records.of(id).filter(({ body }) => body.validUntil >= day);
    // A row with next month's raise doesn't end this month's pay.
    const horizon = day + (withBlankRow.has(id) ? 86_400 : NEXT_PERIOD_S);
    const current = lasting.filter((record) => isListed(record) && record.body.validFrom < horizon);
    const listed = new Set(current.map(({ body }) => body.topic));
    const unlisted = lasting.filter(
      (record) => !isListed(record) && topics.has(record.body.topic) && !listed.has(record.body.topic),
    );
    if (unlisted.length === 0) continue;

    const subject = subjects.byId(id);
    if (!skipped.has(subject.reference)) missing.push({ subject, unlisted });
  }
  return missing;
}

/** Whether so few of a file's people are affected that the file as a whole is plausible. */
export function isUsualShare(affected: number, others: number): boolean {
  return affected <= Math.max(USUAL.few, (affected + others) * USUAL.share);
}

/**
 * Guards against a truncated file.
 *
 * @throws FatalError `IMPORT_ENDS_MANY`
 */
export function requireUsualCount(
  references: readonly string[],
  staying: number,
  allowed: number | undefined,
  advice: string,
): void {
  const { length: ending } = references;
  if ((ending <= staying && isUsualShare(ending, staying)) || ending <= (allowed ?? 0)) return;

  throw new FatalError(
    "IMPORT_ENDS_MANY",
    `Nothing was imported, because that would end unusually many records. ${describeCount(ending)}: ` +
      `${oneLine(listFirst(references))}. Check that the export is complete. If they have left, repeat with ` +
      `--allow-ending ${ending}. ${advice}`,
    { docsPath: "operate/import.md#leavers", details: { ending } },
  );
}

/** Nobody knows their last day, so only history that an import confirmed is kept, and none that passes for today. */
export function getLastSecond({ definition }: Dataset, { body, confirmedAt }: WantedRecord): number {
  if (!definition.history) return body.validFrom - 1;

  const latest = getLastPastSecond(unixSeconds(systemClock));
  return Math.min(confirmedAt || latest, latest);
}

function describeCount(people: number): string {
  return `${people} ${people === 1 ? "person has" : "people have"} no row or no current value in this file`;
}

function listReferences(missing: readonly Missing[]): string {
  return listFirst(missing.map(({ subject }) => subject.reference));
}
