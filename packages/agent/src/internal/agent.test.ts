import assert from "node:assert/strict";
import { test } from "node:test";
import { type BlockHeader, type BlockSource, type ChainProfile, chainOf } from "@quorate/chain/internal";
import { type Hex, hashRequirements, jobIdOf, requirementsOf, untilAborted } from "@quorate/core/internal";
import type { Outbox } from "@quorate/service/internal";
import {
  buildManifest,
  buildRequest,
  fakeClock,
  recordingLogger,
  testAddress,
  testDomain,
  testHash,
  until,
} from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { draftRedeliveryNotice } from "@quorate/wire/internal";
import { createTestAgent, settledJob, subscribeTo } from "../testing/agent.ts";
import { buildPlacement, DEADLINE, JOB_ORDERS } from "../testing/keeper.ts";
import { buildPolicy, FakeRelays, fakeReader, fakeSource, memoryDb } from "../testing/ports.ts";
import { World } from "../testing/world.ts";
import { awaitsFinality } from "./journal/archiving.ts";
import { replay } from "./journal/reduce.ts";
import { getJobFacts } from "./journal/state.ts";
import { createAgentStore } from "./journal/store.ts";
import { KeeperStore } from "./orders/keeper-store.ts";
import type { OrderPorts } from "./runtime/agent-ports.ts";

const requirements = requirementsOf(buildManifest());
const createRequest = (nonce: bigint) => buildRequest({ requirementsHash: hashRequirements(requirements), nonce });

test("makes no offers while finality is stalled, says why, and resumes afterward", async (t) => {
  const stop = new AbortController();
  const requests: Envelope[] = [];
  const logger = recordingLogger();
  let other = 10;
  const agent = createTestAgent({
    sources: [fakeSource(() => 200), fakeSource(() => other)],
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal, requests) },
    logger,
  });
  const see = (nonce: bigint): Hex => {
    const request = createRequest(nonce);
    requests.push({ kind: "request", body: { request, requirements } } as Envelope);
    return jobIdOf(request, testDomain);
  };
  const linesOf = (event: string): unknown[] =>
    logger.entries.filter((entry) => entry.event === event).map(({ fields }) => fields.jobId);
  const running = agent.run(stop.signal);
  t.after(() => stop.abort(new Error("the test is over")));

  assert.match(await until(() => agent.status().standstill), /at block 200, .* makes no new offers/);
  assert.equal(logger.entries.filter(({ event }) => event === "finality_stands_still").length, 1);
  const refused = see(1n);
  await until(() => linesOf("request_refused").length > 0);
  assert.deepEqual(linesOf("request_refused"), [refused]);
  const { takes, reasons } = await agent.wouldTake(createRequest(1n), requirements, stop.signal);
  assert.deepEqual([takes, reasons.map(({ code }) => code)], [false, ["FINALITY_STANDS_STILL"]]);

  other = 200;
  await until(() => agent.status().standstill === undefined);
  const offered = see(2n);
  await until(() => linesOf("offer_fixed").length > 0);
  assert.deepEqual(linesOf("offer_fixed"), [offered]);
  stop.abort(new Error("the test is over"));
  await running;
});

test("reports a job from another copy of the data folder for an hour, even if it ended at once", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort(new Error("the test is over")));
  const world = new World();
  const results = world.places.map(({ price }) => ({ verdict: 1, paid: price }));
  const args = {
    status: 4,
    outcome: 1,
    resultHash: testHash(1),
    carrier: testAddress(3),
    refunded: 0n,
    burnt: 0n,
    results,
  };
  const db = memoryDb();
  createAgentStore(db).append([
    ...world.mine([world.opened()], 1_190),
    ...world.mine([{ eventName: "JobSettled", args }], 1_200),
  ]);
  // One block per second, with block 0 at time 1000.
  let height = 200;
  const agent = createTestAgent({
    provider: world.settings.provider,
    db,
    sources: [fakeSource(() => height), fakeSource(() => height)],
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal) },
  });
  const running = agent.run(stop.signal);
  const foreignAt = async (next: number): Promise<number> => {
    height = next;
    await until(() => agent.status().head?.number === next);
    return agent.status().foreignJobs;
  };
  assert.equal(await foreignAt(200), 1);
  await until(() => agent.status().jobs.settled === 0, { what: "the job to be closed" });
  assert.equal(await foreignAt(3_799), 1);
  assert.equal(await foreignAt(3_800), 0);
  stop.abort(new Error("the test is over"));
  await running;
});

test("stops polling finality once a settlement is final, until the job is due for archiving", () => {
  const world = new World({ own: 1 });
  const state = replay(settledJob(world));
  const [job] = state.jobs.values();
  const settledIn = job?.chain.at(-1)?.block.number ?? 0;
  const settledAt = (job && getJobFacts(job)?.settled?.settledAt) ?? 0;
  const awaits = (finalNumber: number, ageS: number): boolean => {
    const head = { number: settledIn + 9, timestamp: settledAt + ageS };
    const horizons = { head, final: { number: finalNumber, timestamp: settledAt } };
    return awaitsFinality({ ...state, horizons }, { ...world.settings, retentionSeconds: 7_200 });
  };
  assert.deepEqual([awaits(settledIn - 1, 9), awaits(settledIn, 3_599), awaits(settledIn, 3_600)], [true, false, true]);
});

test("archives a job an hour after settlement, and restores it to redeliver or close it", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort(new Error("the test is over")));
  const world = new World({ own: 1 });
  const { jobId, request, settings } = world;
  const db = memoryDb();
  const store = createAgentStore(db);
  store.append(settledJob(world));
  store.saveResult(jobId, new Uint8Array([42]));
  // One block per second, with block 0 at time 1000.
  let height = 200;
  const relays = new FakeRelays();
  const notices: Envelope[] = [];
  const start = () => {
    const end = new AbortController();
    const signal = AbortSignal.any([stop.signal, end.signal]);
    const agent = createTestAgent({
      provider: settings.provider,
      db,
      policy: buildPolicy({ retentionSeconds: 7_200 }),
      sources: [fakeSource(() => height), fakeSource(() => height)],
      relays: { ...relays.client(), subscribe: subscribeTo(signal, notices) },
    });
    const running = agent.run(signal);
    const ended = async (): Promise<void> => {
      end.abort(new Error("stopped"));
      await running;
    };
    return { agent, end: ended };
  };
  const first = start();
  await until(() => first.agent.status().head?.number === 200);
  assert.deepEqual([first.agent.status().jobs.settled, store.counts().restingJobs], [1, 0]);
  height = 4_000;
  await until(() => store.counts().restingJobs === 1);
  assert.equal(first.agent.status().jobs.settled, 1, "it's still counted");
  await first.end();

  relays.messages.push({
    kind: "redelivery",
    topic: jobId,
    sender: request.requester,
    createdAt: 5,
    body: { reason: "lost" },
  } as unknown as Envelope);
  const second = start();
  assert.deepEqual(store.openEntries(), []);
  await until(() => relays.messages.some(({ kind }) => kind === "delivery"));
  height = 4_001;
  await until(() => store.counts().restingJobs === 1, { what: "its next rest" });

  const asked = relays.messages.find(({ kind }) => kind === "redelivery") as Envelope;
  relays.messages.push({ ...asked, createdAt: 6 });
  notices.push(draftRedeliveryNotice(jobId, 6) as Envelope);
  height = 4_100;
  await until(() => relays.messages.filter(({ kind }) => kind === "delivery").length === 2, { what: "the notice" });

  height = 8_400;
  await until(() => store.getEntries(jobId).at(-1)?.kind === "job-closed");
  const { openJobs, restingJobs } = store.counts();
  assert.deepEqual([openJobs, restingJobs, second.agent.status().jobs.settled], [0, 0, 0]);
  await second.end();
});

test("skips blocks while idle, but not while a bond that it can't explain is locked", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort(new Error("the test is over")));
  const clock = fakeClock();
  const world = { height: 200, locked: 1n, read: 0, readTo: 0 };
  const source = {
    ...fakeSource(() => world.height),
    logRange: () => 10,
    logsRange: async (from: number, to: number) => {
      world.read += to - from + 1;
      world.readTo = Math.max(world.readTo, to);
      return [];
    },
  };
  const agent = createTestAgent({
    clock,
    chain: chainOf("optimism") as ChainProfile,
    sources: [source],
    reader: fakeReader({ locked: async () => world.locked }),
    policy: buildPolicy({ finality: { endpoints: 1 } }),
    outbox: { run: untilAborted, pending: () => [] } as unknown as Outbox,
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal) },
  });
  const running = agent.run(stop.signal);
  /** The number of blocks scanned after 1,000 new blocks and a request, which may come before the first idle poll. */
  const searched = async (): Promise<number> => {
    [world.read, world.height] = [0, world.height + 1_000];
    await agent.wouldTake(createRequest(1n), requirements, stop.signal);
    // An offer doesn't need the 15 blocks that aren't final.
    await until(() => world.readTo === world.height - 15);
    return world.read;
  };
  await until(() => agent.status().caughtUp);
  assert.equal(await searched(), 985);
  world.locked = 0n;
  clock.advance(600_000);
  assert.equal(await searched(), 66);
  assert.equal(agent.status().head?.number, world.height - 15);
  stop.abort(new Error("the test is over"));
  await running;
});

test("claims a bond whose probation ended while it was away as soon as it has caught up", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort(new Error("the test is over")));
  const submitted: string[] = [];
  const submit = async ({ key }: { key: string }) => void submitted.push(key);
  const agent = createTestAgent({
    chain: chainOf("optimism") as ChainProfile,
    sources: [fakeSource(() => 200)],
    reader: fakeReader({ locked: async () => 0n, probation: async () => 1, isReturnable: async () => true }),
    policy: buildPolicy({ finality: { endpoints: 1 } }),
    outbox: { run: untilAborted, pending: () => [], status: () => undefined, submit } as unknown as Outbox,
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal) },
  });
  const running = agent.run(stop.signal);

  assert.match(await until(() => submitted[0]), /^treasury\/claim\/.*\/1$/);
  stop.abort(new Error("the test is over"));
  await running;
});

test("tells its keeper of a reorg", async (t) => {
  const stop = new AbortController();
  t.after(() => stop.abort());
  let height = 20;
  const source = fakeSource(() => height);
  // From height 21 on, the chain has other blocks after block 18.
  const getHash = (number: number): Hex => testHash(10 * number + Number(height > 20 && number > 18));
  const fork = (header: BlockHeader): BlockHeader => ({
    ...header,
    hash: getHash(header.number),
    parentHash: getHash(header.number - 1),
  });
  const forking: BlockSource = {
    ...source,
    latest: (...args) => source.latest(...args).then(fork),
    header: (...args) => source.header(...args).then((header) => header && fork(header)),
    headers: (...args) => source.headers(...args).then((headers) => headers.map(fork)),
  };

  const db = memoryDb();
  const orders = new KeeperStore(db);
  const { orderId, log } = buildPlacement({}, { blockNumber: 19 });
  orders.addDeclined(orderId, DEADLINE, log);
  const agent = createTestAgent({
    db,
    sources: [forking],
    orders: { jobOrders: JOB_ORDERS } as OrderPorts,
    policy: buildPolicy({ finality: { endpoints: 1 }, keeper: { enabled: true } }),
    outbox: { run: untilAborted, pending: () => [] } as unknown as Outbox,
    relays: { ...new FakeRelays().client(), subscribe: subscribeTo(stop.signal) },
  });
  const running = agent.run(stop.signal);
  await until(() => agent.status().head?.number === 20);
  assert.equal(orders.listDeclined().length, 1);

  height = 21;
  await until(() => agent.status().head?.number === 21);
  assert.deepEqual(orders.listDeclined(), []);
  stop.abort();
  await running;
});
