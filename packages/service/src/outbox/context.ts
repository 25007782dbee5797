import { EventEmitter } from "node:events";
import { chainOf } from "@quorate/chain";
import { type Clock, FatalError, type Logger, silentLogger, systemClock } from "@quorate/core";
import type { Address } from "viem";
import { Endpoint } from "./endpoints.ts";
import { createOutboxStore, type OutboxStore } from "./store.ts";
import type { OutboxItem, OutboxOptions, OutboxPolicy, OutboxReason, OutboxStep } from "./types.ts";

/** What all parts of one outbox share: its settings, its store, and who is told of changes. */
export class OutboxContext {
  readonly options: OutboxOptions;
  readonly address: Address;
  readonly policy: Required<OutboxPolicy>;
  readonly endpoints: readonly Endpoint[];
  readonly store: OutboxStore;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Tells that an item has ended, under {@link getEndEvent} its key. */
  readonly ended: EventEmitter = new EventEmitter().setMaxListeners(0);
  /** By item: passes in a row that saw what would end the call or take its nonce. One alone may be mistaken. */
  readonly doubts: Map<number, number> = new Map();
  /** Items whose newest transaction is refused for its fee. */
  readonly underpriced: Set<number> = new Set();
  /**
   * Lowest priority fee that nodes of the chain take, wei per unit of gas: what is known of it, or what a refusal said.
   */
  minTip: bigint;
  /** Since when the lowest open nonce is next in line; bumping counts from there. */
  front: { readonly nonce: number; readonly since: number } | undefined;

  constructor(options: OutboxOptions) {
    const { clients, policy } = options;
    const chain = chainOf(options.chainId);
    const gwei = (amount: number): bigint => BigInt(Math.round(amount * 1e9));
    this.minTip = gwei(chain?.leastTipGwei ?? 0);
    this.options = options;
    this.policy = {
      confirmations: 12,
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

  /** Tells those who observe the outbox of a step. */
  step(step: OutboxStep, item: OutboxItem): void {
    this.logger.debug(`outbox.${step}`, { key: item.key, nonce: item.nonce });
    this.options.onStep?.(step, item);
  }

  /** Stores what an item waits for; nothing when it is only time. */
  waitFor(item: OutboxItem, problem?: OutboxReason): void {
    if (item.problem?.code === problem?.code) return;
    if (problem !== undefined)
      this.logger.warn("outbox.waiting", { key: item.key, code: problem.code, reason: problem.message });
    this.store.change(item.id, { problem: problem ?? null });
  }

  /** Gives an item its final status. */
  finish(item: OutboxItem, status: "mined" | "reverted" | "abandoned", reason?: OutboxReason): void {
    const stored = this.store.change(item.id, {
      status,
      problem: null,
      ...(reason === undefined ? {} : { reason }),
    });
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

/**
 * Name of the event that an item has ended.
 *
 * @param key Key of the item.
 */
export function getEndEvent(key: string): string {
  return `end of ${key}`;
}
