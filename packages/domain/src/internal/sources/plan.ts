// An import with a source: the file replaces that source's jobs, and a doubtful row holds back only its person.
import { isDeepStrictEqual } from "node:util";
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import { isUsualShare, requireUsualCount } from "../import/missing-people.ts";
import type { PlannedImport } from "../import/planned.ts";
import { MAX_PROBLEMS, readFile } from "../import/read.ts";
import { createNumberTest, type Import, ImportError } from "../import/report.ts";
import { countUnsourced } from "../storage/freshness.ts";
import { listSources, saveSource } from "../storage/sources.ts";
import { differingParts } from "../storage/subjects.ts";
import { type Job, toReference } from "./career.ts";
import { describeFile, invalid, sharesAttribute } from "./file.ts";
import { toWithheld } from "./holds.ts";
import { endJob, getLastPastSecond, isLasting, listJob, type SourceFile } from "./jobs.ts";
import { doubtRows, findFormerSubject, type Match, type Matching, type Mismatch, matchRows } from "./match.ts";
import { openPeople, type Person, replaceJob } from "./people.ts";
import { countValues, createTally, noteHolds, noteLowerValue, noteNewPapers, type Tally, toReport } from "./tally.ts";

type SourceRow = MappedRow | InvalidRow;

/** One import's state. */
type Run = Matching &
  Tally & {
    readonly input: Import;
    readonly file: SourceFile;
    readonly hasUnsourced: boolean;
    /** By source, how many of this file's new people have a job there under the same number. */
    readonly twins: Map<string, number>;
    /** The current jobs in this file, how many of them were known, and how many have a value for today or later. */
    readonly jobs: { current: number; staying: number; withValue: number };
  };

/**
 * Works out the import of a source's file.
 *
 * @throws ImportError `IMPORT_REFUSED`; FatalError `IMPORT_INVALID`, `IMPORT_ENDS_MANY`, `MAPPING_INVALID`,
 *   `SOURCE_UNREADABLE`.
 */
export async function planSourceImport(input: Import): Promise<PlannedImport> {
  const { state, dataset, now, pacer } = input;
  const previous = listSources(state, dataset.id).find(({ name }) => name === input.sourceName);
  const file = describeFile(input, previous);

  const byNumber = new Map<string, SourceRow[]>();
  const collect = (row: SourceRow): boolean => {
    // Nobody knows whose job a row without a number would end.
    if (row.reference === undefined) return false;
    byNumber.set(row.reference, [...(byNumber.get(row.reference) ?? []), row]);
    return true;
  };
  const reading = await readFile(input, { take: collect, takeInvalid: collect }, file.asOf);
  requireFewInvalid(byNumber);

  const run = startRun(input, file, byNumber);
  const members = await loadMembers(run);
  for (const [number, rows] of byNumber) {
    takeRows(run, number, rows);
    if (pacer.isDue()) await pacer.pause();
  }
  requireOwnFile(run, byNumber.size);
  const kept = await endMissingJobs(run, members);

  const summary = { name: file.source, asOf: file.asOf, importedAt: now, attributes: file.attributes };
  return {
    reading,
    report: toReport(run),
    hasCurrent: run.jobs.withValue > 0 || kept.some((job) => hasCurrentValue(job, now)),
    changes: run.people.listChanges(),
    onCommit: () =>
      saveSource(state, dataset.id, {
        ...summary,
        jobs: run.jobs.current + kept.length,
        heldBack: run.heldBack.length,
      }),
  };
}

function startRun(input: Import, file: SourceFile, byNumber: ReadonlyMap<string, unknown>): Run {
  const { state, dataset, now, isNew = false } = input;
  const { source } = file;

  return {
    input,
    file,
    source,
    now,
    people: openPeople(state, dataset, now),
    addUp: input.addUp === true,
    takeOver: input.takeOver === true,
    isListed: (number) => byNumber.has(number),
    isNew: typeof isNew === "boolean" ? () => isNew : createNumberTest(isNew, source),
    hasNewPapers: createNumberTest(input.newPapers, source),
    hasUnsourced: countUnsourced(state, dataset.id, now) > 0,
    ...createTally(),
    twins: new Map(),
    jobs: { current: 0, staying: 0, withValue: 0 },
  };
}

/** Many unreadable rows are the file's fault, such as an ambiguous decimal mark. */
function requireFewInvalid(byNumber: ReadonlyMap<string, readonly SourceRow[]>): void {
  const rows = [...byNumber.values()].flat();
  const unreadable = rows.filter((row) => "problems" in row);
  const others = rows.length - unreadable.length;
  if (unreadable.length === 0 || (others > 0 && isUsualShare(unreadable.length, others))) return;

  const problems = unreadable.flatMap((row) => row.problems).sort((a, b) => a.line - b.line);
  throw new ImportError(problems.slice(0, MAX_PROBLEMS), problems.length);
}

/** Loads the source's people, without the doubts that this file decides again. */
async function loadMembers(run: Run): Promise<readonly Person[]> {
  const { people, source, now, input } = run;
  const isCovered = createCoverage(run);
  const members: Person[] = [];

  for (const person of people.listMembers(source, getLastPastSecond(now))) {
    const doubts = person.doubts.filter((doubt) => doubt.source !== source || !isCovered(doubt.number));
    if (doubts.length < person.doubts.length) person.doubts = doubts;
    members.push(person);
    if (input.pacer.isDue()) await input.pacer.pause();
  }
  return members;
}

/** Whether the file says anything about a number, if only by leaving it out. */
function createCoverage({ input, file, source, isListed }: Run): (number: string) => boolean {
  const isSkipped = createNumberTest(input.leaveOut, source);
  return (number) => isListed(number) || (file.listsEveryone && !isSkipped(number));
}

function takeRows(run: Run, number: string, rows: readonly SourceRow[]): void {
  const valid = rows.filter((row): row is MappedRow => !("problems" in row));
  const match = valid.length < rows.length ? doubtRows(run, "invalid", number, rows) : matchRows(run, valid);
  if ("doubt" in match || match.job === undefined) countTwins(run, number, rows[0]?.papers);
  if ("doubt" in match) holdBack(run, match, number, rows);
  else takeJob(run, match, valid);
}

function countTwins({ people, source, now, twins }: Run, number: string, papers: IdentityDocument | undefined): void {
  for (const job of papers === undefined ? [] : people.byIdentity(papers).flatMap(({ jobs }) => jobs))
    if (job.source !== source && job.number === number && isLasting(job, now))
      twins.set(job.source, (twins.get(job.source) ?? 0) + 1);
}

function holdBack(run: Run, mismatch: Mismatch, number: string, rows: readonly SourceRow[]): void {
  const { people, source } = run;
  const { doubt: kind, owner, others } = mismatch;
  const reference = toReference({ source, number });

  // Someone who is new here may have a job in a later source, which mustn't answer alone.
  const strangers: Person[] = [];
  for (const { papers } of rows)
    if (papers !== undefined && people.byIdentity(papers).length === 0) strangers.push(people.add(reference, papers));
  run.counts.subjects += strangers.length;

  const held = [...(owner ? [owner] : []), ...others, ...strangers];
  const signsIn = owner ?? (held.length === 1 ? strangers[0] : undefined);
  // Only a rehire's row is sound otherwise.
  const login = kind === "rehire" ? (rows[0] as MappedRow).login : undefined;
  const isFree =
    login && [...people.listHolders(login), people.byOwnReference(login)].every((one) => !one || one === owner);
  for (const person of new Set(held))
    person.doubts = [
      ...person.doubts,
      { source, number, kind, isTheirs: person === signsIn, login: isFree ? login : undefined },
    ];

  const [problem] = rows.flatMap((row) => ("problems" in row ? row.problems : []));
  const why = problem?.message ?? toWithheld({ reason: kind, references: [reference] }).advice;
  const message = held.length > 0 ? why : `${why} Until then, any other job of this person answers without this one.`;
  run.heldBack.push({ line: (problem ?? (rows.at(-1) as SourceRow)).line, reference, reason: kind, message });
}

function takeJob(run: Run, { person: found, job: earlier, replaced }: Match, rows: readonly MappedRow[]): void {
  const { people, file, source, now } = run;
  const [{ reference: number, login, ...first }] = rows as [MappedRow];
  const papers = first.papers as IdentityDocument;
  const reference = toReference({ source, number });
  if (earlier?.settledAt !== undefined && file.asOf <= earlier.settledAt && !run.isNew(number)) {
    run.noted.settled.push(reference);
    return;
  }

  const former = run.takeOver ? findFormerSubject(people, rows) : undefined;
  const person = found ?? people.add(reference, papers);
  const listed = listJob(file, earlier, rows);
  const job = former === undefined ? listed : takeOver(run, former, listed);
  if (found === undefined) run.counts.subjects += 1;
  if (replaced !== undefined)
    replaceJob(replaced.person, replaced.job, endJob(file.definition, replaced.job, file.asOf, now));

  // Only a change in this source corrects their details, or two sources would undo each other's every month.
  if (earlier ? !isDeepStrictEqual(earlier.papers, papers) : former !== undefined && person.jobs.length === 0)
    correctPapers(run, person, job);
  if (login !== undefined) people.addLogin(person, login);
  replaceJob(person, earlier, job);

  countJob(run, earlier, job);
  countValues(run, earlier, job, rows, now);
  noteHolds(run, person, job);
}

function takeOver(run: Run, former: Person, job: Job): Job {
  const { people, file, now } = run;
  const lastSecond = job.values.length === 0 ? undefined : job.startsAt - 1;
  const ended = people.endUnsourced(former, (body) => sharesAttribute(file, body), lastSecond);

  noteLowerValue(run, job, ended, now);
  return { ...job, formerReference: former.subject.reference };
}

function correctPapers(run: Run, person: Person, job: Job): void {
  const { papers: known } = person.subject;
  const parts = known && differingParts(known, job.papers);
  if (parts?.length === 0) return;

  run.people.correctPapers(person, job.papers);
  noteNewPapers(run, person, job, parts);
}

function countJob({ jobs, now }: Run, earlier: Job | undefined, job: Job): void {
  if (job.endsAt >= now) jobs.current += 1;
  if (job.endsAt >= now && earlier !== undefined) jobs.staying += 1;
  if (hasCurrentValue(job, now)) jobs.withValue += 1;
}

/** A wrong name would make each of an employer's people seem to have two jobs. */
function requireOwnFile({ twins, source, input }: Run, numbers: number): void {
  const twin = [...twins].find(([, count]) => count > 1 && count * 2 > numbers)?.[0];
  if (twin === undefined || input.isNew === true) return;

  throw invalid(
    `Most of this file's people are new to ${source}, but have the same numbers in ${twin}. Their pay would ` +
      `count twice. Import it with --source ${twin}, or add --new if these are second jobs`,
  );
}

/** Returns the current jobs that stay although they weren't stored from this file. */
async function endMissingJobs(run: Run, members: readonly Person[]): Promise<readonly Job[]> {
  const { input, file, source, now, isListed, noted } = run;
  const isCovered = createCoverage(run);
  const held = new Set(run.heldBack.map(({ reference }) => reference));
  const kept: Job[] = [];

  for (const person of members) {
    for (const job of person.jobs.filter((each) => each.source === source && isLasting(each, now))) {
      const isCurrent = job.endsAt >= now;
      if (isListed(job.number) || !isCovered(job.number)) {
        if (isCurrent && (!isListed(job.number) || held.has(toReference(job)))) kept.push(job);
      } else if (isCurrent) {
        replaceJob(person, job, endJob(file.definition, job, file.asOf, now));
        noted.ended.push(toReference(job));
      }
    }
    if (input.pacer.isDue()) await input.pacer.pause();
  }

  const advice = "If this file covers only some of the source's people, repeat with --lists changes.";
  requireUsualCount(noted.ended, run.jobs.staying + kept.length, input.allowEnding, advice);
  return kept;
}

function hasCurrentValue({ values }: Job, now: number): boolean {
  return values.some(({ validUntil }) => validUntil >= now);
}
