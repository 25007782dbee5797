import { jobMarketAbi } from "@quorate/abi";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import type { GetAuthorizationParameters } from "./get-authorization.ts";

/** Parameters of {@link getAgentReserve}. */
export type GetAgentReserveParameters = GetAuthorizationParameters;

/** The reserve in base units, or zero if none was set. */
export type GetAgentReserveReturnType = bigint;

/** Reads an agent's reserve: the part of the provider's available balance that the agent can't lock. */
export function getAgentReserve(
  client: MarketClient,
  parameters: GetAgentReserveParameters,
): Promise<GetAgentReserveReturnType> {
  const { provider, agent, token } = parameters;
  return read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "reserveOf",
      args: [provider, agent, token],
    }),
  );
}
