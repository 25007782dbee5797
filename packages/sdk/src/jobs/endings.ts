import {
  type Hex,
  Outcome,
  type Request,
  type SettlementFacts,
  settlementOf,
  termsOf,
  ZERO_ADDRESS,
} from "@quorate/core/internal";
import { completeJobOptions } from "./steps/request/build-request.ts";
import type { JobOptions } from "./steps/request/job-options.ts";

/** One way for a job to end, with every provider at the maximum price. Amounts are in base units. */
export type JobEnding = {
  readonly kind: "all-agree" | "one-late" | "one-declines" | "one-differs" | "all-differ";
  readonly hasResult: boolean;
  /** To providers. */
  readonly paid: bigint;
  readonly settlementFee: bigint;
  readonly refunded: bigint;
  readonly burntBonds: number;
  readonly quarantinedBonds: number;
};

/** Plays the typical endings of a job through the contract's rules. `one-differs` is left out if all have to agree. */
export function listEndings(options: JobOptions): readonly JobEnding[] {
  // Settlement doesn't depend on who asks for what.
  const request = completeJobOptions(options) as Request;
  const { seats, spares, shadows, quorum, priceCeiling: price } = request;
  const places = Array.from({ length: seats + spares + shadows }, () => ({ provider: ZERO_ADDRESS, price }));
  const terms = termsOf(request, spares, places);
  const working = [...places.keys()].filter((place) => place < seats || place >= seats + spares);
  const withoutFirst = [...working.slice(1), ...(spares > 0 ? [seats] : [])];
  const promotions = spares > 0 ? [{ spare: seats, seat: 0, promotedAt: 0 }] : [];

  const play = (
    kind: JobEnding["kind"],
    committed: readonly number[],
    answer: (place: number) => number,
    more: Partial<SettlementFacts> = {},
  ): JobEnding => {
    const hash = (place: number): Hex => `0x${(answer(place) + 1).toString(16).padStart(64, "0")}`;
    const openings = committed.map((place) => ({ place, outcome: Outcome.Ok, resultHash: hash(place) }));
    const settled = settlementOf({ terms, openedAt: 0, committed, declined: [], promotions: [], openings, ...more });
    return {
      kind,
      hasResult: settled.outcome === Outcome.Ok,
      paid: settled.results.reduce((sum, { paid }) => sum + paid, 0n),
      settlementFee: settled.carrierFee,
      refunded: settled.refunded,
      burntBonds: settled.forfeited.length,
      quarantinedBonds: settled.quarantined.length,
    };
  };
  return [
    play("all-agree", working, () => 0),
    play("one-late", withoutFirst, () => 0, { promotions }),
    play("one-declines", withoutFirst, () => 0, { promotions, declined: [0] }),
    ...(quorum < seats ? [play("one-differs", working, (place) => Number(place === 0))] : []),
    play("all-differ", working, (place) => place),
  ];
}
