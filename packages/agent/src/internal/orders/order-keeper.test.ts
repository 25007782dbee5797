import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { setImmediate } from "node:timers/promises";
import { type Address, RetryableError } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import type { RunProposal } from "@quorate/sdk/internal/jobs";
import type { KeeperCall, OrderState } from "@quorate/sdk/internal/orders";
import { buildOffer, buildPackage, buildRequest, testAddress, testHash } from "@quorate/testkit";
import {
  buildOrderEvent,
  buildPlacement,
  CONSUMER,
  DEADLINE,
  FRIEND,
  JOB_ORDERS,
  type Keeping,
  PREVIOUS_JOB_ORDERS,
  PROVIDER,
  SENDER,
  type SeenOrder,
  START,
  TestKeeper,
  TOKEN,
} from "../../testing/keeper.ts";
import { memoryDb } from "../../testing/ports.ts";
import type { AgentPorts, OrderPorts } from "../runtime/agent-ports.ts";

const STRANGER = testAddress(9);
const OTHER_TOKEN = testAddress(10);
const LOSS_LIMIT = { code: "KEEPER_LOSS_LIMIT" };
const TERMS = { prices: { base: "100" }, bond: { most: "1000" } };
/** At 1 gwei, the default order needs a fee of 1,100. */
const PRICED_GAS = { tokens: { [TOKEN]: { ...TERMS, coinRate: "1000000" } } };
const ALLOWED = { requesters: { mode: "any", allow: [CONSUMER] } };
const GWEI = 10n ** 9n;

const buildPrices = (gasPrice?: bigint) => ({ gasPrice, noteGasPrice: () => {} });

/** Proposes a job that can lose `amount`: a no-result fee of 10 for each provider, and the settlement fee. */
async function stake({ options }: Keeping, job: number, amount: bigint, panel = [PROVIDER, FRIEND]): Promise<void> {
  const carrierFee = amount - 10n * BigInt(panel.length);
  const request = buildRequest({ token: TOKEN, seats: panel.length, carrierFee, expiry: START + 300 });
  const chosen = panel.map((provider) => ({ offer: buildOffer({ provider, price: 100n }) }));
  await options.confirm?.({
    jobId: testHash(job),
    request,
    selection: { chosen, spares: 0 },
  } as unknown as RunProposal);
}

async function send({ keeper, options }: Keeping, step: KeeperCall["step"]): Promise<void> {
  await keeper.sender?.send({ step, to: JOB_ORDERS, data: "0x", value: 0n }, options.signal as AbortSignal);
}

function showState({ options }: Keeping, status: OrderState["status"], keeper?: Address, stake = 0n): void {
  options.onEvent?.({ type: "state", state: { status, keeper, stake, orderedAt: START, settledAt: undefined } });
}

/** Uses up the announcements of this consumer, or those of all strangers. */
function useUpAnnouncements({ store }: TestKeeper, whose: "consumer" | "strangers", now = START): void {
  for (let count = 0; count < (whose === "consumer" ? 24 : 96); count++)
    store.addAnnouncement(testHash(count), whose === "consumer" ? CONSUMER : testAddress(100 + count), false, now);
}

describe("staking", () => {
  it("stops at the job that would take the day's possible losses beyond the limit", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();

    await assert.rejects(stake(order, 1, 1_001n), LOSS_LIMIT);
    await stake(order, 2, 600n);
    await assert.rejects(stake(order, 3, 401n), LOSS_LIMIT);
    await stake(order, 4, 400n);

    assert.deepEqual(subject.keeper.status().atRisk, { [TOKEN]: 1_000n });
  });

  it("counts a job that is proposed again once, and only until its request expires", async () => {
    const subject = new TestKeeper({ keeper: { tokens: { [TOKEN]: { maxDailyLoss: "500" } } } }).start();
    const order = await subject.place();
    await stake(order, 1, 500n);
    await stake(order, 1, 500n);

    await subject.mine([], START + 299);
    await assert.rejects(stake(order, 2, 20n), LOSS_LIMIT);
    await subject.mine([], START + 300);
    await stake(order, 2, 500n);
  });

  it("counts an opened job beyond its order's deadline, and then what it really lost", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();
    const [{ orderId }, jobId] = [order, testHash(1)];
    await stake(order, 1, 600n);

    await subject.mine([buildOrderEvent("OrderOpened", { orderId, jobId, keeper: SENDER })]);
    assert.deepEqual(
      [DEADLINE + 86_399, DEADLINE + 86_400].map((now) => subject.store.sumRisk(TOKEN, now)),
      [600n, 0n],
    );

    await subject.mine([buildOrderEvent("OrderCallbackFailed", { orderId, jobId })]);
    await subject.mine([buildOrderEvent("OrderJobSettled", { orderId, jobId, status: 1, cost: 550n })]);
    assert.deepEqual(subject.keeper.status().atRisk, { [TOKEN]: 550n });
  });

  it("counts its own stakes that outlast their jobs, in the same token and contract", async () => {
    const subject = new TestKeeper({ tokens: { [TOKEN]: TERMS, [OTHER_TOKEN]: TERMS } }).start();
    const order = await subject.place();
    const place = (nonce: bigint, token = TOKEN, address = JOB_ORDERS) =>
      subject.place(buildPlacement({ token }, { nonce, address }));

    showState(await place(1n), "job-ok", SENDER, 700n);
    showState(await place(2n), "running", SENDER, 1n);
    showState(await place(3n), "job-ok", STRANGER, 2n);
    showState(await place(4n, OTHER_TOKEN), "job-ok", SENDER, 4n);
    showState(await place(5n, TOKEN, PREVIOUS_JOB_ORDERS), "job-ok", SENDER, 8n);

    const { atRisk, staked } = subject.keeper.status();
    assert.deepEqual(atRisk, { [TOKEN]: 708n, [OTHER_TOKEN]: 4n });
    assert.deepEqual(staked, { [TOKEN]: "709", [OTHER_TOKEN]: "4" });
    await assert.rejects(stake(order, 1, 301n), LOSS_LIMIT);
    await stake(order, 1, 300n);
  });

  it("is refused for a panel that the policy declines, wherever the keeper sits on it", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();

    for (const panel of [
      [PROVIDER, STRANGER],
      [STRANGER, PROVIDER],
      [STRANGER, FRIEND],
      [FRIEND, STRANGER],
    ])
      await assert.rejects(stake(order, 1, 100n, panel), { code: "RUN_DECLINED" });
    assert.deepEqual(subject.keeper.status().atRisk, { [TOKEN]: 0n });

    await stake(order, 1, 100n, [FRIEND, PROVIDER]);
  });

  it("prefers known providers, leaves out denied ones, and locks for long only for an allowed consumer", async () => {
    const getOptions = async (policy: Record<string, unknown>) => {
      const { preferred, excluded, maxLockSeconds } = (await new TestKeeper(policy).start().place()).options;
      return [preferred, excluded, maxLockSeconds];
    };

    assert.deepEqual(await getOptions({}), [[PROVIDER, FRIEND], [], undefined]);
    const panel = { unknown: "accept", deny: [STRANGER] };
    assert.deepEqual(await getOptions({ ...ALLOWED, panel }), [undefined, [STRANGER], Number.POSITIVE_INFINITY]);
  });
});

describe("announcing", () => {
  it("stops once no job fits under the loss limit, while an open job is still finished", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();
    await stake(order, 1, 999n);
    await send(order, "announce");

    await stake(order, 1, 1_000n);
    await assert.rejects(send(order, "announce"), LOSS_LIMIT);
    await send(order, "deliver");

    assert.deepEqual(
      subject.queued.map(({ key }) => key.split(":").slice(1, 3)),
      ["announce", "deliver"].map((step) => [order.orderId, step]),
    );
  });

  it("is paced by strangers' announcements, unless the policy allows the consumer", async () => {
    const announce = async (policy: Record<string, unknown>): Promise<void> => {
      const subject = new TestKeeper(policy).start();
      useUpAnnouncements(subject, "strangers");
      await send(await subject.place(), "announce");
    };

    await assert.rejects(announce({}), { code: "KEEPER_ANNOUNCEMENT_LIMIT" });
    await announce(ALLOWED);
  });

  it("is only forgiven when this keeper opens the job", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();
    const opened = { orderId: testHash(0), jobId: testHash(1) };
    useUpAnnouncements(subject, "consumer");

    await subject.mine([
      buildOrderEvent("OrderOpened", { ...opened, keeper: STRANGER }),
      buildOrderEvent("OrderAnnounced", { ...opened, keeper: SENDER }),
    ]);
    await assert.rejects(send(order, "announce"), { code: "KEEPER_ANNOUNCEMENT_LIMIT" });

    await subject.mine([buildOrderEvent("OrderOpened", { ...opened, keeper: SENDER })]);
    await send(order, "announce");
  });
});

describe("picking up an order", () => {
  it("takes only a genuine one that lists the provider and meets the policy", async () => {
    const subject = new TestKeeper().start();
    const [fair, cheap, greedy] = [{}, { keeperFee: 99n }, { callbackGas: 2_000_001, keeperFee: 999n }].map((terms) =>
      buildPlacement(terms),
    ) as [SeenOrder, SeenOrder, SeenOrder];
    const unlisted = buildPlacement({ providers: [FRIEND, STRANGER] });
    const forged = { ...cheap, log: { ...cheap.log, data: fair.log.data } };

    await subject.mine([forged, unlisted, cheap, greedy, fair]);

    const listIds = (orders: readonly { readonly orderId?: unknown }[]) => orders.map(({ orderId }) => orderId).sort();
    for (const taken of [subject.calls, subject.store.list(), subject.listLogged("order_picked_up")])
      assert.deepEqual(listIds(taken), [fair.orderId]);
    for (const declined of [subject.store.listDeclined(), subject.listLogged("order_declined")])
      assert.deepEqual(listIds(declined), listIds([cheap, greedy]));
    assert.equal(subject.keeper.getLastDeadline(), DEADLINE);
  });

  it("doesn't let the same order in another contract replace one under way", async () => {
    const subject = new TestKeeper().start();
    await subject.place(buildPlacement({}, { address: PREVIOUS_JOB_ORDERS }));

    await subject.mine([buildPlacement()], START + 30);

    for (const kept of [subject.store.list(), subject.calls.map(({ keeper }) => keeper)])
      assert.deepEqual(
        kept.map(({ jobOrders }) => jobOrders),
        [PREVIOUS_JOB_ORDERS],
      );
  });

  it("waits for the price of gas only if the fee depends on it", async () => {
    const count = async (policy: Record<string, unknown>, changes: Partial<AgentPorts>): Promise<number> => {
      const subject = new TestKeeper(policy, changes).start();
      await subject.mine([buildPlacement()]);
      return subject.calls.length;
    };
    const prices = buildPrices();

    assert.deepEqual(
      [await count(PRICED_GAS, { prices }), await count({}, { prices }), await count(PRICED_GAS, {})],
      [0, 1, 1],
    );
  });

  it("takes a declined one once gas has fallen, looking every 30 seconds while caught up", async () => {
    const prices = buildPrices(GWEI);
    const subject = new TestKeeper(PRICED_GAS, { prices }).start();
    await subject.mine([buildPlacement({ keeperFee: 600n })]);
    await subject.mine([], START + 30);

    prices.gasPrice = GWEI / 2n;
    await subject.mine([], START + 59);
    await subject.mine([], START + 60, { caughtUp: false });
    await subject.mine([], START + 59, { blocks: [] });
    assert.equal(subject.calls.length, 0);

    // A batch's blocks are newer than the agent's state.
    await subject.mine([], START + 59, { blocks: [{ timestamp: START + 60 }] });
    assert.deepEqual([subject.calls.length, subject.store.list().length, subject.store.listDeclined()], [1, 1, []]);
  });

  it("takes none while the provider is leaving", async () => {
    let isLeaving = false;
    const prices = buildPrices();
    const subject = new TestKeeper(PRICED_GAS, { prices, isLeaving: () => isLeaving }).start();
    await subject.mine([buildPlacement()]);

    [isLeaving, prices.gasPrice] = [true, 0n];
    await subject.mine([buildPlacement({}, { nonce: 1n })], START + 30);

    assert.deepEqual([subject.calls, subject.store.listDeclined().length], [[], 1]);
  });

  it("asks the policy again with the result's size, the package and the current price of gas", async () => {
    const prices = buildPrices(0n);
    const subject = new TestKeeper(PRICED_GAS, { prices }).start();
    const decline = (await subject.place()).options.decline ?? assert.fail();
    const output = new Uint8Array(62_500);

    assert.equal(decline(buildPackage(), { kind: "failed", output } as unknown as RunResult), undefined);
    assert.match(decline(buildPackage(), { kind: "ok", output } as RunResult) ?? "", /minimum is 300$/);
    prices.gasPrice = GWEI;
    assert.match(decline(buildPackage()) ?? "", /minimum is 1100$/);

    const strict = await new TestKeeper({ limits: { packageBytes: 1 } }).start().place();
    assert.match(strict.options.decline?.(buildPackage()) ?? "", /package/);
  });
});

describe("a declined order", () => {
  /** Half of a fee of 1,000 pays for the callback, and of 1,200 for the whole ending. */
  async function decline(keeperFee: bigint, policy = {}, changes: Partial<AgentPorts> = {}) {
    const subject = new TestKeeper({ ...PRICED_GAS, ...policy }, { prices: buildPrices(GWEI), ...changes }).start();
    const placed = buildPlacement({ keeperFee, providers: [PROVIDER, STRANGER] });
    await subject.mine([placed]);
    return { subject, placed };
  }

  it("is refunded from its deadline on, if half of its fee pays for the callback", async () => {
    const count = async (keeperFee: bigint, now: number): Promise<number> => {
      const { subject } = await decline(keeperFee);
      await subject.mine([], now);
      return subject.calls.length;
    };

    assert.deepEqual([await count(1_200n, DEADLINE - 1), await count(1_200n, DEADLINE)], [0, 1]);
    assert.deepEqual([await count(999n, DEADLINE), await count(1_000n, DEADLINE)], [0, 1]);
  });

  it("is refunded at a loss only at the pace of announcements", async () => {
    const count = async (keeperFee: bigint, policy = {}): Promise<number> => {
      const { subject } = await decline(keeperFee, policy);
      useUpAnnouncements(subject, "strangers", DEADLINE);
      await subject.mine([], DEADLINE);
      return subject.calls.length;
    };
    assert.deepEqual([await count(1_000n), await count(1_000n, ALLOWED), await count(1_200n)], [0, 1, 1]);

    const db = memoryDb();
    const { subject } = await decline(1_000n, {}, { db });
    db.exec("DROP TABLE keeper_announcement");
    await assert.rejects(subject.mine([], DEADLINE), /no such table/);
  });

  it("isn't refunded before the price of gas is known", async () => {
    const { subject } = await decline(1_200n, {}, { prices: buildPrices() });
    await subject.mine([], DEADLINE);
    assert.deepEqual(subject.calls, []);
  });

  it("is forgotten once its own contract has ended it", async () => {
    for (const eventName of ["OrderDelivered", "OrderFailed"]) {
      const { subject, placed } = await decline(1_200n);
      const { orderId } = placed;

      await subject.mine([buildOrderEvent(eventName, { orderId }, { address: PREVIOUS_JOB_ORDERS })]);
      await subject.mine([buildOrderEvent("OrderAnnounced", { orderId })]);
      assert.equal(subject.store.listDeclined().length, 1);

      await subject.mine([buildOrderEvent(eventName, { orderId })]);
      assert.deepEqual(subject.store.listDeclined(), []);
    }
  });

  it("is dropped if another keeper's result is withheld past the deadline, since ending it pays nothing", async () => {
    const isDropped = async (changes: { keeper?: Address; now?: number; gasPrice?: bigint; status?: "job-failed" }) => {
      const { keeper = STRANGER, now = DEADLINE, gasPrice = GWEI, status = "job-ok" } = changes;
      const prices = buildPrices(0n);
      const subject = new TestKeeper(PRICED_GAS, { prices }).start();
      const order = await subject.place();
      prices.gasPrice = gasPrice;
      await subject.mine([], now);

      showState(order, status, keeper);
      await setImmediate();
      assert.deepEqual(subject.listLogged("order_abandoned"), []);
      assert.equal(order.options.signal?.aborted, !subject.store.has(order.orderId));
      return order.options.signal?.aborted;
    };

    assert.equal(await isDropped({}), true);
    for (const changes of [
      { keeper: SENDER },
      { now: DEADLINE - 1 },
      { gasPrice: 0n },
      { status: "job-failed" } as const,
    ])
      assert.equal(await isDropped(changes), false);
  });
});

describe("an order under way", () => {
  it("starts once the agent has caught up, and after its transactions from before a restart have ended", async () => {
    const db = memoryDb();
    const placed = buildPlacement();
    const before = new TestKeeper({}, { db });
    await before.mine([placed]);
    assert.deepEqual(before.calls, []);

    const mined = Promise.withResolvers<void>();
    const outbox = { pending: () => [{ key: `order:${placed.orderId}:open` }], wait: () => mined.promise };
    const after = new TestKeeper({}, { db, outbox } as unknown as Partial<AgentPorts>).start();
    await after.mine();
    assert.equal(after.calls.length, 0);

    mined.resolve();
    await setImmediate();
    assert.equal(after.calls.length, 1);
  });

  it("belongs to the network's first contract if its row names none", async () => {
    for (const previousJobOrders of [PREVIOUS_JOB_ORDERS, undefined]) {
      const subject = new TestKeeper({}, { previousJobOrders });
      const { orderId, log } = buildPlacement();
      subject.store.add(orderId, DEADLINE, { ...log, address: undefined as never });

      await subject.start().mine();
      assert.equal(subject.calls[0]?.keeper.jobOrders, previousJobOrders ?? JOB_ORDERS);
    }
  });

  it("is stopped by a reorg that undoes it, and starts anew if it's placed again", async () => {
    const subject = new TestKeeper().start();
    const older = await subject.place(buildPlacement({}, { nonce: 1n, blockNumber: 2 }));
    const placed = buildPlacement({}, { blockNumber: 3 });
    const undone = await subject.place(placed);
    await subject.mine([buildPlacement({ keeperFee: 1n }, { blockNumber: 3 })]);

    await subject.mine([placed], START, { rollback: { toBlock: 2 } });

    assert.deepEqual([older.options.signal?.aborted, undone.options.signal?.aborted], [false, true]);
    assert.deepEqual([subject.calls.length, subject.keeper.status().orders, subject.store.listDeclined()], [3, 2, []]);
  });

  it("is kept until its end is too deep for a reorg", async () => {
    const subject = new TestKeeper().start();
    const order = await subject.place();
    const bury = (number: number): Promise<void> => {
      const { head } = subject.state.horizons ?? assert.fail();
      subject.state = { ...subject.state, horizons: { head, deep: { number, timestamp: START } } };
      return subject.mine();
    };
    order.end();
    await setImmediate();

    await bury(2);
    assert.equal(subject.calls.length, 1);
    await bury(3);
    assert.ok(subject.store.has(order.orderId));

    (subject.calls[1] ?? assert.fail()).end();
    await setImmediate();
    assert.deepEqual([subject.store.list(), subject.keeper.status().orders], [[], 0]);
  });

  it("is looked at again after its own event, a reorg or a gap, or at the time that it asked for", async () => {
    const subject = new TestKeeper().start();
    const { orderId, options } = await subject.place();
    const wakes = async (mine: () => Promise<void>): Promise<boolean> => {
      let isAwake = false;
      const waiting = options.wait?.({ until: START + 100, seenBlock: 10 }, subject.stop.signal);
      void waiting?.then(() => (isAwake = true));
      await mine();
      return isAwake;
    };
    const change = (args: object, blockNumber: number) => () =>
      subject.mine([buildOrderEvent("OrderAnnounced", args, { blockNumber })]);

    assert.equal(await wakes(() => subject.mine([], START + 100)), true);
    assert.equal(await wakes(() => subject.mine([], START, { rollback: { toBlock: 5 } })), true);
    assert.equal(await wakes(change({ orderId }, 11)), true);
    assert.equal(await wakes(() => subject.mine([], START, { skipped: {} })), true);

    assert.equal(await wakes(() => subject.mine([], START + 99)), false);
    assert.equal(await wakes(change({ orderId }, 10)), false);
    assert.equal(await wakes(change({ orderId: testHash(9) }, 11)), false);
  });

  it("is given up only if the contract doesn't know it by its deadline", async () => {
    const subject = new TestKeeper().start();
    const { orderId, options, fail } = await subject.place();
    const report = (code: string) => options.onError?.(new RetryableError(code, "failed"), "prepare");

    await subject.mine([], DEADLINE - 1);
    report("ORDER_UNKNOWN");
    await subject.mine([], DEADLINE);
    report("NODE_REFUSED");
    assert.ok(subject.store.has(orderId));

    assert.throws(() => report("ORDER_UNKNOWN"), { code: "ORDER_UNKNOWN" });
    fail(new Error("unknown"));
    await setImmediate();
    assert.deepEqual([subject.store.list(), subject.listLogged("order_abandoned").length], [[], 1]);
    assert.deepEqual(subject.keeper.status().failures, { ORDER_UNKNOWN: 2, NODE_REFUSED: 1 });
    assert.equal(subject.listLogged("order_step_failed").length, 3);
  });

  it("shows its runs and transactions in the log and the status", async () => {
    const subject = new TestKeeper().start();
    const { orderId, options } = await subject.place();

    options.onEvent?.({ type: "ran", result: { kind: "ok" } as RunResult });
    for (const hash of [testHash(1), testHash(2)]) options.onEvent?.({ type: "sent", step: "open", hash });

    assert.deepEqual(subject.listLogged("order_ran"), [{ orderId, result: "ok" }]);
    assert.deepEqual(subject.keeper.status().sent, { open: 2 });
  });

  it("logs the deposit that is missing for its stake, in its own contract", async () => {
    let balance = 0n;
    const readContract = async ({ functionName }: { readonly functionName: string }) =>
      ({ decimals: 2, symbol: "USD", name: "USD" })[functionName] ?? balance;
    const subject = new TestKeeper(
      {},
      { client: { public: { readContract } } as unknown as OrderPorts["client"] },
    ).start();
    const { options } = await subject.place(buildPlacement({}, { address: PREVIOUS_JOB_ORDERS }));

    for (balance of [50n, 250n]) {
      options.onError?.(
        new RetryableError("ORDER_FUNDS_MISSING", "short", {
          details: { token: TOKEN, balance: String(balance), required: "250" },
        }),
        "prepare",
      );
      await setImmediate();
    }

    const target = `--for ${SENDER} --token ${TOKEN}`;
    assert.deepEqual(
      subject.listLogged("keeper_lacks_stake").map(({ fix }) => fix),
      [`quorate order deposit 10 ${target}`, `quorate order deposit 2 ${target} --previous`],
    );
  });
});
