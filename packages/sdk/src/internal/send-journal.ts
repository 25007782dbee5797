import type { Clock, Logger } from "@quorate/core";
import type { Address, Hex } from "viem";
import type { WriteOptions } from "../actions/types.ts";
import type { MarketClient } from "../client.ts";

/** Something that was sent, stored before it was broadcast. */
export type SentTransaction<Purpose extends string = string> = {
  readonly purpose: Purpose;
  readonly hash: Hex;
  /** Serialized transaction; absent when a wallet signed and sent in one step. */
  readonly raw?: Hex | undefined;
  readonly nonce?: number | undefined;
  readonly from: Address;
  /** Unix ms. */
  readonly sentAt: number;
};

/** What a record knows of its transactions. */
export type SendProgress<Purpose extends string = string> = {
  /** In the order of sending. */
  readonly transactions: readonly SentTransaction<Purpose>[];
  /** Set while a wallet has been asked to send and has not answered: its answer may have been lost. Unix ms. */
  readonly askedWalletAt?: number | undefined;
  /** Calls that the wallet was asked to send as one (EIP-5792): it may say later what became of them. */
  readonly askedBatch?: AskedBatch<Purpose> | undefined;
};

/** Calls that a wallet was asked to send as one. */
export type AskedBatch<Purpose extends string = string> = {
  readonly purpose: Purpose;
  /** Id under which the wallet knows them. */
  readonly id: string;
};

/**
 * A record with other progress; what the progress does not say is dropped.
 *
 * @param record As it is.
 * @param progress As it has to be.
 */
export function withProgress<Record extends SendProgress>(record: Record, progress: SendProgress): Record {
  const { transactions: _sent, askedWalletAt: _asked, askedBatch: _batch, ...rest } = record;
  return { ...rest, ...progress } as Record;
}

/** Sends for one record: what is known of a transaction is durable before its broadcast. */
export type JournaledSender<Purpose extends string> = {
  readonly client: MarketClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Blocks until a receipt counts, its own included. */
  readonly confirmations: number;
  readonly signal?: AbortSignal | undefined;
  /** For each receipt, milliseconds. */
  readonly timeoutMs?: number | undefined;
  /** Set after looking at the history of a wallet that never answered: says that nothing is pending. */
  readonly nothingIsPending?: boolean | undefined;
  /** Asks a wallet to replace what still waits by the same with a higher fee. */
  readonly raiseFee?: boolean | undefined;
  /** What it is sent for, in log lines. */
  readonly about: Readonly<Record<string, string>>;
  /** Reads the record's progress. */
  load(): Promise<SendProgress<Purpose>>;
  /** Stores the progress, durable when the promise resolves; `askedWalletAt` and `askedBatch` are dropped when they are absent. */
  save(progress: SendProgress<Purpose>): Promise<void>;
};

/** Notes a transaction in the record. */
export async function append<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  transaction: SentTransaction<Purpose>,
): Promise<void> {
  const { transactions } = await sender.load();
  await sender.save({ transactions: [...transactions, transaction] });
}

/** Stores the number of a wallet's transaction: with it, a look after days can tell that it was cancelled. */
export function numbers<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  hash: Hex,
): (nonce: number) => Promise<void> {
  return async (nonce) => {
    const { transactions, askedWalletAt, askedBatch } = await sender.load();
    await sender.save({
      transactions: transactions.map((each) => (each.hash === hash ? { ...each, nonce } : each)),
      askedWalletAt,
      askedBatch,
    });
  };
}

/** What actions take of the sender. */
export function writeOptions({ confirmations, signal, timeoutMs }: JournaledSender<string>): WriteOptions {
  return {
    confirmations,
    ...(signal === undefined ? {} : { signal }),
    ...(timeoutMs === undefined ? {} : { timeoutMs }),
  };
}
