import { statSync } from "node:fs";
import { setImmediate } from "node:timers/promises";
import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { IdentityDocument } from "@quorate/proofs/internal";
import { readDatasets } from "./context.ts";
import type { MaintenanceWindow } from "./import/maintenance-window.ts";
import { getReference, requireSubject } from "./references.ts";
import { toReference } from "./sources/names.ts";
import { createCareers } from "./storage/careers.ts";
import { eraseSubjects, purgeDeleted } from "./storage/erase.ts";
import { readErasureFile, updateErasureFile } from "./storage/erasure-file.ts";
import { createErasures, type Erasures, type StoredErasure } from "./storage/erasures.ts";
import type { State } from "./storage/state.ts";
import {
  createSubjects,
  getIdentityKey,
  IS_NOT_ERASED,
  isSamePerson,
  type StoredSubject,
  type Subjects,
} from "./storage/subjects.ts";

/** Whom to erase: one person, or everyone in a file of erasures. */
export type EraseCommand = (
  | { readonly reference: string; readonly from?: undefined }
  | {
      /** A copy of `erasures.json`, whose erasures a restored database may lack. */
      readonly from: string;
      readonly reference?: undefined;
    }
) & {
  /** Only finds the references. */
  readonly isTrial?: boolean | undefined;
};

/** What an erasure did. */
export type Erasure = {
  /** All references with the erased people's ID details. */
  readonly references: readonly string[];
  /** False if ciphertext may remain in PostgreSQL's files, or in a write-ahead log that another program is reading. */
  readonly isOverwritten: boolean;
  /** The file that lists all erasures. Keep a copy apart from the backups. Absent in a trial. */
  readonly file?: string | undefined;
  /** With `from`: how many erasures that file has, and how many of them the database lacked. */
  readonly erasures?: { readonly listed: number; readonly added: number } | undefined;
  /** With `from`: people who stay, because the database already had their erasure and they were brought back since. */
  readonly kept?: readonly string[] | undefined;
};

type Identity = { readonly references: readonly string[]; readonly papers: IdentityDocument | undefined };

type Plan = {
  readonly people: readonly StoredSubject[];
  readonly report?: Pick<Erasure, "erasures" | "kept">;
  remember(erasures: Erasures): void;
};

/** A database of this size is rewritten in a few seconds, which an open question can wait for. */
const SMALL_DATABASE_BYTES = 50_000_000;
/** A running agent answers queries between pages. */
const SUBJECTS_PER_PAGE = 1_000;

/** Erases people in an open state, with one rewrite of the database. */
export async function applyErasure(
  state: State,
  command: EraseCommand,
  signal: AbortSignal,
  maintenance?: MaintenanceWindow,
): Promise<Erasure> {
  const { people, report, remember } =
    command.from === undefined ? planPerson(state, command.reference) : await planFile(state, command.from, signal);
  const references = people.flatMap(createIdentityReader(state)).flatMap((identity) => identity.references);
  const found = { references: [...new Set(references)], ...report };
  if (command.isTrial === true) return { ...found, isOverwritten: false };

  const ids = people.map(({ id }) => id);
  const erase = (): Erasure => {
    signal.throwIfAborted();
    const file = inTransaction(state.db, () => {
      remember(createErasures(state));
      eraseSubjects(state, ids);
      // Before the commit, so that no erasure is missing from the file.
      return updateErasureFile(state);
    });
    return { ...found, file, isOverwritten: ids.length === 0 || purgeDeleted(state.db) };
  };
  const isLong = ids.length > 0 && statSync(state.db.path).size > SMALL_DATABASE_BYTES;
  return isLong && maintenance !== undefined ? await maintenance.during(erase, signal) : erase();
}

function planPerson(state: State, reference: string): Plan {
  const subjects = createSubjects(state);
  const people = listSamePerson(subjects, requireSubject(subjects, getReference(reference)));
  return {
    people,
    remember(erasures) {
      for (const { references, papers } of people.flatMap(createIdentityReader(state)))
        erasures.add(references, papers);
    },
  };
}

async function planFile(state: State, path: string, signal: AbortSignal): Promise<Plan> {
  const subjects = createSubjects(state);
  const erasures = createErasures(state);
  const listIdentities = createIdentityReader(state);
  const listed = readErasureFile(state.vault, path, "Use a copy of this data provider's erasures.json.");
  const storedIds = new Set(erasures.list().map(({ id }) => id));
  const added = listed.filter(({ id }) => !storedIds.has(id));

  const createFilter = (among: readonly StoredErasure[]): ((subject: StoredSubject) => boolean) => {
    const matches = erasures.createMatcher(among);
    return (subject) =>
      listIdentities(subject).some(({ references, papers }) => references.some((one) => matches(one, papers)));
  };
  const matching = await findSubjects(state, createFilter(listed), signal);

  // Whoever only matches an erasure that this database already has was brought back on purpose.
  const due = matching.filter(createFilter(added)).flatMap((subject) => listSamePerson(subjects, subject));
  const byId = new Map(due.map((subject) => [subject.id, subject]));
  const kept = matching.filter(({ id }) => !byId.has(id)).map(({ reference }) => reference);

  return {
    people: [...byId.values()],
    report: { erasures: { listed: listed.length, added: added.length }, kept },
    remember({ restore }) {
      for (const erasure of added) restore(erasure);
    },
  };
}

async function findSubjects(
  state: State,
  isWanted: (subject: StoredSubject) => boolean,
  signal: AbortSignal,
): Promise<readonly StoredSubject[]> {
  const subjects = createSubjects(state);
  const selectIds = state.db.prepare(`SELECT id FROM subject WHERE id > ? AND ${IS_NOT_ERASED} ORDER BY id LIMIT ?`);
  const readPage = (afterId: number): readonly StoredSubject[] =>
    selectIds.all(afterId, SUBJECTS_PER_PAGE).map(({ id }) => subjects.byId(id as number));

  const found: StoredSubject[] = [];
  for (let page = readPage(0); page.length > 0; page = readPage((page.at(-1) as StoredSubject).id)) {
    found.push(...page.filter(isWanted));
    await setImmediate();
    signal.throwIfAborted();
  }
  return found;
}

function listSamePerson(subjects: Subjects, named: StoredSubject): readonly StoredSubject[] {
  return subjects.withIdentity(named).filter((subject) => subject.id === named.id || isSamePerson(subject, named));
}

/** The function lists the ID details with which an import may list a subject, and the references for each. */
function createIdentityReader(state: State): (subject: StoredSubject) => readonly Identity[] {
  const careers = createCareers(state);
  const datasets = readDatasets(state.db);

  return ({ id, reference, otherSpelling, papers = otherSpelling }) => {
    const jobs = datasets.flatMap((dataset) => careers.of(id, dataset.id)?.jobs ?? []);
    const all = [{ reference, papers }, ...jobs.map((job) => ({ reference: toReference(job), papers: job.papers }))];
    return Array.from(Map.groupBy(all, (each) => each.papers && getIdentityKey(each.papers)).values(), (group) => ({
      references: [...new Set(group.map((each) => each.reference))],
      papers: group[0]?.papers,
    }));
  };
}
