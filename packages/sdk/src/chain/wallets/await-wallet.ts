import { getChainTimeouts } from "@quorate/chain/internal";
import { pause, RetryableError } from "@quorate/core/internal";
import type { Address, Hex, Transaction, TransactionReceipt } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import { awaitVisible, notConfirmed } from "../sending/await-visible.ts";
import { findReceipt } from "../sending/find-receipt.ts";
import { isReplaced } from "../sending/is-replaced.ts";
import { findRevertReason } from "../sending/revert-reason.ts";
import type { CallOrCreation, WriteOptions, WriteResult } from "../sending/types.ts";

/** After this many consecutive polls with a used nonce but no receipt, search for the block that used it. */
const MAX_POLLS = 5;

/** A transaction that a wallet signed and sent in one step. */
export type WalletTransaction = {
  readonly hash: Hex;
  readonly from: Address;
  /** Undefined until it's known. */
  readonly nonce?: number | undefined;
};

/** A callback for the nonce that a wallet chose. */
export type NonceOptions = {
  /** Called with the nonce once an RPC endpoint has the transaction. */
  readonly onNonce?: ((nonce: number) => Promise<void>) | undefined;
};

/**
 * Waits for the receipt of a wallet's transaction. It also detects a replacement that was mined while nobody was
 * watching.
 *
 * @throws The errors of {@link awaitReceipt}.
 */
export async function awaitWallet(
  client: MarketClient,
  sent: WalletTransaction,
  options: WriteOptions & NonceOptions & { readonly call?: CallOrCreation } = {},
): Promise<WriteResult> {
  const done = new AbortController();
  const signal = options.signal === undefined ? done.signal : AbortSignal.any([options.signal, done.signal]);
  const watching = watch(client, sent, signal, options.onNonce);

  try {
    return await Promise.race([
      awaitReceipt(client, sent.hash, { ...options, signal, from: sent.from }),
      // Only a detected replacement matters. An aborted watch found nothing.
      watching.then((error) => (error === undefined ? new Promise<never>(() => {}) : Promise.reject(error))),
    ]);
  } catch (error) {
    options.signal?.throwIfAborted();
    throw error;
  } finally {
    done.abort();
    // The nonce is stored in the caller's record, which mustn't happen after the caller has moved on.
    await watching;
  }
}

async function watch(
  client: MarketClient,
  { hash, from, nonce: known }: WalletTransaction,
  signal: AbortSignal,
  onNonce: NonceOptions["onNonce"],
): Promise<RetryableError | undefined> {
  let nonce = known;
  for (let pollsWithUsedNonce = 0; ; ) {
    try {
      if (nonce === undefined) {
        const sent: Transaction = await client.public.getTransaction({ hash });
        nonce = sent.nonce;
        await onNonce?.(nonce);
      }

      const isUsed = (await client.public.getTransactionCount({ address: from, blockTag: "latest" })) > nonce;
      const isReceiptMissing = isUsed && (await findReceipt(client, hash)) === undefined;
      pollsWithUsedNonce = isReceiptMissing ? pollsWithUsedNonce + 1 : 0;

      const mayBeReplaced = pollsWithUsedNonce > 0 && pollsWithUsedNonce % MAX_POLLS === 0;
      if (mayBeReplaced && (await isReplaced(client, from, nonce, [hash])) === true) break;
    } catch {
      // The RPC endpoint is down, or doesn't have the transaction yet.
      pollsWithUsedNonce = 0;
    }

    await pause(client.public.pollingInterval, signal).catch(() => {});
    if (signal.aborted) return undefined;
  }
  return replacedInWallet(hash);
}

/** The error for a transaction whose nonce was used by another one. */
export function replacedInWallet(hash: Hex, details: Readonly<Record<string, string>> = {}): RetryableError {
  return new RetryableError(
    "TRANSACTION_REPLACED",
    `Transaction ${hash} was cancelled or replaced in the wallet, so it had no effect. You can send it again.`,
    { details: { hash, ...details } },
  );
}

/**
 * Waits until reads show a transaction. `call` and `from` are used to find the revert reason.
 *
 * @returns The hash and receipt, which are the replacement's if the wallet sped the transaction up.
 * @throws A contract revert, `TRANSACTION_UNKNOWN` or `TRANSACTION_REPLACED`.
 */
export async function awaitReceipt(
  client: MarketClient,
  hash: Hex,
  options: WriteOptions & { readonly call?: CallOrCreation; readonly from?: Address } = {},
): Promise<WriteResult> {
  let replaced: string | undefined;
  let receipt: TransactionReceipt;
  try {
    receipt = await client.public.waitForTransactionReceipt({
      hash,
      timeout: options.timeoutMs ?? getChainTimeouts(client.chainId, options.confirmations).receiptMs,
      confirmations: options.confirmations ?? 1,
      onReplaced: ({ reason }) => {
        if (reason !== "repriced") replaced = reason;
      },
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    });
  } catch (cause) {
    options.signal?.throwIfAborted();
    throw notConfirmed(hash, cause);
  }

  receipt = await awaitVisible(client, receipt, options);

  if (replaced !== undefined) {
    throw new RetryableError(
      "TRANSACTION_REPLACED",
      `Transaction ${hash} was ${replaced === "cancelled" ? "cancelled" : "replaced by another one"} in the ` +
        "wallet. It has no effect.",
      { details: { hash, replacement: receipt.transactionHash } },
    );
  }

  if (receipt.status === "reverted") throw await findRevertReason(client, receipt, options.call, options.from);
  return { hash: receipt.transactionHash, receipt };
}
