// Adds up a person's amounts, for imports with and without a source. Times are in Unix seconds.
import { attributeOf, type DatasetDefinition, SIGN_SHIFT, VALUE_LIMIT } from "@quorate/proofs/internal";
import type { RecordBody } from "./storage/records.ts";

type Period = Pick<RecordBody, "validFrom" | "validUntil">;

/** The periods from each of some ascending times to the second before the next. */
export function listPeriods(times: readonly number[]): readonly Period[] {
  return times.slice(1).map((next, n) => ({ validFrom: times[n] as number, validUntil: next - 1 }));
}

/** The encoded sum of one topic's records. Undefined for scorecards, and for a sum that's out of range. */
export function sumAmounts({ attributes }: DatasetDefinition, parts: readonly RecordBody[]): bigint | undefined {
  const attribute = attributes.find((candidate) => attributeOf(candidate) === parts[0]?.topic);
  if (attribute === undefined) return undefined;

  const zero = attribute.signed ? SIGN_SHIFT : 0n;
  const sum = parts.reduce((total, { values }) => total + (values[0] as bigint) - zero, zero);
  return sum >= 0n && sum < VALUE_LIMIT ? sum : undefined;
}

/** Sums one topic's records for each period in which the same ones apply. Undefined if they can't be summed. */
export function sumOverlaps(
  definition: DatasetDefinition,
  bodies: readonly RecordBody[],
): readonly RecordBody[] | undefined {
  const times = new Set(bodies.flatMap(({ validFrom, validUntil }) => [validFrom, validUntil + 1]));
  const sums: RecordBody[] = [];

  for (const period of listPeriods([...times].sort((a, b) => a - b))) {
    const parts = bodies.filter((body) => body.validFrom <= period.validFrom && period.validFrom <= body.validUntil);
    const [first] = parts;
    if (first === undefined) continue;

    const sum = sumAmounts(definition, parts);
    if (sum === undefined) return undefined;
    sums.push({ ...first, ...period, values: [sum] });
  }
  return sums;
}
