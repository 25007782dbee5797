import { jobMarketAbi } from "@quorate/abi";
import { checkOptions } from "@quorate/core/internal";
import type { Address } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";

/** Parameters of {@link getAccount}. */
export type GetAccountParameters = {
  readonly token: Address;
  readonly account: Address;
};

/** Return type of {@link getAccount}. Amounts are in base units. */
export type GetAccountReturnType = {
  /** The available balance, which can be withdrawn, escrowed or locked at any time. */
  readonly free: bigint;
  /** Bonds locked in open jobs. */
  readonly locked: bigint;
};

/** Reads an account's balances in the market. */
export async function getAccount(
  client: MarketClient,
  parameters: GetAccountParameters,
): Promise<GetAccountReturnType> {
  checkOptions("getAccount", parameters, { token: true, account: true });
  const [free, locked] = await read(
    client.public.readContract({
      address: client.market,
      abi: jobMarketAbi,
      functionName: "accountOf",
      args: [parameters.token, parameters.account],
    }),
  );
  return { free, locked };
}
