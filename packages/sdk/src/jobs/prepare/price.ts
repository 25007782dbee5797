import { isQuorateError, type Request } from "@quorate/core";
import type { JobClient } from "../client.ts";
import type { RunState } from "../engine/state.ts";
import { estimateJob } from "../pricing/estimate.ts";
import { type RunTerms, resolveRunTerms } from "../pricing/prices.ts";
import { suggestNoResultFee, suggestSettlementFee } from "../pricing/settlement-fee.ts";
import { describeWork, listTrusted, requireTakers } from "../pricing/takers.ts";
import type { RunOptions, RunParameters } from "../types.ts";
import type { Draft } from "./types.ts";

type DraftTerms = Draft<RunTerms & Pick<RunParameters, "preferred">>;
type Call = Pick<RunOptions, "signal" | "diagnose">;

type Work = {
  readonly pkg: RunParameters["package"];
  /** How many jobs share `maxTotal`. */
  readonly jobs: number;
  /** A run that continues. It keeps the price and the fee that its total was agreed for. */
  readonly saved?: RunState | undefined;
};

/** A draft's terms, with a price of 0 if it has none yet. */
export function withGivenPrice<Terms extends DraftTerms>(draft: Terms): Terms & RunTerms {
  return { ...draft, options: { ...draft.options, priceCeiling: draft.options.priceCeiling ?? 0n } };
}

/**
 * Fills in the price, and the fees that follow the providers and gas.
 *
 * @throws Without a price: RetryableError `PRICE_UNKNOWN`, `RELAYS_UNREACHABLE`; FatalError `TERMS_NOT_TAKEN`
 */
export async function priceRun(client: JobClient, draft: DraftTerms, work: Work, call: Call): Promise<RunTerms> {
  const { pkg, saved } = work;
  const [first] = saved?.parts.flat() ?? [];
  const earlier = first && (await client.keyStore.get(first.jobId))?.request;

  const priceCeiling =
    draft.options.priceCeiling ?? earlier?.priceCeiling ?? (await suggestPrice(client, draft, pkg, call));
  const terms = { ...draft, package: pkg, options: { ...draft.options, priceCeiling } };

  const agreed = earlier?.priceCeiling === priceCeiling ? earlier : undefined;
  return addNoResultFee(client, call, await addSettlementFee(client, call, terms, work, agreed), agreed);
}

async function addSettlementFee(
  client: JobClient,
  call: Call,
  terms: RunTerms,
  { pkg, jobs }: Work,
  agreed?: Request,
): Promise<RunTerms> {
  if (terms.options.carrierFee !== undefined) return terms;

  const { carrierFee: _, ...options } = resolveRunTerms(terms).options;
  const job = { ...describeWork(pkg), wishes: options, jobs, maxTotal: terms.maxTotal };
  const carrierFee = agreed?.carrierFee ?? suggestSettlementFee(await listTrusted(client, call), job);
  return { ...terms, options: { ...terms.options, carrierFee } };
}

async function addNoResultFee(client: JobClient, call: Call, terms: RunTerms, agreed?: Request): Promise<RunTerms> {
  if (terms.options.calloutBps !== undefined) return terms;

  const { calloutBps: minimum, ...options } = resolveRunTerms(terms).options;
  const calloutBps = agreed?.calloutBps ?? suggestNoResultFee(await listTrusted(client, call), options);
  return calloutBps > minimum ? { ...terms, options: { ...terms.options, calloutBps } } : terms;
}

async function suggestPrice(client: JobClient, draft: DraftTerms, pkg: Work["pkg"], call: Call): Promise<bigint> {
  const { options, replication, secondPanel, preferred } = draft;
  try {
    const parameters = { package: pkg, options, replication, secondPanel, preferred };
    return (await estimateJob(client, parameters, { signal: call.signal })).options.priceCeiling;
  } catch (error) {
    if (!isQuorateError(error, "PRICE_UNKNOWN")) throw error;

    // Providers may have no price for the job because its limits are too high.
    const { commitWindow } = resolveRunTerms(withGivenPrice(draft)).options;
    await requireTakers(client, pkg, { ...options, commitWindow }, call);
    throw error;
  }
}
