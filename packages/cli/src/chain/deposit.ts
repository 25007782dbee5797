import { type Address, FatalError, isQuorateError } from "@quorate/core/internal";
import type { MarketClient } from "@quorate/sdk";
import { depositTokens, getDepositCalls } from "@quorate/sdk/internal/actions";
import type { SafeStep } from "../account/safe-file.ts";
import type { Context, SigningClient } from "../framework/context.ts";
import { type Payment, payOnce } from "./pay-once.ts";
import type { Token } from "./token.ts";

/**
 * Rejects a zero amount, which would only cost gas.
 *
 * @throws FatalError `USAGE_AMOUNT` for 0
 */
export function requireNonZero(amount: bigint): void {
  if (amount === 0n)
    throw new FatalError("USAGE_AMOUNT", "There's nothing to move: the amount is 0. Nothing was sent.");
}

/**
 * Deposits tokens exactly once, however often the command is rerun.
 *
 * @param account - The account to credit.
 */
export function depositOnce(
  context: Context,
  client: SigningClient,
  token: Token,
  amount: bigint,
  account: Address,
): Promise<Payment> {
  requireNonZero(amount);
  return payOnce(
    context,
    client,
    ["deposit", token.address, account, String(amount)],
    async (hooks) => (await depositTokens(client, { token: token.address, amount, account, ...hooks })).hash,
  ).catch(rethrowAsFatal);
}

/** A deposit for a Safe to make. */
export async function planDeposit(
  client: MarketClient,
  token: Token,
  amount: bigint,
  payer: Address,
  account: Address = payer,
): Promise<SafeStep> {
  requireNonZero(amount);
  const calls = await getDepositCalls(client, { token: token.address, payer, account, amount }).catch(rethrowAsFatal);
  return { description: `deposit ${token.format(amount)} for ${account}`, calls };
}

/** A later attempt would find the same wallet balance, so it isn't retryable. */
function rethrowAsFatal(error: unknown): never {
  if (!isQuorateError(error, "TOKEN_BALANCE_TOO_LOW")) throw error;
  throw new FatalError(error.code, error.message, { details: error.details ?? {} });
}
