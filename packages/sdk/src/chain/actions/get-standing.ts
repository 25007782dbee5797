import { jobMarketAbi } from "@quorate/abi";
import { checkOptions } from "@quorate/core/internal";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link getStanding}. */
export type GetStandingParameters = {
  readonly provider: Address;
};

/**
 * Return type of {@link getStanding}. These are raw counters, which a provider can inflate with its own jobs, so never
 * rely on them alone.
 */
export type GetStandingReturnType = {
  /** The sequence number of the latest probation, or zero if there was none. */
  readonly probation: number;
  /** In Unix seconds. */
  readonly probationSince: number;
  /** In Unix seconds. */
  readonly lastFaultAt: number;
  readonly alignedInRow: number;
  readonly aligned: number;
  readonly late: number;
  readonly reported: number;
  readonly undecided: number;
  readonly declined: number;
  readonly faults: number;
  /** As of the latest block. */
  readonly onProbation: boolean;
};

/** Reads a provider's on-chain track record. */
export async function getStanding(
  client: MarketClient,
  parameters: GetStandingParameters,
): Promise<GetStandingReturnType> {
  checkOptions("getStanding", parameters, { provider: true });
  const contract = { address: client.market, abi: jobMarketAbi, args: [parameters.provider] } as const;
  const [standing, onProbation] = await read(
    Promise.all([
      client.public.readContract({ ...contract, functionName: "standingOf" }),
      client.public.readContract({ ...contract, functionName: "onProbation" }),
    ]),
  );
  return { ...standing, onProbation };
}
