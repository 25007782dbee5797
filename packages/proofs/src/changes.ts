import {
  type AttributeDefinition,
  dateOf,
  describeValue,
  type IdentityDocument,
  type IdentityField,
  NOBODY,
} from "@quorate/receipt-check/internal/questions";
import { NO_END, type RecordData, valuesOf } from "./record.ts";

/** Describes for the subject what changed between two records with the same start. Empty if nothing did. */
export function recordChanges(before: RecordData, now: RecordData): readonly string[] {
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
    ...(before.budget === now.budget ? [] : [`it gives ${now.budget} answers instead of ${before.budget}`]),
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
