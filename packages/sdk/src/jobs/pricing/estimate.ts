import { isQuorateError, nameKey, RetryableError } from "@quorate/core/internal";
import { type Address, isAddressEqual } from "viem";
import type { TrustPolicy } from "../../market/trust/policy.ts";
import type { JobClient, JobClientOptions } from "../client.ts";
import { BATCH_PARAMETERS, checkJobArguments, RUN_OPTIONS, RUN_PARAMETERS } from "../option-names.ts";
import { describeUnready } from "../steps/offers/describe-unready.ts";
import { filterTrusted, type KnownProvider, listProviders } from "../steps/offers/list-providers.ts";
import { compareTerms, type PlannedJob, type TermsComparison } from "../steps/request/compare-terms.ts";
import { getDefaultWindows } from "../steps/request/job-options.ts";
import type { RunParameters } from "../types.ts";
import { sortByLikelyPanel } from "./likely-panel.ts";
import { type CostEstimate, estimateCost, type RunTerms, resolveRunTerms, suggestMaxPrice } from "./prices.ts";
import { suggestNoResultFee, suggestSettlementFee } from "./settlement-fee.ts";
import { describeWork } from "./takers.ts";

/** Parameters of {@link estimateJob}. Those of `runJob` fit. */
export type EstimateParameters = Omit<RunTerms, "options" | "package"> &
  Pick<RunParameters, "package" | "preferred"> & {
    /** Without `priceCeiling`, the estimate is for the suggested maximum price. */
    readonly options: PlannedJob["wishes"];
    /** The number of equal jobs in a batch. Default 1. */
    readonly jobs?: number | undefined;
  };

/** What a run will cost, and who would take it. */
export type JobEstimate = CostEstimate & {
  /** Per provider, in base units. Undefined if no trusted provider publishes a price for this job. */
  readonly suggestedMaxPrice: bigint | undefined;
  /**
   * What the published terms of the trusted providers that are online say, and what to change if too few take the job.
   */
  readonly providers: TermsComparison;
};

/**
 * Estimates what a run will cost, from the terms that providers publish. It uploads and pays nothing. If no relay
 * answers, it still gives the maximums for the price that you set.
 *
 * @throws RetryableError `PRICE_UNKNOWN` or `RELAYS_UNREACHABLE`, both only without `priceCeiling`. FatalError
 *   `REPLICATION_INVALID`.
 */
export async function estimateJob(
  client: Pick<JobClientOptions, "relays" | "trustPolicy" | "clock"> & Partial<Pick<JobClient, "client">>,
  parameters: EstimateParameters,
  call: { readonly signal?: AbortSignal | undefined } = {},
): Promise<JobEstimate> {
  // It takes the arguments of the run or batch that it estimates.
  const names = { ...RUN_PARAMETERS, ...BATCH_PARAMETERS, jobs: true };
  checkJobArguments("estimateJob", [parameters, names], [call, RUN_OPTIONS]);
  const { signal } = call;

  const hasPrice = parameters.options.priceCeiling !== undefined;
  const providers = await listProviders(client.relays, {
    signal,
    node: client.client?.public,
    ...(client.clock && { clock: client.clock }),
  }).catch((cause: unknown) => {
    signal?.throwIfAborted();
    if (!isQuorateError(cause)) throw cause;
    if (hasPrice) return [];
    throw new RetryableError("RELAYS_UNREACHABLE", "Can't reach a relay to see who's online. Try again.", { cause });
  });
  signal?.throwIfAborted();

  const estimate = estimateWithProviders(providers, client.trustPolicy, {
    ...parameters,
    ...describeWork(parameters.package),
  });
  if (estimate !== undefined) return estimate;

  const sentences = [
    "No trusted provider that is online publishes a price for this job.",
    describeUnready(filterTrusted(providers, client.trustPolicy)),
    "Set a maximum price, or try again later.",
  ];
  throw new RetryableError("PRICE_UNKNOWN", sentences.filter((sentence) => sentence !== undefined).join(" "));
}

/**
 * {@link estimateJob} for a caller that already has the providers.
 *
 * @returns Undefined if there's no `priceCeiling`, and no price to suggest one from.
 * @throws FatalError `REPLICATION_INVALID`
 */
export function estimateWithProviders(
  providers: readonly KnownProvider[],
  policy: Pick<TrustPolicy, "accept" | "allow" | "deny" | "onePlacePerOrganization">,
  parameters: Omit<EstimateParameters, "package"> & Omit<PlannedJob, "wishes">,
): JobEstimate | undefined {
  const { requirements, packageBytes, preferred = [] } = parameters;
  const trusted = filterTrusted(providers, policy).filter(({ isOnline }) => isOnline);
  const compare = (planned: PlannedJob["wishes"]): TermsComparison =>
    compareTerms(trusted, { wishes: planned, requirements, packageBytes });
  const { commitWindow = getDefaultWindows(requirements.limits.wallTimeMs).commitWindow } = parameters.options;
  const resolve = (priceCeiling: bigint): CostEstimate["options"] =>
    resolveRunTerms({ ...parameters, options: { ...parameters.options, commitWindow, priceCeiling } }).options;

  // If two providers disagree, the run needs a third at the same maximum price.
  const seats = resolve(0n).seats + (parameters.replication === "two-first" ? 1 : 0);
  const { priceCeiling: given, ...unpriced } = parameters.options;
  const asking = listPrices(compare({ ...unpriced, commitWindow }), policy, preferred, { ...unpriced, seats });
  const suggestedMaxPrice = suggestMaxPrice(asking, { seats });
  const priceCeiling = given ?? suggestedMaxPrice;
  if (priceCeiling === undefined) return undefined;

  const { carrierFee: _fee, ...plain } = resolve(priceCeiling);
  const carrierFee = parameters.options.carrierFee ?? suggestSettlementFee(trusted, { ...parameters, wishes: plain });
  const { calloutBps: _share, ...priced } = { ...plain, carrierFee };
  const options = { ...priced, calloutBps: parameters.options.calloutBps ?? suggestNoResultFee(trusted, priced) };

  const comparison = compare(options);
  const cost = estimateCost(listPrices(comparison, policy, preferred, options), { ...parameters, options });
  return { ...cost, suggestedMaxPrice, providers: comparison };
}

/** What the takers ask, in the order they'd be chosen. */
function listPrices(
  { takers }: TermsComparison,
  policy: Pick<TrustPolicy, "allow" | "onePlacePerOrganization">,
  preferred: readonly Address[],
  shape: PlannedJob["wishes"],
): readonly bigint[] {
  const rank = ({ profile }: KnownProvider): number =>
    preferred.some((provider) => isAddressEqual(provider, profile.provider)) ? 0 : 1;
  const seen = new Set<string>();
  const ranked = takers
    .toSorted((a, b) => rank(a.provider) - rank(b.provider))
    .flatMap(({ provider: { profile, panelRule }, price }) => {
      const entry = policy.allow.find(({ provider }) => isAddressEqual(provider, profile.provider));
      const organization = nameKey(entry?.organization ?? profile.provider);
      if (price === undefined || (policy.onePlacePerOrganization && seen.has(organization))) return [];
      seen.add(organization);
      return [{ provider: profile.provider, panelRule, price }];
    });
  return sortByLikelyPanel(ranked, shape).map(({ price }) => price);
}
