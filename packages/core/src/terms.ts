import { encodeAbiParameters, type Hex, keccak256 } from "viem";
import { shareOf } from "./amounts.ts";
import type { Place, Request, Terms } from "./job.ts";
import { termsMembers } from "./typed-data.ts";

/**
 * Terms that `open` fixes for a request and its panel.
 *
 * @param spares Number of spares opened.
 * @param places Seats, spares, shadows.
 */
export function termsOf(request: Request, spares: number, places: readonly Place[]): Terms {
  const own = { ...request, spares, places: places.map(({ provider, price }) => ({ provider, price })) };
  return Object.fromEntries(termsMembers.map(({ name }) => [name, own[name]])) as unknown as Terms;
}

/**
 * Hash under which the contract stores terms: `keccak256(abi.encode(terms))`.
 *
 * @param terms Terms of an open job.
 */
export function hashTerms(terms: Terms): Hex {
  return keccak256(encodeAbiParameters([{ type: "tuple", components: termsMembers }], [terms]));
}

/** What a place is for. */
export type PlaceRole = "seat" | "spare" | "shadow";

/**
 * Role of a place by its index.
 *
 * @param terms Terms of the job.
 * @param place Index of the place.
 */
export function roleOfPlace(terms: Pick<Terms, "seats" | "spares">, place: number): PlaceRole {
  if (place < terms.seats) return "seat";
  return place < terms.seats + terms.spares ? "spare" : "shadow";
}

/**
 * What the requester escrows: `n × highest price among seats and spares + Σ prices of shadows + Σ standby fees +
 * carrier fee`. Any spare may end up in any seat, so every seat is covered at the highest price.
 *
 * @param terms Terms of the job.
 * @returns Base units.
 */
export function escrowOf(terms: Pick<Terms, "seats" | "spares" | "places" | "standbyBps" | "carrierFee">): bigint {
  let highest = 0n;
  let sum = terms.carrierFee;
  terms.places.forEach(({ price }, place) => {
    const role = roleOfPlace(terms, place);
    if (role === "shadow") sum += price;
    else if (price > highest) highest = price;
    if (role === "spare") sum += shareOf(price, terms.standbyBps);
  });
  return sum + BigInt(terms.seats) * highest;
}
