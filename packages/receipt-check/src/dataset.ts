import { canonicalJson, FatalError, utf8 } from "@quorate/core/internal";
import { type Hex, keccak256 } from "viem";
import * as z from "zod/mini";
import { parseWith } from "./internal/json.ts";

/** Defines the meaning of a number in a record. Equal definitions denote the same attribute. */
export type AttributeDefinition = {
  readonly name: string;
  /** For example `EUR`; empty for counts and scores. */
  readonly unit: string;
  /** Decimal places, from 0 to 18. */
  readonly scale: number;
  /** Whether values may be negative. */
  readonly signed: boolean;
  readonly description: string;
};

/** Up to eight attributes of one record that are queried together. */
export type ScorecardDefinition = {
  readonly name: string;
  readonly description: string;
  /** One to eight uniquely named fields, in the order of the values. */
  readonly fields: readonly AttributeDefinition[];
};

/** What a data provider answers questions about. Its hash identifies the dataset. */
export type DatasetDefinition = {
  readonly version: 1;
  readonly name: string;
  /** Whether questions may be about days before yesterday. */
  readonly history: boolean;
  readonly attributes: readonly AttributeDefinition[];
  readonly scorecards: readonly ScorecardDefinition[];
};

/** The number of values in a scorecard. Unused ones are 0. */
export const SCORECARD_FIELDS = 8;
/** The size of a schema ID, in bits. */
export const SCHEMA_BITS = 152n;

// Two Unicode forms of one word must not make two attributes that look the same.
const words = (max: number, min = 0): z.ZodMiniString =>
  z.string().check(
    z.minLength(min),
    z.maxLength(max),
    z.refine((text) => text === text.normalize("NFC").trim(), "is not in Unicode NFC, or has space around it"),
    z.refine((text) => text.isWellFormed() && !/\p{C}/u.test(text), "has control characters"),
  );

/** Schema of an attribute in JSON. */
export const attributeDefinitionSchema: z.ZodMiniType<AttributeDefinition> = z.strictObject({
  name: words(100, 1).check(z.refine((name) => name !== "__proto__", "isn't a valid name")),
  unit: words(40),
  scale: z.int().check(z.gte(0), z.lte(18)),
  signed: z.boolean(),
  description: words(1000),
});
// Keys follow the schema's order, so equal values serialize equally.
const differ =
  <T>(key: (item: T) => string) =>
  (items: readonly T[]): boolean =>
    new Set(items.map(key)).size === items.length;
/** Schema of a scorecard in JSON. */
export const scorecardDefinitionSchema: z.ZodMiniType<ScorecardDefinition> = z.strictObject({
  name: words(100, 1),
  description: words(1000),
  fields: z.array(attributeDefinitionSchema).check(
    z.minLength(1),
    z.maxLength(SCORECARD_FIELDS),
    z.refine(
      differ(({ name }: AttributeDefinition) => name),
      "has a name twice",
    ),
  ),
});
/** Schema of a dataset's definition in JSON. */
export const datasetDefinitionSchema: z.ZodMiniType<DatasetDefinition> = z.strictObject({
  version: z.literal(1),
  name: words(100, 1),
  history: z.boolean(),
  attributes: z
    .array(attributeDefinitionSchema)
    .check(z.maxLength(1000), z.refine(differ(JSON.stringify), "has an attribute twice")),
  scorecards: z
    .array(scorecardDefinitionSchema)
    .check(z.maxLength(1000), z.refine(differ(JSON.stringify), "has a scorecard twice")),
});

/**
 * Parses a dataset definition from untrusted JSON.
 *
 * @throws FatalError `DATASET_INVALID`, also for unknown fields, which would change the hash without meaning anything.
 */
export function parseDatasetDefinition(json: unknown): DatasetDefinition {
  return parseWith(datasetDefinitionSchema, json, "DATASET_INVALID", "The definition of the dataset is malformed");
}

/** Computes an attribute's ID: `keccak256(canonical JSON) >> 8`. */
export function attributeOf(definition: AttributeDefinition): bigint {
  const known = numbers.get(definition);
  if (known !== undefined) return known;
  const number = digest(plainAttribute(definition)) >> 8n;
  numbers.set(definition, number);
  return number;
}

/** Cached, because an import needs the ID for every row. */
const numbers = new WeakMap<AttributeDefinition, bigint>();

/** Computes a scorecard's schema ID: `keccak256(canonical JSON) >> 104`, never 0. */
export function schemaOf({ name, description, fields }: ScorecardDefinition): bigint {
  const schema = digest({ name, description, fields: fields.map(plainAttribute) }) >> 104n;
  if (schema === 0n) throw new FatalError("DATASET_INVALID", "The schema's number is 0. Change its description.");
  return schema;
}

/** Computes the hash that a dataset is registered with: `keccak256(canonical JSON)`. */
export function definitionHash({ version, name, history, attributes, scorecards }: DatasetDefinition): Hex {
  return keccak256(
    utf8(
      canonicalJson({
        version,
        name,
        history,
        attributes: attributes.map(plainAttribute),
        scorecards: scorecards.map((card) => ({
          name: card.name,
          description: card.description,
          fields: card.fields.map(plainAttribute),
        })),
      }),
    ),
  );
}

function plainAttribute({ name, unit, scale, signed, description }: AttributeDefinition): AttributeDefinition {
  return { name, unit, scale, signed, description };
}

function digest(value: unknown): bigint {
  return BigInt(keccak256(utf8(canonicalJson(value))));
}
