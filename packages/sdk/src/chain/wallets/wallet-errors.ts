import { redactOwnUrl } from "@quorate/chain/internal";
import { FatalError, type QuorateError, RetryableError } from "@quorate/core";
import type { WalletClient } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { getRevertData, insufficientGas, toContractError } from "../errors/errors.ts";
import { getShortMessage } from "../sending/broadcast.ts";
import { classifyWalletError } from "./classify-wallet-error.ts";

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

/** The error for a prompt that the user declined. */
export function walletDeclined(cause: unknown): FatalError {
  return new FatalError("WALLET_REFUSED", "The wallet's owner declined to sign. Nothing was sent.", { cause });
}

/** Converts what a wallet threw when it was asked to send. Only a definite refusal says that nothing was sent. */
export function toWalletError(what: "transaction" | "calls", cause: unknown): QuorateError {
  redactOwnUrl(cause);
  const verdict = classifyWalletError(cause);
  if (verdict === "declined") return walletDeclined(cause);
  if (getRevertData(cause) !== undefined) return toContractError(cause);
  if (verdict === "no-gas") return insufficientGas(cause);

  const words = getShortMessage(cause);
  if (verdict === "unknown") {
    return new RetryableError(
      "TRANSACTION_UNKNOWN",
      `The wallet didn't say whether it sent the ${what} (${words}). ` +
        "Check the chain or the wallet's history before you try again.",
      { cause },
    );
  }
  return new FatalError(
    "TRANSACTION_REJECTED",
    `The wallet refused the ${what} (${words}). Nothing was sent. ` +
      "Check its account and network, update it, or use another wallet.",
    { cause },
  );
}
