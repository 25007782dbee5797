import { jobMarketAbi } from "@quorate/abi";
import { FatalError } from "@quorate/core";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** The states of a quarantined bond, in the order of the contract's enum. */
export const quarantineStates = ["none", "held", "returnable", "burnable"] as const;

/** One of {@link quarantineStates}. */
export type QuarantineState = (typeof quarantineStates)[number];

/** Parameters of {@link getQuarantine}. */
export type GetQuarantineParameters = {
  readonly provider: Address;
  readonly token: Address;
  /** The probation's sequence number. */
  readonly number: number;
};

/** Return type of {@link getQuarantine}. */
export type GetQuarantineReturnType = {
  /** In base units. */
  readonly amount: bigint;
  /** A `returnable` bond can be claimed. `burnable` is no longer used. */
  readonly state: QuarantineState;
};

/** Reads the bonds that were quarantined during one of a provider's probations. */
export async function getQuarantine(
  client: MarketClient,
  parameters: GetQuarantineParameters,
): Promise<GetQuarantineReturnType> {
  const { provider, token, number } = parameters;
  const [amount, index] = await read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "quarantineOf",
      args: [provider, token, number],
    }),
  );
  const state = quarantineStates[index];
  if (state === undefined) {
    throw new FatalError(
      "CONTRACT_ANSWER_UNKNOWN",
      `The contract gave quarantine state ${index}, which this version does not know. Update the package.`,
    );
  }
  return { amount, state };
}
