// Providers get no IDs, so a voter's several ballots are settled here. The outcome doesn't depend on the rows' order.
import { normalizeName } from "@quorate/programs";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import type { Times } from "./read-times.ts";

/**
 * Lets each voter's latest ballot count. Without times, or if the latest isn't certain, one of them counts only if all
 * that could be the latest are the same. A ballot without an ID is nobody's second vote.
 *
 * @param ballots Each row's ballot, as text that is equal for equal ballots.
 * @param readings Each way to read the times. Empty if there are none.
 * @returns By index, why a row doesn't count.
 */
export function settleSecondVotes(
  ids: readonly string[],
  ballots: readonly string[],
  readings: readonly Times[],
): ReadonlyMap<number, string> {
  const voters = new Map<string, number[]>();
  for (const [at, id] of ids.map(normalizeName).entries()) {
    if (id !== "") voters.get(id)?.push(at) ?? voters.set(id, [at]);
  }

  const reasons = new Map<number, string>();
  for (const rows of voters.values()) {
    if (rows.length === 1) continue;

    const latest = readings.length === 0 ? rows : readings.flatMap((times) => listLatest(rows, times));
    const isConflict = new Set(latest.map((at) => ballots[at])).size > 1;
    const why = isConflict ? LEFT_OUT_REASONS.voided : LEFT_OUT_REASONS.replaced;
    for (const at of rows) if (isConflict || at !== latest.at(-1)) reasons.set(at, why);
  }
  return reasons;
}

/** A ballot without a readable time could be the latest too. */
function listLatest(rows: readonly number[], times: Times): readonly number[] {
  const last = rows.reduce((most, at) => Math.max(most, times[at] ?? most), Number.NEGATIVE_INFINITY);
  return rows.filter((at) => (times[at] ?? last) === last);
}
