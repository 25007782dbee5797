// Providers get no IDs, so a voter's several ballots are settled here. The outcome doesn't depend on the rows' order,
// or on other voters' rows.
import { normalizeName } from "@quorate/programs/internal";
import type { DateOrder } from "../internal/cells/dates.ts";
import { LEFT_OUT_REASONS } from "../left-out.ts";
import { findLatest } from "./read-times.ts";

/**
 * Lets each voter's latest ballot count. Without times, or if the latest isn't certain, one of them counts only if all
 * that could be the latest are the same. A ballot without an ID is nobody's second vote.
 *
 * @param ballots Each row's ballot, as text that is equal for equal ballots.
 * @param times Each row's time as it's written, if there are any.
 * @returns By index, why a row doesn't count.
 */
export function settleSecondVotes(
  ids: readonly string[],
  ballots: readonly string[],
  times: readonly string[] | undefined,
  dates: DateOrder | undefined,
): ReadonlyMap<number, string> {
  const voters = new Map<string, number[]>();
  for (const [at, id] of ids.map(normalizeName).entries()) {
    if (id !== "") voters.get(id)?.push(at) ?? voters.set(id, [at]);
  }

  const reasons = new Map<number, string>();
  for (const rows of voters.values()) {
    if (rows.length === 1) continue;

    const mayBeLatest = findLatest(
      rows.map((at) => times?.[at] ?? ""),
      dates,
    );
    const latest = rows.filter((_, n) => mayBeLatest[n]);
    const isConflict = new Set(latest.map((at) => ballots[at])).size > 1;
    const why = isConflict ? LEFT_OUT_REASONS.voided : LEFT_OUT_REASONS.replaced;
    for (const at of rows) if (isConflict || at !== latest.at(-1)) reasons.set(at, why);
  }
  return reasons;
}
