import { classifyBroadcastError, errorText } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import { BaseError, type Hex, type RpcRequestError } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { insufficientGas, listAnswers } from "../errors/errors.ts";

/**
 * Broadcasts a signed transaction. Safe to repeat. A missing response isn't an error, because the receipt decides.
 *
 * @throws `TRANSACTION_REJECTED` or `INSUFFICIENT_GAS_FUNDS` if the RPC endpoint rejects the transaction and doesn't
 *   have it.
 */
export async function broadcast(client: MarketClient, raw: Hex, hash: Hex): Promise<void> {
  try {
    await client.public.sendRawTransaction({ serializedTransaction: raw });
  } catch (cause) {
    const verdict = classifyBroadcastError(cause);
    // An internal error isn't a rejection either: the endpoint may have forwarded the transaction.
    const mayBeAccepted =
      !isRpcResponse(cause) || verdict === "known" || (verdict === "unknown" && isInternalError(cause));
    if (mayBeAccepted) return;

    // An endpoint that has just mined it also says "nonce too low", and the next server behind the same URL may not
    // know yet.
    for (let poll = verdict === "nonce-too-low" ? MAX_POLLS : 1; poll > 0; poll--) {
      if (await isKnown(client, hash)) return;
      if (poll > 1) await pause(Math.min(client.public.pollingInterval, MAX_POLL_INTERVAL_MS));
    }

    if (verdict === "insufficient-funds") throw insufficientGas(cause);
    throw new RetryableError(
      "TRANSACTION_REJECTED",
      `The RPC endpoint refused transaction ${hash}: ${getShortMessage(cause)}. Nothing was sent. ` +
        `${REMEDIES[verdict] ?? "Try again, or use another RPC endpoint."}${listAnswers(cause)}`,
      { cause, details: { hash } },
    );
  }
}

/**
 * Broadcasts a new transaction. Geth takes one at a time from an account with EIP-7702 code, so this waits for the
 * earlier one.
 *
 * @throws Like {@link broadcast}, or the abort's reason. The endpoint then doesn't have the transaction.
 */
export async function broadcastInTurn(client: MarketClient, raw: Hex, hash: Hex, signal?: AbortSignal): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    signal?.throwIfAborted();
    try {
      return await broadcast(client, raw, hash);
    } catch (error) {
      if (attempt === MAX_TURN_ATTEMPTS || !NOT_ITS_TURN.test(errorText(error))) throw error;
    }
    await pause(client.public.pollingInterval, signal);
  }
}

const NOT_ITS_TURN = /in-flight transaction limit|gapped-nonce tx/i;
const MAX_TURN_ATTEMPTS = 60;

/** How often to poll for a transaction whose nonce is used. */
const MAX_POLLS = 10;

/** The longest pause between those polls. */
const MAX_POLL_INTERVAL_MS = 1_000;

const REMEDIES: Readonly<Record<string, string>> = {
  "nonce-too-low": "Another transaction of this account was faster, perhaps from another computer. Try again.",
  underpriced:
    "Either gas costs more now, or another transaction of this account is waiting, perhaps from another computer. " +
    "Try again in a minute.",
};

/** Whether the RPC endpoint has a transaction, mined or pending. */
export async function isKnown(client: MarketClient, hash: Hex): Promise<boolean> {
  try {
    await client.public.getTransaction({ hash });
    return true;
  } catch (error) {
    // Only an explicit "not found" counts as unknown. A missing response doesn't.
    return !(error instanceof BaseError && error.name === "TransactionNotFoundError");
  }
}

/** A JSON-RPC error with a code is a response. A timeout or a broken connection isn't. */
function isRpcResponse(error: unknown): boolean {
  return findRpcError(error) !== undefined;
}

/** JSON-RPC's "internal error" says nothing about the transaction. */
function isInternalError(error: unknown): boolean {
  return findRpcError(error)?.code === -32_603;
}

function findRpcError(error: unknown): RpcRequestError | undefined {
  const found =
    error instanceof BaseError
      ? error.walk((cause) => cause instanceof BaseError && cause.name === "RpcRequestError")
      : null;
  return found === null ? undefined : (found as RpcRequestError);
}

/** A one-line summary of an error. */
export function getShortMessage(error: unknown): string {
  const message =
    error instanceof BaseError ? error.details || error.shortMessage : String(Object(error).message ?? error);
  // Wallets forward their RPC endpoint's message, followed by the whole transaction.
  return message.split("\n", 1)[0] as string;
}
