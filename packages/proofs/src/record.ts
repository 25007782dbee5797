import { FatalError } from "@quorate/core";
import {
  type AttributeDefinition,
  attributeDefinitionSchema,
  attributeOf,
  decimalBelow,
  hash,
  pack,
  parseWith,
  SCORECARD_FIELDS,
  type ScorecardDefinition,
  schemaOf,
  scorecardDefinitionSchema,
  unixTime,
  VALUE_LIMIT,
} from "@quorate/receipt-check/internal/questions";
import * as z from "zod";

/** A record's validity period and answer budget. */
export type RecordMeta = {
  /** The first valid second, in Unix time. It also identifies the budget's period. */
  readonly validFrom: number;
  /** The last valid second, in Unix time. */
  readonly validUntil: number;
  /** Maximum number of answers, from 1 to 65,535. Each yearly renewal adds the answers that were given. */
  readonly budget: number;
};

/** `validUntil` for an open-ended record, such as a current employee's salary. Payroll systems use the same date. */
export const NO_END: number = Date.UTC(10_000, 0, 1) / 1_000 - 1;

/** The first second of a time's year in UTC, which is when budgets renew. Both are in Unix seconds. */
export function getYearStart(time: number): number {
  return Date.UTC(new Date(time * 1_000).getUTCFullYear(), 0, 1) / 1_000;
}

/** One value of one subject. */
export type AttributeRecord = RecordMeta & {
  readonly kind: "attribute";
  readonly attribute: AttributeDefinition;
  /** Encoded. */
  readonly value: bigint;
};
/** One subject's values for a scorecard. */
export type ScorecardRecord = RecordMeta & {
  readonly kind: "scorecard";
  readonly scorecard: ScorecardDefinition;
  /** Eight, encoded; 0 where the scorecard has no field. */
  readonly values: readonly bigint[];
};
/** A record without its subject. */
export type RecordData = AttributeRecord | ScorecardRecord;

/** The subject that a leaf belongs to. */
export type LeafOwner = {
  /** From `subjectIdOf`. */
  readonly subjectId: bigint;
  /** Nullifier key of the subject. */
  readonly nk: bigint;
};

const value = decimalBelow(VALUE_LIMIT, "2^64");
const meta = { validFrom: unixTime, validUntil: unixTime, budget: z.int().min(1).max(65_535) };
/** Schema of a record in JSON: values are decimal strings of the encoded numbers. */
const recordSchema: z.ZodType<RecordData> = z.discriminatedUnion("kind", [
  z.strictObject({ kind: z.literal("attribute"), attribute: attributeDefinitionSchema, value, ...meta }),
  z.strictObject({
    kind: z.literal("scorecard"),
    scorecard: scorecardDefinitionSchema,
    values: z.array(value).length(SCORECARD_FIELDS),
    ...meta,
  }),
]);

/**
 * Parses a record from untrusted JSON.
 *
 * @throws FatalError `RECORD_INVALID`.
 */
export function parseRecord(json: unknown): RecordData {
  const record = parseWith(recordSchema, json, "RECORD_INVALID", "The record is malformed");
  checkRecord(record);
  return record;
}

/**
 * Rejects a record that no circuit can prove anything about.
 *
 * @throws FatalError `VALUE_OUT_OF_RANGE`, `RECORD_INVALID`.
 */
export function checkRecord(record: RecordData): void {
  const values = valuesOf(record);
  if (record.kind === "scorecard" && values.length !== SCORECARD_FIELDS) {
    throw invalid(`has ${values.length} values, a scorecard has ${SCORECARD_FIELDS}`);
  }
  if (values.some((number) => number < 0n || number >= VALUE_LIMIT)) {
    throw new FatalError("VALUE_OUT_OF_RANGE", "A value of the record does not fit into 64 bits. Encode it first.", {
      docsPath: "protocol/queries.md#identifiers-and-values",
    });
  }
  const unused = record.kind === "scorecard" ? values.slice(record.scorecard.fields.length) : [];
  if (unused.some((number) => number !== 0n)) throw invalid("has a value where its scorecard has no field");
  for (const time of [record.validFrom, record.validUntil]) {
    if (!Number.isInteger(time) || time < 0 || time >= 2 ** 40) throw invalid("has a time that isn't in Unix seconds");
  }
  if (record.validUntil < record.validFrom) throw invalid("ends before it begins");
  if (!Number.isInteger(record.budget) || record.budget < 1 || record.budget > 65_535) {
    throw invalid("has a budget outside of 1 to 65535");
  }
}

/** Returns a record's encoded values: one for an attribute, eight for a scorecard. */
export function valuesOf(record: RecordData): readonly bigint[] {
  return record.kind === "attribute" ? [record.value] : record.values;
}

/** Returns the ID of a record's attribute or scorecard schema. */
export function topicOf(record: RecordData): bigint {
  return record.kind === "attribute" ? attributeOf(record.attribute) : schemaOf(record.scorecard);
}

/** Returns the name of a record's attribute or scorecard. */
export function titleOf(record: RecordData): string {
  return record.kind === "attribute" ? record.attribute.name : record.scorecard.name;
}

/**
 * Computes a record's Merkle leaf.
 *
 * @throws FatalError `VALUE_OUT_OF_RANGE`, `RECORD_INVALID`, `FIELD_OVERFLOW`.
 */
export function leafOf(record: RecordData, { subjectId, nk }: LeafOwner): bigint {
  checkRecord(record);
  const terms = pack([BigInt(record.validFrom), BigInt(record.validUntil), BigInt(record.budget)], 40n);
  if (record.kind === "attribute") return hash(subjectId, attributeOf(record.attribute), record.value, terms, nk);
  const { values, scorecard } = record;
  const words = [values.slice(0, 3), values.slice(3, 6), values.slice(6)].map((part) => pack(part, 64n));
  // The terms have 96 bits and the schema 152: together below the modulus.
  return hash(subjectId, ...words, terms | (schemaOf(scorecard) << 96n), nk);
}

function invalid(why: string): FatalError {
  return new FatalError("RECORD_INVALID", `The record ${why}.`, { docsPath: "protocol/queries.md" });
}
