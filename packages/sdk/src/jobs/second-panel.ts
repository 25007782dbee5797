import { Flag, type Request, ZERO_ADDRESS } from "@quorate/core/internal";
import type { Address } from "viem";
import { getStanding } from "../chain/actions/get-standing.ts";
import type { JobClient } from "./client.ts";
import { getMaxJobCost, getSecondPanelOptions } from "./pricing/budget.ts";
import { findBidders } from "./steps/offers/find-bidders.ts";
import { hasAddress, type PanelPreferences, uniqueAddresses } from "./steps/offers/gather-offers.ts";
import { completeJobOptions } from "./steps/request/build-request.ts";
import type { JobOptions } from "./steps/request/job-options.ts";
import type { JobRecord } from "./steps/storage/record.ts";
import type { AttemptOutcome, RunAttempt, SecondPanelPlan } from "./types.ts";

type End = NonNullable<RunAttempt["end"]>;

/** Parameters of {@link planSecondPanel}. */
export type SecondPanelParameters = {
  /** The first job's options. */
  readonly options: JobOptions;
  readonly end: Pick<End, "panel" | "dishonest" | "unable">;
  /** Trusted providers that may make an offer. */
  readonly candidates: readonly Address[];
  /** What is left to spend, in base units. */
  readonly budget: bigint;
};

/** Whether other providers might do better. A program that itself fails would fail again. */
export function needsSecondPanel(outcome: AttemptOutcome): boolean {
  return outcome !== "result" && outcome !== "failed";
}

/** A second panel leaves out those that lied or failed, and takes the first panel's others last. */
export function getSecondPanelPreferences({
  panel,
  dishonest,
  unable,
}: SecondPanelParameters["end"]): PanelPreferences {
  return { exclude: [...dishonest, ...unable], avoid: panel };
}

/**
 * The largest second panel that the providers and the budget allow. It has at least one new provider, and never a lower
 * quorum.
 */
export function planSecondPanel({ options, end, candidates, budget }: SecondPanelParameters): SecondPanelPlan {
  const { exclude = [] } = getSecondPanelPreferences(end);
  const eligible = uniqueAddresses(candidates).filter((provider) => !hasAddress(exclude, provider));
  const { quorum } = completeJobOptions(options);
  if (eligible.length < quorum || eligible.every((provider) => hasAddress(end.panel, provider)))
    return { obstacle: "providers" };
  const largest = completeJobOptions(getSecondPanelOptions(options));
  for (let seats = Math.min(largest.seats, eligible.length); seats >= quorum; seats--) {
    for (let spares = Math.min(largest.spares, eligible.length - seats); spares >= 0; spares--) {
      const planned = { ...getSecondPanelOptions(options, seats), spares };
      if (getMaxJobCost(planned) <= budget) return { options: planned };
    }
  }
  return { obstacle: "budget" };
}

/** Providers that the trust policy may accept: those online within the job's price, and those known to have offered. */
export async function findCandidates(
  { relays, trustPolicy }: Pick<JobClient, "relays" | "trustPolicy">,
  known: readonly Address[],
  job: JobRecord | undefined,
  signal?: AbortSignal,
): Promise<Address[]> {
  const online = await findBidders(relays, trustPolicy, signal, job);
  signal?.throwIfAborted();

  const denied = trustPolicy.deny.map(({ provider }) => provider);
  return uniqueAddresses([...known, ...online]).filter((provider) => !hasAddress(denied, provider));
}

/**
 * Leaves out providers on probation, unless the job accepts them. An honest one that colluders outvoted is among those.
 */
export async function filterSeatable(
  { client }: Pick<JobClient, "client">,
  providers: readonly Address[],
  { acceptProbation }: Pick<JobOptions, "acceptProbation">,
): Promise<readonly Address[]> {
  if (acceptProbation === true) return providers;
  const standings = await Promise.all(providers.map((provider) => getStanding(client, { provider })));
  return providers.filter((_, index) => standings[index]?.onProbation === false);
}

/** The options that a request was made with, except its offer window. */
export function getRequestOptions(request: Request): JobOptions {
  const { token, priceCeiling, bond, carrierFee, seats, quorum, spares, shadows, flags, callback, callbackGas } =
    request;
  const { calloutBps, standbyBps, commitWindow, revealWindow } = request;
  return {
    token,
    priceCeiling,
    bond,
    carrierFee,
    seats,
    quorum,
    spares,
    shadows,
    calloutBps,
    standbyBps,
    commitWindow,
    revealWindow,
    acceptProbation: (flags & Flag.AcceptProbation) !== 0,
    setVotes: (flags & Flag.SetVotes) !== 0,
    ...(callback === ZERO_ADDRESS ? {} : { callback, callbackGas }),
  };
}
