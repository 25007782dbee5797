import type { Batch, RawLog } from "@quorate/chain/internal";
import { afterCommit } from "@quorate/chain/internal/sqlite";
import {
  type Address,
  FatalError,
  type Hex,
  isQuorateError,
  Pulse,
  termsOf,
  untilAborted,
} from "@quorate/core/internal";
import { getToken } from "@quorate/sdk/actions";
import type { RunProposal } from "@quorate/sdk/internal/jobs";
import { readInstalledFile } from "@quorate/sdk/internal/node";
import {
  getOrderBalance,
  type Keeper,
  type KeeperEvent,
  type KeeperStep,
  type KeepOrderOptions,
  keepOrder,
  type OrderEvent,
  toPlacedOrder,
} from "@quorate/sdk/internal/orders";
import { formatUnits, isAddressEqual } from "viem";
import { chargesForGas } from "../config/gas-pricing.ts";
import type { AgentState } from "../journal/state.ts";
import { judgePanel, listKnownProviders } from "../planning/judge-panel.ts";
import type { AgentPorts, OrderPorts } from "../runtime/agent-ports.ts";
import type { KeeperStatus } from "../runtime/agent-status.ts";
import { getKeeperLimits, getMaxLoss, judgeEnding, judgeOrder, judgeOrderPackage } from "./judge-order.ts";
import { listPendingCalls, sendThroughOutbox } from "./keeper-sender.ts";
import { KeeperStore, type KeptOrder } from "./keeper-store.ts";
import { requireWithinLossLimit, type StakedOrder, sumStakes, sumWithheldStakes } from "./loss-limit.ts";
import { isListed } from "./order-requests.ts";
import type { SparePlaces } from "./spare-places.ts";

/** An event of `JobOrders`, with its log and its block's timestamp. */
export type SeenOrderEvent = { readonly event: OrderEvent; readonly log: RawLog; readonly at: number };

/** How often declined orders are judged again, in seconds of chain time. */
const REVIEW_INTERVAL_S = 30;

/** The work on one order. */
type Task = StakedOrder & {
  readonly stop: AbortController;
  /** Fires with each new block. */
  readonly pulse: Pulse;
  /** The block of its latest event. */
  changedIn: number;
  /** Set after a reorg or a gap, which can change an order without an event. */
  isStale: boolean;
};

/** Keeps the orders that list this provider, each in its own task, with the SDK's `keepOrder`. */
export class OrderKeeper {
  readonly #ports: AgentPorts & OrderPorts;
  readonly #places: SparePlaces;
  readonly #getState: () => AgentState;
  readonly #keepOrder: typeof keepOrder;
  readonly #store: KeeperStore;
  readonly #tasks = new Map<Hex, Task>();
  readonly #running = new Set<Promise<void>>();
  readonly #sent: Record<string, number> = {};
  readonly #failures: Record<string, number> = {};
  #signal: AbortSignal | undefined;
  #reviewedAt = 0;

  constructor(
    ports: AgentPorts & OrderPorts,
    places: SparePlaces,
    getState: () => AgentState,
    keep: typeof keepOrder = keepOrder,
  ) {
    this.#ports = ports;
    this.#places = places;
    this.#getState = getState;
    this.#keepOrder = keep;
    this.#store = new KeeperStore(ports.db);
  }

  status(): KeeperStatus {
    const tokens = Object.keys(this.#ports.policy.tokens) as Address[];
    const byToken = <Sum>(sum: (token: Address) => Sum) =>
      Object.fromEntries(tokens.map((token) => [token, sum(token)]));
    const tasks = [...this.#tasks.values()];

    return {
      orders: tasks.length,
      sent: { ...this.#sent },
      failures: { ...this.#failures },
      atRisk: byToken((token) => this.#store.sumRisk(token, this.#now()) + sumWithheldStakes(tasks, token)),
      staked: byToken((token) => String(sumStakes(tasks, token))),
    };
  }

  /** Runs inside the follower's transaction, so that no order is lost in a crash. */
  handleBatch({ rollback, skipped, blocks, caughtUp }: Batch, events: readonly SeenOrderEvent[]): void {
    const undone = rollback === undefined ? [] : this.#store.rollBack(rollback.toBlock);
    const added = events.flatMap(({ event, log, at }) => {
      this.#store.updateRisk(event, at);
      if (event.eventName === "OrderOpened" && isAddressEqual(event.args.keeper, this.#ports.outbox.address))
        this.#store.removeAnnouncement(event.args.orderId);
      if (event.eventName === "OrderDelivered" || event.eventName === "OrderFailed")
        this.#store.removeDeclined(event.args.orderId, log.address);
      return (event.eventName === "OrderPlaced" && this.#pickUp(log, event.args.deadline)) || [];
    });
    if (caughtUp) added.push(...this.#reviewDeclined(blocks.at(-1)?.timestamp ?? this.#now()));

    afterCommit(this.#ports.db, () => {
      for (const orderId of undone) {
        this.#tasks.get(orderId)?.stop.abort(new Error("a reorg has undone the order"));
        this.#tasks.delete(orderId);
      }
      for (const { event, log } of events) {
        const task = "orderId" in event.args ? this.#tasks.get(event.args.orderId) : undefined;
        if (task !== undefined) task.changedIn = log.blockNumber;
      }
      for (const task of this.#tasks.values()) {
        if (rollback !== undefined || skipped !== undefined) [task.isStale, task.changedIn] = [true, 0];
        task.pulse.fire();
      }
      for (const kept of added) this.#start(kept);
    });
  }

  /** Until when the orders under way have events that count toward the day's losses, in Unix seconds. */
  getLastDeadline(): number {
    return Math.max(0, ...this.#store.list().map(({ deadline }) => deadline));
  }

  /** Runs until aborted. Call it once the agent has caught up with the chain. */
  async run(signal: AbortSignal): Promise<void> {
    this.#signal = signal;
    for (const kept of this.#store.list()) this.#start(kept);
    for (const token of Object.keys(this.#ports.policy.tokens) as Address[])
      void this.#warnOfStake({ jobOrders: this.#ports.jobOrders, token }, 1n);
    await untilAborted(signal);
    await Promise.all(this.#running);
  }

  #pickUp(log: RawLog, deadline: number): KeptOrder | undefined {
    const { provider, logger } = this.#ports;
    if (this.#ports.isLeaving?.()) return undefined;

    const placed = toPlacedOrder(log);
    if (placed === undefined || !isListed(placed.order.terms, provider)) return undefined;
    const { orderId, order } = placed;
    // The same order in the other contract must not replace one that holds a stake.
    const reason = this.#store.has(orderId) ? "an order with its ID is under way" : this.#judge(order);
    logger.info(reason === undefined ? "order_picked_up" : "order_declined", { orderId, reason });
    if (reason !== undefined) {
      this.#store.addDeclined(orderId, deadline, log);
      return undefined;
    }

    this.#store.add(orderId, deadline, log);
    return { ...placed, deadline, jobOrders: log.address };
  }

  #judge(order: KeptOrder["order"]): string | undefined {
    const { policy, provider, prices } = this.#ports;
    if (this.#awaitsGasPrice()) return "the price of gas isn't known yet";
    return judgeOrder(policy, provider, order, 0, prices?.gasPrice);
  }

  #awaitsGasPrice(): boolean {
    const { policy, prices } = this.#ports;
    return prices !== undefined && prices.gasPrice === undefined && chargesForGas(policy);
  }

  /** Picks up the declined orders that the policy accepts by now, and expired ones in order to refund them. */
  #reviewDeclined(now: number): readonly KeptOrder[] {
    if (now < this.#reviewedAt + REVIEW_INTERVAL_S || this.#awaitsGasPrice() || this.#ports.isLeaving?.()) return [];
    this.#reviewedAt = now;

    const picked: KeptOrder[] = [];
    for (const declined of this.#store.listDeclined()) {
      const { orderId, order, deadline } = declined;
      if (this.#store.has(orderId)) continue;

      const isWanted = now < deadline ? this.#judge(order) === undefined : this.#admitEnding(declined, now);
      if (!isWanted) continue;

      this.#store.keepDeclined(orderId);
      this.#ports.logger.info("order_picked_up", { orderId });
      picked.push(declined);
    }
    return picked;
  }

  /** An ending at a loss counts against the same daily limit as an announcement that leads to no job. */
  #admitEnding({ orderId, order }: KeptOrder, now: number): boolean {
    const { policy, prices } = this.#ports;
    const ending = judgeEnding(policy, order, prices?.gasPrice);
    if (ending !== "loss") return ending === "paid";

    const consumer = order.consumer.toLowerCase() as Address;
    try {
      this.#store.addAnnouncement(orderId, consumer, policy.requesters.allow.includes(consumer), now);
      return true;
    } catch (error) {
      if (isQuorateError(error, "KEEPER_ANNOUNCEMENT_LIMIT")) return false;
      throw error;
    }
  }

  #start(kept: KeptOrder): void {
    const { orderId } = kept;
    if (this.#signal === undefined || this.#tasks.has(orderId)) return;
    const task: Task = {
      jobOrders: kept.jobOrders ?? this.#ports.previousJobOrders ?? this.#ports.jobOrders,
      token: kept.order.terms.token,
      stop: new AbortController(),
      pulse: new Pulse(),
      changedIn: 0,
      isStale: false,
    };
    const signal = AbortSignal.any([this.#signal, task.stop.signal]);
    this.#tasks.set(orderId, task);
    const running = this.#keep(kept, task, signal)
      .catch((error: unknown) => {
        if (!signal.aborted) this.#ports.logger.error("order_abandoned", { orderId, error });
      })
      .finally(() => {
        this.#running.delete(running);
        if (this.#tasks.get(orderId) === task) this.#tasks.delete(orderId);
      });
    this.#running.add(running);
  }

  async #keep(kept: KeptOrder, task: Task, signal: AbortSignal): Promise<void> {
    const { outbox, logger } = this.#ports;
    const { orderId } = kept;
    // A transaction from before a restart may still take effect.
    for (const { key } of listPendingCalls(this.#ports, orderId)) await outbox.wait(key, signal);
    const keep = () => this.#keepOrder(this.#createKeeper(kept, task), kept, this.#getOptions(kept, task, signal));
    await keep();
    // Look again once the end is too deep for a reorg.
    const endedBy = this.#getHead().number + 1;
    await waitUntil(task, signal, () => (this.#getState().horizons?.deep?.number ?? 0) >= endedBy);
    const { status } = await keep();
    this.#store.remove(orderId);
    logger.info("order_ended", { orderId, status });
  }

  #createKeeper({ orderId, order }: KeptOrder, task: Task): Keeper {
    const { client, programStore, relays, provider, outbox, sandbox, sharedBlocks, logger } = this.#ports;
    const ports = { ...this.#ports, getState: this.#getState };
    return {
      client,
      jobOrders: task.jobOrders,
      relays,
      provider,
      programStore,
      cacheBlock: sharedBlocks,
      readInstalledFile,
      logger,
      run: (pkg, { signal = this.#signal as AbortSignal } = {}) =>
        this.#places.borrow(order.consumer, (inner) => sandbox.run(pkg, { signal: inner }), signal),
      sender: {
        address: outbox.address,
        send: (call, signal) => {
          if (call.step !== "announce") return sendThroughOutbox(ports, orderId, call, signal);
          this.#requireRoomToLose(task, 1n);
          const consumer = order.consumer.toLowerCase() as Address;
          const isAllowed = ports.policy.requesters.allow.includes(consumer);
          const admit = () => this.#store.addAnnouncement(orderId, consumer, isAllowed, this.#now());
          return sendThroughOutbox(ports, orderId, call, signal, admit);
        },
      },
    };
  }

  #getOptions(kept: KeptOrder, task: Task, signal: AbortSignal): KeepOrderOptions {
    const { policy, provider, sandbox } = this.#ports;
    const { orderId, order } = kept;
    const isAllowed = policy.requesters.allow.includes(order.consumer.toLowerCase() as Address);
    return {
      signal,
      maxLockSeconds: isAllowed ? Number.POSITIVE_INFINITY : undefined,
      preferred: policy.panel.unknown === "accept" ? undefined : [provider, ...listKnownProviders(policy, provider)],
      excluded: policy.panel.deny,
      decline: (pkg, result) =>
        judgeOrder(
          policy,
          provider,
          order,
          result?.kind === "ok" ? result.output.length : 0,
          this.#ports.prices?.gasPrice,
        ) ?? judgeOrderPackage(policy, sandbox, order, pkg),
      confirm: (proposal) => this.#confirm(orderId, task, proposal),
      onEvent: (event) => {
        this.#noteEvent(orderId, task, event);
        if (event.type === "state" && event.state.status === "job-ok") this.#dropIfUnpaid(kept, task);
      },
      onError: (error, step) => this.#noteError(kept, task, error, step),
      wait: async ({ until, seenBlock }, inner) => {
        await waitUntil(task, inner, () => task.isStale || task.changedIn > seenBlock || this.#now() >= until);
        task.isStale = false;
      },
    };
  }

  /** Unknown providers could fail on purpose, to collect no-result fees from the stake. */
  #confirm(orderId: Hex, task: Task, { jobId, request, selection }: RunProposal): void {
    const { policy, provider } = this.#ports;
    const offers = selection.chosen.map(({ offer }) => offer);
    const terms = termsOf(request, selection.spares, offers);
    const own = offers.findIndex((offer) => offer.provider.toLowerCase() === provider.toLowerCase());
    const [reason] = judgePanel(policy, terms, own).reasons;
    if (reason !== undefined)
      throw new FatalError("RUN_DECLINED", `The policy declines the panel: ${reason.message}. Nothing was staked.`);
    const { token, expiry } = request;
    const amount = getMaxLoss(terms);
    this.#requireRoomToLose(task, amount, jobId);
    this.#store.addRisk({ jobId, orderId, token, amount, expiry }, this.#now());
  }

  #requireRoomToLose({ jobOrders, token }: Task, amount: bigint, jobId?: Hex): void {
    const risk = this.#store.sumRisk(token, this.#now(), jobId);
    const withheld = sumWithheldStakes([...this.#tasks.values()], token, jobOrders);
    requireWithinLossLimit(this.#ports.policy, token, risk + withheld + amount);
  }

  #noteEvent(orderId: Hex, task: Task, event: KeeperEvent): void {
    const { logger, outbox } = this.#ports;
    if (event.type === "state") {
      const isOwn = event.state.keeper?.toLowerCase() === outbox.address.toLowerCase();
      task.ownJob = isOwn ? event.state : undefined;
    }
    if (event.type === "ran") logger.info("order_ran", { orderId, result: event.result.kind });
    if (event.type !== "sent") return;
    this.#sent[event.step] = (this.#sent[event.step] ?? 0) + 1;
    logger.info("order_step_sent", { orderId, step: event.step, hash: event.hash });
  }

  /** Ending an order whose result is withheld pays nothing, so a declined consumer would get its callback for free. */
  #dropIfUnpaid({ orderId, order, deadline }: KeptOrder, task: Task): void {
    const { policy, provider, prices } = this.#ports;
    const isDeclined = judgeOrder(policy, provider, order, 0, prices?.gasPrice) !== undefined;
    if (task.ownJob !== undefined || this.#now() < deadline || !isDeclined) return;

    this.#store.remove(orderId);
    task.stop.abort(new Error("ending the order would pay nothing"));
  }

  #noteError({ orderId, deadline }: KeptOrder, task: Task, error: unknown, step: KeeperStep): void {
    const { code = "UNEXPECTED", details } = isQuorateError(error) ? error : {};
    this.#failures[code] = (this.#failures[code] ?? 0) + 1;
    if (code === "ORDER_FUNDS_MISSING") void this.#warnOfStake(task, BigInt(details?.required ?? 1), orderId);
    else this.#ports.logger.warn("order_step_failed", { orderId, step, error });
    if (code !== "ORDER_UNKNOWN" || this.#now() < deadline) return;
    // A reorg removed it while the agent wasn't following the chain.
    this.#store.remove(orderId);
    throw error;
  }

  /** Logs the command that funds the keeper, if its balance is below `required`. */
  async #warnOfStake(
    { jobOrders, token }: Pick<Task, "jobOrders" | "token">,
    required: bigint,
    orderId?: Hex,
  ): Promise<void> {
    const { client, outbox, policy, logger } = this.#ports;
    const account = outbox.address;
    try {
      const balance = await getOrderBalance(client, { jobOrders, token, account });
      if (balance >= required) return;
      const amount =
        orderId === undefined ? (getKeeperLimits(policy, token)?.suggestedStake ?? 0n) : required - balance;
      const { decimals } = await getToken(client, { token });
      const contract = isAddressEqual(jobOrders, this.#ports.jobOrders) ? "" : " --previous";
      const fix = `quorate order deposit ${formatUnits(amount, decimals)} --for ${account} --token ${token}${contract}`;
      logger.warn("keeper_lacks_stake", { orderId, token, balance, fix });
    } catch (error) {
      logger.warn("keeper_stake_not_read", { token, error });
    }
  }

  #getHead(): { readonly number: number; readonly timestamp: number } {
    return this.#getState().horizons?.head ?? { number: 0, timestamp: 0 };
  }

  #now(): number {
    return this.#getHead().timestamp;
  }
}

/** Waits for a new block after which a condition holds. */
async function waitUntil({ pulse }: Task, signal: AbortSignal, holds: () => boolean): Promise<void> {
  do {
    await pulse.wait(signal);
    signal.throwIfAborted();
  } while (!holds());
}
