// People who have a current record, but no row or no value in a source.
import { FatalError, systemClock, unixSeconds } from "@quorate/core";
import { AS_OF_TOLERANCE_S } from "@quorate/proofs";
import type { Dataset } from "../context.ts";
import { setMissing } from "../storage/freshness.ts";
import type { Records, StoredRecord } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import type { StoredSubject, Subjects } from "../storage/subjects.ts";
import { getToday } from "./cells.ts";
import { listMappedTopics } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { listFirst } from "./notes.ts";

type Import = {
  readonly state: State;
  readonly dataset: Dataset;
  readonly subjects: Subjects;
  readonly records: Records;
  readonly mapping: ImportMapping;
  readonly allowEnding?: number | undefined;
};

/** What a source had, once its rows are stored. */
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
  /** The number of known people without a row, if looking at each would take long. */
  readonly manyAbsent: number | undefined;
};

type Missing = { readonly subject: StoredSubject; readonly unlisted: readonly StoredRecord[] };

/** For the import's report. */
type Outcome = { readonly ended?: number; readonly missing?: number; readonly note?: string };

/** An import may end the records of this share of people, or of a few, but never of most. */
const USUAL = { share: 0.1, few: 5 } as const;

/** A record that begins this soon is taken for the next pay period, and not for a return after a break. */
const NEXT_PERIOD_S = 45 * 86_400;

/**
 * Ends the records of missing people if the source lists everyone, and counts them if its mapping doesn't say.
 *
 * @throws FatalError `IMPORT_ENDS_MANY`
 */
export function settleMissingPeople(input: Import, listing: Listing): Outcome {
  const { state, dataset, mapping } = input;
  const topics = listMappedTopics(mapping, dataset.definition);
  if (mapping.lists === undefined) return warnOfMissing(input, listing, topics);

  setMissing(state, dataset.id, topics, 0);
  if (mapping.lists === "changes") return {};

  const missing = findMissing(input, listing, topics, getToday());
  if (missing.length === 0) return {};

  requireUsualCount(missing, listing.staying, input.allowEnding);
  for (const { subject, unlisted } of missing)
    for (const record of unlisted) input.records.end(dataset, subject, record, getLastSecond(dataset, record));

  const note = `${describeCount(missing.length)}, so their records end: ${listReferences(missing)}.`;
  return { ended: missing.length, note };
}

function warnOfMissing(input: Import, listing: Listing, topics: ReadonlySet<bigint>): Outcome {
  // A file about the past is compared with the records of its own time.
  const day = Math.min(listing.lastEnd || getToday(), getToday());
  const named = listing.manyAbsent === undefined ? findMissing(input, listing, topics, day) : [];
  const missing = listing.manyAbsent ?? named.length;
  setMissing(input.state, input.dataset.id, topics, missing);
  if (missing === 0) return {};

  const references = named.length === 0 ? "" : `: ${listReferences(named)}`;
  const note =
    `${describeCount(missing)}, and their records stay valid${references}. ` +
    "Import once with --lists everyone to end such records, or with --lists changes to keep them.";
  return { missing, note };
}

function findMissing(
  { dataset, subjects, records }: Import,
  { isListed, skipped, withBlankRow }: Listing,
  topics: ReadonlySet<bigint>,
  day: number,
): readonly Missing[] {
  const candidates = new Set<number>();
  for (const record of records.listLasting(dataset.id, day)) if (!isListed(record)) candidates.add(record.subjectId);

  return [...candidates]
    .sort((a, b) => a - b)
    .flatMap((id) => {
      const lasting = records.of(id, dataset.id).filter(({ body, leaf }) => leaf !== 0n && body.validUntil >= day);
      // A row with next month's raise doesn't end this month's pay.
      const horizon = day + (withBlankRow.has(id) ? 86_400 : NEXT_PERIOD_S);
      const current = lasting.filter((record) => isListed(record) && record.body.validFrom < horizon);
      const listed = new Set(current.map(({ body }) => body.topic));
      const unlisted = lasting.filter(
        (record) => !isListed(record) && topics.has(record.body.topic) && !listed.has(record.body.topic),
      );
      if (unlisted.length === 0) return [];

      const subject = subjects.byId(id);
      return skipped.has(subject.reference) ? [] : { subject, unlisted };
    });
}

function requireUsualCount(missing: readonly Missing[], staying: number, allowed = 0): void {
  const { length: ending } = missing;
  const isUsual = ending <= staying && ending <= Math.max(USUAL.few, (ending + staying) * USUAL.share);
  if (isUsual || ending <= allowed) return;

  throw new FatalError(
    "IMPORT_ENDS_MANY",
    `Nothing was imported, because that would end unusually many records. ${describeCount(ending)}: ` +
      `${listReferences(missing)}. Check that the export is complete. If they have left, repeat with ` +
      `--allow-ending ${ending}. If this file covers only some people, or the past, repeat with --lists changes. ` +
      "A mapping keeps the first --lists that it's given, so import a complete file with --lists everyone before that.",
    { docsPath: "operate/import.md#leavers", details: { ending } },
  );
}

/** Nobody knows their last day, so only history that an import confirmed is kept, and none that passes for today. */
function getLastSecond({ definition }: Dataset, { body, confirmedAt }: StoredRecord): number {
  if (!definition.history) return body.validFrom - 1;

  const latest = unixSeconds(systemClock) - AS_OF_TOLERANCE_S - 1;
  return Math.min(confirmedAt || latest, latest);
}

function describeCount(people: number): string {
  return `${people} ${people === 1 ? "person has" : "people have"} no row or no current value in this file`;
}

function listReferences(missing: readonly Missing[]): string {
  return listFirst(missing.map(({ subject }) => subject.reference));
}
