// The people whom an import or a settlement looks at. Changes stay in memory until they're listed.
import { type IdentityDocument, personOf } from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import type { SubjectChange } from "../import/changes.ts";
import { getLastSecond } from "../import/missing-people.ts";
import { createCareers } from "../storage/careers.ts";
import { createRecords, isUnsourced, type RecordBody, type WantedRecord } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { createSubjects, getIdentityKey, isSamePerson, type StoredSubject } from "../storage/subjects.ts";
import type { Doubt, Job } from "./career.ts";

/** A subject and their career in one dataset. */
export type Person = {
  readonly subject: StoredSubject;
  readonly isNew: boolean;
  jobs: readonly Job[];
  doubts: readonly Doubt[];
  /** Corrected ID details. */
  papers?: IdentityDocument;
  /** What's left of their records without a source, once any of them has changed. */
  unsourced?: readonly WantedRecord[];
};

/** Finds people. Each is loaded once, so that a later row sees what an earlier one changed. */
export type People = {
  /** Everyone with a doubt in a source, or with a job in it that ends after a time in Unix seconds. */
  listMembers(source: string, after: number): Iterable<Person>;
  /** Those who have or had a job or a doubt with a reference or login, the latest first. */
  listHolders(reference: string): readonly Person[];
  /** Whoever was imported without a source, or registered, under a reference. */
  byOwnReference(reference: string): Person | undefined;
  /** Those with this birth date and document number. */
  byIdentity(papers: IdentityDocument): readonly Person[];
  /** Those who had a person's ID details before this import, including that person. */
  listGroup(person: Person): readonly Person[];
  add(reference: string, papers: IdentityDocument): Person;
  /** Corrects a person's ID details under all of their references, which would otherwise become several people. */
  correctPapers(person: Person, papers: IdentityDocument): void;
  /** Lets later rows find a person by a login. */
  addLogin(person: Person, login: string): void;
  listUnsourced(person: Person): readonly WantedRecord[];
  /**
   * Ends the records without a source that are under a subject's reference, or that are sums including it.
   *
   * @returns The records that were affected.
   */
  endUnsourced(person: Person, isMeant: (body: RecordBody) => boolean, lastSecond?: number): readonly RecordBody[];
  listChanges(): Iterable<readonly SubjectChange[]>;
};

/** Opens the people of a dataset. `now` is in Unix seconds. */
export function openPeople(state: State, dataset: Dataset, now: number): People {
  const [subjects, records, careers] = [createSubjects(state), createRecords(state), createCareers(state)];
  const loaded = new Map<number, Person>();
  /** The jobs and doubts as loaded. A change replaces a list. */
  const original = new Map<Person, Pick<Person, "jobs" | "doubts">>();
  const addedIdentities = new Map<string, Person>();
  const addedLogins = new Map<string, Person>();
  /** The references whose ID details change together. */
  const corrected = new Map<Person, readonly Person[]>();
  let nextId = subjects.nextId();
  /** The last hash, since a row's details are first looked up and then added. */
  let hashed: readonly [IdentityDocument, bigint] | undefined;

  const hash = (papers: IdentityDocument): bigint => {
    if (hashed?.[0] !== papers) hashed = [papers, personOf(papers)];
    return hashed[1];
  };
  const remember = (subject: StoredSubject, isNew: boolean): Person => {
    const { jobs = [], doubts = [] } = (isNew ? undefined : careers.of(subject.id, dataset.id)) ?? {};
    const person = { subject, isNew, jobs, doubts };
    loaded.set(subject.id, person);
    original.set(person, { jobs, doubts });
    return person;
  };
  const load = (subject: StoredSubject): Person => loaded.get(subject.id) ?? remember(subject, false);
  const loadId = (id: number): Person => loaded.get(id) ?? remember(subjects.byId(id), false);
  const listGroup: People["listGroup"] = (person) =>
    person.isNew ? [person] : subjects.withIdentity(person.subject).map(load);
  const listUnsourced: People["listUnsourced"] = ({ subject, isNew, unsourced }) =>
    unsourced ?? (isNew ? [] : records.of(subject.id, dataset.id).filter(isUnsourced));

  const toChange = (person: Person): SubjectChange | undefined => {
    const { subject, isNew, jobs, doubts, papers } = person;
    const { id: subjectId, ...added } = subject;
    const hasChanged = jobs !== original.get(person)?.jobs || doubts !== original.get(person)?.doubts;
    if (!hasChanged && person.unsourced === undefined && papers === undefined) return undefined;

    const unsourced = person.unsourced?.map(({ body, confirmedAt }) => ({ body, confirmedAt }));
    const career = hasChanged ? { jobs, doubts } : undefined;
    return { subjectId, added: isNew ? added : undefined, papers, unsourced, career };
  };

  return {
    *listMembers(source, after) {
      for (const id of careers.listMembers(dataset.id, source, after)) yield loadId(id);
    },
    listHolders: (reference) => [
      ...new Set([addedLogins.get(reference) ?? [], careers.listHolders(dataset.id, reference).map(loadId)].flat()),
    ],
    addLogin: (person, login) => void addedLogins.set(login, person),
    byOwnReference(reference) {
      const subject = subjects.byOwnReference(reference);
      return subject && load(subject);
    },
    byIdentity(papers) {
      const added = addedIdentities.get(getIdentityKey(papers));
      return [...new Set([...subjects.byIdentity(hash(papers), papers).map(load), ...(added ? [added] : [])])];
    },
    add(reference, papers) {
      const person = remember({ id: nextId, reference, person: hash(papers), papers, isSourced: true }, true);
      nextId += 1;
      addedIdentities.set(getIdentityKey(papers), person);
      return person;
    },
    listGroup,
    correctPapers(person, papers) {
      const group = listGroup(person).filter(({ subject }) => isSamePerson(subject, person.subject));
      for (const each of group) {
        each.papers = papers;
        corrected.set(each, group);
      }
      addedIdentities.set(getIdentityKey(papers), person);
    },
    listUnsourced,
    endUnsourced(person, isMeant, lastSecond) {
      const { subject } = person;
      const affected: RecordBody[] = [];
      for (const holder of listGroup(person)) {
        const isTheirs = (body: RecordBody): boolean => (body.sumOf ?? [holder.subject.id]).includes(subject.id);
        const all = listUnsourced(holder);
        const ending = all.filter(
          ({ body }) => isTheirs(body) && isMeant(body) && body.validUntil >= (lastSecond ?? now),
        );
        if (ending.length === 0) continue;

        affected.push(...ending.map(({ body }) => body));
        holder.unsourced = all.flatMap((record) =>
          ending.includes(record) ? endRecord(dataset, record, subject.id, lastSecond) : record,
        );
      }
      return affected;
    },
    *listChanges() {
      // Until an old record has ended, a new career only holds its person back. The reverse order would drop a job.
      for (const isCareer of [true, false]) {
        for (const person of loaded.values()) {
          const group = corrected.get(person) ?? [person];
          const changes = group[0] === person ? group.flatMap((each) => toChange(each) ?? []) : [];
          if (changes.length > 0 && changes.some(({ career }) => career !== undefined) === isCareer) yield changes;
        }
      }
    },
  };
}

/** Replaces one of a person's jobs, or adds one. */
export function replaceJob(person: Person, earlier: Job | undefined, job: Job): void {
  person.jobs = earlier ? person.jobs.map((each) => (each === earlier ? job : each)) : [...person.jobs, job];
}

/** A sum's parts aren't stored, so it stays until all of them have gone, and meanwhile gives no answers. */
function endRecord(
  dataset: Dataset,
  record: WantedRecord,
  subjectId: number,
  lastSecond: number | undefined,
): WantedRecord[] {
  const { body, confirmedAt } = record;
  const others = body.sumOf?.filter((id) => id !== subjectId) ?? [];
  if (others.length > 0) return [{ body: { ...body, sumOf: others, isStaleSum: true }, confirmedAt }];

  const validUntil = Math.min(getLastSecond(dataset, record), lastSecond ?? body.validUntil);
  const { isStaleSum: _, ...whole } = body;
  return validUntil < body.validFrom ? [] : [{ body: { ...whole, validUntil }, confirmedAt }];
}
