import type { Address, Hex, TransactionReceipt } from "viem";
import type { ContractRefused } from "../errors.ts";

/** A call of a contract, ready for any sender: `encode…` functions return it. */
export type EncodedCall = {
  readonly to: Address;
  readonly data: Hex;
  /** Wei; zero but for gas money, since the market takes tokens only. */
  readonly value: bigint;
};

/** What a transaction carries: without a receiver, its data makes a contract. */
export type CallOrCreation = Omit<EncodedCall, "to"> & { readonly to: Address | undefined };

/** A transaction after signing and before its broadcast. */
export type SignedTransaction = {
  readonly hash: Hex;
  /** The serialized transaction; sending it again is harmless. */
  readonly raw: Hex;
  readonly nonce: number;
  readonly from: Address;
};

/** What every write action accepts beside its own parameters. */
export type WriteOptions = {
  /** Stops the wait. A transaction that was broadcast stays broadcast. */
  readonly signal?: AbortSignal;
  /** How long to wait for the receipt, in milliseconds. Default 180,000. */
  readonly timeoutMs?: number;
  /** Blocks to wait for, the receipt's own included. Default 1. */
  readonly confirmations?: number;
  /**
   * Called after signing and before the broadcast; the broadcast waits for it. Store the transaction here to be able to
   * find out later what became of it. Local accounts only: other wallets sign and send in one step.
   */
  readonly onSigned?: (transaction: SignedTransaction) => void | Promise<void>;
  /** Called once the hash of a transaction that was sent is known, before its receipt. */
  readonly onSent?: (hash: Hex) => void | Promise<void>;
};

/** What every write action returns. */
export type WriteResult = { readonly hash: Hex; readonly receipt: TransactionReceipt };

/** Parameters of an action as its `encode…` twin takes them: with the market's address, without sending options. */
export type Encodable<Parameters> = Omit<Parameters, keyof WriteOptions> & {
  /** Address of the `JobMarket` contract. */
  readonly market: Address;
};

/** What `sendCall` can throw beside the contract's own refusals. */
export type WriteErrorCode =
  | "WALLET_MISSING"
  | "WALLET_REFUSED"
  | "WRONG_CHAIN"
  | "CONTRACT_MISSING"
  | "FEE_ABOVE_LIMIT"
  | "NODE_UNREACHABLE"
  | "TRANSACTION_REJECTED"
  | "TRANSACTION_UNKNOWN"
  | "TRANSACTION_REPLACED"
  | "TRANSACTION_REVERTED";

/** What a read of the chain can throw. */
export type ReadErrorType =
  | ContractRefused
  | { readonly code: "NODE_UNREACHABLE" | "NODE_REFUSED" | "CONTRACT_ERROR_UNKNOWN" | "CONTRACT_ANSWER_UNKNOWN" };
