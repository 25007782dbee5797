import type { Address, Hex, TransactionReceipt } from "viem";

/** A contract call that any account can send, as returned by the `encode…` functions. */
export type EncodedCall = {
  readonly to: Address;
  readonly data: Hex;
  /** In wei. It's zero except for gas transfers, because the market only takes tokens. */
  readonly value: bigint;
};

/** A transaction's payload. Without `to`, it deploys a contract. */
export type CallOrCreation = Omit<EncodedCall, "to"> & { readonly to: Address | undefined };

/** A signed transaction that hasn't been broadcast yet. */
export type SignedTransaction = {
  readonly hash: Hex;
  /** The serialized transaction. Rebroadcasting it is harmless. */
  readonly raw: Hex;
  readonly nonce: number;
  readonly from: Address;
};

/** Options that every write action accepts. */
export type WriteOptions = {
  /** Stops waiting. It doesn't cancel a transaction that was already broadcast. */
  readonly signal?: AbortSignal | undefined;
  /** How long to wait for the receipt, in milliseconds. Default: at least 180,000. */
  readonly timeoutMs?: number | undefined;
  /** Blocks to wait for, including the transaction's own. Default 1. */
  readonly confirmations?: number;
  /**
   * Awaited after signing and before broadcasting. Store the transaction here, so that you can look it up after a
   * crash. Only called for local accounts, because other wallets sign and send in one step.
   */
  readonly onSigned?: (transaction: SignedTransaction) => void | Promise<void>;
  /**
   * Called with the transaction's hash once it's sent, before the receipt arrives. A contract account or a sponsored
   * one reveals the hash only once it's mined.
   */
  readonly onSent?: (hash: Hex) => void | Promise<void>;
};

/** The result of a write action. */
export type WriteResult = { readonly hash: Hex; readonly receipt: TransactionReceipt };

/** The parameters of an action's `encode…` function: its own plus the market's address, without write options. */
export type Encodable<Parameters> = Omit<Parameters, keyof WriteOptions> & {
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
};
