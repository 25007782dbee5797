import { FatalError } from "@quorate/core";
import {
  type AnsweredQuestion,
  attributeOf,
  type DatasetDefinition,
  encodeStatement,
  parseStatement,
  type RecordData,
  type Statement,
  schemaOf,
  topicOf,
  valuesOf,
} from "@quorate/proofs/internal";
import type { SubjectRecord } from "@quorate/wire/internal";
import type { Hex } from "viem";
import type { GivenConsent, SeenRecord, SubjectState } from "../storage/subject-store.ts";

/** One of the subject's records, as the provider returned it. */
export type OwnRecordView = {
  /** Name of the attribute or scorecard. */
  readonly name: string;
  readonly record: RecordData;
  /** How much of the record's budget is used by given or promised answers. */
  readonly used: number;
  readonly leaf: bigint;
  /** The published root that the provider showed it under. */
  readonly root?: bigint;
  /**
   * - `published`: its leaf, recomputed with the subject's key, is under an on-chain root.
   * - `unpublished`: it isn't in the current tree.
   * - `foreign`: its leaf doesn't match the subject's key.
   * - `changed`: its values or identity document differ from when it was first seen.
   */
  readonly state: "published" | "unpublished" | "foreign" | "changed";
  /** For `changed` only: a sentence for each change, such as `income was 50 000 EUR and is 52 000 EUR now`. */
  readonly changes?: readonly string[] | undefined;
};

/** A record from the provider's reply, with its definition. */
export type FetchedRecord = { readonly shown: SubjectRecord; readonly record: RecordData };

/**
 * The identity hash that the provider puts in the subject's records.
 *
 * @throws FatalError `SUBJECT_NOT_ENROLLED` if the store has no enrollment.
 */
export function requirePerson(state: SubjectState, dataset: Hex): bigint {
  const person = state.persons[dataset];
  if (person !== undefined) return person;
  throw new FatalError(
    "SUBJECT_NOT_ENROLLED",
    `You aren't enrolled for dataset ${dataset}. Enroll with the code from your data provider, or restore a backup.`,
  );
}

/**
 * Resolves a record from a reply against the dataset's definitions.
 *
 * @throws FatalError `RECORD_INVALID`
 */
export function resolveRecord(shown: SubjectRecord, definition: DatasetDefinition): RecordData {
  const { topic, values, validFrom, validUntil, budget } = shown;
  const record = fromSeenRecord({ topic, values, validFrom, validUntil, budget }, definition);
  if (record !== undefined) return record;
  throw new FatalError(
    "RECORD_INVALID",
    `The provider shows a record "${shown.name}" that its dataset does not define. ` +
      "Do not consent to anything about it.",
  );
}

/** Resolves a stored record against the dataset's definitions. Undefined if the dataset doesn't define it. */
export function fromSeenRecord(
  { topic, values, validFrom, validUntil, budget }: Omit<SeenRecord, "dataset">,
  definition: DatasetDefinition,
): RecordData | undefined {
  const meta = { validFrom, validUntil, budget };
  const attribute = definition.attributes.find((item) => attributeOf(item) === topic);
  const [value] = values;
  if (attribute !== undefined && value !== undefined) return { kind: "attribute", attribute, value, ...meta };
  const scorecard = definition.scorecards.find((item) => schemaOf(item) === topic);
  return scorecard === undefined ? undefined : { kind: "scorecard", scorecard, values, ...meta };
}

/** Converts a record to its stored form. */
export function toSeenRecord(dataset: Hex, record: RecordData): SeenRecord {
  const { validFrom, validUntil, budget } = record;
  return { dataset, topic: topicOf(record), values: valuesOf(record), validFrom, validUntil, budget };
}

/** The record as it was first seen, or last accepted. */
export function findSeenRecord(state: SubjectState, dataset: Hex, record: RecordData): SeenRecord | undefined {
  const topic = topicOf(record);
  return state.seen.findLast(
    (seen) => seen.dataset === dataset && seen.topic === topic && seen.validFrom === record.validFrom,
  );
}

/**
 * Finds the record that a statement is about: the one for its attribute or scorecard that is valid on its day.
 *
 * @throws FatalError `RECORD_NOT_FOUND`
 */
export function findRecordForStatement(records: readonly FetchedRecord[], statement: Statement): FetchedRecord {
  const { nullifierTopic } = encodeStatement(statement);
  const { asOf } = statement;
  const about = records.filter(({ record }) => topicOf(record) === nullifierTopic);
  const valid = about.filter(({ record }) => record.validFrom <= asOf && asOf <= record.validUntil);
  // If none is valid, return another one, so that the rejection can explain why.
  const found = valid.find(({ shown }) => shown.path !== undefined) ?? valid[0] ?? about[0];
  if (found !== undefined) return found;
  const name = statement.kind === "attribute" ? statement.attribute.name : statement.scorecard.name;
  throw new FatalError(
    "RECORD_NOT_FOUND",
    `The provider holds no record "${name}" about you, so there's nothing to agree to.`,
  );
}

/**
 * Returns a published record's Merkle proof.
 *
 * @throws FatalError `RECORD_NOT_FOUND` if it isn't in a published tree.
 */
export function requirePath({ path, name }: SubjectRecord): NonNullable<SubjectRecord["path"]> {
  if (path !== undefined) return path;
  throw new FatalError(
    "RECORD_NOT_FOUND",
    `Your record "${name}" is not in the data that the provider has published. Ask it when it will be.`,
    { details: { state: "unpublished" } },
  );
}

/** The records that the subject currently accepts, without superseded versions. */
export function getAcceptedRecords(
  state: SubjectState,
  dataset: Hex,
  definition: DatasetDefinition,
): readonly RecordData[] {
  return state.seen
    .filter((seen) => seen.dataset === dataset)
    .flatMap((seen) => {
      const record = fromSeenRecord(seen, definition);
      return record !== undefined && findSeenRecord(state, dataset, record) === seen ? [record] : [];
    });
}

/** Converts a stored consent to the form that a review takes. */
export function toEarlierConsent(
  given: GivenConsent,
  state: SubjectState,
  definition: DatasetDefinition,
): AnsweredQuestion {
  const { dataset, validFrom, asker, givenAt } = given;
  const statement = parseStatement(given.statement);
  const { nullifierTopic } = encodeStatement(statement);
  const states = state.seen.filter(
    (seen) => seen.dataset === dataset && seen.topic === nullifierTopic && seen.validFrom === validFrom,
  );
  const then = states.findLast(({ acceptedAt = 0 }) => acceptedAt <= givenAt);
  const record = then === undefined || then === states.at(-1) ? undefined : fromSeenRecord(then, definition);
  return { statement, validFrom, asker, ...(record === undefined ? {} : { record }) };
}
