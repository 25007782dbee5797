import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Address, type Request, requirementsOf, silentLogger } from "@quorate/core/internal";
import { buildManifest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { buildPolicy, FakeRelays, fakeReader, memoryDb } from "../../testing/ports.ts";
import { TestAgent } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import type { JournalEntry } from "../journal/journal-entry.ts";
import { replay } from "../journal/reduce.ts";
import { emptyState } from "../journal/state.ts";
import { createAgentStore } from "../journal/store.ts";
import type { OrderRequests } from "../orders/order-requests.ts";
import type { AgentPorts } from "../runtime/agent-ports.ts";
import { GasLedger } from "./gas-losses.ts";
import { type OfferHost, OfferMaker } from "./offer-maker.ts";

const [AGENT, CONSUMER, NEWCOMER, FOUNDER, MEMBER] = [1, 2, 3, 4, 5].map(testAddress) as [
  Address,
  Address,
  Address,
  Address,
  Address,
];
const { token: TOKEN, requester: REQUESTER, bond: BOND } = new World().request;
const REQUIREMENTS = requirementsOf(buildManifest());
const TERMS = { prices: { base: "1000" }, bond: { most: "10000000" } };
const { signal } = new AbortController();

/** Takes every request for one of an order of {@link CONSUMER}. */
const ORDERS = {
  getConsumer: () => CONSUMER,
  getOrigin: () => ({ orderId: testHash(1), consumer: CONSUMER }),
  findProblem: async () => undefined,
  attributeOffers: (state: unknown) => state,
} as unknown as OrderRequests;

const buildJob = (changes: Partial<Request> = {}): World => new World(changes);

function setUp(changes: Partial<AgentPorts> = {}, hostChanges: Partial<OfferHost> = {}) {
  const agent = new TestAgent(new World());
  const { provider } = agent.world.settings;
  const db = memoryDb();
  const store = createAgentStore(db);
  /** `lagS` is how far the chain has moved on since the agent's newest block. */
  const polling = { lagS: 0, refreshes: 0 };
  agent.mine();

  const record = (unstamped: object): void => {
    const entry = { ...unstamped, at: agent.world.now } as JournalEntry;
    store.append([entry]);
    agent.record(entry);
  };
  const ports = {
    ...{ provider, db, domain: testDomain, policy: buildPolicy(), signer: { address: AGENT } },
    ...{ secret: new Uint8Array(32), reader: fakeReader(), relays: new FakeRelays().client() },
    ...{ sandbox: { supports: () => true }, logger: silentLogger },
    ...changes,
  } as AgentPorts;
  const maker = new OfferMaker(ports, store, {
    polling: {
      refresh: async () => void polling.refreshes++,
      getHeadTime: () => agent.world.now,
      estimateChainTime: () => agent.world.now + polling.lagS,
      isBehind: () => polling.lagS > 0,
    },
    ledger: new GasLedger(db, provider, AGENT),
    getStallReason: () => undefined,
    listWaiting: () => [],
    getState: () => agent.state,
    record,
    ...hostChanges,
  });

  /** Judges a request, and offers if it's accepted. Returns the reasons' codes. */
  const ask = async ({ jobId, request }: World = buildJob(), isRetry = false): Promise<string> => {
    const judgement = await maker.judge(request, REQUIREMENTS, signal, false, isRetry);
    if (judgement.takes) maker.offer(jobId, request, REQUIREMENTS, judgement);
    return judgement.reasons.map(({ code }) => code).join();
  };
  const getOffer = ({ jobId }: World = buildJob()) => agent.state.jobs.get(jobId)?.offer ?? assert.fail();
  return { agent, db, store, maker, polling, record, ask, getOffer };
}

describe("a request gets no offer", () => {
  it("before the chain is read, while finality stalls, or for an order that has a problem", async () => {
    await assert.rejects(setUp({}, { getState: () => emptyState }).ask(), { code: "CHAIN_NOT_READ" });
    assert.equal(await setUp({}, { getStallReason: () => "stalled" }).ask(), "FINALITY_STANDS_STILL");

    const findProblem = async () => ({ code: "ORDER_NOT_LISTED", message: "" });
    assert.equal(await setUp({}, { orders: { ...ORDERS, findProblem } as never }).ask(), "ORDER_NOT_LISTED");
  });

  it("once the provider is leaving, even if it decides that while the chain is read", async () => {
    let isLeaving = false;
    const free = async (): Promise<bigint> => {
      isLeaving = true;
      return 10n ** 18n;
    };
    const { maker, ask } = setUp({ reader: fakeReader({ free }), isLeaving: () => isLeaving });
    const judgePolicy = () => maker.judgePolicy(buildJob().request, REQUIREMENTS)?.[0]?.code;

    assert.deepEqual([judgePolicy(), await ask(), judgePolicy()], [undefined, "PROVIDER_LEAVING", "PROVIDER_LEAVING"]);
  });

  it("if it has expired or its order's consumer is denied, which takes no RPC call to see", async () => {
    const policy = buildPolicy({ requesters: { mode: "any", deny: [CONSUMER] } });
    const { maker, ask, agent } = setUp({ policy }, { orders: ORDERS });

    const reasons = maker.judgePolicy(buildJob({ expiry: agent.world.now }).request, REQUIREMENTS);
    assert.deepEqual(
      reasons?.map(({ code }) => code),
      ["REQUESTER_DENIED", "REQUEST_EXPIRED"],
    );
    assert.equal(await ask(), "REQUESTER_DENIED");
  });

  it("if its bond is promised to an allow-listed requester, until that one cancels", async () => {
    const policy = buildPolicy({ requesters: { mode: "any", allow: [MEMBER, REQUESTER] } });
    const free = async (_: Address, account: Address) => (account === buildJob().settings.provider ? BOND : 0n);
    const { ask, store } = setUp({ policy, reader: fakeReader({ free }) });
    const first = buildJob({ requester: MEMBER });

    assert.deepEqual([await ask(first), await ask()], ["TAKES", "BOND_NOT_COVERED"]);
    store.markCanceled(first.jobId);
    assert.equal(await ask(), "TAKES");
  });

  it("if offers for its consumer's other orders take up the room", async () => {
    const policy = buildPolicy({ maxLiveOffers: 1 });
    const attributeOffers = () => replay([buildJob({ requester: CONSUMER }).offerFixed()]);

    assert.match(await setUp({ policy }, { orders: { ...ORDERS, attributeOffers } as never }).ask(), /TOO_MANY_OFFERS/);
  });

  it("beyond what the provider has authorized the agent's key for, or the key can pay in gas", async () => {
    const authorization = async () => ({ maxBond: BOND - 1n, minCommitWindow: 0, validUntil: 2 ** 39 });
    const gasBalance = async (account: Address) => (account === AGENT ? 0n : 10n ** 20n);

    assert.equal(
      await setUp({ reader: fakeReader({ authorization, gasBalance }) }).ask(),
      "GAS_RESERVE,BOND_BEYOND_AGENT",
    );
  });

  it("if its requester has used up a stranger's daily gas loss, unless it's a member", async () => {
    for (const [members, expected] of [
      [[], "GAS_LOSS_LIMIT"],
      [[REQUESTER], "TAKES"],
    ] as const) {
      const { db, agent, ask } = setUp({ members });
      db.prepare("INSERT INTO job_gas VALUES ('0x', ?, '0', '0', 0, 1000001, 0, ?)").run(
        REQUESTER.toLowerCase(),
        agent.world.now,
      );
      assert.equal(await ask(), expected);
    }
  });

  it("if no worker can run it", async () => {
    assert.equal(await setUp({ workers: { slots: () => 0, answer: () => assert.fail() } }).ask(), "WORKERS_BUSY");
  });
});

describe("an offer", () => {
  const panel = { known: [{ organization: "Founder", providers: [FOUNDER] }] };
  const trusting = { policy: buildPolicy({ panel }), newcomers: { refresh: async () => {}, list: () => [NEWCOMER] } };

  it("keeps its key when it's renewed, and has another for each job", async () => {
    const { agent, ask, getOffer } = setUp();
    const other = buildJob({ nonce: 2n });
    await ask();
    await ask(other);
    const { encryptionKey, expiry } = getOffer();

    agent.mine([], agent.world.now + 250);
    await ask();

    assert.deepEqual([getOffer().encryptionKey, getOffer().expiry], [encryptionKey, expiry + 250]);
    assert.notEqual(getOffer(other).encryptionKey, encryptionKey);
  });

  it("counts proven newcomers as known, for one job at a time", async () => {
    const { agent, ask, getOffer } = setUp(trusting);
    const second = buildJob({ nonce: 2n });
    await ask();
    await ask(second);
    agent.mine();
    await ask();

    assert.deepEqual(
      [getOffer().panelRule?.known, getOffer(second).panelRule?.known],
      [[FOUNDER, NEWCOMER], [FOUNDER]],
    );
  });

  it("doesn't count newcomers for an order, or on probation", async () => {
    const job = buildJob({ shadows: 1 });
    const reader = fakeReader({ onProbation: async () => true });

    for (const { ask, getOffer } of [setUp(trusting, { orders: ORDERS }), setUp({ ...trusting, reader })]) {
      await ask(job);
      assert.deepEqual(getOffer(job).panelRule?.known, [FOUNDER]);
    }
  });

  it("enters the gas ledger for whoever chose the job, unless gas is free", async () => {
    const priced = buildPolicy({ tokens: { [TOKEN]: { ...TERMS, coinRate: "1000000" } } });
    const listRows = async (changes: Partial<AgentPorts>, hostChanges: Partial<OfferHost> = {}) => {
      const { db, ask } = setUp(changes, hostChanges);
      assert.equal(await ask(), "TAKES");
      return db.prepare("SELECT requester, per_megagas, settlement_fee FROM job_gas").all().map(Object.values);
    };
    const reader = fakeReader({ gasPrice: async () => 10n ** 9n, dataFeePerGas: async () => 10n ** 9n });
    const domain = { ...testDomain, chainId: 8_453 };

    assert.deepEqual(await listRows({}), []);
    assert.deepEqual(await listRows({ policy: priced, reader: fakeReader({ gasPrice: async () => 0n }) }), []);
    assert.deepEqual(await listRows({ domain }), [[REQUESTER.toLowerCase(), "0", "10000"]]);
    assert.deepEqual(await listRows({ policy: priced, reader }, { orders: ORDERS }), [[CONSUMER, "2000", "10000"]]);
  });

  it("keeps a stranger's room after the deposit has shrunk, but only until it expires", async () => {
    for (const [waitedS, expected] of [
      [299, "TAKES"],
      [300, "STRANGER_BONDS"],
    ] as const) {
      let deposit = 4n * BOND;
      const { agent, ask } = setUp({ members: [MEMBER], reader: fakeReader({ free: async () => deposit }) });
      await ask();

      deposit = 2n * BOND;
      agent.mine([], agent.world.now + waitedS);
      assert.equal(await ask(), expected);
    }
  });

  it("is made once while another requester waits, and then gives way", async () => {
    const { jobId, request } = buildJob({ requester: CONSUMER });
    const waiting = { jobId, request, requirements: REQUIREMENTS, reasons: [{ code: "TOO_MANY_OFFERS", message: "" }] };
    const { ask } = setUp({}, { listWaiting: () => [waiting] });

    assert.deepEqual([await ask(), await ask()], ["TAKES", "OTHERS_WAITING"]);
  });

  it("is renewed shortly before it expires, or after it has, unless its request was canceled or taken", async () => {
    const { agent, store, maker, polling, record, ask } = setUp();
    const { jobId, request } = buildJob();
    assert.equal(maker.isDone(jobId), false);

    await ask();
    assert.deepEqual([maker.isDone(jobId), maker.listExpiringOffers()], [true, []]);

    polling.lagS = 240;
    agent.record({ kind: "keys-deleted", jobId: testHash(1), at: 0 });
    assert.deepEqual(
      [maker.isDone(jobId), maker.listExpiringOffers()],
      [false, [{ request, requirements: REQUIREMENTS }]],
    );

    agent.send({ type: "rested", jobIds: [jobId] });
    assert.equal(maker.isDone(jobId), true);
    record({ kind: "job-closed", jobId, why: "not-chosen" });
    assert.equal(maker.isDone(jobId), true);
    record({ kind: "job-closed", jobId, why: "offer-expired" });
    assert.equal(maker.isDone(jobId), false);
    store.markCanceled(jobId);
    assert.equal(maker.isDone(jobId), true);
  });
});

it("only a retry that fails for a passing reason is answered without reading the chain's head", async () => {
  /** Asks again beside an offer that lasts 300 seconds, and returns the answer and the reads of the head. */
  const retry = async (changes: Partial<Request>, lagS: number, isRetry = true, waitedS = 0) => {
    const { agent, ask, polling } = setUp({
      policy: buildPolicy({ maxLiveOffers: 1, requesters: { mode: "any", allow: [REQUESTER] } }),
    });
    await ask();
    agent.record({ kind: "keys-deleted", jobId: testHash(1), at: 0 });
    agent.mine([], agent.world.now + waitedS);
    Object.assign(polling, { lagS, refreshes: 0 });
    return [await ask(buildJob({ nonce: 2n, ...changes }), isRetry), polling.refreshes];
  };

  assert.deepEqual(await retry({}, 299), ["TOO_MANY_OFFERS", 0]);
  assert.deepEqual(await retry({}, 300), ["TOO_MANY_OFFERS", 1]);
  assert.deepEqual(await retry({}, 0), ["TOO_MANY_OFFERS", 1]);
  assert.deepEqual(await retry({}, 1, false), ["TOO_MANY_OFFERS", 1]);
  assert.deepEqual(await retry({ nonce: 1n }, 1), ["TAKES", 1]);
  assert.deepEqual(await retry({ expiry: 1 }, 1), ["TOO_MANY_OFFERS,REQUEST_EXPIRED", 1]);
  assert.deepEqual(await retry({ priceCeiling: 10n ** 20n }, 1, true, 300), ["REQUESTER_UNFUNDED", 0]);
});

it("names the room that a default job lacks, going by the last stranger's request", async () => {
  /** With accepted jobs of ten seconds, which are all due in `commitWindow` seconds. */
  const findShortage = (count: number, changes: Partial<AgentPorts> = {}, commitWindow = 86_400) => {
    const { agent, maker } = setUp({ policy: buildPolicy({ maxConcurrentJobs: 1 }), ...changes });
    for (let nonce = 0; nonce < count; nonce++) {
      const world = buildJob({ nonce: BigInt(nonce), commitWindow });
      const accepted = { kind: "panel-judged", jobId: world.jobId, at: 0, stays: true, reasons: [] } as const;
      for (const entry of [world.offerFixed(), ...world.mine([world.opened()]), accepted]) agent.record(entry);
    }
    return maker.findShortage();
  };
  const withSlots = (slots: number) => ({ workers: { slots: () => slots, answer: () => assert.fail() } });

  assert.deepEqual(
    [findShortage(0, withSlots(0)), findShortage(1, withSlots(0)), findShortage(1, withSlots(1))],
    [undefined, "WORKERS_BUSY", undefined],
  );
  assert.equal(findShortage(67, {}, 1_000), "WORKERS_BUSY");
  assert.equal(findShortage(67, { members: [MEMBER], ...withSlots(2) }, 1_000), "STRANGER_SLOTS");
  assert.deepEqual([findShortage(100, {}, 1_440 + 1), findShortage(110, {}, 1_440 + 1)], [undefined, "WORKERS_BUSY"]);

  const { ask, maker } = setUp({ members: [MEMBER], reader: fakeReader({ gasBalance: async () => 1_000_000n }) });
  await ask(buildJob({ requester: MEMBER }));
  assert.equal(maker.findShortage(), undefined);
  await ask();
  assert.equal(maker.findShortage(), "STRANGER_GAS");
});
