import type { Clock, Logger } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import type { MarketClient } from "../clients/market-client.ts";
import type { WriteOptions } from "./types.ts";

/** A transaction as it's journaled before its broadcast. */
export type SentTransaction<Purpose extends string = string> = {
  readonly purpose: Purpose;
  readonly hash: Hex;
  /** The serialized transaction. Absent if a wallet signed and sent it in one step. */
  readonly raw?: Hex | undefined;
  readonly nonce?: number | undefined;
  readonly from: Address;
  /** In Unix milliseconds. */
  readonly sentAt: number;
};

/** A record's transaction journal. */
export type SendProgress<Purpose extends string = string> = {
  /** Oldest first. */
  readonly transactions: readonly SentTransaction<Purpose>[];
  /**
   * When the wallet was asked to send, in Unix milliseconds. It stays set until the wallet responds, which it may never
   * do.
   */
  readonly askedWalletAt?: number | undefined;
  /** A call batch (EIP-5792) whose outcome the wallet may report later. */
  readonly askedBatch?: AskedBatch<Purpose> | undefined;
};

/** A call batch that a wallet was asked to send. */
export type AskedBatch<Purpose extends string = string> = {
  readonly purpose: Purpose;
  /** The wallet's ID for it. */
  readonly id: string;
};

/** Replaces a record's journal. Fields that `progress` lacks are removed. */
export function withProgress<Record extends SendProgress>(record: Record, progress: SendProgress): Record {
  const { transactions: _sent, askedWalletAt: _asked, askedBatch: _batch, ...rest } = record;
  return { ...rest, ...progress } as Record;
}

/** Sends transactions for one record, and journals each before its broadcast. */
export type JournaledSender<Purpose extends string> = {
  readonly client: MarketClient;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Blocks to wait for, including the transaction's own. */
  readonly confirmations: number;
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for each receipt. */
  readonly timeoutMs?: number | undefined;
  /** The user has checked the history of an unresponsive wallet, and confirms that nothing is pending. */
  readonly nothingIsPending?: boolean | undefined;
  /** Asks the wallet to speed up a pending transaction. */
  readonly raiseFee?: boolean | undefined;
  /** Context for log lines. */
  readonly about: Readonly<Record<string, string>>;
  /** Reads the record's journal. */
  load(): Promise<SendProgress<Purpose>>;
  /** Stores the journal durably. `askedWalletAt` and `askedBatch` are removed if they're absent. */
  save(progress: SendProgress<Purpose>): Promise<void>;
};

/** Adds a transaction to the journal. */
export async function appendTransaction<Purpose extends string>(
  sender: JournaledSender<Purpose>,
  transaction: SentTransaction<Purpose>,
): Promise<void> {
  const { transactions } = await sender.load();
  await sender.save({ transactions: [...transactions, transaction] });
}

/** Journals the nonce of a wallet's transaction, so that a cancellation can be detected even days later. */
export function createNonceOptions<Purpose extends string>(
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

/** The write options for a sender's actions. */
export function getWriteOptions({ confirmations, signal, timeoutMs }: JournaledSender<string>): WriteOptions {
  return { confirmations, signal, timeoutMs };
}
