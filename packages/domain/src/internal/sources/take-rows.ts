// Turns the rows of one employee number into jobs, or holds them back.
import { isDeepStrictEqual } from "node:util";
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import type { Import } from "../import/report.ts";
import { differingParts } from "../storage/subjects.ts";
import { type Job, listConflicts, sharesAttribute } from "./career.ts";
import { type Evidence, getPayFactor } from "./guards.ts";
import { toWithheld } from "./holds.ts";
import { endJob, hasValueFrom, isLasting, listJob, type SourceFile } from "./jobs.ts";
import { doubtRows, type Former, findFormer, type Match, type Matching, type Mismatch, matchRows } from "./match.ts";
import { isDefault, listDefaultParts, shareNumbers, toReference } from "./names.ts";
import { type Person, replaceJob } from "./people.ts";
import { countValues, noteLowerValue, noteNewPapers, type Tally } from "./tally.ts";

type SourceRow = MappedRow | InvalidRow;

/** One import's state. */
export type Run = Matching &
  Tally & {
    readonly input: Import;
    /** One for a named source, or one for each mapped part of the default source. */
    readonly files: readonly SourceFile[];
    /** Whether the dataset has named sources, if this is the default one, or the other way round. */
    readonly hasOtherKind: boolean;
    readonly evidence: Evidence;
    /** The current numbers in this file, how many of them were known, and how many have a value for today or later. */
    readonly jobs: { current: number; staying: number; withValue: number };
  };

/** Takes all rows with one number. */
export function takeRows(run: Run, number: string, rows: readonly SourceRow[]): void {
  const valid = rows.filter((row): row is MappedRow => !("problems" in row));
  const match = valid.length < rows.length ? doubtRows(run, "invalid", number, rows) : matchRows(run, valid);
  if ("doubt" in match || match.job === undefined) countTwins(run, number, rows[0]?.papers);
  if ("doubt" in match) holdBack(run, match, number, rows);
  else takeJobs(run, match, valid);
}

function countTwins(
  { people, source, now, evidence }: Run,
  number: string,
  papers: IdentityDocument | undefined,
): void {
  if (papers === undefined || isDefault(source)) return;

  for (const job of people.byIdentity(papers).flatMap(({ jobs }) => jobs))
    if (job.source !== source && !isDefault(job.source) && job.number === number && isLasting(job, now))
      addTwin(evidence, job.source);
}

function addTwin({ twins }: Evidence, source: string): void {
  twins.set(source, (twins.get(source) ?? 0) + 1);
}

function holdBack(run: Run, mismatch: Mismatch, number: string, rows: readonly SourceRow[]): void {
  const { people, source, evidence } = run;
  const { doubt: kind, owner, others } = mismatch;
  const reference = toReference({ source, number });
  if (kind === "identity") {
    evidence.known += 1;
    evidence.mismatched += 1;
  }

  // Someone who is new here may have a job in a later source, which mustn't answer alone.
  const strangers: Person[] = [];
  for (const { papers } of rows)
    if (papers !== undefined && people.byIdentity(papers).length === 0) strangers.push(people.add(reference, papers));
  run.counts.subjects += strangers.length;

  const held = [...(owner ? [owner] : []), ...others, ...strangers];
  const signsIn = owner ?? (held.length === 1 ? strangers[0] : undefined);
  // Only a rehire's row is sound otherwise.
  const login = kind === "rehire" ? (rows[0] as MappedRow).login : undefined;
  const isFree = login && [...people.listHolders(login), ...people.byNumber(login)].every((one) => one === owner);
  for (const person of new Set(held)) {
    const doubt = { number, kind, isTheirs: person === signsIn, login: isFree ? login : undefined };
    person.doubts = [...person.doubts, ...run.files.map((file) => ({ source: file.source, ...doubt }))];
  }

  const [problem] = rows.flatMap((row) => ("problems" in row ? row.problems : []));
  const why = problem?.message ?? toWithheld({ reason: kind, references: [reference] }).advice;
  const message = held.length > 0 ? why : `${why} Until then, any other job of this person answers without this one.`;
  run.heldBack.push({ line: (problem ?? (rows.at(-1) as SourceRow)).line, reference, reason: kind, message });
}

function takeJobs(run: Run, match: Match, rows: readonly MappedRow[]): void {
  const { people, source, now } = run;
  const { person: found, replaced } = match;
  const [{ reference: number, login, papers }] = rows as [MappedRow];
  const reference = toReference({ source, number });
  const findEarlier = (file: SourceFile): Job | undefined =>
    found?.jobs.find((job) => job.source === file.source && job.number === number);

  const isSettled = (file: SourceFile): boolean => file.asOf <= (findEarlier(file)?.settledAt ?? -1);
  if (run.files.some(isSettled) && !run.isNew(number)) {
    run.noted.settled.add(reference);
    return;
  }

  const former = run.takeOver ? findFormer(people, rows) : undefined;
  const person = found ?? people.add(reference, papers);
  if (found === undefined) run.counts.subjects += 1;
  if (replaced !== undefined)
    endJobs(run, replaced, (job) => job.number === number && shareNumbers(job.source, source));

  // Only a change in this source corrects their details, or two sources would undo each other's every month.
  const last = run.files.map(findEarlier).find((job) => job !== undefined);
  const isFirstNamed = former !== undefined && person.jobs.every((job) => isDefault(job.source));
  const isCorrection = last ? !isDeepStrictEqual(last.papers, papers) : match.isByNumber === true || isFirstNamed;
  if (papers !== undefined && isCorrection) correctPapers(run, person, reference, papers);
  if (login !== undefined) people.addLogin(person, login);
  if (run.takeOver) dropDefaultDoubts(run, person, [number, login]);

  const listings = run.files.map((file) => {
    const earlier = findEarlier(file);
    const own = file.topic === undefined ? rows : rows.map((row) => selectTopic(row, file.topic));
    const listed = listJob(file, earlier, own);
    const job = former === undefined ? listed : takeOver(run, former, person, listed);
    replaceJob(person, earlier, job);
    countValues(run, earlier, job, own, now);
    return { earlier, job };
  });
  countJobs(run, listings);
  noteHolds(
    run,
    person,
    listings.map(({ job }) => job),
  );
}

function selectTopic(row: MappedRow, topic: bigint | undefined): MappedRow {
  return { ...row, records: row.records.filter((body) => body.topic === topic) };
}

/** Ends a person's jobs before the file's day, or an earlier one. Returns them as they were. */
function endJobs({ files, now }: Run, person: Person, isMeant: (job: Job) => boolean, goneAt?: number): readonly Job[] {
  const [{ definition, asOf }] = files as [SourceFile];
  const ending = person.jobs.filter(isMeant);
  for (const job of ending) replaceJob(person, job, endJob(definition, job, goneAt ?? asOf, now));
  return ending;
}

function takeOver(run: Run, former: Former, person: Person, job: Job): Job {
  const isReplaced = (old: Job): boolean =>
    isDefault(old.source) && old.number === former.number && sharesAttribute(old, job);
  const ended = endJobs(run, former.person, isReplaced, job.startsAt);
  run.people.writeTogether([former.person, person]);

  noteLowerValue(run, job, ended, run.now);
  return { ...job, formerReference: former.number };
}

/** A row that the default source held back has moved too. */
function dropDefaultDoubts({ files, input }: Run, person: Person, numbers: readonly (string | undefined)[]): void {
  if (person.doubts.length === 0) return;

  const moved = listDefaultParts(input.dataset.definition)
    .filter((part) => files.some((file) => sharesAttribute(part, file)))
    .map(({ source }) => source);
  person.doubts = person.doubts.filter((doubt) => !moved.includes(doubt.source) || !numbers.includes(doubt.number));
}

function correctPapers(run: Run, person: Person, reference: string, papers: IdentityDocument): void {
  const { papers: known } = person.subject;
  const parts = known && differingParts(known, papers);
  if (parts?.length === 0) return;

  run.people.correctPapers(person, papers);
  noteNewPapers(run, person, reference, parts);
}

function countJobs(run: Run, listings: readonly { earlier: Job | undefined; job: Job }[]): void {
  const { jobs, evidence, source, now } = run;
  const current = listings.filter(({ job }) => job.endsAt >= now);
  if (current.length > 0) jobs.current += 1;
  if (current.some(({ earlier }) => earlier !== undefined)) jobs.staying += 1;
  if (listings.some(({ job }) => hasValueFrom(job, now))) jobs.withValue += 1;
  if (!listings.some(({ earlier }) => earlier !== undefined && isLasting(earlier, now))) return;

  evidence.known += 1;
  // A source's name says whose file it is.
  if (!isDefault(source)) return;

  const { definition } = run.input.dataset;
  const factors = listings.flatMap(
    ({ earlier, job }) => (earlier && getPayFactor(definition, earlier, job, now)) ?? [],
  );
  if (factors.length > 0) evidence.factors.push(Math.max(...factors));
  if (factors.length > 0 && run.addUp && run.input.mapping.lists === "changes")
    run.noted.replaced.add(toReference((listings[0] as { job: Job }).job));
}

/** Notes the jobs whose person will get no answers. */
function noteHolds(run: Run, person: Person, listed: readonly Job[]): void {
  const { people, files, now, noted, isListed } = run;
  const [job] = listed as [Job];
  const reference = toReference(job);

  // Their job under an old number ends with this file.
  const isLeaving = (other: Job): boolean =>
    !isListed(other.number) && files.some(({ source, listsEveryone }) => source === other.source && listsEveryone);
  const jobs = person.jobs.filter((other) => !isLeaving(other));
  const conflicts = listConflicts(run.input.dataset.definition, { jobs, doubts: [] }, now);
  if (conflicts.some(({ reason }) => reason !== "unsourced")) noted.conflicting.add(reference);
  if (!run.hasOtherKind || person.isNew || job.endsAt < now) return;

  const group = new Set([person, ...(job.papers ? people.byIdentity(job.papers) : people.listGroup(person))]);
  const isRival = (other: Job): boolean =>
    isDefault(other.source) !== isDefault(job.source) &&
    other.endsAt >= now &&
    listed.some((one) => sharesAttribute(one, other));
  const rivals = [...group].flatMap((each) => each.jobs.filter(isRival));
  if (rivals.length > 0) noted.unsourced.add(reference);
  if (rivals[0] !== undefined && isDefault(job.source)) addTwin(run.evidence, rivals[0].source);
}
