// Turns the rows of one employee number into jobs, or holds them back.
import { isDeepStrictEqual } from "node:util";
import type { IdentityDocument } from "@quorate/proofs/internal";
import type { InvalidRow, MappedRow } from "../import/mapper.ts";
import { differingParts } from "../storage/subjects.ts";
import { type Job, sharesAttribute } from "./career.ts";
import { invalid } from "./file.ts";
import { countJobs, countMismatch, countTwins, type Run } from "./findings.ts";
import { toWithheld } from "./holds.ts";
import { endJob, listJob, SHORTEST_MONTH_S, type SourceFile } from "./jobs.ts";
import { doubtRows, type Former, findFormer, type Match, type Mismatch, matchRows } from "./match.ts";
import { isDefault, listDefaultParts, shareNumbers, toReference } from "./names.ts";
import { type Person, replaceJob } from "./people.ts";
import { countValues, noteLowerValue, noteNewPapers } from "./tally.ts";

type SourceRow = MappedRow | InvalidRow;

/** Takes all rows with one number. */
export function takeRows(run: Run, number: string, rows: readonly SourceRow[]): void {
  const valid = rows.filter((row): row is MappedRow => !("problems" in row));
  const match = valid.length < rows.length ? doubtRows(run, "invalid", number, rows) : matchRows(run, valid);
  if ("doubt" in match || match.job === undefined) countTwins(run, number, rows[0]?.papers);
  if ("doubt" in match) holdBack(run, match, number, rows);
  else takeJobs(run, match, valid);
}

function holdBack(run: Run, mismatch: Mismatch, number: string, rows: readonly SourceRow[]): void {
  const { people, source } = run;
  const { doubt: kind, owner, others } = mismatch;
  const reference = toReference({ source, number });
  if (kind === "identity") countMismatch(run);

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
  if (replaced !== undefined) {
    endJobs(run, replaced, (job) => job.number === number && shareNumbers(job.source, source));
    if (isDefault(source) && !run.isNew(number)) countMismatch(run);
  }

  // Only a change in this source corrects their details, or two sources would undo each other's every month.
  const last = run.files.map(findEarlier).find((job) => job !== undefined);
  const isFirstNamed = former !== undefined && person.jobs.every((job) => isDefault(job.source));
  const isCorrection = last ? !isDeepStrictEqual(last.papers, papers) : match.isByNumber === true || isFirstNamed;
  const isPast = run.files.some((file) => file.isPast);
  if (papers !== undefined && isCorrection && !isPast) correctPapers(run, person, reference, papers);
  if (login !== undefined) people.addLogin(person, login);
  if (run.takeOver) dropDefaultDoubts(run, person, [number, login]);

  const listings = run.files.map((file) => {
    const earlier = findEarlier(file);
    const own = file.topic === undefined ? rows : rows.map((row) => selectTopic(row, file.topic));
    const listed = listJob(file, earlier, own);
    const job = former === undefined ? listed : takeOver(run, former, person, listed);
    replaceJob(person, earlier, job);
    countValues(run, earlier, job, own, now);
    return { earlier, job, isBlank: own.every(({ records }) => records.length === 0) };
  });
  countJobs(run, person, listings);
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

  // The default source may only know the day of an import, which is later than that of its file.
  if (ended.some(({ listedAt }) => listedAt - job.listedAt >= SHORTEST_MONTH_S))
    throw invalid(
      "This file is older than the last one that listed its people in the default source. It would bring leavers " +
        "back. Take them over with this employer's latest file",
    );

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
