import { inTransaction } from "@quorate/chain/internal/sqlite";
import type { Hex } from "@quorate/core/internal";
import { FatalError, systemClock, unixSeconds } from "@quorate/core/internal";
import type { DatasetDefinition, IdentityDocument } from "@quorate/proofs/internal";
import { type Dataset, findDataset, readDatasets } from "./context.ts";
import { createChangeWriter } from "./import/changes.ts";
import type { ImportMapping } from "./import/mapping.ts";
import type { ImportReport, ImportSettings } from "./import/report.ts";
import type { ImportSource } from "./import/rows.ts";
import { runImport } from "./import/run.ts";
import { createPacer } from "./pacer.ts";
import { getReference, requireSubject } from "./references.ts";
import { listSeveralRecords } from "./several-records.ts";
import { listWithheld, openHoldStores, type Withheld } from "./sources/holds.ts";
import { isDefault } from "./sources/names.ts";
import { createCareers } from "./storage/careers.ts";
import { countUnconfirmed, countUnsourced, type Unconfirmed } from "./storage/freshness.ts";
import { getCurrentRoot } from "./storage/publications.ts";
import { createQuestions, type QuestionPhase } from "./storage/questions.ts";
import { createRecords } from "./storage/records.ts";
import { createSlots } from "./storage/slots.ts";
import { listSources, type SourceSummary } from "./storage/sources.ts";
import type { State } from "./storage/state.ts";
import { createSubjects } from "./storage/subjects.ts";

export { applyErasure, type EraseCommand, type Erasure } from "./erase-person.ts";

/** What to import, and how. */
export type ImportCommand = ImportSettings & {
  /** ID or name. Optional if there is only one dataset. */
  readonly dataset?: string | undefined;
  readonly source: ImportSource;
  readonly mapping: ImportMapping;
};

/** Imports records into an open state. Aborting imports nothing. No other change to people may run meanwhile. */
export async function applyImport(state: State, command: ImportCommand, signal: AbortSignal): Promise<ImportReport> {
  const dataset = findDataset(readDatasets(state.db), command.dataset);
  return await runImport({ ...command, state, dataset, now: unixSeconds(systemClock), pacer: createPacer(signal) });
}

/** Who to register. */
export type RegisterCommand = {
  readonly reference: string;
  readonly papers?: IdentityDocument | undefined;
  /** Accepts a changed identity document. */
  readonly correct?: boolean | undefined;
  /** Confirms a new person despite a similar reference. */
  readonly isNew?: boolean | undefined;
  readonly codeLifeS: number;
};

/** What registering a subject returns. */
export type RegisteredSubject = {
  /** Give this to the subject. Anyone with the code and the identity document can enroll as them. */
  readonly code: string;
  /** In Unix seconds. */
  readonly expiry: number;
  /** The number derived from the identity document, or 0 without one. */
  readonly person: bigint;
  /** False if an import or an earlier call already added the subject. */
  readonly isNew: boolean;
  /** Whether the person's key survives the correction. If so, they need no code and just accept the change. */
  readonly isEnrolled: boolean;
};

/** Registers a subject in an open state. */
export function applyRegistration(state: State, command: RegisterCommand): RegisteredSubject {
  const { papers, correct, isNew: isAnother, codeLifeS } = command;
  const reference = getReference(command.reference);
  const subjects = createSubjects(state);
  return inTransaction(state.db, () => {
    const near = isAnother === true || subjects.byReference(reference) ? undefined : subjects.near(reference);
    if (near !== undefined)
      throw new FatalError(
        "SUBJECT_SIMILAR",
        `Nobody has the reference "${reference}", but somebody has "${near.reference}". Use that one, or add --new if this is another person.`,
        { docsPath: "operate/import.md#matching-people" },
      );
    const found = subjects.upsert(reference, papers, { correct, respell: correct });
    const { subject, isNew, hasNewIdentity } = found;
    if (hasNewIdentity) createRecords(state).rekey(readDatasets(state.db), subject);
    const code = subjects.createCode(subject.id, unixSeconds(systemClock), codeLifeS);
    return { ...code, person: subject.person, isNew, isEnrolled: subject.keys !== undefined };
  });
}

/** Whose codes to create next. */
export type CodesCommand = { readonly afterId: number; readonly all: boolean; readonly codeLifeS: number };

/** A person's enrollment code. */
export type IssuedCode = Pick<RegisteredSubject, "code" | "expiry"> & { readonly reference: string };

/** A running agent answers queries between pages. */
const CODES_PER_PAGE = 2_000;

/** Creates codes for the next people in an open state. Empty after the last one. */
export function createCodePage(state: State, command: CodesCommand): readonly (IssuedCode & { readonly id: number })[] {
  const subjects = createSubjects(state);
  const now = unixSeconds(systemClock);
  return inTransaction(state.db, () =>
    subjects
      .listForCodes({ ...command, now, limit: CODES_PER_PAGE })
      .map(({ id, reference }) => ({ id, reference, ...subjects.createCode(id, now, command.codeLifeS) })),
  );
}

/** The reference to correct. */
export type RenameCommand = { readonly reference: string; readonly to: string };

/**
 * Corrects a reference in an open state. The subject's records, key and code are unaffected.
 *
 * @throws FatalError `SUBJECT_UNKNOWN`, or `SUBJECT_SIMILAR` if the new reference is taken.
 */
export function applyRename(state: State, command: RenameCommand): void {
  const [reference, to] = [getReference(command.reference), getReference(command.to)];
  const [subjects, careers, datasets] = [createSubjects(state), createCareers(state), readDatasets(state.db)];
  const now = unixSeconds(systemClock);

  inTransaction(state.db, () => {
    const subject = requireSubject(subjects, reference);
    const registered = subjects.byOwnReference(reference);
    const holders = careers.listDefaultHolders(reference);
    if (registered?.id !== subject.id && !holders.includes(subject.id))
      throw new FatalError(
        "SUBJECT_UNKNOWN",
        `"${reference}" is from a source's file. Correct it there, and import the file with --new and the new number.`,
        { docsPath: "operate/sources.md" },
      );

    // A row that was held back under the new number is no obstacle, if it's theirs.
    const isTaken = careers.listDefaultHolders(to).length > 0 || subjects.byOwnReference(to) !== undefined;
    if (to !== reference && (isTaken || (subjects.byReference(to) ?? subject).id !== subject.id))
      throw new FatalError(
        "SUBJECT_SIMILAR",
        `"${to}" already belongs to someone with their own records. Nothing was changed. ` +
          "If both are one person, keep both references, and import their rows with --add-up.",
        { docsPath: "operate/import.md#matching-people" },
      );

    for (const named of [subject, registered]) if (named?.reference === reference) subjects.rename(named, to);
    for (const dataset of datasets) {
      const career = careers.of(subject.id, dataset.id);
      if (career === undefined) continue;

      const jobs = career.jobs.map((job) =>
        isDefault(job.source) && job.number === reference ? { ...job, number: to } : job,
      );
      createChangeWriter(state, datasets, dataset, now)({ subjectId: subject.id, career: { ...career, jobs } });
    }
  });
}

/** A summary of a data provider's state. */
export type StateSummary = {
  readonly datasets: readonly {
    readonly dataset: Hex;
    readonly name: string;
    /** The dataset's definition. */
    readonly definition: DatasetDefinition;
    readonly root?: bigint | undefined;
    readonly records: number;
    /** Records that aren't in a tree yet. */
    readonly pending: number;
    readonly unconfirmed: Unconfirmed;
    /** The named sources. */
    readonly sources: readonly SourceSummary[];
    /** The default source, for each of its attributes and scorecards. Empty once everyone has moved out of it. */
    readonly defaultSource: readonly Omit<SourceSummary, "name">[];
    /** Once an import has named a source: the people who are left in the default one. */
    readonly unsourced?: number;
    /** The first 1,000 people whose jobs give no answers. */
    readonly withheld: readonly Withheld[];
  }[];
  readonly subjects: number;
  readonly enrolled: number;
  /**
   * References of stored subjects who share a nullifier key, which enrollment refuses. They also share their answer
   * budgets. All but one need a new code and a new key.
   */
  readonly sharing: readonly (readonly string[])[];
  /** References of enrolled people whose identity document is now a different person's. Each needs a new code. */
  readonly toEnrol: readonly string[];
  /** The references of each person who gets no answers, because several of them have a current record. */
  readonly severalRecords: readonly (readonly string[])[];
  readonly questions: Readonly<Record<QuestionPhase, number>>;
};

/** Each of them is decrypted, on the thread that serves requests. */
const MAX_WITHHELD = 1_000;

/** Summarizes an open state. */
export function summarizeState(state: State, maxRecordAgeS?: number): StateSummary {
  const stores = openHoldStores(state);
  const { subjects, records } = stores;
  const now = unixSeconds(systemClock);

  const describeSources = (dataset: Dataset) => {
    const all = listSources(state, dataset.id);
    const sources = all.filter(({ name }) => !isDefault(name));
    const unsourced = sources.length === 0 ? undefined : countUnsourced(state, dataset.id, now);
    const defaultSource = all.flatMap(({ name, ...part }) => (isDefault(name) && unsourced !== 0 ? part : []));
    const withheld = listWithheld(stores, dataset, { now, maxAgeS: maxRecordAgeS }, MAX_WITHHELD);
    return { sources, defaultSource, withheld, ...(unsourced === undefined ? {} : { unsourced }) };
  };
  return {
    datasets: readDatasets(state.db).map(({ id, dataset, definition }) => ({
      dataset,
      name: definition.name,
      definition,
      root: getCurrentRoot(state.db, id),
      records: records.count(id),
      pending: createSlots(state).pending(id),
      unconfirmed: countUnconfirmed(state, id, maxRecordAgeS, now),
      ...describeSources({ id, dataset, definition }),
    })),
    ...subjects.counts(),
    sharing: subjects.sharing().map((group) => group.map(({ reference }) => reference)),
    toEnrol: subjects.cutOff().map(({ reference }) => reference),
    severalRecords: listSeveralRecords({ subjects, records }, readDatasets(state.db), now),
    questions: createQuestions(state).counts(),
  };
}
