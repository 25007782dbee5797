import { count } from "../../../lib/format.ts";
import type { ProviderRecord } from "../../../parts/seats.ts";

/** What the chain shows of a provider, for people who choose. */
export type PublicRecord = {
  /** What it did. */
  readonly text: string;
  /** What went wrong; empty if nothing did. */
  readonly wrong: string;
};

/**
 * A provider's public history, with whoever it worked for.
 *
 * @param record - From the chain; undefined for one that never computed anything.
 */
export function recordWords(record: ProviderRecord | undefined): PublicRecord {
  const { aligned = 0, faults = 0, late = 0 } = record ?? {};
  const ended = aligned + faults + late;
  if (ended === 0) return { text: "No jobs yet", wrong: "" };
  const wrong = [
    ...(faults === 0 ? [] : [count(faults, "wrong answer")]),
    ...(late === 0 ? [] : [late === 1 ? "too late once" : `too late ${late} times`]),
  ];
  return { text: `Right in ${aligned} of ${count(ended, "job")}`, wrong: wrong.join(", ") };
}
