import assert from "node:assert/strict";
import { test } from "node:test";
import { JobStatus, jobIdOf, type Request, requirementsOf } from "@quorate/core/internal";
import { buildManifest, buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { FakeRelays, fakeReader } from "../../testing/ports.ts";
import { type EventDraft, World } from "../../testing/world.ts";
import { replay } from "../journal/reduce.ts";
import { emptyJob, emptyState, type JobState } from "../journal/state.ts";
import type { RequestFacts } from "./judge-request.ts";
import { collectRequestFacts, isOfferExpiring } from "./request-facts.ts";

const collect = (changes: Partial<Parameters<typeof collectRequestFacts>[0]>): Promise<RequestFacts> =>
  collectRequestFacts({
    request: buildRequest(),
    requirements: requirementsOf(buildManifest()),
    state: emptyState,
    now: 1_000,
    provider: testAddress(1),
    account: testAddress(1),
    domain: testDomain,
    reader: fakeReader(),
    relays: new FakeRelays().client(),
    sandbox: { supports: () => true },
    known: [],
    signal: AbortSignal.timeout(10_000),
    ...changes,
  });

test("excludes the provider's reserve from its agent's offers, but not from its own", async () => {
  const [provider, agent] = [testAddress(1), testAddress(2)];
  const freeFor = async (account: typeof provider, reserve: bigint): Promise<bigint> => {
    const reader = fakeReader({ free: async () => 500n, reserve: async () => reserve });
    const facts = await collect({ provider, account, reader });
    return facts.free;
  };
  assert.equal(await freeFor(agent, 0n), 500n);
  assert.equal(await freeFor(agent, 120n), 380n);
  assert.equal(await freeFor(agent, 501n), 0n);
  assert.equal(await freeFor(provider, 120n), 500n);
});

const offerTo = (request: Request, expiry = 2_000): JobState => ({
  ...emptyJob(jobIdOf(request, testDomain)),
  request,
  offer: { price: 1n, roles: 1, expiry, encryptionKey: testHash(1), at: 900 },
});

const openedElsewhere = (): JobState["chain"] => {
  const world = new World();
  world.mine([world.opened()]);
  return world.blocks.flatMap(({ facts }) => facts);
};

test("counts offers to the same and to allowlisted requesters, until the job opens or the offer expires", async () => {
  const block = { number: 1, hash: testHash(1), timestamp: 1_000 };
  const jobs = [
    offerTo(buildRequest({ nonce: 1n, bond: 30n })),
    offerTo(buildRequest({ nonce: 2n, bond: 40n }), 1_000),
    offerTo(buildRequest({ nonce: 3n, bond: 50n, requester: testAddress(9) })),
    // Once the job is open, any bond has already left the available balance.
    { ...offerTo(buildRequest({ nonce: 4n, bond: 60n })), chain: openedElsewhere() },
  ];
  const state = { horizons: { head: block, final: block }, jobs: new Map(jobs.map((job) => [job.jobId, job])) };
  const facts = await collect({ state });
  assert.deepEqual([facts.liveOffers, facts.promised, facts.allOffers], [1, 30n, 2]);
  const named = await collect({ state, known: [testAddress(9)] });
  assert.deepEqual([named.liveOffers, named.promised], [2, 80n]);
  assert.deepEqual([facts.toRequester?.count, facts.toRequester?.promised], [1, 30n]);
  const again = await collect({ state, request: jobs[0]?.request as Request });
  assert.equal(again.toRequester?.count, 0, "what was offered for the request itself");
});

test("lets a requester's newest request ignore offers to their older ones, once per ten seconds", async () => {
  const block = { number: 1, hash: testHash(1), timestamp: 1_000 };
  const older = offerTo(buildRequest({ nonce: 1n, bond: 30n }));
  const state = { horizons: { head: block, final: block }, jobs: new Map([[older.jobId, older]]) };
  const countedFor = async (isNewest: boolean, now: number): Promise<readonly [number, bigint, number | undefined]> => {
    const { toRequester, promised, allOffers } = await collect({ state, isNewest, now });
    return [toRequester?.count ?? 0, promised, allOffers];
  };
  assert.deepEqual(await countedFor(true, 910), [0, 0n, 1]);
  assert.deepEqual(await countedFor(true, 909), [1, 30n, 1]);
  assert.deepEqual(await countedFor(false, 910), [1, 30n, 1]);
});

test("checks on chain whether the request's job was already opened", async () => {
  const opened = buildRequest({ nonce: 7n });
  const reader = fakeReader({ wasOpened: async (jobId) => jobId === jobIdOf(opened, testDomain) });
  assert.equal((await collect({ reader, request: opened })).wasOpened, true);
  assert.equal((await collect({ reader })).wasOpened, false);
});

test("renews an expiring offer, unless the request has expired or the wait is over", () => {
  const job = offerTo(buildRequest({ expiry: 5_000 }));
  assert.deepEqual(
    [isOfferExpiring(job, 1_779), isOfferExpiring(job, 1_780), isOfferExpiring(job, 4_000)],
    [false, true, true],
  );
  assert.equal(isOfferExpiring(offerTo(buildRequest({ expiry: 2_000 })), 1_999), false, "it can't last longer");
  for (const missing of ["offer", "request"])
    assert.equal(isOfferExpiring({ ...job, [missing]: undefined }, 1_999), false);
  assert.equal(isOfferExpiring({ ...job, chain: openedElsewhere() }, 1_999), false);
});

test("promises bonds by token, and ignores others' recent offers and jobs without an offer", async () => {
  const jobs = [
    offerTo(buildRequest({ nonce: 2n, bond: 30n, callbackGas: 1 })),
    offerTo(buildRequest({ nonce: 3n, bond: 40n, callbackGas: 2, token: testAddress(9) })),
    emptyJob(testHash(1)),
  ];
  const state = { jobs: new Map(jobs.map((job) => [job.jobId, job])) };

  assert.partialDeepStrictEqual(await collect({ state }), { liveOffers: 2, promised: 30n, callbackGas: 3 });

  const consumer = testAddress(8);
  const known = [buildRequest().requester.toLowerCase() as typeof consumer];
  assert.partialDeepStrictEqual(await collect({ state, consumer }), { consumer, liveOffers: 0 });
  const { toRequester } = await collect({ state, consumer, known, isNewest: true, now: 900 });
  assert.deepEqual(toRequester, { count: 0, promised: 0n });
});

test("reserves gas for the open jobs in which the provider still has work", async () => {
  const play = (callbackGas: number, events: readonly EventDraft[] = []) => {
    const world = new World({ callbackGas });
    return world.mine([world.opened(), ...events]);
  };
  const state = replay([
    ...play(1),
    ...play(2, [{ eventName: "SeatDeclined", args: { place: 1 } }]),
    ...play(4, [{ eventName: "SeatDeclined", args: { place: 0 } }]),
    ...play(8, [{ eventName: "JobSettled", args: { status: JobStatus.Inconclusive, results: [] } }]),
  ]);

  assert.partialDeepStrictEqual(await collect({ state, provider: new World().settings.provider }), {
    openJobs: 2,
    callbackGas: 3,
  });
  assert.partialDeepStrictEqual(await collect({ state }), { openJobs: 0, callbackGas: 0 });
});

test("reads each fact for the account and the token that it belongs to", async (t) => {
  const [provider, account] = [testAddress(1), testAddress(2)];
  const { token, requester } = buildRequest();
  const reader = fakeReader({
    free: async (_, owner) => (owner === provider ? 1n : 20n),
    tokenBalance: async () => 300n,
  });
  const expected = {
    free: [
      [token, provider],
      [token, requester],
    ],
    tokenBalance: [[token, requester]],
    reserve: [[provider, account, token]],
    authorization: [[provider, account, token]],
    onProbation: [[provider]],
    gasBalance: [[account]],
  };
  const spies = Object.keys(expected).map((name) => t.mock.method(reader, name as "free"));

  assert.partialDeepStrictEqual(await collect({ provider, account, reader }), { free: 1n, requesterFunds: 320n });
  assert.deepEqual(
    spies.map(({ mock }) => mock.calls.map((call) => call.arguments)),
    Object.values(expected),
  );
});
