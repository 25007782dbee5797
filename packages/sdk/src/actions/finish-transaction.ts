import { silentLogger, systemClock } from "@quorate/core";
import type { MarketClient } from "../client.ts";
import { finishOne } from "../internal/finish-sent.ts";
import type { SendProgress } from "../internal/send-journal.ts";
import type { ReadErrorType, SignedTransaction, WriteErrorCode, WriteOptions, WriteResult } from "./types.ts";

/** Parameters of {@link finishTransaction}. */
export type FinishTransactionParameters = Omit<WriteOptions, "onSent"> & {
  /** All that `onSigned` was told of one call, in this order: the same transaction under rising fees. */
  readonly transactions: readonly SignedTransaction[];
  /** When the last of them was signed, Unix ms. */
  readonly signedAt: number;
};

/** What {@link finishTransaction} returns. */
export type FinishTransactionReturnType = WriteResult | undefined;

/** What {@link finishTransaction} throws. */
export type FinishTransactionErrorType = ReadErrorType | { readonly code: WriteErrorCode };

/**
 * Goes on with a call whose process ended before its receipt came, so that a payment isn't made twice. Sends the transaction again
 * while it may still be mined, with a higher fee if gas costs more now.
 *
 * @param client Market client with the wallet that signed.
 * @param parameters What `onSigned` stored, and how long to wait. `onSigned` is told of further versions: store them too.
 * @returns Hash and receipt; undefined when the call had no effect and never will, so that you can make it anew.
 * @throws A {@link FinishTransactionErrorType}; `TRANSACTION_UNKNOWN` when it's still open after the wait.
 */
export async function finishTransaction(
  client: MarketClient,
  parameters: FinishTransactionParameters,
): Promise<FinishTransactionReturnType> {
  const { transactions, signedAt, confirmations = 1, signal, timeoutMs, onSigned } = parameters;
  let progress: SendProgress = {
    transactions: transactions.map((each) => ({ ...each, purpose: "call", sentAt: signedAt })),
  };
  return await finishOne({
    client,
    clock: systemClock,
    logger: silentLogger,
    confirmations,
    signal,
    timeoutMs,
    about: {},
    load: async () => progress,
    async save(next) {
      progress = next;
      const { hash, raw, nonce, from } = next.transactions.at(-1) as SignedTransaction;
      await onSigned?.({ hash, raw, nonce, from });
    },
  });
}
