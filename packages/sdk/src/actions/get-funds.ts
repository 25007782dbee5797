import { erc20Abi } from "viem";
import type { MarketClient } from "../client.ts";
import { read } from "../internal/read.ts";
import { type GetAccountParameters, type GetAccountReturnType, getAccount } from "./get-account.ts";
import type { ReadErrorType } from "./types.ts";

/** What {@link getFunds} returns: base units. */
export type GetFundsReturnType = GetAccountReturnType & {
  /** Held outside the market. Opening a job pays in what is missing. */
  readonly wallet: bigint;
};

/** What {@link getFunds} throws. */
export type GetFundsErrorType = ReadErrorType;

/**
 * Reads all that an account has of a token, in the market and outside.
 *
 * @param client Market client.
 * @param parameters Token and owner.
 * @throws A {@link GetFundsErrorType}.
 */
export async function getFunds(client: MarketClient, parameters: GetAccountParameters): Promise<GetFundsReturnType> {
  const { token, account } = parameters;
  const [inMarket, wallet] = await Promise.all([
    getAccount(client, parameters),
    read(client.public.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [account] })),
  ]);
  return { ...inMarket, wallet };
}
