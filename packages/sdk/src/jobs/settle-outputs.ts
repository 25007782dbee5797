import {
  generatePackageKey,
  Outcome,
  type Request,
  resultHashOf,
  settlementOf,
  termsOf,
  type Verdict,
  ZERO_ADDRESS,
} from "@quorate/core/internal";
import { completeJobOptions } from "./steps/request/build-request.ts";

/** What the settlement rules make of one provider's result. Amounts are in base units. */
export type SettledOutput = {
  readonly output: Uint8Array;
  readonly verdict: Verdict;
  readonly paid: bigint;
  readonly heldBond: bigint;
};

/** Settles a job with default terms by the contract's rules, as if each output were one provider's, at this price. */
export function settleOutputs(outputs: readonly Uint8Array[], price: bigint): readonly SettledOutput[] {
  // Settlement doesn't depend on who asks for what.
  const request = completeJobOptions({ token: ZERO_ADDRESS, priceCeiling: price, seats: outputs.length }) as Request;
  const places = outputs.map(() => ({ provider: ZERO_ADDRESS, price }));
  const terms = termsOf(request, 0, places);

  const key = generatePackageKey();
  const openings = outputs.map((output, place) => ({
    place,
    outcome: Outcome.Ok,
    resultHash: resultHashOf(key, output),
  }));
  const committed = [...outputs.keys()];
  const settled = settlementOf({ terms, openedAt: 0, committed, declined: [], promotions: [], openings });

  return settled.results.map(({ verdict, paid }, place) => ({
    output: outputs[place] as Uint8Array,
    verdict,
    paid,
    heldBond: settled.quarantined.includes(place) ? terms.bond : 0n,
  }));
}
