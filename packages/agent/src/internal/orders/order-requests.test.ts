import assert from "node:assert/strict";
import { test } from "node:test";
import { type Address, jobIdOf, type Request } from "@quorate/core/internal";
import { buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { buildOrderEvent, CONSUMER, FRIEND, JOB_ORDERS, PROVIDER } from "../../testing/keeper.ts";
import { buildPolicy } from "../../testing/ports.ts";
import { type AgentState, emptyJob } from "../journal/state.ts";
import type { OrderPorts } from "../runtime/agent-ports.ts";
import { OrderRequests } from "./order-requests.ts";

const STALE = "ORDER_REQUEST_STALE";

/** The requests of a chain on which no order can be looked up. */
class TestRequests {
  readonly orders: OrderRequests;
  #nonce = 0n;

  constructor(deny: readonly Address[] = []) {
    const policy = buildPolicy({ requesters: { mode: "any", deny } });
    const client = { public: { readContract: async () => assert.fail("the order was looked up") } };
    const ports = { jobOrders: JOB_ORDERS, client } as unknown as OrderPorts;
    this.orders = new OrderRequests({ provider: PROVIDER, domain: testDomain, policy }, ports);
  }

  note(eventName: string, order: number, args: object = {}, at = 0): void {
    this.orders.note(buildOrderEvent(eventName, { orderId: testHash(order), ...args }).event, at);
  }

  announce(order: number, { keeper = 1, at = 0, providers = [FRIEND, PROVIDER] } = {}): Request {
    const request = buildRequest({ requester: JOB_ORDERS, nonce: this.#nonce++ });
    const jobId = jobIdOf(request, testDomain);
    this.note("OrderPlaced", order, { order: { terms: { providers } } }, at);
    this.note("OrderAnnounced", order, { jobId, consumer: CONSUMER, keeper: testAddress(keeper) }, at);
    return request;
  }

  findCodes(...requests: readonly Request[]): Promise<(string | undefined)[]> {
    const { signal } = new AbortController();
    return Promise.all(requests.map(async (request) => (await this.orders.findProblem(request, signal))?.code));
  }
}

function buildState(requests: readonly Request[]): AgentState {
  const jobs = requests.map((request) => ({ ...emptyJob(jobIdOf(request, testDomain)), request }));
  return { jobs: new Map(jobs.map((job) => [job.jobId, job])) };
}

test("an announced request has its order and consumer, and any other has none", () => {
  const subject = new TestRequests();
  const origins = [subject.announce(1), buildRequest()].map((request) => subject.orders.getOrigin(request));

  assert.deepEqual(origins, [{ orderId: testHash(1), consumer: CONSUMER }, undefined]);
});

test("an order's requests get offers only from the providers that it lists", async () => {
  const subject = new TestRequests();
  const requests = [subject.announce(1), subject.announce(2, { providers: [FRIEND] }), buildRequest()];

  assert.deepEqual(await subject.findCodes(...requests), [undefined, "ORDER_NOT_LISTED", undefined]);
});

test("denying the order contract denies every order, and no other request", async () => {
  const subject = new TestRequests([JOB_ORDERS]);

  assert.deepEqual(await subject.findCodes(subject.announce(1), buildRequest()), ["REQUESTER_DENIED", undefined]);
});

test("an order that gets a job or fails ends its own requests, and no other order's", async () => {
  for (const eventName of ["OrderOpened", "OrderFailed"]) {
    const subject = new TestRequests();
    const requests = [subject.announce(1), subject.announce(1, { keeper: 2 }), subject.announce(2)];
    subject.note(eventName, 1);

    assert.deepEqual(await subject.findCodes(...requests), [STALE, STALE, undefined], eventName);
  }
});

test("another event that names a job doesn't announce it", async () => {
  const subject = new TestRequests();
  const request = buildRequest({ requester: JOB_ORDERS });
  subject.note("OrderDelivered", 1, { jobId: jobIdOf(request, testDomain) });

  assert.deepEqual(await subject.findCodes(request), [STALE]);
});

test("a keeper gets three requests for an order in five minutes, whatever other keepers and orders have", async () => {
  const subject = new TestRequests();
  const first = [1, 2, 3].map(() => subject.announce(1, { at: 1_000 }));
  const others = [subject.announce(2, { at: 1_299 }), subject.announce(1, { keeper: 2, at: 1_299 })];

  assert.deepEqual(await subject.findCodes(subject.announce(1, { at: 1_299 })), [STALE]);
  assert.deepEqual(await subject.findCodes(...first, ...others), Array(5).fill(undefined));
  assert.deepEqual(await subject.findCodes(subject.announce(1, { at: 1_300 })), [undefined]);
  assert.deepEqual(await subject.findCodes(...first), [STALE, STALE, STALE]);
});

test("of each other order, only the newest request with an offer counts against its consumer", () => {
  const subject = new TestRequests();
  const [own, older, newer] = [subject.announce(1), subject.announce(2), subject.announce(2)];
  subject.announce(2);
  const { jobs } = subject.orders.attributeOffers(buildState([own, older, newer]), subject.announce(1));

  assert.deepEqual(
    [...jobs.values()].map(({ request }) => request?.requester),
    [JOB_ORDERS, JOB_ORDERS, CONSUMER],
  );
});

test("without announcements, the state isn't copied", () => {
  const state = buildState([buildRequest()]);

  assert.equal(new TestRequests().orders.attributeOffers(state, buildRequest()), state);
});

test("only the last 2,000 orders are remembered, and an older one is looked up on chain", async () => {
  const subject = new TestRequests();
  const request = subject.announce(1);
  const place = (order: number): void => subject.note("OrderPlaced", order, { order: { terms: { providers: [] } } });

  for (let order = 2; order <= 2_000; order++) place(order);
  assert.deepEqual(await subject.findCodes(request), [undefined]);

  place(2_001);
  await assert.rejects(subject.findCodes(request), /the order was looked up/);
});
