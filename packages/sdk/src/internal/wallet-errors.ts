import { FatalError, RetryableError } from "@quorate/core";
import { BaseError, type WalletClient } from "viem";
import type { MarketClient } from "../client.ts";
import { getShortMessage } from "./broadcast.ts";

/**
 * Checks which chain an external wallet is on.
 *
 * @throws `WRONG_CHAIN` if it isn't the market's.
 */
export async function requireWalletChain(client: MarketClient): Promise<void> {
  const found = await (client.wallet as WalletClient).getChainId();
  if (found === client.chainId) return;
  throw new FatalError(
    "WRONG_CHAIN",
    `The wallet is on chain ${found}, the market on chain ${client.chainId}. Nothing was signed. ` +
      "Switch the wallet's network.",
    { details: { found, required: client.chainId } },
  );
}

/** Whether a viem error or one of its causes is an instance of one of these classes. */
export function isCausedBy(cause: unknown, kinds: readonly (abstract new (...args: never[]) => unknown)[]): boolean {
  return cause instanceof BaseError && cause.walk((error) => kinds.some((kind) => error instanceof kind)) !== null;
}

/** The error for a prompt that the user declined. */
export function walletDeclined(cause: unknown): FatalError {
  return new FatalError("WALLET_REFUSED", "The wallet's owner declined to sign. Nothing was sent.", { cause });
}

/** The error for a transaction that the wallet rejected as invalid (-32602). */
export function walletRejectedAsInvalid(cause: unknown): FatalError {
  return new FatalError(
    "TRANSACTION_REJECTED",
    `The wallet refused the transaction as invalid (${getShortMessage(cause)}). Nothing was sent. ` +
      "Update the wallet, or use another one.",
    { cause },
  );
}

/** The error for a wallet that may or may not have sent something. */
export function walletNoResponse(what: "transaction" | "calls", cause: unknown): RetryableError {
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `The wallet didn't say whether it sent the ${what} (${getShortMessage(cause)}). ` +
      "Check the chain or the wallet's history before you try again.",
    { cause },
  );
}
