import assert from "node:assert/strict";
import { test } from "node:test";
import { jobIdOf, type Request, requirementsOf } from "@quorate/core";
import { buildManifest, buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import { FakeRelays, fakeReader } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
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
  assert.equal(isOfferExpiring({ ...job, chain: openedElsewhere() }, 1_999), false);
});
