import { checkOptions, type OptionNames, silentLogger, systemClock } from "@quorate/core/internal";
import type { MarketClient } from "../clients/market-client.ts";
import { resolveTransaction } from "../sending/resolve-pending.ts";
import type { SendProgress } from "../sending/send-journal.ts";
import type { SignedTransaction, WriteOptions, WriteResult } from "../sending/types.ts";

/** Parameters of {@link finishTransaction}. */
export type FinishTransactionParameters = Omit<WriteOptions, "onSent"> & {
  /**
   * Everything that `onSigned` received for one call, in order. These are versions of one transaction with rising fees.
   */
  readonly transactions: readonly SignedTransaction[];
  /** When the last one was signed, in Unix milliseconds. */
  readonly signedAt: number;
};

/** Return type of {@link finishTransaction}. */
export type FinishTransactionReturnType = WriteResult | undefined;

const FINISH_TRANSACTION_PARAMETERS: OptionNames<FinishTransactionParameters> = {
  signal: true,
  timeoutMs: true,
  confirmations: true,
  onSigned: true,
  transactions: true,
  signedAt: true,
};

/**
 * Resumes a call whose process exited before the receipt arrived, so that you don't pay twice. While the transaction
 * can still be mined, it rebroadcasts it, and bumps the fee if gas prices have risen.
 *
 * @param client Must have the wallet that signed.
 * @param parameters `onSigned` receives any new versions. Store those too.
 * @returns The hash and receipt. Undefined if the call had no effect and never will, so it's safe to make it again.
 * @throws `TRANSACTION_UNKNOWN` if it's still pending after the timeout.
 */
export async function finishTransaction(
  client: MarketClient,
  parameters: FinishTransactionParameters,
): Promise<FinishTransactionReturnType> {
  checkOptions("finishTransaction", parameters, FINISH_TRANSACTION_PARAMETERS);
  const { transactions, signedAt, confirmations = 1, signal, timeoutMs, onSigned } = parameters;
  let progress: SendProgress = {
    transactions: transactions.map((each) => ({ ...each, purpose: "call", sentAt: signedAt })),
  };
  return await resolveTransaction({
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
