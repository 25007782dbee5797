import { checkOptions } from "@quorate/core/internal";
import { type Address, erc20Abi } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { quorumRead } from "../reading/quorum-read.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link getToken}. */
export type GetTokenParameters = {
  readonly token: Address;
};

/** Return type of {@link getToken}. */
export type GetTokenReturnType = {
  /** For display only: a token can claim any symbol. */
  readonly symbol: string;
  /** A wrong value would make amounts differ from what users see by orders of magnitude. */
  readonly decimals: number;
  /** Whether a quorum of RPC endpoints returned these values, rather than only one. */
  readonly confirmed: boolean;
};

/**
 * Reads a token's symbol and decimals. Works with a client of either market.
 *
 * @throws `NODES_DISAGREE`.
 */
export async function getToken(client: MarketClient, parameters: GetTokenParameters): Promise<GetTokenReturnType> {
  checkOptions("getToken", parameters, { token: true });
  const { token } = parameters;
  const contract = { address: token, abi: erc20Abi } as const;
  const { value, sure } = await quorumRead(client, async (reader) => {
    const [symbol, decimals] = await Promise.all([
      read(reader.public.readContract({ ...contract, functionName: "symbol" })),
      read(reader.public.readContract({ ...contract, functionName: "decimals" })),
    ]);
    return { symbol, decimals };
  });
  return { ...value, confirmed: sure };
}
