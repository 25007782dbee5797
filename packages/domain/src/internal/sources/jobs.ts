// How a file, or the operator, changes a job. Times are in Unix seconds.
import { AS_OF_TOLERANCE_S, type DatasetDefinition, NO_END } from "@quorate/proofs/internal";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import { overlaps, type RecordBody } from "../storage/records.ts";
import type { Job } from "./career.ts";
import { isDefault } from "./names.ts";

/** What a source's file says about all of its rows. */
export type SourceFile = {
  readonly source: string;
  /** For a part of the default source, its attribute or scorecard. */
  readonly topic?: bigint;
  readonly definition: DatasetDefinition;
  /** The first second of the day that it describes. */
  readonly asOf: number;
  /** The same for the source's previous file. */
  readonly previousAsOf: number | undefined;
  /** Whether a row shows that its person has left. */
  readonly marksLeavers: boolean;
  /** The latest first day that the mapping fixes, or 0. */
  readonly fixedStart: number;
  readonly listsEveryone: boolean;
  /** It only adds history, and says nothing about today. */
  readonly isPast?: boolean;
  readonly attributes: readonly string[];
  readonly now: number;
};

const DAY_S = 86_400;
/** An export that doesn't mark leavers still has them in the month of their last pay. */
export const SHORTEST_MONTH_S: number = 28 * DAY_S;
/** After a longer gap between two files, the person may have left and come back. */
const MAX_GAP_S = 45 * DAY_S;

/** Whether all of a default source's file is history, such as an earlier year's. Such a file ends nobody. */
export function isAboutPast(file: SourceFile, rows: readonly (MappedRow | InvalidRow)[]): boolean {
  const { source, definition, asOf, previousAsOf = 0 } = file;
  if (!definition.history || !isDefault(source)) return false;

  const before = Math.max(previousAsOf, asOf - MAX_GAP_S);
  const valid = rows.filter((row) => "records" in row);
  return (
    valid.some(({ leftAt, records }) => leftAt === undefined && records.length > 0) &&
    valid.every(({ records }) => records.every(({ validUntil }) => validUntil < before))
  );
}

/** The job after a file has listed it in these rows. */
export function listJob(file: SourceFile, earlier: Job | undefined, rows: readonly MappedRow[]): Job {
  const { source, definition, asOf, attributes, now } = file;
  const [{ reference: number, login, papers = earlier?.papers }] = rows as [MappedRow];
  const listed = rows.flatMap(({ records }) => records);

  const isChange = earlier !== undefined && !file.listsEveryone;
  // A departure before their last listing is history too, since they came back.
  if (isChange && file.isPast && rows.every(({ leftAt }) => leftAt === undefined || leftAt < earlier.listedAt))
    return addPast(earlier, listed);

  if (isChange && rows.every(({ leftAt }) => leftAt === undefined)) {
    // A file of changes may fill in only one of its attributes.
    if (listed.length === 0 && isDefault(source)) return { ...earlier, papers };

    const isHistory = listed.length > 0 && listed.every(({ validUntil }) => validUntil < earlier.listedAt);
    if (definition.history && isHistory) return addPast(earlier, listed);
  }

  const lastKnown = file.isPast ? Math.max(0, ...listed.map(({ validUntil }) => validUntil)) : NO_END;
  const endsAt = Math.max(...rows.map(({ leftAt }) => leftAt ?? lastKnown));

  // A row with next month's raise doesn't end this month's pay, and in the default source's changes, nor does a later one.
  const firstListed = listed.length === 0 ? asOf : Math.min(...listed.map(({ validFrom }) => validFrom));
  const begun = earlier?.values.filter(({ validFrom }) => validFrom <= asOf) ?? [];
  const isContinued = listed.length > 0 && (firstListed <= asOf + MAX_GAP_S || (isChange && isDefault(source)));
  const replacedAfter = isContinued ? firstListed - 1 : Math.min(asOf - 1, getLastPastSecond(now));
  const kept = endValues(begun, Math.min(replacedAfter, endsAt));
  // Someone who hasn't left can then see that their record has run out.
  const keepsLapsed = isDefault(source) && endsAt === NO_END && listed.every(({ validUntil }) => validUntil < now);
  const values = [...dropPast(definition, kept, now), ...(keepsLapsed ? listed : dropPast(definition, listed, now))];

  const hadBegun =
    earlier !== undefined &&
    earlier.since <= Math.max(earlier.listedAt, earlier.through) &&
    earlier.endsAt >= earlier.listedAt;
  const lasting = hadBegun ? earlier : undefined;
  const isUnbroken = lasting !== undefined && lasting.endsAt >= asOf - DAY_S && asOf - lasting.listedAt <= MAX_GAP_S;
  const startsAt =
    lasting !== undefined && lasting.endsAt >= asOf - DAY_S ? Math.min(firstListed, lasting.startsAt) : firstListed;
  // A first day that the mapping gives everyone says nothing about this job.
  const knownStart = startsAt > file.fixedStart ? startsAt : asOf;
  const shown = Math.min(getLastDayShown(file, earlier), endsAt);

  return {
    source,
    number,
    papers,
    login,
    formerReference: earlier?.formerReference,
    attributes,
    values,
    startsAt,
    endsAt,
    since: isUnbroken ? lasting.since : Math.max(asOf, knownStart),
    through: isUnbroken ? Math.max(lasting.through, shown) : shown,
    listedAt: asOf,
  };
}

/**
 * Ends a job before the day that begins at `goneAt`. Nobody knows its last day, so the time since its last listing has
 * no value.
 */
export function endJob(definition: DatasetDefinition, job: Job, goneAt: number, now: number): Job {
  const endsAt = Math.min(job.endsAt, goneAt - 1, getLastPastSecond(now));
  const values = endValues(job.values, Math.min(endsAt, job.listedAt + DAY_S - 1));
  return { ...job, endsAt, values: dropPast(definition, values, now) };
}

/** Whether a job can still count for a question about today. */
export function isLasting({ endsAt }: Job, now: number): boolean {
  return endsAt > getLastPastSecond(now);
}

/** Whether a job has a value for a time, or a later one. */
export function hasValueFrom({ values }: Job, time: number): boolean {
  return values.some(({ validUntil }) => validUntil >= time);
}

/** The latest time that no longer passes for today. */
export function getLastPastSecond(now: number): number {
  return now - AS_OF_TOLERANCE_S - 1;
}

/** Corrects a job's history, and says nothing about its present. */
function addPast(job: Job, listed: readonly RecordBody[]): Job {
  const cutOut = (values: readonly RecordBody[], gap: RecordBody): readonly RecordBody[] =>
    values.flatMap((body) => {
      if (!overlaps(body, gap)) return body;

      const rest = [
        { ...body, validUntil: gap.validFrom - 1 },
        { ...body, validFrom: gap.validUntil + 1 },
      ];
      return rest.filter(({ validFrom, validUntil }) => validFrom <= validUntil);
    });
  return { ...job, values: [...listed.reduce(cutOut, job.values), ...listed] };
}

function getLastDayShown({ asOf, previousAsOf, marksLeavers }: SourceFile, earlier: Job | undefined): number {
  if (marksLeavers) return asOf;

  // Importing a file again shows nothing new.
  if (earlier?.listedAt === asOf) return earlier.through;
  return Math.min(previousAsOf ?? asOf, asOf - SHORTEST_MONTH_S);
}

function endValues(values: readonly RecordBody[], lastSecond: number): readonly RecordBody[] {
  return values
    .filter(({ validFrom }) => validFrom <= lastSecond)
    .map((body) => ({ ...body, validUntil: Math.min(body.validUntil, lastSecond) }));
}

function dropPast({ history }: DatasetDefinition, values: readonly RecordBody[], now: number): readonly RecordBody[] {
  return history ? values : values.filter(({ validUntil }) => validUntil > getLastPastSecond(now));
}
