import assert from "node:assert/strict";
import { test } from "node:test";
import {
  commitmentSetDigest,
  deriveSalt,
  Flag,
  generateEncryptionKeyPair,
  hashTerms,
  silentLogger,
} from "@quorate/core/internal";
import { testDomain, testHash } from "@quorate/testkit";
import type { Envelope } from "@quorate/wire";
import { privateKeyToAccount } from "viem/accounts";
import { TestPerformer } from "../../testing/performer.ts";
import { FakeRelays, fakeReader, memoryDb } from "../../testing/ports.ts";
import { seated } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import type { Message } from "../journal/reduce.ts";
import { createPerformer } from "./perform.ts";
import type { PerformPorts, Unstamped } from "./perform-ports.ts";
import { createVoteGuard } from "./vote-guard.ts";

const WINDOW = 4_000;

/** An agent whose journal lacks its vote, and which is about to take a step. Returns what it records. */
async function restore(step: "decline" | "report", elapsed: number, list: (world: World) => Promise<unknown>) {
  const world = new World({ flags: Flag.SetVotes, commitWindow: WINDOW });
  const { jobId, settings } = world;
  const agent = seated(world);
  agent.record({ kind: "panel-judged", jobId, at: world.now, stays: step === "report", reasons: [] });
  agent.mine([], world.now + elapsed);

  const findEffect = () => (step === "report" ? agent.find("report") : agent.transaction("decline"));
  const stop = new AbortController();
  const recorded: string[] = [];
  const ports = {
    ...settings,
    guard: createVoteGuard(memoryDb(), { ...settings, saltOf: (id) => deriveSalt(new Uint8Array(32), id) }),
    reader: fakeReader(),
    relays: { list: () => list(world) },
    logger: silentLogger,
    state: () => agent.state,
    record: ({ kind }: Unstamped) => recorded.push(kind),
    dispatch(message: Message) {
      agent.send(message);
      if (findEffect() === undefined) stop.abort(new Error("no longer wanted"));
    },
  };
  await createPerformer(ports as unknown as PerformPorts)(findEffect() ?? assert.fail(), stop.signal);
  return recorded;
}

async function listSignedSet(world: World): Promise<unknown> {
  const commitments = world.setOf();
  const hash = commitmentSetDigest({ jobId: world.jobId, termsHash: hashTerms(world.terms), commitments }, testDomain);
  const signature = await privateKeyToAccount(testHash(1)).sign({ hash });
  return [{ kind: "set-signature", body: { place: 0, commitments, signature } }];
}

test("a restored agent neither declines nor reports if a relay has its vote", async () => {
  await assert.rejects(restore("decline", 1, listSignedSet), /no longer wanted/);
  await assert.rejects(restore("report", 0.75 * WINDOW, listSignedSet), { code: /^VOTE_/ });

  assert.deepEqual(await restore("decline", 1, async () => []), ["transaction-handed-over"]);
  assert.deepEqual(await restore("report", 0.75 * WINDOW, async () => []), ["vote-fixed"]);
});

test("it waits for unreachable relays only while that can't make it late", async () => {
  const away = () => Promise.reject(new Error("away"));
  await assert.rejects(restore("decline", 1, away), /away/);
  await assert.rejects(restore("report", 0.75 * WINDOW, away), /away/);

  assert.deepEqual(await restore("decline", WINDOW / 8, away), ["transaction-handed-over"]);
  assert.deepEqual(await restore("report", 0.875 * WINDOW, away), ["vote-fixed"]);
});

const REPORT = { type: "report", place: 1, seen: [] } as const;

test("it reads the relays once per job, and not for a job that it has offered for since it started", async (t) => {
  const list = t.mock.fn(async () => []);
  const relays = { ...new FakeRelays().client(), list };
  const world = new World({ own: 1, encryptionKey: generateEncryptionKeyPair().publicKey });
  const restored = await new TestPerformer(world, { relays }).open();

  await restored.perform(REPORT);
  await restored.perform(REPORT);
  assert.equal(list.mock.callCount(), 1);

  const running = await new TestPerformer(world, { relays }).open();
  await running.perform({ type: "publish-offer", validUntil: 0 });
  assert.deepEqual([running.list("offer-published"), running.list("panel-judged")], [[{}], []]);
  await running.perform(REPORT);
  assert.equal(list.mock.callCount(), 1);
});

test("it takes only its own place's valid messages", async () => {
  const world = new World({ own: 1, flags: Flag.SetVotes });
  const dispatched: Message[] = [];
  const subject = await new TestPerformer(world, { dispatch: (message) => dispatched.push(message) }).open();
  const share = (place: number) => ({
    kind: "set-commitment",
    sender: world.settings.provider,
    body: { place, commitment: world.commitmentOf(place) },
  });
  const envelopes = [
    share(0),
    { kind: "redelivery", sender: world.request.requester, body: {} },
    { kind: "delivery", body: { place: 1 } },
    { kind: "opening", body: { place: 1, opening: world.openingOf(1) } },
    share(1),
  ];
  subject.relays.messages.push(...envelopes.map((each) => ({ ...each, topic: world.jobId }) as Envelope));

  await subject.perform(REPORT);

  assert.deepEqual(dispatched, [{ type: "peer-set-commitment", jobId: world.jobId, commitment: share(1).body }]);
});

test("it doesn't hold up a step for a job that a reorg has removed", async () => {
  const world = new World({ own: 1 });
  const subject = await new TestPerformer(world).open();
  subject.relays.messages.push({ kind: "commitment", topic: world.jobId, body: { place: 1 } } as Envelope);
  subject.agent.record(world.rollBack(3));

  await subject.perform(REPORT);

  assert.deepEqual(
    subject.logger.entries.map(({ event }) => event),
    ["vote_fixed"],
  );
});

test("a spare's patience with the relays starts at its own promotion, and ends 50 seconds early", async () => {
  const report = async (elapsed: number): Promise<void> => {
    const world = new World({ own: 4, spares: 2, commitWindow: WINDOW });
    const relays = { ...new FakeRelays().client(), list: () => Promise.reject(new Error("away")) };
    const subject = await new TestPerformer(world, { relays }).open();
    const promote = (seat: number, spare: number) => ({ eventName: "SparePromoted", args: { seat, spare } }) as const;
    subject.agent.mine([promote(0, 3)], world.now + 100);
    subject.agent.mine([promote(1, 4)], world.now + 100);
    subject.agent.mine([], world.now + elapsed);
    await subject.perform({ ...REPORT, place: 4 });
  };

  await assert.rejects(report(0.875 * WINDOW - 51), /away/);
  await report(0.875 * WINDOW - 50);
});
