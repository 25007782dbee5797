import type { DatabaseSync } from "node:sqlite";
import type { Clock, Logger, QuorateError } from "@quorate/core/internal";
import type { Abi, Address, Hex, LocalAccount, PublicClient, TransactionReceipt } from "viem";

/** A call to execute on chain exactly once. */
export type Intent = {
  /** The idempotency key. The same key and call always refer to the same item. */
  readonly key: string;
  readonly to: Address;
  readonly data: Hex;
  /** Wei; zero by default. */
  readonly value?: bigint;
  /** Gas limit; estimated when absent. */
  readonly gas?: bigint;
  /** When the call expires, as chain time in Unix seconds. The item is then abandoned unless it was mined. */
  readonly validUntil?: number;
  /** Simulate with `eth_call` before the first signature; a call that reverts on every endpoint is abandoned. */
  readonly simulate?: boolean;
  /** Arbitrary JSON for the submitter's own use. */
  readonly context?: unknown;
};

/**
 * - `queued`: intent stored;
 * - `assigned`: nonce stored;
 * - `signed`: a raw signed transaction is stored;
 * - `broadcast`: it was handed to an endpoint at least once; the reply may have been lost;
 * - `included`: a receipt was seen, not yet deep enough;
 * - `mined`, `reverted`: final with the receipt's status;
 * - `abandoned`: it never took effect and never will.
 */
export type OutboxStatus =
  | "queued"
  | "assigned"
  | "signed"
  | "broadcast"
  | "included"
  | "mined"
  | "reverted"
  | "abandoned";

/** Why an item ended without its effect, or what it is waiting for. */
export type OutboxReason = {
  /** Stable code, for example `EXPIRED`, `SIMULATION_REVERTED`, `INSUFFICIENT_FUNDS`, `FEE_CAP_REACHED`. */
  readonly code: string;
  readonly message: string;
  /** Name of the contract's custom error, when the outbox has the ABI. */
  readonly errorName?: string;
  /** Its arguments, as strings. */
  readonly args?: readonly string[];
  /** Raw revert data. */
  readonly data?: Hex;
};

/** An intent and what became of it. */
export type OutboxItem = Intent & {
  /** Order of submission. */
  readonly id: number;
  readonly status: OutboxStatus;
  readonly nonce?: number;
  /** Hashes of every transaction ever signed for the call, oldest first; any of them may be mined. */
  readonly hashes: readonly Hex[];
  readonly minedHash?: Hex;
  readonly blockNumber?: number;
  readonly gasUsed?: bigint;
  /** What the transaction cost, wei. */
  readonly fee?: bigint;
  /** Final reason of `reverted` or `abandoned`. */
  readonly reason?: OutboxReason;
  /** What is blocking a pending item, if anything. */
  readonly problem?: OutboxReason;
  /** Milliseconds since the epoch. */
  readonly createdAt: number;
  /** Milliseconds since the epoch. */
  readonly updatedAt: number;
};

/** Outcome of {@link Outbox.wait}. */
export type OutboxResult = {
  readonly status: "mined" | "reverted" | "abandoned";
  readonly item: OutboxItem;
  /** Present when the transaction was mined and an endpoint still serves the receipt. */
  readonly receipt?: TransactionReceipt;
  readonly reason?: OutboxReason;
};

/** The outbox's fee and timing settings. */
export type OutboxPolicy = {
  /** Highest fee per gas that is ever signed, in wei. */
  readonly maxFeeCap: bigint;
  /**
   * Highest priority fee per gas of a first signature, in wei; by default what is usual on the chain, 2 gwei where that
   * isn't known.
   */
  readonly maxPriorityFee?: bigint;
  /** Blocks that must follow the including block; 12 by default. */
  readonly confirmations?: number;
  /** Seconds of chain time that must also pass. By default, the time that those blocks stand for on the chain. */
  readonly confirmationSeconds?: number;
  /** Age of the newest signature after which the next in line is replaced with a higher fee; 30 s by default. */
  readonly bumpAfterMs?: number;
  /** How often unmined transactions are rebroadcast. 15 s by default. */
  readonly rebroadcastMs?: number;
  /** Time between passes. 1 s by default. */
  readonly pollIntervalMs?: number;
  /** The timeout of one RPC request. 10 s by default. */
  readonly requestTimeoutMs?: number;
  /** Endpoints that must agree before an outcome is final; 2 with three or more endpoints, else 1. */
  readonly agreement?: number;
};

/** A point at which the outbox has just made a decision durable or is about to act on one. */
export type OutboxStep =
  | "intent-stored"
  | "nonce-stored"
  | "raw-stored"
  | "broadcast-sent"
  | "broadcast-stored"
  | "receipt-stored"
  | "outcome-stored";

/** Dependencies and settings of {@link createOutbox}. */
export type OutboxOptions = {
  readonly db: DatabaseSync;
  /** One client per endpoint; at least one. */
  readonly clients: readonly PublicClient[];
  readonly account: LocalAccount;
  readonly chainId: number;
  readonly policy: OutboxPolicy;
  /** Decodes custom errors of reverted calls. */
  readonly abi?: Abi;
  readonly clock?: Clock;
  readonly logger?: Logger;
  /** Observes every step, in order; used by kill tests and metrics. */
  readonly onStep?: (step: OutboxStep, item: OutboxItem) => void;
  /** Replaces waiting, for tests. */
  readonly sleep?: (ms: number, signal: AbortSignal) => Promise<void>;
};

/** Sends one key's transactions, executing each intent exactly once, even across crashes. */
export type Outbox = {
  /** The address whose nonces this outbox assigns. Nobody else should send with this key. */
  readonly address: Address;
  /**
   * Stores an intent; durable on return, or with the surrounding `inTransaction`.
   *
   * @throws `OUTBOX_KEY_CONFLICT` when the key is taken by a different call.
   */
  enqueue(intent: Intent): OutboxItem;
  /** {@link Outbox.enqueue} for callers outside a transaction. */
  submit(intent: Intent): Promise<OutboxItem>;
  /** The item of a key, or `undefined`. */
  status(key: string): OutboxItem | undefined;
  /**
   * Abandons a call that hasn't been signed yet.
   *
   * @returns False if it's already signed, has ended or was never submitted. Nothing changes then.
   */
  drop(key: string): boolean;
  /** Items without a final status, in order of submission. */
  pending(): OutboxItem[];
  /**
   * Waits for the final outcome. Needs {@link Outbox.run} to be running.
   *
   * @throws `OUTBOX_UNKNOWN_KEY`; the signal's reason when aborted (the item goes on).
   */
  wait(key: string, signal: AbortSignal): Promise<OutboxResult>;
  /** Runs until aborted. Endpoint failures are retried, never thrown. */
  run(signal: AbortSignal): Promise<void>;
  /** One pass over all items. */
  tick(signal?: AbortSignal): Promise<void>;
  /** The last unexpected failure, for health checks. */
  lastError(): QuorateError | undefined;
};
