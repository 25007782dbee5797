import { type Address, erc20Abi } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { read } from "../reading/read.ts";
import type { EncodedCall } from "../sending/types.ts";
import { encodeApproveToken } from "./approve-token.ts";
import { encodeDeposit, requireTokens } from "./deposit.ts";

/** Parameters of {@link getDepositCalls}. */
export type GetDepositCallsParameters = {
  readonly token: Address;
  /** The account that will make the calls. */
  readonly payer: Address;
  /** The market account to credit. Default: the payer's. */
  readonly account?: Address;
  /** In base units. */
  readonly amount: bigint;
};

/**
 * Returns the calls of a deposit, for a contract account that makes them later. They always approve the exact amount,
 * because today's allowance may be gone by then.
 *
 * @throws `TOKEN_BALANCE_TOO_LOW`.
 */
export async function getDepositCalls(
  client: MarketClient,
  { token, payer, account = payer, amount }: GetDepositCallsParameters,
): Promise<readonly EncodedCall[]> {
  const { market } = client;
  await requireTokens(client, { token, payer, amount });
  const allowance = await read(
    client.public.readContract({ address: token, abi: erc20Abi, functionName: "allowance", args: [payer, market] }),
  );
  // USDT only changes an allowance from or to zero.
  const approvals = allowance === 0n ? [amount] : [0n, amount];
  return [
    ...approvals.map((each) => encodeApproveToken({ market, token, amount: each })),
    encodeDeposit({ market, token, account, amount }),
  ];
}
