import assert from "node:assert/strict";
import type { DatabaseSync } from "node:sqlite";
import { setImmediate } from "node:timers/promises";
import { jobOrdersAbi } from "@quorate/abi";
import type { Batch, RawLog } from "@quorate/chain/internal";
import { type Address, type Hex, untilAborted } from "@quorate/core/internal";
import {
  decodeOrderLog,
  getOrderId,
  type Keeper,
  type KeepOrderOptions,
  type keepOrder,
  type Order,
  type OrderEvent,
  type OrderState,
  type OrderTerms,
} from "@quorate/sdk/internal/orders";
import type { Intent } from "@quorate/service/internal";
import { recordingLogger, testAddress, testDomain, testHash } from "@quorate/testkit";
import { encodeAbiParameters, encodeEventTopics, getAbiItem, sha256 } from "viem";
import { type AgentState, emptyState } from "../internal/journal/state.ts";
import { KeeperStore } from "../internal/orders/keeper-store.ts";
import { OrderKeeper, type SeenOrderEvent } from "../internal/orders/order-keeper.ts";
import { createSparePlaces } from "../internal/orders/spare-places.ts";
import type { AgentPorts, OrderPorts } from "../internal/runtime/agent-ports.ts";
import { buildPolicy, fakeReader, memoryDb } from "./ports.ts";

export const PROVIDER: Address = testAddress(1);
/** The other provider that the keeper's policy knows. */
export const FRIEND: Address = testAddress(2);
/** It has letters, so an event's checksummed form differs from the policy's. */
export const CONSUMER: Address = testAddress(0xabcdef).toLowerCase() as Address;
export const TOKEN: Address = testAddress(4);
export const JOB_ORDERS: Address = testAddress(5);
export const PREVIOUS_JOB_ORDERS: Address = testAddress(6);
/** The account that the keeper sends from. */
export const SENDER: Address = testAddress(7);
/** Chain time of the first block. */
export const START = 1_000_000;
export const DEADLINE: number = START + 86_400;

/** An order as the follower reports it. */
export type SeenOrder = SeenOrderEvent & { readonly orderId: Hex };

/** A call of `keepOrder`, which lasts until the test ends it. */
export type Keeping = {
  readonly orderId: Hex;
  readonly keeper: Keeper;
  readonly options: KeepOrderOptions;
  end(): void;
  fail(error: unknown): void;
};

/** Builds the event of an order that the test keeper accepts, unless its terms are changed. */
export function buildPlacement(
  changes: Partial<OrderTerms> = {},
  {
    nonce = 0n,
    address = JOB_ORDERS,
    blockNumber = 1,
  }: { nonce?: bigint; address?: Address; blockNumber?: number } = {},
): SeenOrder {
  const terms = {
    ...{ token: TOKEN, providers: [PROVIDER, FRIEND], seats: 2, quorum: 2, spares: 0, maxPrice: 100n, bond: 100n },
    ...{ keeperFee: 100n, commitWindow: 3_600, revealWindow: 3_600, turn: 300, timeout: 86_400, callbackGas: 500_000 },
    ...changes,
  };
  const order: Order = { consumer: CONSUMER, nonce, programId: testHash(1), inputHash: sha256("0x"), terms };
  const orderId = getOrderId(order);

  const topics = encodeEventTopics({
    abi: jobOrdersAbi,
    eventName: "OrderPlaced",
    args: { orderId, consumer: CONSUMER },
  });
  const [, , ...fields] = getAbiItem({ abi: jobOrdersAbi, name: "OrderPlaced" }).inputs;
  const data = encodeAbiParameters(fields, [order, DEADLINE, "0x"]);
  const log = { address, topics, data, blockNumber } as unknown as RawLog;
  return { orderId, event: decodeOrderLog(log) as OrderEvent, log, at: START };
}

/** Builds any other event of the order contract. */
export function buildOrderEvent(eventName: string, args: object, log: Partial<RawLog> = {}): SeenOrderEvent {
  return { event: { eventName, args } as OrderEvent, log: { address: JOB_ORDERS, ...log } as RawLog, at: START };
}

/** The agent's keeper with its real tables. The test plays the chain, and the SDK's `keepOrder`. */
export class TestKeeper {
  readonly keeper: OrderKeeper;
  readonly store: KeeperStore;
  readonly logger: ReturnType<typeof recordingLogger> = recordingLogger();
  readonly stop: AbortController = new AbortController();
  readonly calls: Keeping[] = [];
  readonly queued: Intent[] = [];
  state: AgentState = { ...emptyState, horizons: { head: { number: 1, timestamp: START } } };

  /** @param policy Changes to a policy with a minimum fee of 100 and a daily loss limit of 1,000. */
  constructor(policy: Record<string, unknown> = {}, changes: Partial<AgentPorts & OrderPorts> = {}) {
    const db: DatabaseSync = changes.db ?? memoryDb();
    const ports = {
      db,
      provider: PROVIDER,
      domain: testDomain,
      jobOrders: JOB_ORDERS,
      policy: buildPolicy({
        tokens: { [TOKEN]: { prices: { base: "100" }, bond: { most: "1000" } } },
        panel: { known: [{ organization: "Friend", providers: [FRIEND] }] },
        ...policy,
      }),
      client: { public: { estimateGas: async () => 100_000n, readContract: async () => 1n } },
      reader: fakeReader(),
      sandbox: { supports: () => true },
      outbox: {
        address: SENDER,
        pending: () => [],
        enqueue: (intent: Intent) => this.queued.push(intent),
        wait: async () => ({ status: "mined", item: { minedHash: "0x01" } }),
      },
      logger: this.logger,
      ...changes,
    } as unknown as AgentPorts & OrderPorts;

    const keep: typeof keepOrder = (keeper, { orderId }, options = {}) =>
      new Promise((resolve, fail) => {
        this.calls.push({ orderId, keeper, options, fail, end: () => resolve({ status: "delivered" } as OrderState) });
        void untilAborted(options.signal as AbortSignal).then(() => fail(options.signal?.reason));
      });
    this.keeper = new OrderKeeper(ports, createSparePlaces(1), () => this.state, keep);
    this.store = new KeeperStore(db);
  }

  start(): this {
    void this.keeper.run(this.stop.signal);
    return this;
  }

  /** Delivers the next block, and lets the keeper's tasks react. */
  async mine(events: readonly SeenOrderEvent[] = [], timestamp: number = START, batch: object = {}): Promise<void> {
    const head = { number: (this.state.horizons?.head.number ?? 0) + 1, timestamp };
    this.state = { ...this.state, horizons: { ...this.state.horizons, head } };
    this.keeper.handleBatch({ blocks: [head], caughtUp: true, ...batch } as unknown as Batch, events);
    await setImmediate();
  }

  /** Places an order, which the keeper must pick up. */
  async place(placed: SeenOrder = buildPlacement()): Promise<Keeping> {
    await this.mine([placed]);
    return this.calls.findLast(({ orderId }) => orderId === placed.orderId) ?? assert.fail("it wasn't picked up");
  }

  /** The fields of the log's lines for one event. */
  listLogged(wanted: string): readonly Readonly<Record<string, unknown>>[] {
    return this.logger.entries.filter(({ event }) => event === wanted).map(({ fields }) => fields);
  }
}
