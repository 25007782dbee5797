// An import without a source: each row corrects the records under its reference.
import { isDeepStrictEqual } from "node:util";
import { FatalError, isQuorateError } from "@quorate/core";
import type { DatasetDefinition, IdentityField } from "@quorate/proofs/internal";
import { listSeveralAmong } from "../several-records.ts";
import { createSourceCheck } from "../sources/forgotten-source.ts";
import { isSameRecord, overlaps, type RecordBody, type StoredRecord, toRecordData } from "../storage/records.ts";
import { isSamePerson, type StoredSubject } from "../storage/subjects.ts";
import { sumOverlaps } from "../sums.ts";
import { getToday } from "./cells.ts";
import type { Draft } from "./draft.ts";
import { describeLookalike, findLookalike, findSameIdentity } from "./known-people.ts";
import type { MappedRow, RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { settleMissingPeople } from "./missing-people.ts";
import { listFirst } from "./notes.ts";
import type { PlannedImport } from "./planned.ts";
import { MAX_PROBLEMS, readFile } from "./read.ts";
import { type Import, ImportError, normalizeReferences } from "./report.ts";
import { listNotes } from "./unsourced-notes.ts";

/** Up to this many absent people are looked at one by one. */
const MAX_NAMED_ABSENT = 2_000;

/**
 * Works out an import in a draft.
 *
 * @throws ImportError `IMPORT_REFUSED`; FatalError `IMPORT_ENDS_MANY`, `MAPPING_INVALID`, `SOURCE_UNREADABLE`.
 */
export async function planUnsourced(input: Import, draft: Draft): Promise<PlannedImport> {
  const { dataset, mapping, now, pacer, mode = "add", addUp, newPapers, isNew = false } = input;
  const { subjects, records } = draft;
  const skipped = normalizeReferences(input.leaveOut);
  const problems: RowProblem[] = [];
  const toEnrol: string[] = [];
  const similar: { reference: string; known: string }[] = [];
  const changed: { reference: string; parts: readonly IdentityField[] }[] = [];
  const newDocuments = normalizeReferences(newPapers);
  const newOnes = typeof isNew === "boolean" ? undefined : normalizeReferences(isNew);
  const report = { subjects: 0, added: 0, corrected: 0, unchanged: 0 };
  /**
   * Stored records that this file already listed, which a second row must not correct. New records have higher IDs.
   */
  const named = { records: new Set<number>(), lastPerson: draft.last.subject, lastRecord: draft.last.record };
  /** Indexed by existing subject ID. */
  const isPresent = new Uint8Array(named.lastPerson + 1);
  const isStaying = new Uint8Array(named.lastPerson + 1);
  const returned = new Set<string>();
  const withBlankRow = new Set<number>();
  const today = getToday();
  /** People whose rows were summed although their dates differ. */
  const staggered = new Set<string>();
  const leavers: { line: number; id: number; leftAt: number }[] = [];
  const knownGroups = subjects.listSharedIdentities();
  const knownSums = knownGroups
    .flat()
    .flatMap(({ id }) => records.of(id))
    .filter(({ body }) => body.sumOf !== undefined);
  const holders = new Set(knownSums.map(({ subjectId }) => subjectId));
  /** The lines of the subjects in those groups, or 0 without a row. */
  const lines = new Map(knownGroups.flat().map(({ id }) => [id, 0]));
  /** When the people in this file were last listed. */
  const stayingTimes = new Set<number>();
  const hadRecords = hasAny(records.listLasting(now));
  const sourced = createSourceCheck(input);
  let lastEnd = 0;

  const reading = await readFile(input, {
    take(row) {
      try {
        takeRow(row);
      } catch (error) {
        if (!isQuorateError(error)) throw error;
        problems.push({ line: row.line, rule: error.code, message: error.message });
      }
    },
  });
  const sourcedNotes = sourced.end(reading.rows);

  // Last, because another row may list a leaver's other contract.
  for (const leaver of leavers) {
    endRecords(leaver);
    await pacer.pause();
  }
  for (const sum of knownSums) requireAllParts(sum);
  if (problems.length > 0) throw new ImportError(problems.slice(0, MAX_PROBLEMS), problems.length);

  const absent = named.lastPerson - countFlags(isPresent);
  const {
    notes: missingNotes,
    onCommit,
    ...missing
  } = await settleMissingPeople(input, draft, {
    isListed,
    skipped,
    withBlankRow,
    lastEnd,
    staying: countFlags(isStaying),
    stayingTimes,
    hasOnlyStrangers: hadRecords && report.subjects > 1 && absent === named.lastPerson,
    manyAbsent: countManyAbsent(absent, reading.rows),
  });

  // References that were added up once stay so. A further one needs a new decision.
  const summed = new Set(knownSums.flatMap(({ subjectId, body }) => [subjectId, ...(body.sumOf ?? [])]));
  const groups = subjects.listSharedIdentities();
  const merged: string[] = [];
  for (const group of groups) {
    if (addUp === true || group.every(({ id }) => summed.has(id))) merged.push(...addUpReferences(group));
    await pacer.pause();
  }

  const several = listSeveralAmong(records, [dataset], groups, now);
  const notes = [
    ...missingNotes,
    ...sourcedNotes,
    ...listNotes(input, { ...report, staggered, returned, merged, several }),
  ];

  return {
    reading,
    report: {
      ...report,
      ...missing,
      notes,
      ...(changed.length === 0 ? {} : { newPapers: changed }),
      ...(toEnrol.length === 0 ? {} : { toEnrol }),
      ...(similar.length === 0 ? {} : { similar }),
    },
    hasCurrent: hasAny(records.listLasting(now)),
    changes: draft.listChanges([...groups, ...knownGroups]),
    onCommit,
  };

  /** Ends a leaver's records from earlier imports, which the new ones may not overlap. */
  function endRecords({ line, id, leftAt }: (typeof leavers)[number]): void {
    for (const record of records.of(id)) {
      if (isListed(record) || record.body.validUntil <= leftAt) continue;
      if (!isMapped(mapping, dataset.definition, record.body)) continue;

      if (mode === "add") {
        const message = "This person has a record that outlasts their last day. Repeat with --correct to end it.";
        problems.push({ line, rule: "VALIDITY_OVERLAPS", message });
        return;
      }
      records.end(record, leftAt);
      report.corrected += 1;
    }
  }

  function takeRow({ line, leftAt, reference, papers, records: bodies }: MappedRow): void {
    const before = subjects.byReference(reference);
    const isCorrection =
      mode === "correct" && before !== undefined && before.id <= named.lastPerson && isPresent[before.id] === 0;
    const correct = isCorrection && (newDocuments.has(reference) || "samePerson");
    const { subject, hasNewIdentity, isCutOff, changes, ...found } =
      before && papers ? subjects.update(before, papers, { correct }) : subjects.upsert(reference, papers);
    if (found.isNew || (papers && !isDeepStrictEqual(papers, before?.papers))) draft.touch(subject);

    if (subject.id <= named.lastPerson) {
      isPresent[subject.id] = 1;
      if (bodies.length === 0) withBlankRow.add(subject.id);
      if (bodies.some(({ validUntil }) => validUntil >= today)) isStaying[subject.id] = 1;
    }
    for (const { validUntil } of bodies) lastEnd = Math.max(lastEnd, validUntil);
    if (found.isNew) {
      report.subjects += 1;
      const other = findLookalike(subjects, subject, named.lastPerson);
      if (other !== undefined && !(newOnes?.has(reference) ?? isNew)) throw describeLookalike(reference, other);
      if (other !== undefined) similar.push({ reference, known: other.reference });
    }
    if (lines.has(subject.id)) lines.set(subject.id, line);
    if (hasNewIdentity && !(newOnes?.has(reference) ?? isNew)) requireOwnIdentity(subject);
    if (changes.length > 0) changed.push({ reference, parts: changes });
    if (isCutOff) toEnrol.push(reference);
    for (const body of bodies) takeRecord(subject, body);
    if (bodies.length > 0 && sourced.see(subject.id, reference)) returned.delete(subject.reference);
    if (leftAt !== undefined && !found.isNew) leavers.push({ line, id: subject.id, leftAt });
  }

  function takeRecord(subject: StoredSubject, body: RecordBody): void {
    if (body.validUntil >= today && records.isFormer(subject.id)) returned.add(subject.reference);

    const overlapping = records.of(subject.id).filter((record) => overlaps(record.body, body));
    const earlier = overlapping.filter(isListed);
    const stored = overlapping.filter((record) => !earlier.includes(record));
    const sums = earlier.length === 0 ? undefined : addedUp(earlier, body);
    const same =
      mode === "correct" && sums === undefined ? stored.find((record) => isSameRecord(record.body, body)) : undefined;
    if (same !== undefined) {
      named.records.add(same.id);
      stayingTimes.add(same.confirmedAt);
      records.confirm(same);
      report.unchanged += 1;
      return;
    }
    if (mode === "add" && stored.length > 0)
      throw new FatalError(
        "VALIDITY_OVERLAPS",
        "This person has a record for the same time already. Repeat with --correct to replace it, or change the dates.",
        { docsPath: "operate/import.md" },
      );
    // The old records end in the same tree in which the new one begins, so every root has exactly one version.
    for (const record of stored) {
      records.end(record, Math.min(record.body.validUntil, body.validFrom - 1));
      stayingTimes.add(record.confirmedAt);
      report.corrected += 1;
    }
    if (sums === undefined) {
      records.add(subject.id, body);
      report.added += 1;
      return;
    }
    replaceBySums(subject, earlier, sums);
  }

  /** Where people edit their own details, they could otherwise become someone else, one detail at a time. */
  function requireOwnIdentity(subject: StoredSubject): void {
    const own = knownGroups.find((group) => group.some(({ id }) => id === subject.id)) ?? [subject];
    const other = findSameIdentity(subjects, subject, (candidate) => !own.some(({ id }) => id === candidate.id));
    if (other === undefined) return;

    throw new FatalError(
      "SUBJECT_SIMILAR",
      `"${subject.reference}" would get the ID details of "${other.reference}". Correct the file. ` +
        "If they're one person, repeat with --new and this reference.",
    );
  }

  /** A current sum's parts aren't stored, so it can only be updated from all of them. */
  function requireAllParts({ subjectId, body }: StoredRecord): void {
    const { sumOf = [], validUntil } = body;
    const line = Math.max(...[subjectId, ...sumOf].map((id) => lines.get(id) ?? 0));
    const absent = sumOf.filter((id) => isPresent[id] === 0).map((id) => subjects.byId(id).reference);
    // In a file of everyone, a job without a row has ended.
    const missing = absent.filter((reference) => mapping.lists !== "everyone" || skipped.has(reference));
    if (line === 0 || missing.length === 0 || validUntil < getToday() || !isMapped(mapping, dataset.definition, body))
      return;

    const message = `This person's jobs were added up, so the file also needs a row for ${listFirst(missing)}. If that job ended, give it a last day.`;
    problems.push({ line, rule: "VALUE_MISSING", message });
  }

  /** Whether this file has a row for a record. */
  function isListed({ id }: Pick<StoredRecord, "id">): boolean {
    return id > named.lastRecord || named.records.has(id);
  }

  /** Adds up what this file lists under one person's references. Returns their names if there was anything to add. */
  function addUpReferences(group: readonly StoredSubject[]): readonly string[] {
    // The sum stays under one reference from month to month, and so keeps its answer budget.
    const holder =
      group.find(({ id }) => holders.has(id)) ??
      group.find(({ keys }) => keys !== undefined) ??
      (group[0] as StoredSubject);
    const same = group.filter((subject) => isSamePerson(subject, holder));
    const all = same.flatMap(({ id }) => records.of(id));
    // A record from an earlier import may already be a sum, so it's never added.
    const listed = all.filter(isListed);
    const overlapping = listed.filter((one) => listed.some((other) => other !== one && overlaps(other.body, one.body)));
    const held = all.filter((record) => record.subjectId === holder.id && !isListed(record));

    let hasAdded = false;
    for (const parts of Map.groupBy(overlapping, ({ body }) => body.topic).values()) {
      const sums = sumOverlaps(
        dataset.definition,
        parts.map(({ body }) => body),
      );
      if (sums === undefined || sums.some((sum) => held.some((record) => overlaps(record.body, sum)))) continue;

      const listOwners = (sum: RecordBody): number[] =>
        parts.filter((part) => overlaps(part.body, sum)).map(({ subjectId }) => subjectId);
      replaceBySums(
        holder,
        parts,
        sums.map((sum) => ({ ...sum, sumOf: listOwners(sum) })),
      );
      hasAdded = true;
    }
    return hasAdded ? [same.map(({ reference }) => reference).join(" + ")] : [];
  }

  function replaceBySums(subject: StoredSubject, earlier: readonly StoredRecord[], sums: readonly RecordBody[]): void {
    for (const record of earlier) records.end(record, record.body.validFrom - 1);
    for (const sum of sums) records.add(subject.id, sum);
    // An earlier row may have counted as unchanged, or as added.
    const replaced = earlier.filter(({ id }) => id <= named.lastRecord).length;
    report.unchanged -= replaced;
    report.corrected += replaced;
    report.added += sums.length - (earlier.length - replaced);
    if (sums.length > 1) staggered.add(subject.reference);
  }

  /** The records that replace a row and the earlier ones that it overlaps. */
  function addedUp(earlier: readonly StoredRecord[], body: RecordBody): readonly RecordBody[] {
    const bodies = earlier.map((record) => record.body);
    const sums = addUp === true ? sumOverlaps(dataset.definition, [...bodies, body]) : undefined;
    if (sums !== undefined) return sums;
    if (bodies.some((one) => isSameRecord(one, body)))
      throw new FatalError("VALIDITY_OVERLAPS", "An earlier row says the same about the same person. Leave one out.", {
        docsPath: "operate/import.md",
      });
    throw new FatalError(
      "VALIDITY_OVERLAPS",
      "An earlier row is about the same person, attribute and time. Leave one out, or repeat with --add-up if " +
        "both count, as for two contracts. If they're for different years, add --pay-year COLUMN or --where instead. " +
        "Scorecards can't be added, and a sum has to be in range.",
      { docsPath: "operate/import.md" },
    );
  }
}

/** The number of people without a row, if looking at each would take longer than the file did. */
export function countManyAbsent(absent: number, rows: number): number | undefined {
  return absent > Math.max(rows, MAX_NAMED_ABSENT) ? absent : undefined;
}

/** Whether a mapping imports a record's attribute or scorecard. */
export function isMapped({ records }: ImportMapping, definition: DatasetDefinition, body: RecordBody): boolean {
  const data = toRecordData(definition, body);
  if (data.kind === "attribute")
    return records.some((one) => "attribute" in one && one.attribute === data.attribute.name);
  return records.some((one) => "scorecard" in one && one.scorecard === data.scorecard.name);
}

function countFlags(flags: Uint8Array): number {
  return flags.reduce((sum, flag) => sum + flag, 0);
}

function hasAny(items: Iterable<unknown>): boolean {
  for (const _ of items) return true;
  return false;
}
