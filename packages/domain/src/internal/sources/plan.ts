// Works out an import: the file replaces its source's jobs, and a doubtful row holds back only its person.
import type { ImportPlan } from "../import/journal.ts";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import { type Reading, readFile } from "../import/read.ts";
import { createNumberTest, type Import, type ImportReport } from "../import/report.ts";
import { listSources, saveSource } from "../storage/sources.ts";
import type { Job } from "./career.ts";
import { joinContracts } from "./contracts.ts";
import { describeFile } from "./file.ts";
import { noteConflicts, type Run } from "./findings.ts";
import { requireFewEnding, requireFewInvalid, requireOwnFile } from "./guards.ts";
import { endJob, getLastPastSecond, hasValueFrom, isAboutPast, type SourceFile } from "./jobs.ts";
import { isDefault, toReference } from "./names.ts";
import { openPeople, type Person, replaceJob } from "./people.ts";
import { takeRows } from "./take-rows.ts";
import { createTally, toReport } from "./tally.ts";

/** An import that was worked out, and has changed nothing yet. */
export type PlannedImport = Omit<ImportPlan, "dataset"> & {
  readonly files: readonly SourceFile[];
  readonly reading: Reading;
  readonly report: Omit<ImportReport, "rows">;
  /** Whether the source is left with a value for today or later. */
  readonly hasCurrent: boolean;
};

type RowsByNumber = Map<string, (MappedRow | InvalidRow)[]>;

/**
 * Works out the import of a file.
 *
 * @throws ImportError `IMPORT_REFUSED`; FatalError `IMPORT_INVALID`, `IMPORT_ENDS_MANY`, `MAPPING_INVALID`,
 *   `SOURCE_UNREADABLE`.
 */
export async function planImport(input: Import): Promise<PlannedImport> {
  const { state, dataset, now, pacer } = input;
  const sources = listSources(state, dataset.id);
  const described = describeFile(input, sources);

  const byNumber: RowsByNumber = new Map();
  const collect = (row: MappedRow | InvalidRow): boolean => {
    // Nobody knows whose job a row without a number would end.
    if (row.reference === undefined) return false;
    byNumber.getOrInsert(row.reference, []).push(row);
    return true;
  };
  const reading = await readFile(input, { take: collect, takeInvalid: collect }, described[0]?.asOf);
  const rows = [...byNumber.values()].flat();
  requireFewInvalid(rows);

  const files = described.map((file) =>
    isAboutPast(file, rows) ? { ...file, listsEveryone: false, isPast: true } : file,
  );
  const hasOtherKind = sources.some(({ name }) => isDefault(name) !== (input.sourceName === undefined));
  const run = startRun(input, files, byNumber, hasOtherKind);
  const members = await loadMembers(run);
  for (const [number, listed] of byNumber) {
    takeRows(run, number, listed);
    if (pacer.isDue()) await pacer.pause();
  }
  const kept = await endMissingJobs(run, members);
  requireOwnFile(input, run.evidence, byNumber.size, run.noted.ended.size);
  requireFewEnding(input, [...run.noted.ended, ...run.emptied], run.jobs.staying + new Set(kept.map(toReference)).size);
  if (isDefault(run.source)) await joinContracts(run);
  await noteConflicts(run);

  const counts = { importedAt: now, heldBack: run.heldBack.length };
  return {
    files,
    reading,
    report: toReport(run),
    hasCurrent: run.jobs.withValue > 0 || kept.some((job) => hasValueFrom(job, now)),
    changes: run.people.listChanges(),
    onCommit() {
      for (const { source: name, asOf, attributes } of files) {
        const jobs = run.jobs.current + kept.filter(({ source }) => source === name).length;
        saveSource(state, dataset.id, { name, asOf, attributes, jobs, ...counts });
      }
    },
  };
}

function startRun(input: Import, files: readonly SourceFile[], byNumber: RowsByNumber, hasOtherKind: boolean): Run {
  const { state, dataset, now, sourceName, isNew = false } = input;
  const isNamed = createNumberTest(typeof isNew === "boolean" ? [] : isNew, sourceName);

  return {
    input,
    files,
    source: (files[0] as SourceFile).source,
    now,
    people: openPeople(state, dataset),
    addUp: input.addUp === true,
    takeOver: input.takeOver === true,
    isListed: (number) => byNumber.has(number),
    // Nothing says whose file the default source gets, so only a number that's named goes to someone else, or adds a job.
    isNew: (number) => isNamed(number) || (isNew === true && sourceName !== undefined),
    mayResemble: (number) => isNamed(number) || isNew === true,
    hasNewPapers: createNumberTest(input.newPapers, sourceName),
    hasOtherKind,
    ...createTally(),
    evidence: { twins: new Map(), known: 0, mismatched: 0, factors: [] },
    jobs: { current: 0, staying: 0, withValue: 0 },
    emptied: [],
    taken: new Map(),
  };
}

/** Loads the source's people, without the doubts that this file decides again. */
async function loadMembers(run: Run): Promise<ReadonlySet<Person>> {
  const { people, now, input } = run;
  const members = new Set<Person>();

  for (const file of run.files) {
    const isCovered = createCoverage(run, file);
    for (const person of people.listMembers(file.source, getLastPastSecond(now))) {
      const doubts = person.doubts.filter((doubt) => doubt.source !== file.source || !isCovered(doubt.number));
      if (doubts.length < person.doubts.length) person.doubts = doubts;
      members.add(person);
      if (input.pacer.isDue()) await input.pacer.pause();
    }
  }
  return members;
}

/** Whether the file says anything about a number, if only by leaving it out. */
function createCoverage({ input, isListed }: Run, file: SourceFile): (number: string) => boolean {
  const isSkipped = createNumberTest(input.leaveOut, input.sourceName);
  return (number) => isListed(number) || (file.listsEveryone && !isSkipped(number));
}

/** Returns the current jobs that stay although they weren't stored from this file. */
async function endMissingJobs(run: Run, members: ReadonlySet<Person>): Promise<readonly Job[]> {
  const { input, now, isListed, noted } = run;
  const held = new Set(run.heldBack.map(({ reference }) => reference));
  const kept: Job[] = [];

  for (const file of run.files) {
    const isCovered = createCoverage(run, file);
    for (const person of members) {
      for (const job of person.jobs.filter((each) => each.source === file.source && each.endsAt >= now)) {
        if (isListed(job.number) || !isCovered(job.number)) {
          if (!isListed(job.number) || held.has(toReference(job))) kept.push(job);
        } else {
          replaceJob(person, job, endJob(file.definition, job, file.asOf, now));
          noted.ended.add(toReference(job));
        }
      }
      if (input.pacer.isDue()) await input.pacer.pause();
    }
  }
  return kept;
}
