import { jobMarketAbi, jobOrdersAbi } from "@quorate/abi";
import {
  checkArguments,
  getBackoffMs,
  isQuorateError,
  type OptionNames,
  pause,
  type Request,
  RetryableError,
  termsOf,
} from "@quorate/core/internal";
import { encodeFunctionData, type Hex, isAddressEqual } from "viem";
import { getJob } from "../chain/actions/get-job.ts";
import { encodeSettleJob } from "../chain/actions/settle-job.ts";
import { ContractRefused } from "../chain/errors/errors.ts";
import { type BlockHead, getBlockHead } from "../chain/reading/head.ts";
import { read } from "../chain/reading/read.ts";
import { hasAddress } from "../jobs/steps/offers/gather-offers.ts";
import { isVersion1 } from "./contract-version.ts";
import { deliverOrder } from "./deliver-order.ts";
import {
  getKeeperAccount,
  type Keeper,
  type KeeperContext,
  type KeeperStep,
  type KeepOrderOptions,
  sendKeeperCall,
} from "./keeper.ts";
import { openOrderJob, requireStake } from "./open-order-job.ts";
import { hasOrderEnded, type PlacedOrder } from "./order.ts";
import { encodeOrderCall } from "./order-actions.ts";
import { withOrderErrors } from "./order-errors.ts";
import { findLatestJob } from "./order-jobs.ts";
import { PanelPlanner } from "./panel-planner.ts";
import { type PreparedOrder, prepareOrder } from "./prepare-order.ts";
import { getOrderState, type OrderState, unknownOrder } from "./read-orders.ts";
import { requireShortLock } from "./stake-lock.ts";

const KEEPER: OptionNames<Keeper> = {
  client: true,
  jobOrders: true,
  relays: true,
  sender: true,
  provider: true,
  run: true,
  programStore: true,
  cacheBlock: true,
  readInstalledFile: true,
  logger: true,
};

const OPTIONS: OptionNames<KeepOrderOptions> = {
  signal: true,
  onEvent: true,
  onError: true,
  decline: true,
  confirm: true,
  maxLockSeconds: true,
  preferred: true,
  excluded: true,
  eager: "boolean",
  wait: true,
};

/**
 * Carries an order to its end. It runs the program here, waits for the keeper's turn, opens the job and delivers its
 * result. It also settles and delivers what another keeper abandoned, and ends an order that failed or expired.
 *
 * Every step follows from the order's state on chain. So it's safe to call again after a crash or a reorg, and from any
 * number of keepers at once.
 *
 * @param placed From `getOrder` or `listOrders`.
 * @returns The order's final state.
 * @throws What `options.onError` throws. By default, errors that a retry can't fix, such as `ORDER_UNKNOWN`,
 *   `ORDER_PROGRAM_INVALID` and `RESULT_WRONG`.
 */
export function keepOrder(keeper: Keeper, placed: PlacedOrder, options: KeepOrderOptions = {}): Promise<OrderState> {
  // The two are merged below, so an option on the keeper works too.
  checkArguments("keepOrder", {
    options: [
      { ...keeper, ...options },
      { ...KEEPER, ...OPTIONS },
    ],
  });

  const account = getKeeperAccount(keeper);
  const { signal = new AbortController().signal } = { ...keeper, ...options };
  const { orderId, order, input, blockNumber } = placed;
  const provider = keeper.provider ?? account;
  const context = { ...keeper, ...options, orderId, order, input, blockNumber, account, provider };
  return new OrderKeeper({ ...context, signal, sendSignal: signal }).run();
}

/** A step, and its earliest chain time in Unix seconds. Without `perform`, it's only time to look again. */
type Task = {
  readonly step: KeeperStep;
  readonly at: number;
  readonly perform?: (context: KeeperContext) => Promise<unknown>;
};

/** The first delay before a step is repeated, in seconds. It doubles. */
const RETRY_S = 4;
const POLL_MS = 2_000;
/** How often to try delivering a result before giving it up after the deadline. */
const DELIVERY_ATTEMPTS = 3;
/** Another keeper was faster, or the RPC endpoint lags. */
const RACES = ["ORDER_MOVED_ON", "ORDER_TOO_EARLY", "JOB_NOT_OPEN", "WRONG_STATUS"];

class OrderKeeper {
  readonly #context: KeeperContext;
  readonly #planner: PanelPlanner;
  #prepared: PreparedOrder | undefined;
  /** Whether the program is invalid or declined. The order is then only ended. */
  #isDeclined = false;
  /** Repeats the question that `decline` last refused. Its answer can change, for example with the price of gas. */
  #askAgain: (() => string | undefined) | undefined;
  /** The attempts since the order's state last changed. */
  readonly #attempts = new Map<KeeperStep, { readonly count: number; readonly notBefore: number }>();
  /** The attempts so far that ran the program or announced a job. They cost CPU time and gas. */
  #costs = 0;

  constructor(context: KeeperContext) {
    const { providers, seats } = context.order.terms;
    const eligible = providers.filter((provider) => !hasAddress(context.excluded ?? [], provider));
    this.#planner = new PanelPlanner(eligible, seats, context.provider);

    this.#context = {
      ...context,
      decline: (...question) => {
        const reason = context.decline?.(...question);
        this.#askAgain = reason === undefined ? undefined : () => this.#context.decline?.(...question);
        return reason;
      },
      onEvent: (event) => {
        if (event.type === "ran" || (event.type === "sent" && event.step === "announce")) this.#costs += 1;
        context.onEvent?.(event);
      },
    };
  }

  async run(): Promise<OrderState> {
    const { orderId, signal, onEvent } = this.#context;
    let seen = "";
    let awaited = "";
    let readFailures = 0;

    for (;;) {
      let [head, state, task]: [BlockHead?, OrderState?, Task?] = [];
      try {
        ({ head, state } = await this.#read());
        if (state.status === "none") throw unknownOrder(orderId);

        if (seen !== describe(state)) {
          seen = describe(state);
          this.#attempts.clear();
          this.#planner.reset();
          onEvent?.({ type: "state", state });
        }

        if (hasOrderEnded(state.status)) return state;
        const review = this.#reviewDecline(head.timestamp);
        task = this.#pickTask([...(await this.#listTasks(state, head.timestamp)), ...review], head.timestamp);
        readFailures = 0;
      } catch (error) {
        this.#report(error, "prepare");

        // The events of its job are pruned. Searching again won't find them, but its providers can still settle it.
        if (isQuorateError(error, "SEARCH_INCOMPLETE") && head && state) await this.#waitForChange(state, head, signal);
        else await pause(getBackoffMs(++readFailures, 1_000, 60_000), signal);
        continue;
      }

      const { step, at: until, perform } = task;
      if (perform !== undefined && head.timestamp >= until) {
        await this.#perform(step, perform, state, head);
        continue;
      }

      if (perform !== undefined && awaited !== `${step} ${until}`) onEvent?.({ type: "waiting", step, until });
      awaited = `${step} ${until}`;
      await this.#wait(until, head, signal);
    }
  }

  /** Reads the head first, so that the state is at least as new. */
  async #read(): Promise<{ readonly head: BlockHead; readonly state: OrderState }> {
    const { client, signal, jobOrders, orderId } = this.#context;
    signal.throwIfAborted();
    return { head: await getBlockHead(client), state: await getOrderState(client, { jobOrders, orderId }) };
  }

  #wait(until: number, { number: seenBlock }: BlockHead, signal: AbortSignal): Promise<void> {
    return this.#context.wait?.({ until, seenBlock }, signal) ?? pause(POLL_MS, signal);
  }

  /** Takes back a decline whose reason has passed. Otherwise, returns when to look again. */
  #reviewDecline(now: number): readonly Task[] {
    if (this.#askAgain === undefined) return [];

    this.#isDeclined = this.#askAgain() !== undefined;
    return this.#isDeclined ? [{ step: "prepare", at: now + this.#context.order.terms.turn }] : [];
  }

  /** Everything that this keeper could do in the order's state, the most useful first. */
  async #listTasks(state: OrderState, now: number): Promise<readonly Task[]> {
    const { order, account, eager } = this.#context;
    const { turn, revealWindow, timeout } = order.terms;
    const { orderedAt, settledAt = 0, keeper } = state;

    const isOwnJob = keeper !== undefined && isAddressEqual(keeper, account);
    const delay = eager ? 0 : this.#getDelay();
    // For one turn, the job's keeper gets the whole fee, whoever ends the order.
    const endAt = eager || isOwnJob ? 0 : settledAt + turn + delay;
    const fail = (at: number): Task => ({ step: "fail", at, perform: failOrder });

    switch (state.status) {
      case "waiting":
        return [...(await this.#listOpeningTasks(state, now)), fail(orderedAt + timeout + delay)];
      case "running":
        return [await this.#planSettlement(now, delay)];
      case "job-ok": {
        const giveUp = fail(Math.max(orderedAt + timeout, settledAt + turn + revealWindow) + delay);
        if (this.#isDeclined && !isOwnJob) return [giveUp];
        const deliver: Task = { step: "deliver", at: endAt, perform: (context) => this.#deliver(context, isOwnJob) };
        return (this.#attempts.get("deliver")?.count ?? 0) < DELIVERY_ATTEMPTS ? [deliver] : [deliver, giveUp];
      }
      default:
        return [fail(endAt)];
    }
  }

  /** The first task that is due, or else the one that will be first. */
  #pickTask(tasks: readonly Task[], now: number): Task {
    const delayed = tasks.map((task) => {
      return { ...task, at: Math.max(task.at, this.#attempts.get(task.step)?.notBefore ?? 0) };
    });
    return delayed.find(({ at }) => at <= now) ?? (delayed.sort((a, b) => a.at - b.at)[0] as Task);
  }

  /** Spreads keepers over less than a turn by their rank, so that they don't all send the same transaction. */
  #getDelay(): number {
    const { orderId, order, provider } = this.#context;
    const { providers, turn, revealWindow } = order.terms;
    const count = providers.length;
    const index = providers.findIndex((listed) => isAddressEqual(listed, provider));
    const rank = index === -1 ? count : (index + count - Number(BigInt(orderId) % BigInt(count))) % count;
    return Math.floor(((rank + 1) * Math.min(turn, revealWindow)) / (count + 2));
  }

  async #listOpeningTasks(state: OrderState, now: number): Promise<readonly Task[]> {
    if (this.#isDeclined) return [];
    const { client, jobOrders: address, order, provider } = this.#context;

    const [earliest, latest] = await withOrderErrors(
      read(client.public.readContract({ address, abi: jobOrdersAbi, functionName: "turnOf", args: [order, provider] })),
    );
    if (Math.max(now, Number(earliest)) > latest) return [];

    const prepared = this.#prepared;
    // Usually an earlier rank opens the job, so the program only runs once the next turn is this keeper's.
    if (prepared?.hasTimeToSpare !== true)
      return [{ step: "prepare", at: Number(earliest) - order.terms.turn, perform: (each) => this.#prepare(each) }];

    const perform = (each: KeeperContext) => openOrderJob(each, prepared, state, this.#planner);
    return [{ step: "open", at: Number(earliest), perform }];
  }

  async #prepare(context: KeeperContext): Promise<void> {
    await requireShortLock(context);
    await requireStake(context);
    this.#prepared = await prepareOrder(context);
    if (this.#prepared.hasTimeToSpare) return;
    throw new RetryableError(
      "LOCAL_RUN_UNFINISHED",
      "The order's program took more than half of its time limit here, so providers might not finish it. " +
        "Nothing was staked. Publish it with a higher limit.",
    );
  }

  /** A job's providers settle it themselves, unless they're gone. */
  async #planSettlement(now: number, delay: number): Promise<Task> {
    const { client, order } = this.#context;
    const { jobId, request, spares, places } = (await findLatestJob(this.#context)).args;
    const terms = termsOf(request, spares, places);
    const { revealDeadline } = await getJob(client, { jobId, terms });

    if (revealDeadline === undefined)
      return { step: "settle", at: now, perform: (context) => recoverSettlement(context, jobId, request) };

    // The reveal window can begin early, and a settlement whose callback fails leaves no event of the order.
    const nextCheck = now + Math.min(order.terms.turn, order.terms.revealWindow);
    if (revealDeadline > nextCheck) return { step: "settle", at: nextCheck };

    const call = { ...encodeSettleJob({ market: client.market, jobId, terms }), step: "settle" } as const;
    return { step: "settle", at: revealDeadline + delay, perform: (context) => sendKeeperCall(context, call) };
  }

  async #deliver(context: KeeperContext, isOwnJob: boolean): Promise<void> {
    // Its own fee depends on the delivery, whatever it thinks of the order now.
    this.#prepared ??= await prepareOrder(isOwnJob ? { ...context, decline: undefined } : context).catch((error) => {
      if (context.signal.aborted || isQuorateError(error, "ORDER_DECLINED")) throw error;
      return undefined;
    });

    try {
      await deliverOrder(context, this.#prepared?.result);
    } catch (error) {
      // The fault may have been this machine's.
      if (isQuorateError(error, "RESULT_WRONG")) this.#prepared = undefined;
      throw error;
    }
  }

  /** Performs a step until it ends, or another keeper makes it pointless. */
  async #perform(
    step: KeeperStep,
    perform: NonNullable<Task["perform"]>,
    state: OrderState,
    head: BlockHead,
  ): Promise<void> {
    const stop = new AbortController();
    const signal = AbortSignal.any([this.#context.signal, stop.signal]);
    const watching = this.#waitForChange(state, head, signal).finally(() => stop.abort());
    const costs = this.#costs;
    let hasFailed = false;

    try {
      await perform({ ...this.#context, signal });
    } catch (error) {
      hasFailed = true;
      this.#isDeclined ||= isQuorateError(error, "ORDER_DECLINED") || isQuorateError(error, "ORDER_PROGRAM_INVALID");
      if (!stop.signal.aborted) this.#report(error, step);
    } finally {
      stop.abort();
      await watching;
    }

    // One attempt can take several announcements.
    this.#costs = Math.min(this.#costs, costs + 1);

    // Even a success isn't repeated at once, because a lagging endpoint may not show it yet.
    const { turn } = this.#context.order.terms;
    const count = (this.#attempts.get(step)?.count ?? 0) + 1;
    const wasWasted = hasFailed && this.#costs > costs;
    const backoff = getBackoffMs(count, RETRY_S * 1_000, turn * 1_000) / 1_000;
    const delay = wasWasted ? turn * 2 ** Math.max(0, this.#costs - 2) : backoff;
    const { timestamp } = await getBlockHead(this.#context.client).catch(() => head);
    this.#attempts.set(step, { count, notBefore: timestamp + delay });
  }

  /** Resolves when the order's state has changed, or on an abort. */
  async #waitForChange(before: OrderState, seen: BlockHead, signal: AbortSignal): Promise<void> {
    for (let head = seen; !signal.aborted; ) {
      const latest = await this.#wait(Number.POSITIVE_INFINITY, head, signal)
        .then(() => this.#read())
        .catch(() => undefined);
      if (latest !== undefined && describe(latest.state) !== describe(before)) return;
      head = latest?.head ?? head;
    }
  }

  #report(error: unknown, step: KeeperStep): void {
    const { signal, onError } = this.#context;
    signal.throwIfAborted();
    if (RACES.some((code) => isQuorateError(error, code))) return;
    if (onError !== undefined) onError(error, step);
    else if (!isRetryable(error)) throw error;
  }
}

/** Whether the same step might succeed later. */
function isRetryable(error: unknown): boolean {
  return error instanceof RetryableError || (error instanceof ContractRefused && error.retry);
}

/** Tells the order of a settlement, if the market's callback failed. Otherwise, the RPC endpoint only lags. */
async function recoverSettlement(context: KeeperContext, jobId: Hex, request: Request): Promise<void> {
  const { client, jobOrders } = context;
  const market = { address: client.market, abi: jobMarketAbi };
  const job = await read(client.public.readContract({ ...market, functionName: "jobState", args: [jobId] }));
  if (!job.callbackPending) return;

  const retry = encodeFunctionData({ ...market, functionName: "retryCallback", args: [request] });
  const call = (await isVersion1(context))
    ? { to: client.market, data: retry, value: 0n as const }
    : encodeOrderCall(jobOrders, { functionName: "recoverSettlement", args: [jobId] });
  await sendKeeperCall(context, { ...call, step: "settle" });
}

function failOrder(context: KeeperContext): Promise<unknown> {
  const call = encodeOrderCall(context.jobOrders, { functionName: "fail", args: [context.order] });
  return sendKeeperCall(context, { ...call, step: "fail" });
}

function describe({ status, orderedAt, settledAt, keeper }: OrderState): string {
  return [status, orderedAt, settledAt, keeper].join();
}
