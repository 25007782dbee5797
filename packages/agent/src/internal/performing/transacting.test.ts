import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, Flag, type Hex, Outcome, openingOf, packSetSignature, ZERO_HASH } from "@quorate/core/internal";
import type { Outbox } from "@quorate/service/internal";
import { testHash } from "@quorate/testkit";
import { TestPerformer } from "../../testing/performer.ts";
import { World } from "../../testing/world.ts";
import type { PerformPorts } from "./perform-ports.ts";

const OWN = 1;
const OK = { outcome: Outcome.Ok, resultHash: testHash(0xa) };

async function setUp(changes: Partial<PerformPorts> = {}) {
  const world = new World({ own: OWN, flags: Flag.SetVotes });
  const subject = await new TestPerformer(world, changes).open();
  return { world, jobId: world.jobId, subject };
}

const buildSignature = (place: number): Hex => `0x${`0${place + 1}`.repeat(64)}1b`;

test("commits to the guard's vote, or else to the commitment that it had published", async () => {
  const { jobId, subject } = await setUp();
  const commit = { name: "commit", place: OWN } as const;
  const published = testHash(7);

  await assert.rejects(subject.send(commit), { code: "VOTE_MISSING" });
  assert.deepEqual(await subject.send({ ...commit, published }), ["commit", OWN, published]);

  const { commitment } = subject.guard.fix(jobId, OK);
  assert.deepEqual(await subject.send({ ...commit, published }), ["commit", OWN, commitment]);
});

test("adds its own commitment or reveal to a batch only if the plan names its place", async () => {
  const { world, jobId, subject } = await setUp();
  const vote = subject.guard.fix(jobId, OK);
  const carried = { place: 0, commitment: world.commitmentOf(0), signature: buildSignature(0) };
  const commit = { name: "commitBySig", others: [carried] } as const;
  const commitments = [{ place: 0, commitment: carried.commitment }];
  const reveal = { name: "reveal", commitments, others: [world.openingOf(0)] } as const;

  assert.deepEqual(await subject.send(commit), ["commitBySig", [carried]]);
  assert.deepEqual(await subject.send(reveal), ["reveal", commitments, reveal.others]);

  await subject.perform({ type: "publish-commitment", place: OWN, validUntil: 0 });
  const own = {
    place: OWN,
    commitment: vote.commitment,
    signature: Object(subject.relays.messages[0]?.body).signature,
  };
  assert.deepEqual(await subject.send({ ...commit, ownPlace: OWN }), ["commitBySig", [carried, own]]);
  assert.deepEqual((await subject.send({ ...reveal, ownPlace: OWN }))[2], [...reveal.others, openingOf(OWN, vote)]);
});

test("submits a set with signatures in the order of places, and keeps an unpublished reveal closed", async () => {
  const { world, jobId, subject } = await setUp();
  const vote = subject.guard.fix(jobId, OK);
  const commitments = world.setOf().with(OWN, vote.commitment);
  await subject.perform({ type: "fix-set", commitments });
  await subject.perform({ type: "publish-set-signature", place: OWN, validUntil: 0 });

  const own = Object(subject.relays.messages[0]?.body).signature;
  const packed = [buildSignature(0), own, buildSignature(2)].map(packSetSignature);
  const openings = [0, 2].map((place) => world.openingOf(place));
  const signatures = [2, 0].map((place) => ({ place, signature: buildSignature(place) }));
  const call = { name: "revealSet", landed: [], commitments, openings, signatures, ownPlace: OWN } as const;

  const closed = [ZERO_HASH, vote.commitment, ZERO_HASH];
  assert.deepEqual(await subject.send({ ...call, opensOwn: false }), ["revealSet", [], closed, openings, packed]);
  const all = [...openings, openingOf(OWN, vote)];
  assert.deepEqual(await subject.send({ ...call, opensOwn: true }), ["revealSet", [], [], all, packed]);
});

test("queues each call with its deadline, and reads the relays only before a decline", async (t) => {
  const list = t.mock.fn(async () => []);
  const { jobId, subject } = await setUp({ relays: { list } as unknown as PerformPorts["relays"] });

  assert.deepEqual(await subject.send({ name: "promote" }), ["promote"]);
  assert.deepEqual(await subject.send({ name: "settle" }), ["settle"]);
  assert.equal(list.mock.callCount(), 0);
  assert.deepEqual(await subject.send({ name: "decline", place: OWN }), ["decline", OWN]);
  assert.equal(list.mock.callCount(), 1);

  const { key, validUntil, simulate, context } = subject.queued[0] ?? assert.fail();
  assert.deepEqual([key, validUntil, simulate, context], ["effect", 9, true, { jobId, duty: "commit", attempt: 1 }]);
});

test("journals how a transaction ended, and treats one that the outbox lost as abandoned", async () => {
  const watch = async (wait: () => Promise<unknown>) => {
    const { subject } = await setUp({ outbox: { wait } as unknown as Outbox });
    await subject.perform({ type: "watch-transaction", duty: "reveal", attempt: 2, transactionKey: "key" });
    return subject.list("transaction-ended");
  };
  const ended = { duty: "reveal", attempt: 2 };
  const reason = { errorName: "WrongStatus", message: "reverted" };

  assert.deepEqual(await watch(async () => ({ status: "mined", item: { gasUsed: 5n } })), [
    { ...ended, result: "mined", gasUsed: 5n },
  ]);
  assert.deepEqual(await watch(async () => ({ status: "abandoned", item: {}, reason })), [
    { ...ended, result: "abandoned", reason: "WrongStatus" },
  ]);
  assert.deepEqual(await watch(() => Promise.reject(new FatalError("OUTBOX_UNKNOWN_KEY", "unknown"))), [
    { ...ended, result: "abandoned", reason: "the outbox does not have it" },
  ]);
  await assert.rejects(
    watch(() => Promise.reject(new Error("aborted"))),
    /aborted/,
  );
});

test("drops a needless transaction from the outbox", async () => {
  const dropped: string[] = [];
  const { subject } = await setUp({ outbox: { drop: (key: string) => dropped.push(key) } as unknown as Outbox });

  await subject.perform({ type: "drop-transaction", transactionKey: "key" });

  assert.deepEqual(dropped, ["key"]);
});
