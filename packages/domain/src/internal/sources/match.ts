// Decides whose job a source's rows are, or why that's in doubt. It changes nothing.
import { isDeepStrictEqual } from "node:util";
import { type IdentityDocument, NOBODY, personLike } from "@quorate/proofs/internal";
import type { MappedRow } from "../import/mapper.ts";
import { overlaps } from "../storage/records.ts";
import { differingParts } from "../storage/subjects.ts";
import type { DoubtKind, Job } from "./career.ts";
import { isLasting } from "./jobs.ts";
import { isDefault, shareNumbers, toReference } from "./names.ts";
import type { People, Person } from "./people.ts";

/** What the operator has stated about a file. */
export type Matching = {
  readonly people: People;
  /** For the default source, any of its parts. */
  readonly source: string;
  /** In Unix seconds. */
  readonly now: number;
  readonly addUp: boolean;
  readonly takeOver: boolean;
  isListed(number: string): boolean;
  /** A number that's new although its person is known, or that was given to someone else. */
  isNew(number: string): boolean;
  /** A new number that may look like a known one, or replace its person's earlier one. */
  mayResemble(number: string): boolean;
  /** A number that's the same person's, although the ID details differ. */
  hasNewPapers(number: string): boolean;
};

/** Who has a number. In the default source, they may have no job in this dataset yet. */
type Holding = { readonly person: Person; readonly job?: Job | undefined };

/** Rows that can be stored. */
export type Match = {
  /** Undefined for someone new. */
  readonly person: Person | undefined;
  /** Their job under this number so far. */
  readonly job?: Job | undefined;
  /** They were found by this number, rather than by their ID details. */
  readonly isByNumber?: true;
  /** Someone else, whose number this one takes. */
  readonly replaced?: Person | undefined;
};

/** Rows that are held back. `owner` has their ID details, and `others` are the rest whose job it could be. */
export type Mismatch = {
  readonly doubt: DoubtKind;
  readonly owner?: Person | undefined;
  readonly others: readonly Person[];
};

/** Someone in the default source, and their number there. */
export type Former = { readonly person: Person; readonly number: string };

/** The parts of ID details. */
const ALL_PARTS = 3;

/** Finds who had an employee number last. */
export function findHolding(people: People, source: string, number: string): Holding | undefined {
  const listJobs = (person: Person): Required<Holding>[] =>
    person.jobs
      .filter((job) => shareNumbers(job.source, source) && job.number === number)
      .map((job) => ({ person, job }));
  const holders = isDefault(source) ? people.byNumber(number) : people.listHolders(toReference({ source, number }));

  const [latest] = holders.flatMap(listJobs).sort((a, b) => (b.job?.endsAt ?? 0) - (a.job?.endsAt ?? 0));
  const [person] = isDefault(source) ? holders : [];
  return latest ?? (person && { person });
}

/** Matches all rows with one employee number. */
export function matchRows(matching: Matching, rows: readonly MappedRow[]): Match | Mismatch {
  const [{ reference: number, login, papers }] = rows as [MappedRow];
  const known = findHolding(matching.people, matching.source, number);
  if (!areOneJob(rows, matching.addUp)) return doubtRows(matching, "repeated", number, rows);

  const match = known ? matchKnown(matching, known, rows) : matchUnknown(matching, rows);
  if ("doubt" in match || login === undefined || login === match.job?.login || matching.isNew(number)) return match;

  const holder = findLoginHolder(matching, login, match, papers as IdentityDocument);
  return holder ? { doubt: "login", others: [holder, ...(match.person ? [match.person] : [])] } : match;
}

/** Holds back everyone whose job some rows could be. */
export function doubtRows(
  { people, source, now }: Matching,
  doubt: DoubtKind,
  number: string,
  rows: readonly Pick<MappedRow, "papers" | "login">[],
): Mismatch {
  const known = findHolding(people, source, number);
  const named = rows.flatMap(({ papers, login }) => {
    if (papers !== undefined) return people.byIdentity(papers);
    return login === undefined ? [] : people.listHolders(login).slice(0, 1);
  });
  const others = [...new Set([...(known && isCurrent(known, now) ? [known.person] : []), ...named])];

  const [owner, second] = others;
  const isOnePerson = owner && !second && rows.every(({ papers }) => papers && hasPapers(owner, papers));
  return isOnePerson ? { doubt, owner, others: [] } : { doubt, others };
}

function isCurrent({ job }: Holding, now: number): boolean {
  return job === undefined || isLasting(job, now);
}

function areOneJob(rows: readonly MappedRow[], addUp: boolean): boolean {
  const [first, ...rest] = rows as [MappedRow, ...MappedRow[]];
  const isOnePerson = rest.every(
    ({ papers, login }) =>
      login === first.login && (!papers || !first.papers || countChanges(first.papers, papers) === 0),
  );
  const values = rows.flatMap(({ records }) => records);
  const overlapping = values.filter((one) => values.some((other) => one !== other && overlaps(one, other)));
  // A scorecard has several values.
  return isOnePerson && overlapping.every((body) => addUp && body.values.length === 1);
}

function matchKnown(matching: Matching, known: Holding, rows: readonly MappedRow[]): Match | Mismatch {
  const { people, source, now } = matching;
  const { person, job } = known;
  const [{ reference: number, papers }] = rows as [MappedRow];
  const same = { ...known, isByNumber: true } as const;
  if (papers === undefined) {
    // Another dataset's file has given the number to someone else.
    const [latest] = people.byNumber(number);
    if (latest === undefined || latest === person || people.listGroup(person).includes(latest)) return same;
    if (!isCurrent(known, now) || matching.isNew(number)) return { person: latest, replaced: person };
    return { doubt: "identity", others: [person] };
  }

  const changes = countKnownChanges(known, papers, isDefault(source));
  if (changes === 0) return same;

  const earlier = job?.papers ?? person.subject.papers;
  const own = earlier === undefined ? [] : people.byIdentity(earlier);
  const named = people.byIdentity(papers).filter((other) => other !== person && !own.includes(other));
  // Someone who is only on file for a doubt is nobody else.
  const isSomeoneElse = named.some(({ subject, jobs }) => jobs.length > 0 || !subject.isSourced);
  if (!isSomeoneElse && (changes === 1 || matching.hasNewPapers(number))) return same;

  // Where people edit their own details, they could otherwise become someone else, one detail at a time.
  const isConfirmed = matching.isNew(number) || matching.hasNewPapers(number);
  if (isCurrent(known, now) && !isConfirmed) return { doubt: "identity", others: [person, ...named] };

  const match = matchUnknown(matching, rows);
  return "doubt" in match ? match : { ...match, replaced: match.person === person ? undefined : person };
}

/** @param isRegistered Whether details that were corrected by hand count too. */
function countKnownChanges({ person, job }: Holding, papers: IdentityDocument, isRegistered: boolean): number {
  const { subject } = person;
  const listed = job?.papers === undefined ? ALL_PARTS : countChanges(job.papers, papers);
  if (listed === 0 || !isRegistered) return listed;
  if (subject.papers !== undefined) return Math.min(listed, countChanges(subject.papers, papers));

  // They have no details yet, or only their hash is stored.
  return subject.person === NOBODY || personLike(papers, subject.person) === subject.person ? 0 : listed;
}

function countChanges(one: IdentityDocument, other: IdentityDocument): number {
  return isDeepStrictEqual(one, other) ? 0 : differingParts(one, other).length;
}

function matchUnknown(matching: Matching, rows: readonly MappedRow[]): Match | Mismatch {
  const { people, source } = matching;
  const [{ reference: number, papers }] = rows as [MappedRow];
  if (papers === undefined) {
    // A spreadsheet may have dropped the number's zeros.
    const similar = matching.mayResemble(number) ? undefined : people.near(number);
    const isLookalike = similar?.jobs.some((job) => isDefault(job.source)) || similar?.subject.isSourced === undefined;
    return similar && isLookalike ? { doubt: "similar", others: [similar] } : { person: undefined };
  }

  const former = matching.takeOver ? findFormer(people, rows)?.person : undefined;
  const formerGroup = former === undefined ? [] : people.listGroup(former);
  const candidates = [...people.byIdentity(papers), ...formerGroup];
  const person =
    candidates.find(({ jobs }) => jobs.some((job) => isDefault(job.source) === isDefault(source))) ??
    candidates.find(({ doubts }) => doubts.length > 0) ??
    candidates.find(({ subject }) => subject.keys !== undefined) ??
    former ??
    candidates[0];
  if (person === undefined) return { person };

  const isSamePerson = formerGroup.includes(person) || hasPapers(person, papers) || matching.hasNewPapers(number);
  if (!isSamePerson) return { doubt: "name", others: [person] };

  const own = person.jobs.filter((job) => shareNumbers(job.source, source));
  const siblings = own.filter((job) => job.number !== number);
  const isListedTwice = siblings.some((job) => matching.isListed(job.number));
  const isConfirmed = matching.isNew(number) || (isListedTwice ? matching.addUp : matching.mayResemble(number));
  if (siblings.length > 0 && !isConfirmed) return { doubt: "rehire", owner: person, others: [] };

  return { person, job: own.find((job) => job.number === number) };
}

/** Finds whom the default source knows by some rows' number or login. */
export function findFormer(people: People, rows: readonly MappedRow[]): Former | undefined {
  const [{ reference, login, ...first }] = rows as [MappedRow];
  const papers = first.papers as IdentityDocument;
  const values = rows.flatMap(({ records }) => records.map((body) => body.values));

  const named = [reference, login].flatMap((number) =>
    number === undefined ? [] : people.byNumber(number).map((person) => ({ person, number })),
  );
  return named.find(({ person, number }) => {
    const { person: hash, papers: known } = person.subject;
    const jobs = person.jobs.filter((job) => isDefault(job.source) && job.number === number);
    // Another employer has the same numbers.
    if (hash === NOBODY)
      return jobs.some((job) => job.values.some((body) => values.some((one) => isDeepStrictEqual(one, body.values))));
    return known ? differingParts(known, papers).length <= 1 : people.byIdentity(papers).includes(person);
  });
}

/** Finds someone else who signs in with a login. */
function findLoginHolder(
  { people, source, now }: Matching,
  login: string,
  { person, replaced }: Match,
  papers: IdentityDocument,
): Person | undefined {
  const holders = people.listHolders(login);
  const isUsing = (holder: Person): boolean =>
    holder.jobs.some((job) => {
      const isGivenUp = holder === replaced && job.source === source;
      return !isGivenUp && isLasting(job, now) && [job.login, job.formerReference, toReference(job)].includes(login);
    });
  const current = holders.length === 0 ? people.byNumber(login) : holders.filter(isUsing);

  return current.find((holder) => holder !== person && !people.byIdentity(papers).includes(holder));
}

/** Whether some source has these details for a person, in any spelling. */
function hasPapers({ subject, jobs }: Person, papers: IdentityDocument): boolean {
  const known = [subject.papers, ...jobs.map((job) => job.papers)].filter((each) => each !== undefined);
  // Without any, only their hash is stored, by which they were found.
  return known.length === 0 || known.some((each) => countChanges(each, papers) === 0);
}
