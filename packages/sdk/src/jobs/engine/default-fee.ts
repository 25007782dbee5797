import type { JobClient } from "../client.ts";
import { fitsTotal } from "../pricing/budget.ts";
import { type RunTerms, resolveRunTerms } from "../pricing/prices.ts";
import { suggestSettlementFee } from "../pricing/settlement-fee.ts";
import { listTrusted } from "../pricing/takers.ts";
import type { RunState } from "./state.ts";

/**
 * Raises the default settlement fee to what settling costs, if `maxTotal` has room. Otherwise providers add the
 * difference to their prices.
 *
 * @param saved A run that continues. It keeps its fee, which its total was agreed for.
 * @param jobs How many jobs share `maxTotal`.
 */
export async function withDefaultFee<Terms extends RunTerms>(
  client: JobClient,
  terms: Terms,
  saved?: RunState,
  jobs = 1,
): Promise<Terms> {
  if (terms.options.carrierFee !== undefined) return terms;

  const { carrierFee: minimum, ...options } = resolveRunTerms(terms).options;
  const [first] = saved?.parts.flat() ?? [];
  const earlier = first && (await client.keyStore.get(first.jobId))?.request;
  const carrierFee =
    earlier?.priceCeiling === options.priceCeiling
      ? earlier.carrierFee
      : suggestSettlementFee(await listTrusted(client), options);
  if (carrierFee <= minimum) return terms;

  const fits = fitsTotal({ ...options, carrierFee }, { jobs, maxTotal: terms.maxTotal });
  return fits ? { ...terms, options: { ...terms.options, carrierFee } } : terms;
}
