import { encodeAbiParameters, type Hex, keccak256 } from "viem";
import { termsMembers } from "../crypto/typed-data.ts";
import { shareOf } from "../parsing/amounts.ts";
import type { Place, Request, Terms } from "./job.ts";

/**
 * Builds the terms that `open` fixes for a request and its panel.
 *
 * @param spares The actual number of spares.
 * @param places Seats, then spares, then shadows.
 */
export function termsOf(request: Request, spares: number, places: readonly Place[]): Terms {
  const own = { ...request, spares, places: places.map(({ provider, price }) => ({ provider, price })) };
  return Object.fromEntries(termsMembers.map(({ name }) => [name, own[name]])) as unknown as Terms;
}

/** Computes the hash that the contract stores: `keccak256(abi.encode(terms))`. */
export function hashTerms(terms: Terms): Hex {
  return keccak256(encodeAbiParameters([{ type: "tuple", components: termsMembers }], [terms]));
}

/** A place's role in the panel. */
export type PlaceRole = "seat" | "spare" | "shadow";

/** Returns the role of the place at an index. */
export function roleOfPlace(terms: Pick<Terms, "seats" | "spares">, place: number): PlaceRole {
  if (place < terms.seats) return "seat";
  return place < terms.seats + terms.spares ? "spare" : "shadow";
}

/**
 * Computes the requester's escrow in base units: `n × highest seat or spare price + Σ shadow prices + Σ standby fees +
 * settlement fee`. Any spare may take any seat, so every seat is covered at the highest price.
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
