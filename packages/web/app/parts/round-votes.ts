import { formatUnits, parseUnits } from "viem";
import { isNumeric } from "./result.ts";

/** Enough for a chart. */
const USUAL_PLACES = 2;

/** More than any counting rule has. */
const EXACT_PLACES = 18;

/** A number of votes for a chart. */
export type RoundedVotes = {
  /** A decimal. Undefined if the candidate is out. */
  readonly rounded: string | undefined;
  readonly hasQuota: boolean;
};

/**
 * Rounds one round's totals to two decimals. A total keeps more where it would otherwise look tied with a different
 * one, or look as if it had reached the quota.
 */
export function roundVotes(
  totals: readonly string[],
  quota: string,
): { readonly totals: readonly RoundedVotes[]; readonly quota: string; readonly isExact: boolean } {
  const exactQuota = parseVotes(quota) ?? 0n;
  const exact = totals.map(parseVotes);
  const counted = exact.filter((votes) => votes !== undefined);

  // Meek's method brings the elected to within a millionth of the quota. Those differences decide nothing.
  const isAtQuota = (votes: bigint): boolean =>
    votes >= exactQuota && round(votes, USUAL_PLACES) === round(exactQuota, USUAL_PLACES);
  const rivals = [...new Set([exactQuota, ...counted.filter((votes) => !isAtQuota(votes))])];

  const show = (votes: bigint): bigint => round(votes, countPlaces(isAtQuota(votes) ? exactQuota : votes, rivals));
  const write = (votes: bigint): string => formatUnits(show(votes), EXACT_PLACES);

  return {
    totals: exact.map((votes) =>
      votes === undefined
        ? { rounded: undefined, hasQuota: false }
        : { rounded: write(votes), hasQuota: votes >= exactQuota },
    ),
    quota: write(exactQuota),
    isExact: [exactQuota, ...counted].every((votes) => show(votes) === votes),
  };
}

function parseVotes(text: string): bigint | undefined {
  return isNumeric(text) ? parseUnits(text, EXACT_PLACES) : undefined;
}

/** The fewest decimals that tell a total from all different ones. */
function countPlaces(votes: bigint, rivals: readonly bigint[]): number {
  const looksTied = (places: number): boolean =>
    rivals.some((other) => other !== votes && round(other, places) === round(votes, places));

  let places = USUAL_PLACES;
  while (places < EXACT_PLACES && looksTied(places)) places += 1;
  return places;
}

function round(votes: bigint, places: number): bigint {
  const step = 10n ** BigInt(EXACT_PLACES - places);
  return ((votes + step / 2n) / step) * step;
}
