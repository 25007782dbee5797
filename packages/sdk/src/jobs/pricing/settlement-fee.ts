import { type Address, MAX_CALLOUT_BPS, priceJobGas, type TokenTerms } from "@quorate/core/internal";
import type { KnownProvider } from "../steps/offers/list-providers.ts";
import { type JobOptions, resolveJobOptions } from "../steps/request/job-options.ts";

/**
 * Suggests a settlement fee in base units: what settling costs the providers now, plus a quarter. It's between 5% and
 * 100% of the maximum price. A fee in the options is returned as it is.
 *
 * @param providers Those that are trusted and online.
 */
export function suggestSettlementFee(providers: readonly Pick<KnownProvider, "terms">[], options: JobOptions): bigint {
  if (options.carrierFee !== undefined) return options.carrierFee;

  const job = resolveJobOptions(options);
  const rate = getGasRate(listTokenTerms(providers, job.token), job.seats);
  if (!rate) return job.carrierFee;

  const fee = (priceJobGas(rate, job).settlement * 5n) / 4n;
  if (fee > job.priceCeiling) return job.priceCeiling;
  return fee > job.carrierFee ? fee : job.carrierFee;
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
