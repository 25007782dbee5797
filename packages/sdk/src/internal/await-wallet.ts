import { pause, RetryableError } from "@quorate/core";
import type { Address, Hex, TransactionReceipt } from "viem";
import type { CallOrCreation, WriteOptions, WriteResult } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";
import { RECEIPT_TIMEOUT_MS } from "./await-mined.ts";
import { findReceipt } from "./find-receipt.ts";
import { isReplaced } from "./is-replaced.ts";
import { revertOf } from "./revert-of.ts";

/** After so many looks in a row at which the number is used and no receipt is there, its block is looked for. */
const LOOKS = 5;

/** A transaction that a wallet signed and sent in one step. */
export type WalletTransaction = {
  readonly hash: Hex;
  readonly from: Address;
  /** Its number, where it is known. */
  readonly nonce?: number | undefined;
};

/** Who wants to know the number that a wallet gave its transaction. */
export type NumberOptions = {
  /** Told the number once a node knows the transaction. */
  readonly onNumbered?: ((nonce: number) => Promise<void>) | undefined;
};

/**
 * Waits for the receipt of a wallet's transaction. Notices also what happened while nobody looked: its number was used by another one.
 *
 * @param client - market client
 * @param sent - the transaction
 * @param options - as of {@link awaitReceipt}; `onNumbered` is told the number once a node knows the transaction
 * @throws as {@link awaitReceipt}
 */
export async function awaitWallet(
  client: MarketClient,
  sent: WalletTransaction,
  options: WriteOptions & NumberOptions & { readonly call?: CallOrCreation } = {},
): Promise<WriteResult> {
  const done = new AbortController();
  const signal = options.signal === undefined ? done.signal : AbortSignal.any([options.signal, done.signal]);
  const watching = watch(client, sent, signal, options.onNumbered);
  try {
    return await Promise.race([
      awaitReceipt(client, sent.hash, { ...options, signal, from: sent.from }),
      // Only its finding counts: a wait that was ended found nothing.
      watching.then((error) => (error === undefined ? new Promise<never>(() => {}) : Promise.reject(error))),
    ]);
  } catch (error) {
    options.signal?.throwIfAborted();
    throw error;
  } finally {
    done.abort();
    // The number is stored in the caller's record: not after the caller went on.
    await watching;
  }
}

async function watch(
  client: MarketClient,
  { hash, from, nonce: known }: WalletTransaction,
  signal: AbortSignal,
  onNumbered: NumberOptions["onNumbered"],
): Promise<RetryableError | undefined> {
  let nonce = known;
  for (let used = 0; ; ) {
    try {
      if (nonce === undefined) {
        ({ nonce } = await client.public.getTransaction({ hash }));
        await onNumbered?.(nonce);
      }
      const isUsed = (await client.public.getTransactionCount({ address: from, blockTag: "latest" })) > nonce;
      used = isUsed && (await findReceipt(client, hash)) === undefined ? used + 1 : 0;
      if (used > 0 && used % LOOKS === 0 && (await isReplaced(client, from, nonce, [hash])) === true) break;
    } catch {
      // A node that is silent, or does not know the transaction yet.
      used = 0;
    }
    await pause(client.public.pollingInterval, signal).catch(() => {});
    if (signal.aborted) return undefined;
  }
  return replacedInWallet(hash);
}

/**
 * A transaction whose number another one used.
 *
 * @param hash - of the transaction without effect
 * @param details - what is known of the other one
 */
export function replacedInWallet(hash: Hex, details: Readonly<Record<string, string>> = {}): RetryableError {
  return new RetryableError(
    "TRANSACTION_REPLACED",
    `Transaction ${hash} was cancelled or replaced in the wallet, so it had no effect. You can send it again.`,
    { details: { hash, ...details } },
  );
}

/**
 * Waits for the receipt of a transaction.
 *
 * @param client - market client
 * @param hash - transaction
 * @param options - signal, time limit, confirmations; `call` and `from` name the cause when it reverted
 * @returns hash (of the replacement with the same content, if the wallet sped it up) and receipt
 * @throws the contract's refusal; TRANSACTION_UNKNOWN; TRANSACTION_REPLACED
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
      timeout: options.timeoutMs ?? RECEIPT_TIMEOUT_MS,
      confirmations: options.confirmations ?? 1,
      onReplaced: ({ reason }) => {
        if (reason !== "repriced") replaced = reason;
      },
      ...(options.signal === undefined ? {} : { signal: options.signal }),
    });
  } catch (cause) {
    options.signal?.throwIfAborted();
    throw new RetryableError(
      "TRANSACTION_UNKNOWN",
      `Transaction ${hash} wasn't confirmed in time. It may still be mined. Look for its hash before you send anything again.`,
      { cause, details: { hash } },
    );
  }
  if (replaced !== undefined) {
    throw new RetryableError(
      "TRANSACTION_REPLACED",
      `Transaction ${hash} was ${replaced === "cancelled" ? "cancelled" : "replaced by another one"} in the wallet. It has no effect.`,
      { details: { hash, replacement: receipt.transactionHash } },
    );
  }
  if (receipt.status === "reverted") throw await revertOf(client, receipt, options.call, options.from);
  return { hash: receipt.transactionHash, receipt };
}
