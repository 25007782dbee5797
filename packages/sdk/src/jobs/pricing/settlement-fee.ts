import {
  type Address,
  defaultCarrierFee,
  MAX_CALLOUT_BPS,
  priceJobGas,
  type TermsObjection,
  type TokenTerms,
} from "@quorate/core/internal";
import type { KnownProvider } from "../steps/offers/list-providers.ts";
import { compareTerms, type PlannedJob } from "../steps/request/compare-terms.ts";
import { type JobOptions, resolveJobOptions } from "../steps/request/job-options.ts";
import { getMaxJobCost } from "./budget.ts";
import { suggestMaxPrice } from "./prices.ts";

/** A job whose maximum price is set. `maxTotal` is for so many `jobs` together. */
type PricedJob = PlannedJob & {
  readonly wishes: JobOptions;
  readonly jobs?: number | undefined;
  readonly maxTotal?: bigint | undefined;
};

/** What a provider asks for a job, in base units. `minFee` is 0 if it takes the job's settlement fee. */
type Asking = { readonly price: bigint; readonly minFee: bigint };

/** These follow the providers too, but are set after the settlement fee. */
const LATER_TERMS: readonly TermsObjection["figure"][] = ["calloutBps", "commitWindow", "revealWindow"];

/**
 * Suggests a settlement fee in base units: 5% of the suggested maximum price, or what settling costs now plus a
 * quarter, if that's more. The job's own maximum price only caps it, unless no provider publishes a price. A fee in the
 * options is returned as it is.
 *
 * @param providers Those that are trusted and online.
 */
export function suggestSettlementFee(providers: readonly KnownProvider[], job: PricedJob): bigint {
  if (job.wishes.carrierFee !== undefined) return job.wishes.carrierFee;

  const options = resolveJobOptions(job.wishes);
  const { priceCeiling, bond: _, ...unpriced } = options;
  const rate = getGasRate(listTokenTerms(providers, options.token), options.seats);
  const forGas = addMargin(priceJobGas(rate, options).settlement);

  const asking = listAsking(providers, { ...job, wishes: { ...unpriced, carrierFee: forGas } });
  const prices = asking.map(({ price }) => min(price, priceCeiling));
  const usualPrice = suggestMaxPrice(prices, options) ?? priceCeiling;
  const minFee = getDemandedFee(asking, usualPrice, options.seats);
  const fee = min(priceCeiling, [forGas, addMargin(minFee)].reduce(max, defaultCarrierFee(usualPrice)));
  if (job.maxTotal === undefined) return fee;

  // If the total has no room for all of it, providers add the rest to their prices. A draw's total is fixed before its
  // lock, and gas may have risen since.
  const room = job.maxTotal / BigInt(job.jobs ?? 1) - getMaxJobCost({ ...options, carrierFee: 0n });
  return room > 0n && room >= minFee ? min(fee, room) : min(fee, options.carrierFee);
}

/** The providers that would take a job once its fees are right, cheapest first. */
function listAsking(providers: readonly KnownProvider[], job: PlannedJob): readonly Asking[] {
  const { takers, others } = compareTerms(providers, job);

  return [...takers, ...others]
    .flatMap(({ price, objections }): Asking[] => {
      const tooLow = objections.find(({ code }) => code === "SETTLEMENT_FEE_TOO_LOW");
      const isAble = objections.every((each) => each === tooLow || LATER_TERMS.includes(each.figure));
      return isAble && price !== undefined ? [{ price, minFee: BigInt(tooLow?.least ?? 0) }] : [];
    })
    .sort((a, b) => Number(a.price - b.price));
}

/** The lowest fee that fills the seats. A provider that the job can do without has no say in it. */
function getDemandedFee(asking: readonly Asking[], maxPrice: bigint, seats: number): bigint {
  const fees = asking.filter(({ price }) => price <= maxPrice).map(({ minFee }) => minFee);
  const lowest = fees.sort((a, b) => Number(a - b)).slice(0, seats);
  return lowest.at(-1) ?? 0n;
}

/**
 * Suggests a no-result fee in basis points: 10%, or up to 50% where it takes that to cover a provider's gas, plus a
 * quarter. A fee in the options is returned as it is.
 *
 * @param providers Those that are trusted and online.
 * @param options With the settlement fee.
 */
export function suggestNoResultFee(providers: readonly Pick<KnownProvider, "terms">[], options: JobOptions): number {
  if (options.calloutBps !== undefined) return options.calloutBps;

  const job = resolveJobOptions(options);
  const terms = listTokenTerms(providers, job.token);
  const { charge } = priceJobGas(getGasRate(terms, job.seats), job);
  if (charge === 0n) return job.calloutBps;

  const cheapestWork = Math.min(...terms.map(({ prices, gas }) => Number(prices.base - (gas?.included ?? 0n))));
  const percent = Math.ceil((125 * Number(charge)) / (Math.max(0, cheapestWork) + Number(charge)));
  return Math.min(Math.max(100 * percent, job.calloutBps), MAX_CALLOUT_BPS);
}

function listTokenTerms(providers: readonly Pick<KnownProvider, "terms">[], token: Address): readonly TokenTerms[] {
  return providers.flatMap(({ terms }) => terms?.tokens[token.toLowerCase() as Address] ?? []);
}

/** The median of the lowest, so that a few providers can't raise a fee by publishing a high rate. */
function getGasRate(terms: readonly TokenTerms[], seats: number): bigint {
  const rates = terms
    .map(({ gas }) => gas?.perMegagas ?? 0n)
    .sort((a, b) => Number(a - b))
    .slice(0, seats);
  return rates[Math.floor((rates.length - 1) / 2)] ?? 0n;
}

/** Gas may rise before providers make their offers. */
function addMargin(amount: bigint): bigint {
  return (amount * 5n) / 4n;
}

function min(a: bigint, b: bigint): bigint {
  return a < b ? a : b;
}

function max(a: bigint, b: bigint): bigint {
  return a > b ? a : b;
}
