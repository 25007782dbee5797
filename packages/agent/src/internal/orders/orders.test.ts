import assert from "node:assert/strict";
import { DatabaseSync } from "node:sqlite";
import { describe, it, type TestContext } from "node:test";
import { setImmediate } from "node:timers/promises";
import type { RawLog } from "@quorate/chain/internal";
import { type Address, type Hex, jobIdOf, type Request, untilAborted } from "@quorate/core/internal";
import type { Order, OrderEvent, OrderTerms } from "@quorate/sdk/internal/orders";
import { buildPackage, buildRequest, testAddress, testHash } from "@quorate/testkit";
import { policySchema } from "../config/policy.ts";
import { type AgentState, emptyState, type JobState } from "../journal/state.ts";
import { liveOffers } from "../offers/request-facts.ts";
import type { OrderPorts } from "../runtime/agent-ports.ts";
import { judgeEnding, judgeOrder, judgeOrderPackage } from "./judge-order.ts";
import { KeeperStore, listKeptOrders } from "./keeper-store.ts";
import { OrderRequests } from "./order-requests.ts";
import { createSparePlaces } from "./spare-places.ts";

const [provider, friend, consumer, token, jobOrders] = [1, 2, 3, 4, 5].map(testAddress) as [
  Address,
  Address,
  Address,
  Address,
  Address,
];
const domain = { chainId: 31337, market: testAddress(6) };
const { signal } = new AbortController();

const buildPolicy = (changes = {}) =>
  policySchema.parse({
    version: 1,
    tokens: { [token]: { prices: { base: "100" }, bond: { most: "1000" } } },
    requesters: { mode: "any" },
    panel: { known: [{ organization: "Friend", providers: [friend] }] },
    ...changes,
  });

const buildOrder = (changes: Partial<OrderTerms> = {}): Order => ({
  consumer,
  nonce: 0n,
  programId: testHash(1),
  inputHash: testHash(2),
  terms: {
    ...{ token, providers: [provider, friend], seats: 2, quorum: 2, spares: 0, maxPrice: 100n, bond: 100n },
    ...{ keeperFee: 100n, commitWindow: 3_600, revealWindow: 3_600, turn: 300, timeout: 86_400, callbackGas: 500_000 },
    ...changes,
  },
});

const buildEvent = (eventName: string, args: object): OrderEvent => ({ eventName, args }) as OrderEvent;

describe("the keeper's policy", () => {
  const judge = (terms: Partial<OrderTerms>, policy = {}, resultBytes = 0): string =>
    judgeOrder(buildPolicy(policy), provider, buildOrder(terms), resultBytes) ?? "keeps";

  it("is off by default, and asks for the base price", () => {
    assert.equal(buildPolicy().keeper?.enabled, false);
    assert.equal(judge({}), "keeps");
    assert.equal(judge({ keeperFee: 99n }), "its fee is 99, and the minimum is 100");
    assert.equal(judge({ keeperFee: 1n }, { keeper: { tokens: { [token]: { minFee: "1" } } } }), "keeps");
  });

  it("asks more for a costly callback or a long result, up to a maximum", () => {
    assert.match(judge({ callbackGas: 1_500_000 }), /minimum is 150$/);
    assert.match(judge({}, {}, 62_500), /minimum is 300$/);
    assert.equal(judge({ callbackGas: 2_000_000, keeperFee: 200n }), "keeps");
    assert.match(judge({ callbackGas: 2_000_001, keeperFee: 10_000n }), /maximum is 2000000$/);
  });

  it("adds the cost of gas at the coin rate, unless it sets a minimum fee of its own", () => {
    const tokens = { [token]: { prices: { base: "100" }, bond: { most: "1000" }, coinRate: "1000000" } };
    const judgeAtGwei = (changes = {}) =>
      judgeOrder(buildPolicy({ tokens, ...changes }), provider, buildOrder(), 0, 10n ** 9n);

    assert.equal(judgeAtGwei(), "its fee is 100, and the minimum is 1100");
    assert.equal(judgeAtGwei({ keeper: { tokens: { [token]: { minFee: "100" } } } }), undefined);
  });

  it("applies the requester lists to the consumer", () => {
    assert.match(judge({}, { requesters: { mode: "any", deny: [consumer] } }), /is denied/);
    assert.match(judge({}, { requesters: { mode: "allow", allow: [jobOrders] } }), /not on the allow list/);
    assert.equal(judge({}, { requesters: { mode: "allow", allow: [consumer] } }), "keeps");
  });

  it("declines other tokens, strangers who could make every job fail, and programs beyond its limits", () => {
    assert.match(judge({ token: friend }), /not accepted/);
    assert.match(judge({ providers: [provider, testAddress(9)] }), /knows 0 of its other providers/);
    const judgePackage = (policy: object, supports = true) =>
      judgeOrderPackage(buildPolicy(policy), { supports: () => supports }, buildOrder(), buildPackage());
    assert.equal(judgePackage({}), undefined);
    assert.match(judgePackage({ limits: { packageBytes: 1 } }) ?? "", /package/);
    assert.notEqual(judgePackage({}, false), undefined);
  });

  it("refuses limits for a token that the provider doesn't accept", () => {
    assert.throws(() => buildPolicy({ keeper: { tokens: { [friend]: {} } } }), /isn't listed under tokens/);
  });
});

describe("the keeper's risk", () => {
  const orderId = testHash(1);
  const open = (store: KeeperStore, jobId: Hex, at: number): void => {
    store.addRisk({ jobId, orderId, token, amount: 50n, expiry: at + 300 }, at);
    store.updateRisk(buildEvent("OrderOpened", { orderId, jobId }), at + 10);
  };

  it("counts an open job in full, and its loss for a day, also after a restart", () => {
    using db = new DatabaseSync(":memory:");
    const store = new KeeperStore(db);
    open(store, testHash(2), 0);
    assert.equal(store.sumRisk(token, 1_000), 50n);
    store.updateRisk(buildEvent("OrderJobSettled", { jobId: testHash(2), status: 1, cost: 30n }), 2_000);
    open(store, testHash(3), 3_000);
    assert.equal(store.sumRisk(token, 3_500), 80n);
    store.updateRisk(buildEvent("OrderJobSettled", { jobId: testHash(3), status: 3, cost: 200n }), 4_000);
    assert.deepEqual(
      [4_000, 88_399, 88_400].map((now) => new KeeperStore(db).sumRisk(token, now)),
      [30n, 30n, 0n],
    );
  });

  it("counts each token apart", () => {
    using db = new DatabaseSync(":memory:");
    const store = new KeeperStore(db);
    open(store, testHash(2), 0);
    assert.deepEqual([store.sumRisk(token, 100), store.sumRisk(friend, 100)], [50n, 0n]);
  });

  it("forgets a request that expired or lost the race", () => {
    using db = new DatabaseSync(":memory:");
    const store = new KeeperStore(db);
    store.addRisk({ jobId: testHash(2), orderId, token, amount: 50n, expiry: 300 }, 0);
    assert.deepEqual([store.sumRisk(token, 299), store.sumRisk(token, 300)], [50n, 0n]);
    store.updateRisk(buildEvent("OrderOpened", { orderId, jobId: testHash(9) }), 20);
    assert.equal(store.sumRisk(token, 20), 0n);
  });
});

describe("announcements that lead to no job", () => {
  const setUp = (t: TestContext) => {
    const db = new DatabaseSync(":memory:");
    t.after(() => db.close());
    /** Tries once after a restart, and returns whether it may announce. */
    const announce = (from: Address, now: number, isAllowed = false): boolean => {
      try {
        new KeeperStore(db).addAnnouncement(testHash(now), from, isAllowed, now);
        return true;
      } catch (error) {
        assert.equal(Object(error).code, "KEEPER_ANNOUNCEMENT_LIMIT");
        return false;
      }
    };
    /** Tries every minute of a day, and counts the announcements. */
    const flood = (day: number, getConsumer: (minute: number) => Address): number =>
      Array.from({ length: 1_440 }, (_, minute) => announce(getConsumer(minute), day * 86_400 + minute * 60)).filter(
        Boolean,
      ).length;
    return { store: new KeeperStore(db), announce, flood };
  };

  it("slow to one an hour for their consumer, which delays no other", (t) => {
    const { announce, flood } = setUp(t);
    assert.equal(
      flood(0, () => consumer),
      47,
    );
    assert.deepEqual([announce(consumer, 86_399), announce(friend, 86_399)], [false, true]);
    assert.ok(flood(1, () => consumer) <= 25);
  });

  it("are bounded for any number of consumers, which can't delay an allowed one", (t) => {
    const { announce, flood } = setUp(t);
    assert.equal(
      flood(0, (minute) => testAddress(100 + minute)),
      185,
    );
    assert.deepEqual([announce(friend, 86_399), announce(friend, 86_399, true)], [false, true]);
  });

  it("resume within an hour of an outage, and don't wait while they lead to jobs", (t) => {
    const { store, announce } = setUp(t);
    for (let count = 0; count < 24; count++) assert.ok(announce(consumer, 0));
    assert.equal(announce(consumer, 3_599), false);
    assert.throws(
      () => store.addAnnouncement(testHash(1), consumer, true, 0),
      new RegExp(`24 announcements for ${consumer}`),
    );
    for (let now = 3_600; now < 3_800; now++) {
      assert.ok(announce(consumer, now));
      store.removeAnnouncement(testHash(now));
    }
  });
});

describe("requests of orders", () => {
  const setUp = () => {
    const orders = new OrderRequests({ provider, domain, policy: buildPolicy() }, { jobOrders } as OrderPorts);
    const jobs = new Map<Hex, JobState>();
    const announce = (order: number, keeper: number, terms: Partial<OrderTerms> = {}, at = 0): Request => {
      const request = buildRequest({ requester: jobOrders, token, nonce: BigInt(jobs.size) });
      const [orderId, jobId] = [testHash(order), jobIdOf(request, domain)];
      orders.note(buildEvent("OrderPlaced", { orderId, order: buildOrder(terms) }), at);
      orders.note(buildEvent("OrderAnnounced", { orderId, jobId, consumer, keeper: testAddress(keeper) }), at);
      jobs.set(jobId, { jobId, request, offer: { expiry: 1_000 }, chain: [] } as unknown as JobState);
      return request;
    };
    const findCode = async (request: Request) => (await orders.findProblem(request, signal))?.code;
    return { orders, announce, findCode, state: { ...emptyState, jobs } as AgentState };
  };

  it("get offers only from listed providers, and only until the order has a job", async () => {
    const { orders, announce, findCode } = setUp();
    assert.equal(await findCode(announce(1, 1, { providers: [friend] })), "ORDER_NOT_LISTED");
    const request = announce(2, 1);
    assert.deepEqual([await findCode(request), orders.getConsumer(request)], [undefined, consumer]);
    orders.note(buildEvent("OrderOpened", { orderId: testHash(2) }), 0);
    assert.equal(await findCode(request), "ORDER_REQUEST_STALE");
    assert.equal(await findCode(buildRequest()), undefined);
  });

  it("are limited per keeper, so that one can't use up the next keeper's or the consumer's offers", async () => {
    const { orders, announce, findCode, state } = setUp();
    const flood = await Promise.all(Array.from({ length: 5 }, () => findCode(announce(1, 1))));
    assert.deepEqual(flood, [undefined, undefined, undefined, "ORDER_REQUEST_STALE", "ORDER_REQUEST_STALE"]);
    const count = (request: Request): number =>
      liveOffers(orders.attributeOffers(state, request), token, [consumer.toLowerCase() as Address]).count;
    const next = announce(1, 2);
    assert.deepEqual([await findCode(next), count(next)], [undefined, 0]);
    assert.equal(count(buildRequest()), 1);
    assert.equal(await findCode(announce(1, 1, {}, 300)), undefined);
  });
});

describe("votes come first", () => {
  it("a vote takes the sandbox from a keeper's run, which starts over afterward", async () => {
    const places = createSparePlaces(1);
    let runs = 0;
    const work = async (inner: AbortSignal): Promise<number> => {
      if (++runs === 1) await untilAborted(inner);
      return runs;
    };
    const borrowing = places.borrow("consumer", work, signal);
    await setImmediate();
    const leave = await places.enter(signal);
    await setImmediate();
    assert.equal(runs, 1);
    leave();
    assert.equal(await borrowing, 2);
  });

  it("consumers take turns in the sandbox, and one that gave up is skipped", async () => {
    const places = createSparePlaces(1);
    const leave = await places.enter(signal);
    const ran: string[] = [];
    const borrow = (owner: string, inner = signal) => places.borrow(owner, async () => ran.push(owner), inner);
    const gone = new AbortController();
    const refused = assert.rejects(borrow("gone", gone.signal), { name: "AbortError" });
    const all = ["many", "many", "many", "one"].map((owner) => borrow(owner));
    gone.abort();
    leave();
    await Promise.all([refused, ...all]);
    assert.deepEqual(ran, ["many", "one", "many", "many"]);
  });
});

it("a keeper ends a declined order only if half of its fee pays for the callback", () => {
  const tokens = { [token]: { prices: { base: "100" }, bond: { most: "1000" }, coinRate: "1000000" } };
  const judge = (keeperFee: bigint, changes = {}) =>
    judgeEnding(buildPolicy({ tokens, ...changes }), buildOrder({ keeperFee }), 10n ** 9n);

  assert.deepEqual([judge(999n), judge(1_000n), judge(1_200n)], ["refused", "loss", "paid"]);
  assert.equal(judge(1_200n, { requesters: { mode: "any", deny: [consumer] } }), "refused");
});

it("without a coin rate, the minimum fee prices a declined order's ending, within the policy's limits", () => {
  const judge = (terms: Partial<OrderTerms>) => judgeEnding(buildPolicy(), buildOrder(terms));

  assert.deepEqual(
    [99n, 100n, 120n].map((keeperFee) => judge({ keeperFee })),
    ["refused", "loss", "paid"],
  );
  assert.deepEqual(
    [2_000_000, 2_000_001].map((callbackGas) => judge({ callbackGas, keeperFee: 999n })),
    ["paid", "refused"],
  );
  assert.equal(judge({ token: friend, keeperFee: 999n }), "refused");
});

it("lists no orders from a database that no keeper has used, or from a row that isn't an order", () => {
  using db = new DatabaseSync(":memory:");
  assert.deepEqual(listKeptOrders(db), []);

  new KeeperStore(db).add(testHash(1), 0, { topics: [], data: "0x", blockNumber: 1 } as unknown as RawLog);
  assert.deepEqual(listKeptOrders(db), []);
});
