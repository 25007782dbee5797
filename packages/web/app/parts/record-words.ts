import type { GetStandingReturnType } from "@quorate/sdk/internal/actions";
import { count, formatInteger } from "../lib/format.ts";

/**
 * A provider's track record in words, from the contract's counters. These cover the whole history, however few blocks
 * this browser has read. Only jobs in which the provider agreed, was outvoted or late count: waiting as a spare doesn't.
 */
export function describeRecord({ aligned, faults, late }: Pick<GetStandingReturnType, "aligned" | "faults" | "late">): {
  readonly text: string;
  /** Empty if the provider was never outvoted or late. */
  readonly problems: string;
} {
  const judged = aligned + faults + late;
  const problems = [faults > 0 && count(faults, "outvoted answer"), late > 0 && count(late, "missed deadline")];
  return {
    text: judged === 0 ? "No track record yet" : `Agreed in ${formatInteger(aligned)} of ${count(judged, "job")}`,
    problems: problems.filter(Boolean).join(", "),
  };
}
