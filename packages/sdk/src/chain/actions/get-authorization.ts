import { jobMarketAbi } from "@quorate/abi";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link getAuthorization}. */
export type GetAuthorizationParameters = {
  readonly provider: Address;
  readonly agent: Address;
  /** The token that the authorization applies to. */
  readonly token: Address;
};

/** Return type of {@link getAuthorization}. All zeros if there's no authorization. */
export type GetAuthorizationReturnType = {
  /** In base units. */
  readonly maxBondPerSeat: bigint;
  /** In seconds. */
  readonly minCommitWindow: number;
  /** When it expires, in Unix seconds (exclusive). */
  readonly validUntil: number;
};

/** Reads the limits within which an agent may sign for a provider. */
export async function getAuthorization(
  client: MarketClient,
  parameters: GetAuthorizationParameters,
): Promise<GetAuthorizationReturnType> {
  const { provider, agent, token } = parameters;
  const [maxBondPerSeat, minCommitWindow, validUntil] = await read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "authorizationOf",
      args: [provider, agent, token],
    }),
  );
  return { maxBondPerSeat, minCommitWindow, validUntil };
}
