import { FatalError, pause, type QuorateError, RetryableError } from "@quorate/core";
import {
  AtomicityNotSupportedError,
  AtomicReadyWalletRejectedUpgradeError,
  type Chain,
  type GetCallsStatusReturnType,
  type Hex,
  InvalidParamsRpcError,
  MethodNotFoundRpcError,
  MethodNotSupportedRpcError,
  toHex,
  UnknownBundleIdError,
  UnsupportedProviderMethodError,
  UserRejectedRequestError,
  type WalletClient,
} from "viem";
import type { EncodedCall } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { requireAccount } from "./send-call.ts";
import { isCausedBy, requireWalletChain, walletDeclined, walletNoResponse } from "./wallet-errors.ts";

/**
 * Whether the client's wallet can send several calls atomically, with one prompt and no account upgrade (EIP-5792's
 * `atomic` capability with status `supported`). False without a wallet, and for local accounts.
 */
export async function canBatchCalls(client: MarketClient): Promise<boolean> {
  const { wallet, chainId } = client;
  if (wallet?.account === undefined || wallet.account.type === "local") return false;
  try {
    const { atomic } = await wallet.getCapabilities({ account: wallet.account, chainId });
    return (atomic as { readonly status?: unknown } | undefined)?.status === "supported";
  } catch {
    // The wallet doesn't support the method, or declines to answer.
    return false;
  }
}

/**
 * A new call batch ID. It's stored before the wallet is asked, so that the batch can be found if the response is lost.
 */
export function newBatchId(): Hex {
  return toHex(crypto.getRandomValues(new Uint8Array(32)));
}

/**
 * Asks the wallet to send calls atomically. Check {@link canBatchCalls} first.
 *
 * @returns The wallet's ID for the batch. Undefined if it says that it can't, in which case nothing was sent.
 * @throws FatalError `WALLET_REFUSED`, `WRONG_CHAIN`; RetryableError `TRANSACTION_UNKNOWN` if it didn't respond.
 */
export async function sendBatch(
  client: MarketClient,
  calls: readonly EncodedCall[],
  id: Hex,
): Promise<string | undefined> {
  const account = requireAccount(client);
  await requireWalletChain(client);
  const wallet = client.wallet as WalletClient;
  try {
    const sent = await wallet.sendCalls({
      account,
      chain: wallet.chain ?? ({ id: client.chainId } as Chain),
      calls: calls.map(({ to, data, value }) => (value === 0n ? { to, data } : { to, data, value })),
      forceAtomic: true,
      id,
    });
    return sent.id;
  } catch (cause) {
    if (isCausedBy(cause, REFUSALS)) throw walletDeclined(cause);
    if (isCausedBy(cause, UNSUPPORTED_CODES)) return undefined;
    throw walletNoResponse("calls", cause);
  }
}

/** Wallet errors which mean that nothing was sent. */
const REFUSALS = [UserRejectedRequestError, AtomicReadyWalletRejectedUpgradeError] as const;
const UNSUPPORTED_CODES = [
  AtomicityNotSupportedError,
  InvalidParamsRpcError,
  MethodNotFoundRpcError,
  MethodNotSupportedRpcError,
  UnsupportedProviderMethodError,
] as const;

/** The outcome of a call batch. */
export type BatchOutcome = { readonly hash: Hex } | "failed" | "unknown";

/**
 * Waits until the wallet reports the outcome of a call batch.
 *
 * @returns Its transaction, `failed` if it had no effect, or `unknown` if the wallet doesn't know it or doesn't
 *   respond.
 * @throws RetryableError `TRANSACTION_UNKNOWN` if it stays pending.
 */
export async function awaitBatch(
  client: MarketClient,
  id: string,
  options: { readonly signal?: AbortSignal | undefined; readonly timeoutMs: number },
): Promise<BatchOutcome> {
  const { signal, timeoutMs } = options;
  const until = performance.now() + timeoutMs;
  for (let failures = 0; ; ) {
    signal?.throwIfAborted();
    let found: GetCallsStatusReturnType;
    try {
      found = await (client.wallet as WalletClient).getCallsStatus({ id });
    } catch (cause) {
      failures += 1;
      if (failures === MAX_ATTEMPTS || isCausedBy(cause, [UnknownBundleIdError])) return "unknown";
      await pause(POLL_MS, signal);
      continue;
    }
    failures = 0;
    const hash = found.receipts?.at(-1)?.transactionHash;
    if (found.status === "success" && hash !== undefined) return { hash };
    if (found.status === "failure") return "failed";
    if (performance.now() > until) {
      throw new RetryableError(
        "TRANSACTION_UNKNOWN",
        "The wallet has the calls, but they aren't mined yet. Try again later, or check its history. " +
          "Nothing is sent again in the meantime.",
      );
    }
    await pause(POLL_MS, signal);
  }
}

const POLL_MS = 1_000;
/** After this many consecutive failures, the wallet counts as unresponsive. */
const MAX_ATTEMPTS = 5;

/** The error for a call batch that reverted or was dropped. */
export function batchFailed(): QuorateError {
  return new FatalError(
    "TRANSACTION_REVERTED",
    "The wallet says that the calls had no effect: all of them were undone. " +
      "Read the job's or question's state and try again.",
  );
}
