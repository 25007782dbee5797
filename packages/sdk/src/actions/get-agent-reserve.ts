import { jobMarketAbi } from "@quorate/abi";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import type { GetAuthorizationParameters } from "./get-authorization.ts";
import type { ReadErrorType } from "./types.ts";

/** Parameters of {@link getAgentReserve}. */
export type GetAgentReserveParameters = GetAuthorizationParameters;

/** What {@link getAgentReserve} returns: base units, zero if none was set. */
export type GetAgentReserveReturnType = bigint;

/** What {@link getAgentReserve} throws. */
export type GetAgentReserveErrorType = ReadErrorType;

/**
 * Reads what an agent's signatures leave of its provider's available balance.
 *
 * @param client Market client.
 * @param parameters Provider, agent, token.
 * @throws A {@link GetAgentReserveErrorType}.
 */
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
