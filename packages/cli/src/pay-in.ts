import { type Address, FatalError, isQuorateError } from "@quorate/core";
import { depositTokens } from "@quorate/sdk";
import type { Context, SigningClient } from "./context.ts";
import { type Payment, payOnce } from "./pay-once.ts";
import type { Token } from "./token.ts";

/**
 * Refuses to pay gas for nothing.
 *
 * @param amount - What would be moved.
 * @throws FatalError `USAGE_AMOUNT` for 0
 */
export function requireSome(amount: bigint): void {
  if (amount === 0n)
    throw new FatalError("USAGE_AMOUNT", "There's nothing to move: the amount is 0. Nothing was sent.");
}

/**
 * Deposits tokens, once however often the command is run again.
 *
 * @param context - Of the command.
 * @param client - Pays.
 * @param token - Token.
 * @param amount - Base units.
 * @param account - Account that is credited.
 */
export function payIn(
  context: Context,
  client: SigningClient,
  token: Token,
  amount: bigint,
  account: Address,
): Promise<Payment> {
  requireSome(amount);
  return payOnce(
    context,
    client,
    ["deposit", token.address, account, String(amount)],
    async (hooks) => (await depositTokens(client, { token: token.address, amount, account, ...hooks })).hash,
  ).catch((error: unknown) => {
    // A script that tries again later would find the same wallet.
    if (!isQuorateError(error, "TOKEN_BALANCE_TOO_LOW")) throw error;
    throw new FatalError(error.code, error.message, { details: error.details ?? {} });
  });
}
