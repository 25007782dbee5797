import type { Hex } from "@quorate/core/internal";
import { concat, keccak256, numberToHex } from "viem";

/** A task that carriers take turns at. Each has its own order, so that no provider pays for everything. */
export type Duty = "commitments" | "promotion" | "openings" | "settlement" | "set" | "reveal-set";

/**
 * Sorts places into the order in which they take a duty. Everyone computes the same order, and nobody can choose it.
 */
export function dutyOrder(jobId: Hex, duty: Duty, places: readonly number[]): readonly number[] {
  const weight = (place: number): Hex =>
    keccak256(concat([jobId, numberToHex(duties.indexOf(duty), { size: 1 }), numberToHex(place, { size: 1 })]));
  return [...places]
    .map((place) => ({ place, weight: weight(place) }))
    .sort(byWeight)
    .map(({ place }) => place);
}

/**
 * When a place's turn starts, in Unix seconds, or undefined if it has none. The first acts at `since`, when the duty
 * arose, and each later one waits another `patienceSeconds`.
 */
export function getTurnTime(input: {
  readonly jobId: Hex;
  readonly duty: Duty;
  readonly places: readonly number[];
  readonly own: number;
  readonly since: number;
  readonly patienceSeconds: number;
}): number | undefined {
  const rank = dutyOrder(input.jobId, input.duty, input.places).indexOf(input.own);
  return rank < 0 ? undefined : input.since + rank * input.patienceSeconds;
}

const duties: readonly Duty[] = ["commitments", "promotion", "openings", "settlement", "set", "reveal-set"];

function byWeight(a: { weight: Hex }, b: { weight: Hex }): number {
  return a.weight < b.weight ? -1 : 1;
}
