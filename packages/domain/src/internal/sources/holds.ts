// Why a person gets no answers. Times are in Unix seconds.
import type { DatasetDefinition, Statement } from "@quorate/proofs/internal";
import type { Dataset } from "../context.ts";
import { type Careers, createCareers } from "../storage/careers.ts";
import { createRecords, type Records } from "../storage/records.ts";
import type { State } from "../storage/state.ts";
import { createSubjects, type StoredSubject, type Subjects } from "../storage/subjects.ts";
import {
  type Career,
  groupJobs,
  type Hold,
  type HoldReason,
  listConflicts,
  listJobsAt,
  listUnsourced,
  listValuesAt,
} from "./career.ts";
import { toReference } from "./names.ts";

/** What holds are read from. */
export type HoldStores = { readonly subjects: Subjects; readonly records: Records; readonly careers: Careers };

/** A person who gets no answers. */
export type Withheld = {
  readonly reason: HoldReason;
  /** Such as `acme/17`, for the employee number 17 in the source `acme`. */
  readonly references: readonly string[];
  /** What the reason means, and what the operator can do. */
  readonly advice: string;
};

type Times = {
  /** The time that a question is about. */
  readonly asOf: number;
  readonly now: number;
  readonly maxAgeS: number | undefined;
};

/** Opens the stores of a state. */
export function openHoldStores(state: State): HoldStores {
  return { subjects: createSubjects(state), records: createRecords(state), careers: createCareers(state) };
}

/** Lists the holds that one career gives by itself. */
export function listHolds(
  definition: DatasetDefinition,
  career: Career,
  { asOf, now, maxAgeS = Number.POSITIVE_INFINITY }: Times,
): readonly Hold[] {
  const doubts = career.doubts.map((doubt) => ({ reason: doubt.kind, references: [toReference(doubt)] }));
  const jobs = listJobsAt(career, asOf);

  // A single job's record expires like any other.
  const time = definition.history ? asOf : now;
  const expired = groupJobs(jobs)
    .flatMap((group) => (group.length > 1 ? group : []))
    .filter((job) => time > job.listedAt + maxAgeS)
    .map((job) => ({ reason: "expired" as const, references: [toReference(job)] }));

  const hasValue = (reference: string): boolean =>
    jobs.some((job) => toReference(job) === reference && listValuesAt(job, asOf).length > 0);
  // One attribute that's blank or can't be added up is no reason to doubt the others.
  const conflicts = listConflicts(definition, career, asOf).map(({ attribute, ...hold }) => {
    const isPartial = hold.reason === "notAddable" || (hold.reason === "noValue" && hold.references.every(hasValue));
    return isPartial ? { ...hold, attribute: attribute as string } : hold;
  });
  return [...doubts, ...expired, ...conflicts];
}

/**
 * Lists a person's holds, under any of their references.
 *
 * @param own Stands in for the subject's stored career.
 */
export function readHolds(
  stores: HoldStores,
  dataset: Dataset,
  subject: StoredSubject,
  times: Times,
  own?: Career,
): readonly Hold[] {
  const group = stores.subjects.withIdentity(subject);
  const careers = group.flatMap(({ id }) => (id === subject.id && own) || (stores.careers.of(id, dataset.id) ?? []));

  const jobs = careers.flatMap((career) => listJobsAt(career, times.asOf));
  return [...listUnsourced(jobs), ...careers.flatMap((career) => listHolds(dataset.definition, career, times))];
}

/** Finds the reason why a statement about a person gets no answer, if their jobs give one. */
export function findHold(
  stores: HoldStores,
  dataset: Dataset,
  subject: StoredSubject,
  statement: Statement,
  times: Omit<Times, "asOf">,
): HoldReason | undefined {
  const asked = statement.kind === "attribute" ? [statement.attribute] : statement.scorecard.fields;
  const holds = readHolds(stores, dataset, subject, { ...times, asOf: statement.asOf });
  return holds.find(({ attribute }) => attribute === undefined || asked.some(({ name }) => name === attribute))?.reason;
}

/** Lists up to `limit` people who get no answers about the present, each with their first reason. */
export function listWithheld(
  stores: HoldStores,
  dataset: Dataset,
  times: Omit<Times, "asOf">,
  limit: number,
): readonly Withheld[] {
  const withheld: Withheld[] = [];
  for (const id of stores.careers.listMaybeHeld(dataset.id, times.now, times.maxAgeS)) {
    const [hold] = readHolds(stores, dataset, stores.subjects.byId(id), { ...times, asOf: times.now });
    if (hold !== undefined) withheld.push(toWithheld(hold));
    if (withheld.length === limit) break;
  }
  return withheld;
}

const BY_HAND = "If the job has ended instead, run quorate data-provider settle with its reference and --ended";

const ADVICE: Readonly<Record<HoldReason, string>> = {
  invalid: "Their row has a cell that can't be read. Correct the file, and import it again",
  repeated:
    "Several rows have this number. Leave one out and import the file again, or add --add-up if they're one " +
    "person's contracts. If they're for different years, add --pay-year COLUMN or --where instead",
  rehire:
    "This number is new, but the source has had their ID details under another. If it's a rehire or a second " +
    "contract, import the file again with --new and the number",
  similar:
    "This number is new, but one on file differs only in zeros, hyphens or case. If they're one person, correct the " +
    "file, or the old number with quorate data-provider rename. If not, import the file again with --new and the number",
  identity:
    "This number now has another person's ID details. Correct the file and import it again. Add --new-papers and " +
    "the number if it's the same person, or --new and the number if it was given to someone else",
  name:
    "Their birth date and document number are on file under another name. Correct the file and import it again, " +
    "or add --new-papers and the number if it's the same person",
  login:
    "Their login belongs to someone with other ID details. Correct one of the files and import it again, " +
    "or add --new and the number if the login is theirs now",
  overlap:
    "The files don't show yet whether these jobs overlap, or one replaced the other. The next files will. If you " +
    "know, run quorate data-provider settle with all references and --current, or with the old one and --ended",
  expired: `No file has listed this job lately, and they have another. Import the source's current file. ${BY_HAND}`,
  noValue: `This job has no current value, and they have another. Import a file that has one, or name the column that marks leavers with --last-day. ${BY_HAND}`,
  notAddable:
    "These jobs have values that can't be added up, such as scores or different currencies, so questions about " +
    "those are refused",
  unsourced:
    "They have a job in a named source, and this one in the default source. To move it, import its employer's file with " +
    "--source and --take-over. To end it, run quorate data-provider settle with its reference and --ended",
};

/** Adds the advice for a hold. */
export function toWithheld({ reason, references }: Hold): Withheld {
  return { reason, references, advice: `${ADVICE[reason]}.` };
}
