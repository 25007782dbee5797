import { sortByLikelyPanel } from "@quorate/sdk/internal";
import { type CostEstimate, estimateCost, getPanelCost, type RunTerms } from "@quorate/sdk/internal/jobs";
import { type Candidate, listPrices } from "../../../parts/supply.ts";

/** The figures of the checkout card, in base units. */
export type Quote = CostEstimate & {
  /** The providers likely to take part, with what each would earn from one job. */
  readonly panel: readonly (Candidate & { readonly role: "seat" | "spare" | "shadow" })[];
  /** Selected providers that take part only in place of another, or in a second panel. */
  readonly reserve: readonly Candidate[];
  /** What the contract holds for the first panels: at the providers' listed prices if they're known, else at most. */
  readonly takenNow: bigint;
  readonly isTakenKnown: boolean;
  /** These add up to `maxTotal`. */
  readonly max: Readonly<Record<"seats" | "standby" | "shadows" | "settlementFee" | "secondPanel", bigint>>;
};

/**
 * Prices one job, or a batch of equal ones.
 *
 * @param selected - Cheapest first, which is the order in which offers are taken.
 */
export function getQuote(selected: readonly Candidate[], terms: RunTerms & { readonly jobs: number }): Quote {
  const able = sortByLikelyPanel(
    selected.filter(({ needs, isOverLimit }) => needs === undefined && !isOverLimit),
    terms.options,
  );
  const estimate = estimateCost(listPrices(able), terms);
  const { options } = estimate;
  const { seats, spares, shadows, priceCeiling } = options;
  const size = seats + spares + shadows;
  const trustedPlaces = options.welcomeNewcomers ? size - 1 : size;

  const bound = getPanelCost(Array<bigint>(size).fill(priceCeiling), options);
  const jobs = BigInt(terms.jobs);
  const getStandbyFee = (price: bigint): bigint => getPanelCost([price, price], { ...options, seats: 1 }).standby;

  return {
    ...estimate,
    panel: able.slice(0, trustedPlaces).map((candidate, place) => {
      const extraRole = place < seats + spares ? "spare" : "shadow";
      const role = place < seats ? "seat" : extraRole;
      const { price } = candidate;
      return {
        ...candidate,
        role,
        price: role === "spare" && price !== undefined ? getStandbyFee(price) : price,
      };
    }),
    reserve: able.slice(trustedPlaces),
    takenNow: estimate.parts === undefined ? estimate.maxCost : estimate.parts.escrow * jobs,
    isTakenKnown: estimate.parts !== undefined,
    max: {
      seats: priceCeiling * BigInt(seats) * jobs,
      standby: bound.standby * jobs,
      shadows: bound.shadows * jobs,
      settlementFee: bound.settlementFee * jobs,
      secondPanel: estimate.maxTotal - estimate.maxCost,
    },
  };
}

/** The quote for a batch that first transfers its maximum cost to a paying account. */
export function withPrepayment(quote: Quote): Quote {
  return { ...quote, takenNow: quote.maxTotal, isTakenKnown: true };
}
