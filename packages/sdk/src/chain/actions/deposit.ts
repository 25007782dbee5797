import { jobMarketAbi } from "@quorate/abi";
import { RetryableError } from "@quorate/core";
import { checkOptions } from "@quorate/core/internal";
import { type Address, erc20Abi } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { describeAmount } from "../describe-amount.ts";
import { toContractError } from "../errors/errors.ts";
import { requireAccount, sendCall } from "../sending/send-call.ts";
import type { WriteOptions, WriteResult } from "../sending/types.ts";
import { createEncoder, type Encode, JOURNAL_OPTIONS, WRITE_OPTIONS } from "../sending/write-action.ts";

/** Parameters of {@link deposit}. */
export type DepositParameters = WriteOptions & {
  readonly token: Address;
  /** The market account to credit. Default: the payer's. */
  readonly account?: Address;
  /** In base units. */
  readonly amount: bigint;
};

/** Return type of {@link deposit}. */
export type DepositReturnType = WriteResult;

/** Encodes the call that {@link deposit} sends, without sending it. */
export const encodeDeposit: Encode<DepositParameters & { readonly account: Address }> = (parameters) => {
  checkOptions("encodeDeposit", parameters, { token: true, account: true, amount: true, market: true });
  return createEncoder(jobMarketAbi, "deposit")(parameters);
};

/**
 * Deposits tokens into a market account. Call `approveToken` first.
 *
 * @throws `TOKEN_BALANCE_TOO_LOW` and `TOKEN_ALLOWANCE_TOO_LOW` are thrown before anything
 *   is signed.
 */
export async function deposit(client: MarketClient, parameters: DepositParameters): Promise<DepositReturnType> {
  checkOptions("deposit", parameters, {
    ...WRITE_OPTIONS,
    ...JOURNAL_OPTIONS,
    token: true,
    account: true,
    amount: true,
  });
  const { token, amount } = parameters;
  const payer = requireAccount(client).address;
  const account = parameters.account ?? payer;
  await requireTokens(client, { token, payer, amount });

  let allowance: bigint;
  try {
    allowance = await client.public.readContract({
      address: token,
      abi: erc20Abi,
      functionName: "allowance",
      args: [payer, client.market],
    });
  } catch (cause) {
    throw toContractError(cause);
  }

  if (allowance < amount) {
    throw new RetryableError(
      "TOKEN_ALLOWANCE_TOO_LOW",
      `The market may take ${describeAmount(client, allowance, token)}, ` +
        `but ${describeAmount(client, amount, token)} are needed. Call \`approveToken\` first.`,
      { details: { found: allowance.toString(), required: amount.toString(), token } },
    );
  }

  return sendCall(client, encodeDeposit({ token, amount, account, market: client.market }), parameters);
}

/**
 * Checks that the payer holds at least `amount` base units.
 *
 * @throws TOKEN_BALANCE_TOO_LOW
 */
export async function requireTokens(
  client: MarketClient,
  parameters: { readonly token: Address; readonly payer: Address; readonly amount: bigint },
): Promise<void> {
  const { token, payer, amount } = parameters;
  let balance: bigint;
  try {
    balance = await client.public.readContract({
      address: token,
      abi: erc20Abi,
      functionName: "balanceOf",
      args: [payer],
    });
  } catch (cause) {
    throw toContractError(cause);
  }

  if (balance < amount) {
    throw new RetryableError(
      "TOKEN_BALANCE_TOO_LOW",
      `${payer} holds ${describeAmount(client, balance, token)}, ` +
        `but ${describeAmount(client, amount, token)} are needed. ` +
        "Get more tokens, or ask for less: a lower maximum price, or fewer providers.",
      { details: { found: balance.toString(), required: amount.toString(), token } },
    );
  }
}
