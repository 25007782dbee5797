// Decides whose job a source's rows are, or why that's in doubt. It changes nothing.
import { isDeepStrictEqual } from "node:util";
import { type IdentityDocument, NOBODY } from "@quorate/proofs/internal";
import type { MappedRow } from "../import/mapper.ts";
import { overlaps } from "../storage/records.ts";
import { differingParts } from "../storage/subjects.ts";
import { type DoubtKind, type Job, toReference } from "./career.ts";
import { isLasting } from "./jobs.ts";
import type { People, Person } from "./people.ts";

/** What the operator has stated about a file. */
export type Matching = {
  readonly people: People;
  readonly source: string;
  /** In Unix seconds. */
  readonly now: number;
  readonly addUp: boolean;
  readonly takeOver: boolean;
  isListed(number: string): boolean;
  /** A number that's new although its person is known, or that was given to someone else. */
  isNew(number: string): boolean;
  /** A number that's the same person's, although the ID details differ. */
  hasNewPapers(number: string): boolean;
};

/** A job and who has it. */
export type Holding = { readonly person: Person; readonly job: Job };

/** Rows that can be stored. */
export type Match = {
  /** Undefined for someone new. */
  readonly person: Person | undefined;
  /** Their job under this number so far. */
  readonly job?: Job | undefined;
  /** Someone else's job, whose number this one takes. */
  readonly replaced?: Holding | undefined;
};

/** Rows that are held back. `owner` has their ID details, and `others` are the rest whose job it could be. */
export type Mismatch = {
  readonly doubt: DoubtKind;
  readonly owner?: Person | undefined;
  readonly others: readonly Person[];
};

/** Finds the latest job under an employee number. */
export function findJob(people: People, source: string, number: string): Holding | undefined {
  const holdings = people
    .listHolders(toReference({ source, number }))
    .flatMap((person) =>
      person.jobs.filter((job) => job.source === source && job.number === number).map((job) => ({ person, job })),
    );
  return holdings.sort((a, b) => b.job.endsAt - a.job.endsAt)[0];
}

/** Matches all rows with one employee number. */
export function matchRows(matching: Matching, rows: readonly MappedRow[]): Match | Mismatch {
  const [{ reference: number, login, ...first }] = rows as [MappedRow];
  const papers = first.papers as IdentityDocument;
  const known = findJob(matching.people, matching.source, number);
  if (!areOneJob(rows, matching.addUp)) return doubtRows(matching, "repeated", number, rows);

  const match = known ? matchKnown(matching, known, rows) : matchUnknown(matching, rows);
  if ("doubt" in match || login === undefined || login === match.job?.login || matching.isNew(number)) return match;

  const holder = findLoginHolder(matching, login, match, papers);
  return holder ? { doubt: "login", others: [holder, ...(match.person ? [match.person] : [])] } : match;
}

/** Holds back everyone whose job some rows could be. */
export function doubtRows(
  { people, source, now }: Matching,
  doubt: DoubtKind,
  number: string,
  rows: readonly Pick<MappedRow, "papers" | "login">[],
): Mismatch {
  const known = findJob(people, source, number);
  const named = rows.flatMap(({ papers, login }) => {
    if (papers !== undefined) return people.byIdentity(papers);
    return login === undefined ? [] : people.listHolders(login).slice(0, 1);
  });
  const others = [...new Set([...(known && isLasting(known.job, now) ? [known.person] : []), ...named])];

  const [owner, second] = others;
  const isOnePerson = owner && !second && rows.every(({ papers }) => papers && hasPapers(owner, papers));
  return isOnePerson ? { doubt, owner, others: [] } : { doubt, others };
}

function areOneJob(rows: readonly MappedRow[], addUp: boolean): boolean {
  const [first, ...rest] = rows as [MappedRow, ...MappedRow[]];
  const isOnePerson = rest.every(
    ({ papers, login }) =>
      login === first.login &&
      differingParts(first.papers as IdentityDocument, papers as IdentityDocument).length === 0,
  );
  const values = rows.flatMap(({ records }) => records);
  const overlapping = values.filter((one) => values.some((other) => one !== other && overlaps(one, other)));
  // A scorecard has several values.
  return isOnePerson && overlapping.every((body) => addUp && body.values.length === 1);
}

function matchKnown(matching: Matching, known: Holding, rows: readonly MappedRow[]): Match | Mismatch {
  const { people, now } = matching;
  const { person, job } = known;
  const papers = rows[0]?.papers as IdentityDocument;
  const changes = isDeepStrictEqual(job.papers, papers) ? 0 : differingParts(job.papers, papers).length;
  if (changes === 0) return known;

  const own = people.byIdentity(job.papers);
  const named = people.byIdentity(papers).filter((other) => other !== person && !own.includes(other));
  // Someone who is only on file for a doubt is nobody else.
  const isSomeoneElse = named.some(({ subject, jobs }) => jobs.length > 0 || !subject.isSourced);
  if (!isSomeoneElse && (changes === 1 || matching.hasNewPapers(job.number))) return known;

  // Where people edit their own details, they could otherwise become someone else, one detail at a time.
  const isConfirmed = matching.isNew(job.number) || matching.hasNewPapers(job.number);
  if (isLasting(job, now) && !isConfirmed) return { doubt: "identity", others: [person, ...named] };

  const match = matchUnknown(matching, rows);
  return "doubt" in match ? match : { ...match, replaced: match.person === person ? undefined : known };
}

function matchUnknown(matching: Matching, rows: readonly MappedRow[]): Match | Mismatch {
  const { people, source } = matching;
  const [{ reference: number, ...first }] = rows as [MappedRow];
  const papers = first.papers as IdentityDocument;
  const former = matching.takeOver ? findFormerSubject(people, rows) : undefined;
  const formerGroup = former === undefined ? [] : people.listGroup(former);

  const candidates = [...people.byIdentity(papers), ...formerGroup];
  const person =
    candidates.find(({ jobs }) => jobs.length > 0) ??
    candidates.find(({ doubts }) => doubts.length > 0) ??
    candidates.find(({ subject }) => subject.keys !== undefined) ??
    former ??
    candidates[0];
  if (person === undefined) return { person };

  const isSamePerson = formerGroup.includes(person) || hasPapers(person, papers) || matching.hasNewPapers(number);
  if (!isSamePerson) return { doubt: "name", others: [person] };

  const siblings = person.jobs.filter((job) => job.source === source && job.number !== number);
  const isContract = matching.addUp && siblings.some((job) => matching.isListed(job.number));
  if (siblings.length > 0 && !isContract && !matching.isNew(number))
    return { doubt: "rehire", owner: person, others: [] };

  return { person, job: person.jobs.find((job) => job.source === source && job.number === number) };
}

/** Finds the subject whom imports without a source knew by some rows' number or login. */
export function findFormerSubject(people: People, rows: readonly MappedRow[]): Person | undefined {
  const [{ reference: number, login, ...first }] = rows as [MappedRow];
  const papers = first.papers as IdentityDocument;
  const values = rows.flatMap(({ records }) => records.map((body) => body.values));

  const named = [number, login].flatMap((reference) => (reference && people.byOwnReference(reference)) || []);
  return named.find((person) => {
    const { person: hash, papers: known } = person.subject;
    // Another employer has the same numbers.
    if (hash === NOBODY)
      return people.listUnsourced(person).some(({ body }) => values.some((one) => isDeepStrictEqual(one, body.values)));
    return known ? differingParts(known, papers).length <= 1 : people.byIdentity(papers).includes(person);
  });
}

/** Finds someone else who signs in with a login. */
function findLoginHolder(
  { people, now }: Matching,
  login: string,
  { person, replaced }: Match,
  papers: IdentityDocument,
): Person | undefined {
  const holders = people.listHolders(login);
  const isUsing = (job: Job): boolean =>
    job !== replaced?.job && isLasting(job, now) && [job.login, job.formerReference, toReference(job)].includes(login);
  const current =
    holders.length === 0 ? [people.byOwnReference(login)] : holders.filter(({ jobs }) => jobs.some(isUsing));

  return current.find((holder) => holder && holder !== person && !people.byIdentity(papers).includes(holder));
}

/** Whether some source has these details for a person, in any spelling. */
function hasPapers({ subject, jobs }: Person, papers: IdentityDocument): boolean {
  // Only their hash is stored, by which they were found.
  if (subject.papers === undefined && jobs.length === 0) return true;

  const known = [subject.papers, ...jobs.map((job) => job.papers)];
  return known.some((each) => each !== undefined && differingParts(each, papers).length === 0);
}
