// An import that names no source goes to the default source. Its attributes can come in separate files, so it has a part
// for each attribute and scorecard, which is stored as a source of its own. No other source's name starts with a colon.
import { attributeOf, type DatasetDefinition, schemaOf } from "@quorate/proofs/internal";

const DEFAULT_PREFIX = ":";

/** The SQL condition for a row whose `source` is part of the default source. */
export const IS_DEFAULT = "source >= ':' AND source < ';'";

/** Whether a source is part of the default source. */
export function isDefault(source: string): boolean {
  return source.startsWith(DEFAULT_PREFIX);
}

/** Whether two sources have the same employee numbers. */
export function shareNumbers(one: string, other: string): boolean {
  return one === other || (isDefault(one) && isDefault(other));
}

/** A job's reference, by which the operator names it. A source's name has no slash. */
export function toReference({ source, number }: { readonly source: string; readonly number: string }): string {
  return isDefault(source) ? number : `${source}/${number}`;
}

/** The part of the default source that holds one attribute or scorecard. */
export type DefaultPart = {
  readonly source: string;
  readonly topic: bigint;
  /** The attribute's name, or those of the scorecard's fields. */
  readonly attributes: readonly string[];
};

/** Lists the parts of a dataset's default source. A definition never changes, so positions name them. */
export function listDefaultParts({ attributes, scorecards }: DatasetDefinition): readonly DefaultPart[] {
  const topics = [
    ...attributes.map((attribute) => ({ topic: attributeOf(attribute), fields: [attribute] })),
    ...scorecards.map((scorecard) => ({ topic: schemaOf(scorecard), fields: scorecard.fields })),
  ];
  return topics.map(({ topic, fields }, n) => ({
    source: `${DEFAULT_PREFIX}${n}`,
    topic,
    attributes: fields.map(({ name }) => name),
  }));
}
