import assert from "node:assert/strict";
import { test } from "node:test";
import { deriveSalt, type Hex, Outcome, ZERO_HASH } from "@quorate/core/internal";
import { recordingLogger, testAddress, testDomain, testHash } from "@quorate/testkit";
import { relayError } from "@quorate/wire/internal";
import { privateKeyToAccount } from "viem/accounts";
import { buildPolicy, FakeRelays, fakeReader, memoryDb } from "../../testing/ports.ts";
import { World } from "../../testing/world.ts";
import { emptyJob, type JobState } from "../journal/state.ts";
import { createAgentStore } from "../journal/store.ts";
import { createPerformer } from "./perform.ts";
import type { PerformPorts, Unstamped } from "./perform-ports.ts";
import { createVoteGuard } from "./vote-guard.ts";

const jobId = testHash(1);
const signal = new AbortController().signal;

test("recovers a vote that a restored backup lacks from another provider's reveal", async () => {
  const guardOf = () =>
    createVoteGuard(memoryDb(), {
      provider: testAddress(5),
      domain: testDomain,
      saltOf: (id) => deriveSalt(new Uint8Array(32), id),
    });
  const lost = guardOf().fix(jobId, { outcome: Outcome.Ok, resultHash: testHash(2) });
  const guard = guardOf();
  const entries: Unstamped[] = [];
  const ports = { guard, logger: recordingLogger(), record: (entry: Unstamped) => void entries.push(entry) };
  const state = () => ({ jobs: new Map([[jobId, emptyJob(jobId)]]) });
  const perform = createPerformer({ ...ports, state } as unknown as PerformPorts);
  const answers = [
    { outcome: Outcome.Report, resultHash: ZERO_HASH },
    { outcome: Outcome.Ok, resultHash: testHash(3) },
  ];
  const effect = { type: "recall-vote", jobId, key: "recall", seen: [lost.commitment] } as const;
  await perform({ ...effect, answers }, signal);
  assert.equal(entries.length, 0);
  assert.equal(guard.get(jobId), undefined, "no other answer becomes its vote");
  await perform({ ...effect, answers: [...answers, { outcome: lost.outcome, resultHash: lost.resultHash }] }, signal);
  assert.deepEqual({ ...guard.get(jobId) }, { ...lost });
  assert.deepEqual(
    entries.map((entry) => entry.kind === "vote-fixed" && entry.commitment),
    [lost.commitment],
  );
});

test("recovers a vote from the guard if only the journal is outdated, although nobody revealed the same", async () => {
  const saltOf = (id: Hex) => deriveSalt(new Uint8Array(32), id);
  const guard = createVoteGuard(memoryDb(), { provider: testAddress(5), domain: testDomain, saltOf });
  const { commitment } = guard.fix(jobId, { outcome: Outcome.Ok, resultHash: testHash(2) });
  const entries: Unstamped[] = [];
  const ports = { guard, logger: recordingLogger(), record: (entry: Unstamped) => void entries.push(entry) };
  const state = () => ({ jobs: new Map([[jobId, emptyJob(jobId)]]) });
  const perform = createPerformer({ ...ports, state } as unknown as PerformPorts);

  await perform({ type: "recall-vote", jobId, key: "recall", seen: [commitment], answers: [] }, signal);

  assert.deepEqual(entries, [{ kind: "vote-fixed", jobId, outcome: Outcome.Ok, resultHash: testHash(2), commitment }]);
});

test("reports a job opened with another folder copy's offer, whether or not this copy offered too", async () => {
  const world = new World();
  const { jobId } = world;
  world.mine([world.opened()]);
  const opened = { ...emptyJob(jobId), chain: world.blocks.flatMap(({ facts }) => facts) };
  const { request, terms } = world;
  const offer = { price: 1n, roles: 1, expiry: 2_000, encryptionKey: testHash(1), at: 900 };
  const perform = (job: JobState) => {
    const logger = recordingLogger();
    const stop = new AbortController();
    const store = createAgentStore(memoryDb());
    const ports = {
      provider: terms.places[0]?.provider,
      domain: testDomain,
      policy: buildPolicy(),
      signer: { address: testAddress(2) },
      secret: new Uint8Array(32),
      reader: fakeReader({ offerKey: async () => testHash(9) }),
      clock: { now: () => 0 },
      guard: { get: () => undefined, recognizes: () => false },
      store,
      logger,
      state: () => ({ jobs: new Map([[jobId, job]]) }),
      record: () => {},
    } as unknown as PerformPorts;
    return { logger, stop, store, run: createPerformer(ports) };
  };
  const told = ({ logger }: ReturnType<typeof perform>) =>
    logger.entries.filter(({ event, level }) => event === "offer_unknown" && level === "error");

  const without = perform(opened);
  await without.run({ type: "judge-panel", jobId, key: "judge", place: 0 }, signal);
  assert.deepEqual(
    told(without).map(({ fields }) => fields.jobId),
    [jobId],
  );
  assert.match(
    String(told(without)[0]?.fields.reason),
    /a different offer from the one in this folder.*another computer/,
  );

  // The requester chose the other copy's offer, so this copy's key can't decrypt the package.
  const twin = perform({ ...opened, offer, request });
  twin.store.saveSeed(jobId, new Uint8Array(32));
  await twin.run({ type: "judge-panel", jobId, key: "judge", place: 0 }, signal);
  assert.equal(told(twin).length, 0, "it may be its own");
  const answering = twin.run({ type: "answer", jobId, key: "answer", place: 0, seen: [] }, twin.stop.signal);
  twin.stop.abort(new Error("its time is up"));
  await assert.rejects(answering, /its time is up/);
  assert.equal(told(twin).length, 1);
});

test("delivers the same blocks after a restart, and stops retrying once a relay holds their announcement", async () => {
  const world = new World();
  const { jobId } = world;
  world.mine([world.opened()]);
  const job = { ...emptyJob(jobId), chain: world.blocks.flatMap(({ facts }) => facts) };
  const [db, relays] = [memoryDb(), new FakeRelays()];
  const entries: Unstamped[] = [];
  createAgentStore(db).saveResult(jobId, new Uint8Array([42]));

  const refuse = (): Promise<never> => Promise.reject(relayError("SENDER_QUOTA_EXCEEDED", "No more deliveries."));
  const deliver = (publish = relays.client().publish): Promise<void> => {
    const ports = {
      provider: testAddress(5),
      domain: testDomain,
      policy: buildPolicy(),
      signer: privateKeyToAccount(testHash(7)),
      clock: { now: () => 1_000_000 },
      store: createAgentStore(db),
      relays: { ...relays.client(), publish },
      logger: recordingLogger(),
      state: () => ({ jobs: new Map([[jobId, job]]) }),
      record: (entry: Unstamped) => void entries.push(entry),
    } as unknown as PerformPorts;
    return createPerformer(ports)({ type: "deliver", jobId, key: "deliver", place: 0, askedAt: 1 }, signal);
  };

  await assert.rejects(deliver(refuse), { code: "SENDER_QUOTA_EXCEEDED" });
  await deliver();
  await deliver(refuse);
  assert.deepEqual([relays.blocks.size, relays.messages.length, entries.length], [1, 1, 2]);

  const store = createAgentStore(db);
  assert.equal(store.getResult(jobId), undefined, "only one copy takes up the disk");
  store.deleteResult(jobId);
  assert.equal(store.getSealedResult(jobId), undefined);
});

test("records whether a closed job was settled unseen", async () => {
  const entries: Unstamped[] = [];
  const ports = { logger: recordingLogger(), record: (entry: Unstamped) => void entries.push(entry) };
  const state = () => ({ jobs: new Map([[jobId, emptyJob(jobId)]]) });
  const perform = createPerformer({ ...ports, state } as unknown as PerformPorts);

  await perform({ type: "close", jobId, key: "close", why: "settled" }, signal);
  await perform({ type: "close", jobId, key: "close", why: "settled", pruned: true }, signal);

  const closed = { kind: "job-closed", jobId, why: "settled" };
  assert.deepEqual(entries, [closed, { ...closed, pruned: true }]);
});
