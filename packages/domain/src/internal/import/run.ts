import { setImmediate } from "node:timers/promises";
import { inTransaction } from "@quorate/chain/sqlite";
import { FatalError, isQuorateError, systemClock, unixSeconds } from "@quorate/core";
import { attributeOf, type DatasetDefinition, type IdentityField, SIGN_SHIFT, VALUE_LIMIT } from "@quorate/proofs";
import { LEFT_OUT_REASONS, type LeftOut } from "@quorate/tables";
import { type Dataset, readDatasets } from "../context.ts";
import { listSeveralRecords } from "../several-records.ts";
import { computeLeaf, type RecordBody, type Records, type StoredRecord, toRecordData } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { isSamePerson, type StoredSubject, type Subjects } from "../storage/subjects.ts";
import { getToday } from "./cells.ts";
import { createColumnDoubts, toProblem } from "./column-doubts.ts";
import { createColumnCheck, listMappedColumns } from "./columns.ts";
import { collectGarbage } from "./garbage.ts";
import { describeLookalike, findLookalike, findSameIdentity } from "./known-people.ts";
import type { MaintenanceWindow } from "./maintenance-window.ts";
import { createRowMapper, type MappedRow, type RowProblem } from "./mapper.ts";
import type { ImportMapping } from "./mapping.ts";
import { assertSameMeasures } from "./measures.ts";
import { settleMissingPeople } from "./missing-people.ts";
import { createNotes, listFirst } from "./notes.ts";
import { type ImportSource, readRows, type TableWatcher } from "./rows.ts";
import { createSelection } from "./selection.ts";
import { withFormatHints } from "./table.ts";
import { createTimestampCheck } from "./timestamp-check.ts";

/** What an import did. */
export type ImportReport = {
  readonly rows: number;
  /** Newly added subjects. */
  readonly subjects: number;
  readonly added: number;
  /** Records that were ended by a new one. */
  readonly corrected: number;
  /** Records that already existed unchanged. */
  readonly unchanged: number;
  /** People whose records ended, because the source lists everyone but has no value for them. Omitted if there are none. */
  readonly ended?: number;
  /** Such people whose records stay, because the mapping has no `lists`. Omitted if there are none. */
  readonly missing?: number;
  /** People whose identity document was replaced, with the changed parts. Omitted if there are none. */
  readonly newPapers?: readonly { readonly reference: string; readonly parts: readonly IdentityField[] }[];
  /**
   * People who were enrolled or had a code, but whose identity document is now a different person's. Each needs a new
   * code. Omitted if there are none.
   */
  readonly toEnrol?: readonly string[];
  /**
   * People confirmed as new although they resemble a known person, by identity or by a reference such as `E1` and
   * `E-1`. Omitted if there are none.
   */
  readonly similar?: readonly { readonly reference: string; readonly known: string }[];
  /** Skipped lines, such as titles and totals, with the reason. */
  readonly leftOut?: readonly LeftOut[];
  /** Warnings without values, such as a total that doesn't match the rows. Omitted if there are none. */
  readonly notes?: readonly string[];
};

/** A rejected import, with the offending rows. Nothing was changed. */
export class ImportError extends FatalError {
  /** The first problems, in source order. */
  readonly problems: readonly RowProblem[];

  constructor(problems: readonly RowProblem[], total: number, advice?: string) {
    const shown = problems.slice(0, 10).map(({ line, rule, message }) => `  line ${line}: ${rule}: ${message}`);
    const rest = total - shown.length;
    const lines = [...shown, ...(rest > 0 ? [`  and ${rest} more`] : []), ...(advice === undefined ? [] : [advice])];
    super(
      "IMPORT_REFUSED",
      `Nothing was imported because of ${total === 1 ? "1 problem" : `${total} problems`}:\n${lines.join("\n")}`,
      { docsPath: "operate/import.md", details: { problems: total } },
    );
    this.problems = problems;
  }
}

/**
 * What happens when a record overlaps a stored one, or an identity document has changed. `add` rejects the import.
 * `correct` ends the earlier record and accepts the new document.
 */
export type ImportMode = "add" | "correct";

/** Receives the number of rows read, and then the number stored. */
export type ImportProgress = (step: "read" | "taken", rows: number) => void;

/** Options for an import. */
export type ImportSettings = {
  /** `add` by default. */
  readonly mode?: ImportMode | undefined;
  /** Runs a dry run, which reports the outcome but changes nothing. */
  readonly isTrial?: boolean | undefined;
  /** Sums a person's overlapping rows for the same attribute, also across their references, as for two jobs. */
  readonly addUp?: boolean | undefined;
  /** References confirmed as the same people, although most of their identity document has changed. */
  readonly newPapers?: readonly string[] | undefined;
  /** References confirmed as new people, although they resemble known ones. `true` confirms all. */
  readonly isNew?: boolean | readonly string[] | undefined;
  /** References to skip, so that a problem with one person doesn't block the rest. */
  readonly leaveOut?: readonly string[] | undefined;
  /** The number of missing people whose records may end, even if that's unusually many. */
  readonly allowEnding?: number | undefined;
  readonly onProgress?: ImportProgress | undefined;
};

/** The input of {@link runImport}. */
type Import = ImportSettings & {
  readonly state: State;
  readonly dataset: Dataset;
  readonly subjects: Subjects;
  readonly records: Records;
  readonly source: ImportSource;
  readonly mapping: ImportMapping;
  /** The maintenance window of the running agent, if there is one. */
  readonly maintenance?: MaintenanceWindow | undefined;
};

/** Normalizes references to their stored form. */
const normalizeReferences = (typed: readonly string[] = []): ReadonlySet<string> =>
  new Set(typed.map((reference) => reference.trim().normalize("NFC")));

type Staged = MappedRow & {
  /** Leaves of new records, if the subject is enrolled. */
  readonly leaves: readonly (bigint | undefined)[];
  /** The key and identity for which they were computed. */
  readonly subjectId: bigint | undefined;
  readonly nk: bigint | undefined;
};

/** Further problems are only counted. */
const MAX_PROBLEMS = 1_000;
/** Rows encrypted together. Small chunks are garbage collected quickly. */
const STAGE_ROWS = 50;
/** Chunks written to disk together. */
const STAGE_CHUNKS = 40;
const CHUNKS_PER_GC = 1_000;
/** A large page cache, because people are looked up by random tags. */
const CACHE_KIB = 24_576;
/** This many records are stored and published in a few seconds, which an open question can wait for. */
const SMALL_IMPORT_RECORDS = 2_000;
/** Replaces real leaves in a dry run, which is rolled back before anyone reads them. */
const PLACEHOLDER_LEAF = 1n;

/**
 * Imports records atomically. Rows are validated one by one into an encrypted staging table, and committed in one
 * transaction if all are valid. Aborting imports nothing.
 *
 * @throws ImportError `IMPORT_REFUSED`; FatalError `IMPORT_ENDS_MANY`, `MAPPING_INVALID`, `SOURCE_UNREADABLE`.
 */
export async function runImport(input: Import, signal: AbortSignal): Promise<ImportReport> {
  const { state, dataset, subjects, mapping, maintenance } = input;
  const source = withFormatHints(input.source, mapping);
  const { db, vault } = state;
  const insert = db.prepare("INSERT INTO staged (line, body) VALUES (?, ?)");
  const today = getToday();
  const mapRow = createRowMapper(mapping, dataset.definition, today);
  const doubts = createColumnDoubts(mapping, dataset.definition, today);
  const named = listMappedColumns(mapping);
  const columns = createColumnCheck(named, source.format);
  const selection = createSelection(mapping, source.format);
  const timestamps = createTimestampCheck(mapping);
  const problems: RowProblem[] = [];
  let total = 0;
  let rows = 0;
  let chunks = 0;
  let size = 0;
  const people = subjects.counts();
  const { cache_size: cacheSize } = db.prepare("PRAGMA cache_size").get() as { cache_size: number };
  const unwanted = normalizeReferences(input.leaveOut);
  const leftOut: LeftOut[] = [];
  const noted = createNotes(mapping, dataset.definition);
  const watcher: TableWatcher = {
    onColumns: (names, titles) => {
      columns.see({ columns: names });
      assertSameMeasures(mapping, dataset.definition, titles);
    },
    onAsides: (remarks, totals) => {
      assertSameMeasures(mapping, dataset.definition, remarks);
      doubts.seeTitles(remarks);
      noted.seeAsides(remarks, totals);
    },
    onLeftOut: (lines) => void leftOut.push(...lines),
  };
  db.exec(`DELETE FROM staged; PRAGMA cache_size = -${CACHE_KIB}`);
  try {
    let chunk: Staged[] = [];
    const sealed: (readonly [number, Uint8Array])[] = [];
    const store = (): void =>
      inTransaction(db, () => {
        for (const [line, body] of sealed.splice(0)) insert.run(line, body);
      });
    const flush = async (): Promise<void> => {
      if (chunk.length === 0) return;
      rows += chunk.length;
      chunks += 1;
      sealed.push([chunks, vault.seal(`staged/${chunks}`, chunk)]);
      if (sealed.length >= STAGE_CHUNKS) store();
      chunk = [];
      if (chunks % CHUNKS_PER_GC === 0) collectGarbage();
      input.onProgress?.("read", rows);
      // Yield to the running agent.
      await setImmediate();
      signal.throwIfAborted();
    };
    for await (const row of readRows(source, watcher)) {
      columns.see(row);
      const counts = selection.counts(row);
      const isUnwanted =
        unwanted.size > 0 && unwanted.has((row.values.get(mapping.subject.column) ?? "").trim().normalize("NFC"));
      if (!counts || isUnwanted) {
        leftOut.push({ line: row.line, why: counts ? LEFT_OUT_REASONS.skipped : LEFT_OUT_REASONS.filtered });
        noted.see(row);
        continue;
      }
      timestamps.see(row);
      const mapped = mapRow(row);
      if ("problems" in mapped) {
        total += mapped.problems.length;
        problems.push(...mapped.problems.slice(0, MAX_PROBLEMS - problems.length));
        continue;
      }
      noted.see(row, mapped);
      doubts.see(row, mapped);
      const subject = people.enrolled > 0 ? subjects.byReference(mapped.reference) : undefined;
      const { subjectId, nk } = subject?.keys ?? {};
      chunk.push({ ...mapped, leaves: computeLeaves(input, subject, mapped.records), subjectId, nk });
      size += Math.max(1, mapped.records.length);
      if (chunk.length >= STAGE_ROWS) await flush();
    }
    await flush();
    store();
    columns.end();
    const unconfirmed = selection.end();
    const { blocking, warnings } = doubts.end();
    const ofColumns = [timestamps.problem(), ...blocking.map(toProblem)].filter((problem) => problem !== undefined);
    total += ofColumns.length;
    problems.unshift(...ofColumns);
    if (total > 0) throw new ImportError(problems, total);
    const finish = (): ImportReport =>
      input.isTrial === true ? dryRun(input, rows) : inTransaction(db, () => commitStaged(input, rows));
    const compared = mapping.lists === "everyone" ? people.subjects : 0;
    const isLong = Math.max(size, compared) > SMALL_IMPORT_RECORDS;
    const report = isLong && maintenance !== undefined ? await maintenance.during(finish, signal) : finish();
    leftOut.sort((a, b) => a.line - b.line);
    const notes = [...warnings, ...noted.end(), ...(report.notes ?? []), ...unconfirmed];
    return { ...report, ...(leftOut.length === 0 ? {} : { leftOut }), ...(notes.length === 0 ? {} : { notes }) };
  } finally {
    db.exec(`DELETE FROM staged; PRAGMA cache_size = ${cacheSize}`);
  }
}

/** A leaf costs several times as much as the rest of a row, so it's skipped for stored records. */
function computeLeaves(
  { dataset, records, isTrial }: Import,
  subject: StoredSubject | undefined,
  bodies: readonly RecordBody[],
): Staged["leaves"] {
  if (subject?.keys === undefined) return [];
  if (isTrial === true) return bodies.map(() => PLACEHOLDER_LEAF);
  const stored = records.of(subject.id, dataset.id);
  return bodies.map((body) =>
    stored.some((record) => overlaps(record, body) && isSame(record.body, body))
      ? undefined
      : computeLeaf(dataset.definition, body, subject.keys),
  );
}

function dryRun(input: Import, rows: number): ImportReport {
  let report: ImportReport | undefined;
  const undo = new Error("undone");
  try {
    inTransaction(input.state.db, () => {
      report = commitStaged(input, rows);
      throw undo;
    });
  } catch (error) {
    if (error !== undo) throw error;
  }
  return report as ImportReport;
}

/** Moves staged rows into the records. If a row violates a rule, it throws and changes nothing. */
function commitStaged(input: Import, rows: number): ImportReport {
  const { dataset, subjects, records, mapping, mode = "add", onProgress, addUp, newPapers, isNew = false } = input;
  const { db, vault } = input.state;
  const skipped = normalizeReferences(input.leaveOut);
  const select = db.prepare("SELECT body FROM staged WHERE line = ?");
  const problems: RowProblem[] = [];
  const toEnrol: string[] = [];
  const similar: { reference: string; known: string }[] = [];
  const changed: { reference: string; parts: readonly IdentityField[] }[] = [];
  const newDocuments = normalizeReferences(newPapers);
  const newOnes = typeof isNew === "boolean" ? undefined : normalizeReferences(isNew);
  const report = { rows, subjects: 0, added: 0, corrected: 0, unchanged: 0 };
  /**
   * Stored records that this source already listed, which a second row must not correct. New records have higher IDs.
   */
  const named = { records: new Set<number>(), ...readLastIds(db) };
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
    .flatMap(({ id }) => records.of(id, dataset.id))
    .filter(({ body, leaf }) => leaf !== 0n && body.sumOf !== undefined);
  const holders = new Set(knownSums.map(({ subjectId }) => subjectId));
  /** The lines of the subjects in those groups, or 0 without a row. */
  const lines = new Map(knownGroups.flat().map(({ id }) => [id, 0]));
  /** Sums are rebuilt row by row, which removes their copies. */
  const copies: StoredRecord[] = [];
  let lastEnd = 0;
  let taken = 0;
  for (let chunk = 1; taken < rows; chunk += 1) {
    const { body } = select.get(chunk) as { body: Uint8Array };
    for (const staged of vault.open<readonly Staged[]>(`staged/${chunk}`, body)) {
      taken += 1;
      try {
        takeRow(staged);
      } catch (error) {
        if (!isQuorateError(error)) throw error;
        problems.push({ line: staged.line, rule: error.code, message: error.message });
      }
    }
    if (chunk % CHUNKS_PER_GC === 0) collectGarbage();
    onProgress?.("taken", taken);
  }
  // Last, because another row may list a leaver's other contract.
  for (const leaver of leavers) endRecords(leaver);
  for (const sum of knownSums) requireAllParts(sum);
  if (problems.length > 0) throw new ImportError(problems.slice(0, MAX_PROBLEMS), problems.length);

  const absent = named.lastPerson - countFlags(isPresent);
  const { note, ...missing } = settleMissingPeople(input, {
    isListed,
    skipped,
    withBlankRow,
    lastEnd,
    staying: countFlags(isStaying),
    manyAbsent: absent > Math.max(rows, SMALL_IMPORT_RECORDS) ? absent : undefined,
  });

  // References that were added up once stay so. A further one needs a new decision.
  const summed = new Set(knownSums.flatMap(({ subjectId, body }) => [subjectId, ...(body.sumOf ?? [])]));
  const groups = addUp === true || summed.size > 0 ? subjects.listSharedIdentities() : [];
  const merged = groups
    .filter((group) => addUp === true || group.every(({ id }) => summed.has(id)))
    .flatMap(addUpReferences);
  for (const copy of copies) restoreIfUnchanged(copy);
  const several = listSeveralRecords({ subjects, records }, [dataset], unixSeconds(systemClock));
  const added =
    "These people have rows with different dates, which are added up where they overlap: " +
    `${listFirst([...staggered])}. If a row replaces another, as after a raise, give the older one a last day.`;
  const notes = [...(note === undefined ? [] : [note]), ...(staggered.size === 0 ? [] : [added])];
  if (returned.size > 0)
    notes.push(`These people had left, and get answers again: ${listFirst([...returned])}. Is this file up to date?`);
  if (merged.length > 0)
    notes.push(`These references have the same ID details, so their rows were added up: ${listFirst(merged)}.`);
  if (several.length > 0)
    notes.push(
      "These people get no answers, because they have current records under several references: " +
        `${listFirst(several.map((group) => group.join(" + ")))}. ` +
        "Import their rows together with --add-up, or give the outdated ones a last day.",
    );

  return {
    ...report,
    ...missing,
    ...(notes.length === 0 ? {} : { notes }),
    ...(changed.length === 0 ? {} : { newPapers: changed }),
    ...(toEnrol.length === 0 ? {} : { toEnrol }),
    ...(similar.length === 0 ? {} : { similar }),
  };

  /** Ends a leaver's records from earlier imports, which the new ones may not overlap. */
  function endRecords({ line, id, leftAt }: (typeof leavers)[number]): void {
    for (const record of records.of(id, dataset.id)) {
      if (isListed(record) || record.leaf === 0n || record.body.validUntil <= leftAt) continue;
      if (!isMapped(mapping, dataset.definition, record.body)) continue;

      if (mode === "add") {
        const message = "This person has a record that outlasts their last day. Repeat with --correct to end it.";
        problems.push({ line, rule: "VALIDITY_OVERLAPS", message });
        return;
      }
      records.end(dataset, subjects.byId(id), record, leftAt);
      report.corrected += 1;
    }
  }

  function takeRow({ line, leftAt, reference, papers, records: bodies, leaves, subjectId, nk }: Staged): void {
    const before = mode === "correct" && papers !== undefined ? subjects.byReference(reference) : undefined;
    const isCorrection = before !== undefined && before.id <= named.lastPerson && isPresent[before.id] === 0;
    const { subject, hasNewIdentity, isCutOff, changes, ...found } = subjects.upsert(reference, papers, {
      correct: isCorrection && (newDocuments.has(reference) || "samePerson"),
    });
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
    if (hasNewIdentity) records.rekey(readDatasets(db), subject);
    if (isCutOff) toEnrol.push(reference);
    if (addUp === true || holders.has(subject.id))
      copies.push(...records.copies(subject.id, dataset.id).filter(({ leaf }) => leaf !== 0n));
    const isSameKey = subject.keys?.nk === nk && subject.keys?.subjectId === subjectId;
    bodies.forEach((body, n) => {
      takeRecord(subject, body, isSameKey ? leaves[n] : undefined);
    });
    if (leftAt !== undefined && !found.isNew) leavers.push({ line, id: subject.id, leftAt });
  }

  function takeRecord(subject: StoredSubject, body: RecordBody, leaf: bigint | undefined): void {
    const all = records.of(subject.id, dataset.id);
    const hadEnded = all.length > 0 && all.every((record) => record.leaf === 0n);
    if (hadEnded && body.validUntil >= today) returned.add(subject.reference);

    const overlapping = all.filter((record) => overlaps(record, body));
    const earlier = overlapping.filter(isListed);
    const stored = overlapping.filter((record) => !earlier.includes(record));
    const sums = earlier.length === 0 ? undefined : addedUp(earlier, body);
    const same =
      mode === "correct" && sums === undefined ? stored.find((record) => isSame(record.body, body)) : undefined;
    if (same !== undefined) {
      named.records.add(same.id);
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
      records.end(dataset, subject, record, Math.min(record.body.validUntil, body.validFrom - 1));
      report.corrected += 1;
    }
    if (sums === undefined) {
      records.add(dataset, subject, body, leaf);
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

  /** Keeps a consent valid if its sum is the same as before. */
  function restoreIfUnchanged(copy: StoredRecord): void {
    const record = records
      .of(copy.subjectId, dataset.id)
      .find((each) => overlaps(each, copy.body) && isSame(each.body, copy.body));
    if (record !== undefined) records.restoreCopy(copy, record);
  }

  /** Whether this source has a row for a record. */
  function isListed({ id }: Pick<StoredRecord, "id">): boolean {
    return id > named.lastRecord || named.records.has(id);
  }

  /** Adds up what this source lists under one person's references. Returns their names if there was anything to add. */
  function addUpReferences(group: readonly StoredSubject[]): readonly string[] {
    // The sum stays under one reference from month to month, and so keeps its answer budget.
    const holder =
      group.find(({ id }) => holders.has(id)) ??
      group.find(({ keys }) => keys !== undefined) ??
      (group[0] as StoredSubject);
    const same = group.filter((subject) => isSamePerson(subject, holder));
    const all = same.flatMap(({ id }) => records.of(id, dataset.id)).filter(({ leaf }) => leaf !== 0n);
    // A record from an earlier import may already be a sum, so it's never added.
    const listed = all.filter(isListed);
    const overlapping = listed.filter((one) => listed.some((other) => other !== one && overlaps(other, one.body)));
    const held = all.filter((record) => record.subjectId === holder.id && !isListed(record));

    let hasAdded = false;
    for (const parts of Map.groupBy(overlapping, ({ body }) => body.topic).values()) {
      const sums = sumOverlaps(
        dataset.definition,
        parts.map(({ body }) => body),
      );
      if (sums === undefined || sums.some((sum) => held.some((record) => overlaps(record, sum)))) continue;

      const listOwners = (sum: RecordBody): number[] =>
        parts.filter((part) => overlaps(part, sum)).map(({ subjectId }) => subjectId);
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
    for (const record of earlier) records.end(dataset, subject, record, record.body.validFrom - 1);
    for (const sum of sums) records.add(dataset, subject, sum);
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
    if (bodies.some((one) => isSame(one, body)))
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

/** Whether a mapping imports a record's attribute or scorecard. */
function isMapped({ records }: ImportMapping, definition: DatasetDefinition, body: RecordBody): boolean {
  const data = toRecordData(definition, body);
  if (data.kind === "attribute")
    return records.some((one) => "attribute" in one && one.attribute === data.attribute.name);
  return records.some((one) => "scorecard" in one && one.scorecard === data.scorecard.name);
}

function countFlags(flags: Uint8Array): number {
  return flags.reduce((sum, flag) => sum + flag, 0);
}

function readLastIds(db: State["db"]): { readonly lastPerson: number; readonly lastRecord: number } {
  const last = (table: string): number =>
    db.prepare(`SELECT coalesce(max(id), 0) AS id FROM ${table}`).get()?.id as number;
  return { lastPerson: last("subject"), lastRecord: last("record") };
}

/**
 * Sums an attribute's values for each interval with the same set of rows. Returns undefined if they can't be summed.
 */
function sumOverlaps(
  { attributes }: DatasetDefinition,
  bodies: readonly RecordBody[],
): readonly RecordBody[] | undefined {
  const attribute = attributes.find((candidate) => attributeOf(candidate) === bodies[0]?.topic);
  if (attribute === undefined) return undefined;
  const zero = attribute.signed ? SIGN_SHIFT : 0n;
  const cuts = [...new Set(bodies.flatMap(({ validFrom, validUntil }) => [validFrom, validUntil + 1]))].sort(
    (a, b) => a - b,
  );
  const sums: RecordBody[] = [];
  for (const [n, next] of cuts.slice(1).entries()) {
    const validFrom = cuts[n] as number;
    const counting = bodies.filter((body) => body.validFrom <= validFrom && validFrom <= body.validUntil);
    if (counting.length === 0) continue;

    const value = counting.reduce((sum, { values }) => sum + (values[0] as bigint) - zero, zero);
    if (value < 0n || value >= VALUE_LIMIT) return undefined;
    sums.push({ ...(counting[0] as RecordBody), validFrom, validUntil: next - 1, values: [value] });
  }
  return sums;
}

function overlaps({ body, leaf }: StoredRecord, other: RecordBody): boolean {
  const isGone = leaf === 0n;
  return (
    !isGone && body.topic === other.topic && body.validFrom <= other.validUntil && other.validFrom <= body.validUntil
  );
}

function isSame(a: RecordBody, b: RecordBody): boolean {
  return (
    a.validFrom === b.validFrom &&
    a.validUntil === b.validUntil &&
    a.budget === b.budget &&
    a.values.length === b.values.length &&
    a.values.every((value, n) => value === b.values[n])
  );
}
