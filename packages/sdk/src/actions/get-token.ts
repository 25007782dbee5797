import { type Address, erc20Abi } from "viem";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import { readSurely } from "../internal/read-surely.ts";
import type { ReadErrorType } from "./types.ts";

/** Parameters of {@link getToken}. */
export type GetTokenParameters = {
  /** ERC-20 token. */
  readonly token: Address;
};

/** What {@link getToken} returns. */
export type GetTokenReturnType = {
  /** For people; any token may call itself anything. */
  readonly symbol: string;
  /** Digits after the point: with wrong ones an amount is a million times what a person reads. */
  readonly decimals: number;
  /** Whether nodes that agree say so, and not one alone. */
  readonly confirmed: boolean;
};

/** What {@link getToken} throws. */
export type GetTokenErrorType = ReadErrorType | { readonly code: "NODES_DISAGREE" };

/**
 * Reads how amounts of a token are written.
 *
 * @param client Client of either market.
 * @param parameters Token.
 * @throws A {@link GetTokenErrorType}.
 */
export async function getToken(client: MarketClient, { token }: GetTokenParameters): Promise<GetTokenReturnType> {
  const contract = { address: token, abi: erc20Abi } as const;
  const { value, sure } = await readSurely(client, async (reader) => {
    const [symbol, decimals] = await Promise.all([
      read(reader.public.readContract({ ...contract, functionName: "symbol" })),
      read(reader.public.readContract({ ...contract, functionName: "decimals" })),
    ]);
    return { symbol, decimals };
  });
  return { ...value, confirmed: sure };
}
