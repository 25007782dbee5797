// The people whom an import or a settlement looks at. Changes stay in memory until they're listed.
import { type IdentityDocument, NOBODY, personOf } from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import type { SubjectChange } from "../import/changes.ts";
import { createCareers } from "../storage/careers.ts";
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
};

/** Finds people. Each is loaded once, so that a later row sees what an earlier one changed. */
export type People = {
  /** Everyone with a doubt in a source, or with a job in it that ends after a time in Unix seconds. */
  listMembers(source: string, after: number): Iterable<Person>;
  /** Those who have or had a job or a doubt with a reference or login, the latest first. */
  listHolders(reference: string): readonly Person[];
  /** Those who have or had a number in any dataset's default source, the latest first. Or else whoever registered it. */
  byNumber(number: string): readonly Person[];
  /** Someone on file whose reference differs only in case, hyphens, spaces or leading zeros. */
  near(reference: string): Person | undefined;
  /** Those with this birth date and document number. */
  byIdentity(papers: IdentityDocument): readonly Person[];
  /** Those who had a person's ID details before this import, including that person. */
  listGroup(person: Person): readonly Person[];
  /** Every such group of two or more. */
  listSharedIdentities(): Iterable<readonly Person[]>;
  add(reference: string, papers: IdentityDocument | undefined): Person;
  /** Corrects a person's ID details under all of their references, which would otherwise become several people. */
  correctPapers(person: Person, papers: IdentityDocument): void;
  /** Lets later rows find a person by a login. */
  addLogin(person: Person, login: string): void;
  /** Has these people's changes written in one transaction, so that no answer sees only some of them. */
  writeTogether(group: readonly Person[]): void;
  listChanges(): Iterable<readonly SubjectChange[]>;
};

/** A person, with their jobs and doubts as loaded. A change replaces a list. */
type Loaded = Person & { readonly stored: Pick<Person, "jobs" | "doubts"> };

const NO_CAREER: Loaded["stored"] = { jobs: [], doubts: [] };

/** Opens the people of a dataset. */
export function openPeople(state: State, dataset: Dataset): People {
  const [subjects, careers] = [createSubjects(state), createCareers(state)];
  const loaded = new Map<number, Loaded>();
  const addedIdentities = new Map<string, Person>();
  const addedLogins = new Map<string, Person>();
  const together = new Map<Person, readonly Person[]>();
  let nextId = subjects.nextId();
  /** The last hash, since a row's details are first looked up and then added. */
  let hashed: readonly [IdentityDocument, bigint] | undefined;

  const hash = (papers: IdentityDocument): bigint => {
    if (hashed?.[0] !== papers) hashed = [papers, personOf(papers)];
    return hashed[1];
  };
  const remember = (subject: StoredSubject, isNew: boolean): Person => {
    const stored = (isNew ? undefined : careers.of(subject.id, dataset.id)) ?? NO_CAREER;
    const person = { subject, isNew, jobs: stored.jobs, doubts: stored.doubts, stored };
    loaded.set(subject.id, person);
    return person;
  };
  const load = (subject: StoredSubject): Person => loaded.get(subject.id) ?? remember(subject, false);
  const loadId = (id: number): Person => loaded.get(id) ?? remember(subjects.byId(id), false);
  const listGroup: People["listGroup"] = (person) =>
    person.isNew ? [person] : subjects.withIdentity(person.subject).map(load);
  const writeTogether: People["writeTogether"] = (some) => {
    const group = [...new Set(some.flatMap((person) => together.get(person) ?? person))];
    if (group.length > 1) for (const person of group) together.set(person, group);
  };

  return {
    *listMembers(source, after) {
      for (const id of careers.listMembers(dataset.id, source, after)) yield loadId(id);
    },
    listHolders: (reference) => [
      ...new Set([addedLogins.get(reference) ?? [], careers.listHolders(dataset.id, reference).map(loadId)].flat()),
    ],
    addLogin: (person, login) => void addedLogins.set(login, person),
    byNumber(number) {
      const holders = careers.listDefaultHolders(number).map(loadId);
      const registered = holders.length === 0 ? subjects.byOwnReference(number) : undefined;
      return registered ? [load(registered)] : holders;
    },
    near(reference) {
      const subject = subjects.near(reference);
      return subject && load(subject);
    },
    byIdentity(papers) {
      const added = addedIdentities.get(getIdentityKey(papers));
      return [...new Set([...subjects.byIdentity(hash(papers), papers).map(load), ...(added ? [added] : [])])];
    },
    add(reference, papers) {
      const identity = { person: papers === undefined ? NOBODY : hash(papers), papers };
      const person = remember({ id: nextId, reference, ...identity, isSourced: true }, true);
      nextId += 1;
      if (papers !== undefined) addedIdentities.set(getIdentityKey(papers), person);
      return person;
    },
    listGroup,
    *listSharedIdentities() {
      for (const group of subjects.listSharedIdentities()) yield group.map(load);
    },
    correctPapers(person, papers) {
      const group = listGroup(person).filter(({ subject }) => isSamePerson(subject, person.subject));
      for (const each of group) each.papers = papers;
      writeTogether(group);
      addedIdentities.set(getIdentityKey(papers), person);
    },
    writeTogether,
    *listChanges() {
      for (const person of loaded.values()) {
        const group = together.get(person) ?? [person];
        const changes = group[0] === person ? group.flatMap((each) => toChange(each as Loaded) ?? []) : [];
        if (changes.length > 0) yield changes;
      }
    },
  };
}

function toChange({ subject, isNew, jobs, doubts, papers, stored }: Loaded): SubjectChange | undefined {
  const { id: subjectId, ...added } = subject;
  const hasChanged = jobs !== stored.jobs || doubts !== stored.doubts;
  if (!hasChanged && papers === undefined) return undefined;

  return { subjectId, added: isNew ? added : undefined, papers, career: hasChanged ? { jobs, doubts } : undefined };
}

/** Replaces one of a person's jobs, or adds one. */
export function replaceJob(person: Person, earlier: Job | undefined, job: Job): void {
  person.jobs = earlier ? person.jobs.map((each) => (each === earlier ? job : each)) : [...person.jobs, job];
}
