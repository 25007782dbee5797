import { type Address, priceJobGas } from "@quorate/core";
import type { KnownProvider } from "../../requester/offers/list-providers.ts";
import { type JobOptions, resolveJobOptions } from "../../requester/request/job-options.ts";

/**
 * Suggests a settlement fee in base units: what settling costs the providers now, plus a quarter. It's between 5% and
 * 100% of the maximum price. A fee in the options is returned as it is.
 *
 * @param providers Those that are trusted and online.
 */
export function suggestSettlementFee(providers: readonly Pick<KnownProvider, "terms">[], options: JobOptions): bigint {
  if (options.carrierFee !== undefined) return options.carrierFee;

  const job = resolveJobOptions(options);
  const rates = providers
    .flatMap(({ terms }) => terms?.tokens[job.token.toLowerCase() as Address] ?? [])
    .map(({ gas }) => gas?.perMegagas ?? 0n)
    .sort((a, b) => Number(a - b))
    .slice(0, job.seats);
  // The median of the lowest, so that a few providers can't raise the fee by publishing a high rate.
  const rate = rates[Math.floor((rates.length - 1) / 2)];
  if (!rate) return job.carrierFee;

  const fee = (priceJobGas(rate, job).settlement * 5n) / 4n;
  if (fee > job.priceCeiling) return job.priceCeiling;
  return fee > job.carrierFee ? fee : job.carrierFee;
}
