import { checkOptions } from "@quorate/core/internal";
import { erc20Abi } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import { type GetAccountParameters, type GetAccountReturnType, getAccount } from "./get-account.ts";

/** Return type of {@link getFunds}. Amounts are in base units. */
export type GetFundsReturnType = GetAccountReturnType & {
  /** The balance outside the market. Opening a job deposits any shortfall from it. */
  readonly wallet: bigint;
};

/** Reads an account's token balances, both in the market and in its wallet. */
export async function getFunds(client: MarketClient, parameters: GetAccountParameters): Promise<GetFundsReturnType> {
  checkOptions("getFunds", parameters, { token: true, account: true });
  const { token, account } = parameters;
  const [inMarket, wallet] = await Promise.all([
    getAccount(client, parameters),
    read(client.public.readContract({ address: token, abi: erc20Abi, functionName: "balanceOf", args: [account] })),
  ]);
  return { ...inMarket, wallet };
}
