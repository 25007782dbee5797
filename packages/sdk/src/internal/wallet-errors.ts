import { FatalError, RetryableError } from "@quorate/core";
import { BaseError, type WalletClient } from "viem";
import type { MarketClient } from "../client.ts";
import { shortMessageOf } from "./broadcast.ts";

/**
 * Asks a wallet that signs by itself for its chain.
 *
 * @param client - market client with a wallet
 * @throws WRONG_CHAIN when it is on another one than the market
 */
export async function requireWalletChain(client: MarketClient): Promise<void> {
  const found = await (client.wallet as WalletClient).getChainId();
  if (found === client.chainId) return;
  throw new FatalError(
    "WRONG_CHAIN",
    `The wallet is on chain ${found}, the market on chain ${client.chainId}. Nothing was signed. Switch the wallet's network.`,
    { details: { found, required: client.chainId } },
  );
}

/**
 * Whether an error of viem is, or was caused by, one of some kinds.
 *
 * @param cause - anything that was thrown
 * @param kinds - classes of errors
 */
export function isOneOf(cause: unknown, kinds: readonly (abstract new (...args: never[]) => unknown)[]): boolean {
  return cause instanceof BaseError && cause.walk((error) => kinds.some((kind) => error instanceof kind)) !== null;
}

/**
 * A wallet whose owner said no.
 *
 * @param cause - what the wallet threw
 */
export function declined(cause: unknown): FatalError {
  return new FatalError("WALLET_REFUSED", "The wallet's owner declined to sign. Nothing was sent.", { cause });
}

/** A wallet that refused the transaction as invalid (-32602). */
export function invalid(cause: unknown): FatalError {
  return new FatalError(
    "TRANSACTION_REJECTED",
    `The wallet refused the transaction as invalid (${shortMessageOf(cause)}). Nothing was sent. Update the wallet, or use another one.`,
    { cause },
  );
}

/**
 * A wallet that may have sent, or not.
 *
 * @param what - that it was asked to send
 * @param cause - what it threw
 */
export function unanswered(what: "transaction" | "calls", cause: unknown): RetryableError {
  return new RetryableError(
    "TRANSACTION_UNKNOWN",
    `The wallet didn't say whether it sent the ${what} (${shortMessageOf(cause)}). Check the chain or the wallet's history before you try again.`,
    { cause },
  );
}
