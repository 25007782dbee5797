import {
  type AttributeDefinition,
  dateOf,
  describeValue,
  encodeStatement,
  type IdentityDocument,
  type IdentityField,
  NOBODY,
} from "@quorate/receipt-check/internal/questions";
import type { AnsweredQuestion } from "./internal/combine-answers.ts";
import { getYearStart, NO_END, type RecordData, topicOf, valuesOf } from "./record.ts";

/** Whether an earlier question was about a record. */
export function isAbout({ statement, validFrom }: AnsweredQuestion, record: RecordData): boolean {
  return validFrom === record.validFrom && encodeStatement(statement).nullifierTopic === topicOf(record);
}

/**
 * Describes for the subject what changed between two records with the same start. Empty if nothing did. A yearly
 * renewal is no change: the budget may grow by one answer for each consent of an earlier year.
 *
 * @param time The current time in Unix seconds.
 */
export function recordChanges(
  before: RecordData,
  now: RecordData,
  earlier: readonly AnsweredQuestion[],
  time: number,
): readonly string[] {
  const yearStart = getYearStart(time);
  const renewable = earlier.filter((question) => question.statement.asOf < yearStart && isAbout(question, now));
  const isBudgetKept = before.budget <= now.budget && now.budget <= before.budget + renewable.length;

  const fields: readonly AttributeDefinition[] = now.kind === "attribute" ? [now.attribute] : now.scorecard.fields;
  const [old, values] = [valuesOf(before), valuesOf(now)];
  return [
    ...fields.flatMap((field, n) =>
      old[n] === values[n]
        ? []
        : [
            `${field.name} was ${describeValue(old[n] ?? 0n, field)} and is ${describeValue(values[n] ?? 0n, field)} now`,
          ],
    ),
    ...(before.validUntil === now.validUntil ? [] : [endChange(before.validUntil, now.validUntil)]),
    ...(isBudgetKept ? [] : [`it gives ${now.budget} answers instead of ${before.budget}`]),
  ];
}

function endChange(before: number, now: number): string {
  if (now === NO_END) return `it has no end now, and ended on ${dateOf(before)} before`;
  return before === NO_END
    ? `it ends on ${dateOf(now)}, and had no end before`
    : `it ends on ${dateOf(now)} instead of ${dateOf(before)}`;
}

const parts: Readonly<Record<IdentityField, string>> = {
  name: "your name",
  birthDate: "your birth date",
  documentNumber: "your document number",
};

/**
 * Describes for the subject what changed in their identity document.
 *
 * @param before The earlier details, if they were kept.
 * @param now The data provider's current details, if it has any.
 * @param person The identity hash that the records hold now.
 */
export function describeIdentityChanges(
  before: IdentityDocument | undefined,
  now: IdentityDocument | undefined,
  person: bigint,
): readonly string[] {
  if (now === undefined) return [person === NOBODY ? "your records are without ID details now" : "your ID details"];
  if (before === undefined)
    return [`your ID details are ${now.name}, born ${now.birthDate}, document ${now.documentNumber} now`];
  return (Object.keys(parts) as IdentityField[])
    .filter((part) => before[part] !== now[part])
    .map((part) => `${parts[part]} was ${before[part]} and is ${now[part]} now`);
}
