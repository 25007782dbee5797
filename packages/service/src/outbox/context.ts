import { EventEmitter } from "node:events";
import { chainOf, getWait } from "@quorate/chain/internal";
import { type Clock, FatalError, type Logger, silentLogger, systemClock } from "@quorate/core/internal";
import type { Address } from "viem";
import { Endpoint } from "./endpoints.ts";
import { createOutboxStore, type OutboxStore } from "./store.ts";
import type { OutboxItem, OutboxOptions, OutboxPolicy, OutboxReason, OutboxStep } from "./types.ts";

/** The settings, store and listeners that an outbox's modules share. */
export class OutboxContext {
  readonly options: OutboxOptions;
  readonly address: Address;
  readonly policy: Required<OutboxPolicy>;
  readonly endpoints: readonly Endpoint[];
  readonly store: OutboxStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Emits an item's {@link getEndEvent} when it ends. */
  readonly ended: EventEmitter = new EventEmitter().setMaxListeners(0);
  /**
   * Per item, the consecutive passes with evidence that would end the call or change its nonce. A single pass may be
   * wrong.
   */
  readonly doubts: Map<number, number> = new Map();
  /** Items whose newest transaction was rejected as underpriced. */
  readonly underpriced: Set<number> = new Set();
  /** The chain's minimum priority fee in wei per gas, from its profile or from a rejection. */
  minTip: bigint;
  /** When the lowest open nonce became next in line. The fee bump timer starts then. */
  front: { readonly nonce: number; readonly since: number } | undefined;

  constructor(options: OutboxOptions) {
    const { clients, policy } = options;
    const chain = chainOf(options.chainId);
    const gwei = (amount: number): bigint => BigInt(Math.round(amount * 1e9));
    this.minTip = gwei(chain?.leastTipGwei ?? 0);
    this.options = options;

    this.policy = {
      confirmations: 12,
      confirmationSeconds: getWait(options.chainId, "confirmation", policy.confirmations ?? 12).seconds,
      bumpAfterMs: 30_000,
      rebroadcastMs: 15_000,
      pollIntervalMs: 1000,
      requestTimeoutMs: 10_000,
      maxPriorityFee: gwei(chain?.modestTipGwei ?? 2),
      agreement: clients.length >= 3 ? 2 : 1,
      ...policy,
    };

    if (clients.length < this.policy.agreement || this.policy.agreement < 1)
      throw new FatalError(
        "OUTBOX_CONFIG",
        `${this.policy.agreement} endpoints must agree, but ${clients.length} are given.`,
      );
    if (this.policy.maxFeeCap <= 0n)
      throw new FatalError("OUTBOX_CONFIG", "maxFeeCap must be above zero, in wei per gas.");

    this.address = options.account.address;
    this.endpoints = clients.map((client, index) => new Endpoint(client, index, this.policy.requestTimeoutMs));
    this.clock = options.clock ?? systemClock;
    this.store = createOutboxStore(options.db, options.chainId, this.address, this.clock);
    this.logger = (options.logger ?? silentLogger).child({ outbox: this.address });
  }

  /** Reports a step to observers. */
  step(step: OutboxStep, item: OutboxItem): void {
    this.logger.debug(`outbox.${step}`, { key: item.key, nonce: item.nonce });
    this.options.onStep?.(step, item);
  }

  /** Records what is blocking an item, if anything. */
  waitFor(item: OutboxItem, problem?: OutboxReason): void {
    if (item.problem?.code === problem?.code) return;
    if (problem !== undefined)
      this.logger.warn("outbox.waiting", { key: item.key, code: problem.code, reason: problem.message });
    this.store.change(item.id, { problem: problem ?? null });
  }

  /** Gives an item its final status. */
  finish(item: OutboxItem, status: "mined" | "reverted" | "abandoned", reason?: OutboxReason): void {
    const stored = this.store.change(item.id, { status, problem: null, reason });
    this.logger[status === "mined" ? "info" : "warn"](`outbox.${status}`, {
      key: item.key,
      nonce: item.nonce,
      hash: item.minedHash,
      code: reason?.code,
      reason: reason?.message,
    });

    this.step("outcome-stored", stored);
    this.ended.emit(getEndEvent(item.key));
  }
}

/** The name of the event that fires when the item with this key ends. */
export function getEndEvent(key: string): string {
  return `end of ${key}`;
}
