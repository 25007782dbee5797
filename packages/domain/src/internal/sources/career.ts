// What the sources say about one person, and the records that follow from it. Times are in Unix seconds.
import {
  type DatasetDefinition,
  type IdentityDocument,
  type RecordData,
  SIGN_SHIFT,
  VALUE_LIMIT,
} from "@quorate/proofs/internal";
import { isCurrency } from "@quorate/tables/internal";
import { type RecordBody, toRecordData, type WantedRecord } from "../storage/records.ts";
import { isDefault, toReference } from "./names.ts";

/** A job's value for a period. */
export type JobValue = RecordBody & {
  /**
   * It was migrated from a sum over this many jobs, whose shares weren't stored. One of them has the total and the
   * others zero, so it only counts while all of them do.
   */
  readonly sumParts?: number;
};

/** A person's rows in one source, under one employee number. */
export type Job = {
  readonly source: string;
  readonly number: string;
  /** As this source has them. Only the default source may have none. */
  readonly papers: IdentityDocument | undefined;
  /** From the mapping's `login` column. */
  readonly login?: string | undefined;
  /** The default source's number that it took over. */
  readonly formerReference?: string | undefined;
  /** The names of the attributes that its source has, including scorecards' fields. */
  readonly attributes: readonly string[];
  /** Overlapping ones are added up. A job can outlast them, as when next month's file is late. */
  readonly values: readonly JobValue[];
  readonly startsAt: number;
  /** Only a departure sets it. */
  readonly endsAt: number;
  /** The files show that it had begun by `since`, and still lasted on the day of `through`. */
  readonly since: number;
  readonly through: number;
  /** The day of the last file that listed it. */
  readonly listedAt: number;
  /** The day on which the operator said that it had ended. Files up to that day don't bring it back. */
  readonly settledAt?: number | undefined;
};

/** Why a row was held back. */
export type DoubtKind = "invalid" | "repeated" | "rehire" | "similar" | "identity" | "name" | "login";

/** A row that was held back, and may be this person's. */
export type Doubt = Pick<Job, "source" | "number" | "login"> & {
  readonly kind: DoubtKind;
  /** The row has their ID details, so its reference and login may open their page. */
  readonly isTheirs: boolean;
};

/** A person's jobs in one dataset, including the ended ones. */
export type Career = { readonly jobs: readonly Job[]; readonly doubts: readonly Doubt[] };

/** Why a person gets no answers. */
export type HoldReason = DoubtKind | "overlap" | "expired" | "noValue" | "notAddable" | "unsourced";

/** A reason to give no answers, and the references that it's about. */
export type Hold = {
  readonly reason: HoldReason;
  readonly references: readonly string[];
  /** It only stops questions about this attribute. */
  readonly attribute?: string;
};

/** The names of a record's attribute, or of its scorecard's fields. */
function listAttributeNames(definition: DatasetDefinition, body: RecordBody): readonly string[] {
  const record = toRecordData(definition, body);
  return record.kind === "attribute" ? [record.attribute.name] : record.scorecard.fields.map(({ name }) => name);
}

/** The jobs that a person has at a time. */
export function listJobsAt({ jobs }: Career, time: number): readonly Job[] {
  return jobs.filter((job) => (job.startsAt <= time && time <= job.endsAt) || listValuesAt(job, time).length > 0);
}

/** The times from which a person's jobs or values differ from the second before, in order. */
export function listTurningPoints({ jobs }: Career): readonly number[] {
  const times = jobs.flatMap(({ startsAt, endsAt, values }) => [
    startsAt,
    endsAt + 1,
    ...values.flatMap(({ validFrom, validUntil }) => [validFrom, validUntil + 1]),
  ]);
  return [...new Set(times)].sort((a, b) => a - b);
}

/** Whether two jobs or sources have an attribute in common. */
export function sharesAttribute(one: Pick<Job, "attributes">, other: Pick<Job, "attributes">): boolean {
  return one.attributes.some((name) => other.attributes.includes(name));
}

/** Groups the jobs that add up: those of all named sources, and those of each part of the default source. */
export function groupJobs(jobs: readonly Job[]): readonly (readonly Job[])[] {
  return [...Map.groupBy(jobs, ({ source }) => (isDefault(source) ? source : "")).values()];
}

/** A job in the default source may be the same as one in a named source, so together they give no answers. */
export function listUnsourced(jobs: readonly Job[]): readonly Hold[] {
  const named = jobs.filter((job) => !isDefault(job.source));
  return jobs
    .filter((job) => isDefault(job.source) && named.some((other) => sharesAttribute(job, other)))
    .map((job) => ({ reason: "unsourced", references: [toReference(job)] }));
}

/** Why the jobs that a person has at a time can't be added up. It reads no value, unless their sum is out of range. */
export function listConflicts(definition: DatasetDefinition, career: Career, time: number): readonly Hold[] {
  const isBlank = (jobs: readonly Job[]): boolean =>
    jobs.every((job) => isDefault(job.source) && listValuesAt(job, time).length === 0);

  const groups = groupJobs(listJobsAt(career, time)).filter((jobs) => !isBlank(jobs));
  return groups.flatMap((jobs) => listGroupConflicts(definition, jobs, time));
}

function listGroupConflicts(definition: DatasetDefinition, current: readonly Job[], time: number): readonly Hold[] {
  const attributes = new Set(current.flatMap((job) => job.attributes));

  return [...attributes].flatMap((attribute): readonly Hold[] => {
    const jobs = current.filter((job) => job.attributes.includes(attribute));
    const references = jobs.map(toReference);
    const values = jobs.map((job) =>
      listValuesAt(job, time).filter((body) => listAttributeNames(definition, body).includes(attribute)),
    );

    const summed = jobs.filter((_, n) => values[n]?.some(({ sumParts }) => sumParts !== undefined));
    const sumParts = values.flat().find((body) => body.sumParts !== undefined)?.sumParts ?? 0;
    if (summed.length < sumParts) return [{ reason: "noValue", references: summed.map(toReference), attribute }];
    if (sumParts === jobs.length) return [];

    if (!canAddUp(definition, values)) return [{ reason: "notAddable", references, attribute }];
    if (jobs.length === 1) return [];

    const lacking = jobs.filter((_, n) => values[n]?.length === 0);
    const isOpen = jobs.some((one) => jobs.some((other) => one !== other && one.through < other.since));
    // Nobody needs to settle an overlap that changes no value.
    if (isOpen && lacking.length < jobs.length) return [{ reason: "overlap", references, attribute }];
    return lacking.length === 0 ? [] : [{ reason: "noValue", references: lacking.map(toReference), attribute }];
  });
}

/**
 * One record for each topic and period without a conflict: the sum of the jobs' values. The default source has records
 * of its own, so that a while in both kinds of source splits no record, which would renew its budget.
 */
export function deriveRecords(definition: DatasetDefinition, { jobs }: Career): readonly WantedRecord[] {
  return groupJobs(jobs).flatMap((group) => deriveSums(definition, { jobs: group, doubts: [] }));
}

function deriveSums(definition: DatasetDefinition, career: Career): readonly WantedRecord[] {
  const periods: { parts: readonly RecordBody[]; validFrom: number; validUntil: number; confirmedAt: number }[] = [];

  const times = listTurningPoints(career);
  for (const [n, next] of times.slice(1).entries()) {
    const [validFrom, validUntil] = [times[n] as number, next - 1];
    const blocked = new Set(listConflicts(definition, career, validFrom).map(({ attribute }) => attribute));
    const entries = career.jobs.flatMap((job) => listValuesAt(job, validFrom).map((body) => ({ job, body })));

    for (const group of Map.groupBy(entries, ({ body }) => body.topic).values()) {
      const parts = group.map(({ body }) => body);
      if (listAttributeNames(definition, parts[0] as RecordBody).some((name) => blocked.has(name))) continue;

      // Another topic's turning point must not split a record either.
      const earlier = periods.find((period) => period.validUntil + 1 === validFrom && isSameList(period.parts, parts));
      const confirmedAt = Math.min(...group.map(({ job }) => job.listedAt));
      if (earlier === undefined) periods.push({ parts, validFrom, validUntil, confirmedAt });
      else earlier.validUntil = validUntil;
    }
  }

  return periods.map(({ parts, validFrom, validUntil, confirmedAt }) => {
    const { topic, values } = parts[0] as RecordBody;
    const budget = Math.min(...parts.map((part) => part.budget));
    const sum = parts.length === 1 ? values : [sumAmounts(definition, parts) as bigint];
    return { body: { topic, values: sum, validFrom, validUntil, budget }, confirmedAt };
  });
}

/** A job's values that apply at a time. */
export function listValuesAt({ values }: Job, time: number): readonly JobValue[] {
  return values.filter(({ validFrom, validUntil }) => validFrom <= time && time <= validUntil);
}

/** Across jobs, only money in one currency adds up. Within a job, the operator has asked for it. */
function canAddUp(definition: DatasetDefinition, valuesByJob: readonly (readonly RecordBody[])[]): boolean {
  const isShared = valuesByJob.filter((values) => values.length > 0).length > 1;
  const all = valuesByJob.flat();
  const amounts = all.filter((body) => toRecordData(definition, body).kind === "attribute");
  const scorecards = all.filter((body) => !amounts.includes(body)).map(({ topic }) => topic);
  if (scorecards.length > (isShared ? 0 : new Set(scorecards).size)) return false;

  const [first] = amounts;
  if (first === undefined) return true;
  if (amounts.some(({ topic }) => topic !== first.topic)) return false;

  const { attribute } = toRecordData(definition, first) as Extract<RecordData, { kind: "attribute" }>;
  const isMoney = attribute.unit.split(/[^\p{L}\p{Sc}]/u).some(isMoneyUnit);
  return (isMoney || !isShared) && sumAmounts(definition, amounts) !== undefined;
}

/** The encoded sum of one attribute's amounts. Undefined if it's out of range. */
function sumAmounts(definition: DatasetDefinition, parts: readonly RecordBody[]): bigint | undefined {
  const zero = getZero(definition, parts[0] as RecordBody);
  const sum = parts.reduce((total, { values }) => total + (values[0] as bigint) - zero, zero);
  return sum >= 0n && sum < VALUE_LIMIT ? sum : undefined;
}

/** How an amount's attribute encodes zero. */
export function getZero(definition: DatasetDefinition, body: RecordBody): bigint {
  const record = toRecordData(definition, body);
  return record.kind === "attribute" && record.attribute.signed ? SIGN_SHIFT : 0n;
}

function isMoneyUnit(word: string): boolean {
  return isCurrency(word) || /^\p{Sc}$/u.test(word);
}

function isSameList<T>(one: readonly T[], other: readonly T[]): boolean {
  return one.length === other.length && one.every((item, n) => item === other[n]);
}
