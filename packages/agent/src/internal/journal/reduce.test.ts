import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { declineDeadline, type Hex, JobStatus, Outcome, ZERO_HASH } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import fc from "fast-check";
import { CONFIRMATIONS, FINALITY, seated, TestAgent } from "../../testing/test-agent.ts";
import { World } from "../../testing/world.ts";
import { reportTime } from "../planning/committing.ts";
import type { Effect } from "../planning/effect.ts";
import { wantedEffects } from "../planning/effects.ts";
import { MAX_ATTEMPTS } from "../planning/job-view.ts";
import { getJournalStep, type JournalEntry, journalSteps } from "./journal-entry.ts";
import type { Horizons } from "./state.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

/** All commitments are final on chain, and the agent's vote is recorded. */
function revealing(world: World = new World()): TestAgent {
  const subject = seated(world);
  subject.vote();
  subject.mine([0, 1, 2].map((place) => world.committed(place)));
  return subject;
}

describe("an offer", () => {
  it("is published until a relay has it, and never after its expiry", () => {
    const subject = new TestAgent(new World());
    subject.record(subject.world.offerFixed());
    subject.mine();
    assert.deepEqual(subject.types(), ["publish-offer"]);
    subject.mine([], subject.world.now + 600);
    assert.deepEqual(subject.types(), []);
  });

  it("is published again when renewed, and lives as long as the renewal", () => {
    const subject = new TestAgent(new World());
    const { world } = subject;
    for (const published of [1, 2]) {
      subject.record(world.offerFixed());
      subject.mine([], world.now + 500);
      assert.deepEqual(subject.types(), ["publish-offer"], `offer ${published}`);
      subject.record({ kind: "offer-published", jobId: world.jobId, at: world.now });
      assert.deepEqual(subject.types(), []);
    }
    subject.mine([], world.now + 99);
    subject.bury();
    assert.equal(subject.find("close"), undefined);
    subject.mine([], world.now + 1);
    subject.bury();
    assert.equal(subject.find("close")?.why, "offer-expired");
  });

  it("is closed once its expiry is final if nobody opened the job", () => {
    const subject = new TestAgent(new World());
    subject.record(subject.world.offerFixed());
    subject.mine([], subject.world.now + 600);
    subject.bury(FINALITY - 1);
    assert.deepEqual(subject.types(), []);
    subject.mine();
    assert.equal(subject.find("close")?.why, "offer-expired");
  });

  it("is closed once it's final that the job opened with other providers", () => {
    const world = new World();
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    const strangers = world.places.map(({ price }, place) => ({
      provider: world.places[place === 0 ? 1 : place]?.provider,
      price,
    }));
    const opened = world.opened();
    subject.mine([{ ...opened, args: { ...opened.args, places: strangers } }]);
    assert.deepEqual(subject.types(), []);
    subject.bury();
    assert.equal(subject.find("close")?.why, "not-chosen");
  });
});

describe("a seat", () => {
  it("is acted on with the policy's confirmations and not before", () => {
    const world = new World();
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    subject.record({ kind: "offer-published", jobId: world.jobId, at: world.now });
    subject.mine([world.opened()]);
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.mine();
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.mine();
    assert.deepEqual(subject.types(), ["follow-messages", "judge-panel"]);
  });

  it("answers when the panel fits, and declines in the first quarter when it does not", () => {
    assert.deepEqual(seated().types(), ["answer", "follow-messages"]);
    const world = new World();
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    subject.mine([world.opened()]);
    subject.bury(CONFIRMATIONS);
    subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays: false, reasons: [] });
    const facts = world.factsAt();
    assert(facts !== undefined);
    assert.equal(subject.transaction("decline")?.validUntil, declineDeadline(facts, 0));
    assert.equal(subject.find("answer"), undefined);
  });

  it("answers after all if its decline wasn't mined in the first quarter", () => {
    const world = new World();
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    subject.mine([world.opened()]);
    subject.bury(CONFIRMATIONS);
    subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays: false, reasons: [] });
    subject.mine([], world.now + 100);
    assert.equal(subject.transaction("decline"), undefined);
    assert.ok(subject.find("answer"));
  });

  it("reports at three quarters of its window, and does nothing once it is late", () => {
    const subject = seated();
    const openedAt = subject.world.factsAt()?.openedAt ?? 0;
    subject.mine([], reportTime(openedAt, 400) - 1);
    assert.ok(subject.find("answer"));
    subject.mine([], reportTime(openedAt, 400));
    assert.ok(subject.find("report"));
    assert.equal(subject.find("answer"), undefined);
    subject.mine([], openedAt + 400);
    assert.equal(subject.find("report"), undefined);
  });

  it("waits before reporting if the journal lacks its offer, since another machine may have the key", () => {
    const world = new World();
    const subject = new TestAgent(world);
    subject.mine([world.opened()]);
    subject.bury(CONFIRMATIONS);
    subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays: true, reasons: [] });
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.mine([], (world.factsAt()?.openedAt ?? 0) + 300);
    assert.ok(subject.find("report"));
  });

  it("recovers the answer if its commitment is on chain but not in the journal", () => {
    const subject = seated();
    subject.mine([subject.world.committed(0)]);
    assert.deepEqual(subject.find("answer")?.seen, [subject.world.commitmentOf(0)]);
  });

  it("recovers it from others' reveals, on chain or on relays, if the backup predates the offer", () => {
    const world = new World();
    const subject = new TestAgent(world);
    subject.mine([world.opened()]);
    subject.mine([0, 1, 2].map((place) => world.committed(place)));
    subject.bury();
    subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays: true, reasons: [] });
    const report = { outcome: Outcome.Report, resultHash: ZERO_HASH };
    assert.deepEqual(subject.find("recall-vote")?.answers, [report]);
    assert.equal(subject.find("answer"), undefined, "there is no key");
    subject.mine([world.revealed(1)]);
    subject.send({
      type: "peer-opening",
      jobId: world.jobId,
      opening: { ...world.openingOf(2), resultHash: testHash(9) },
    });
    const opened = [testHash(0xa), testHash(9)].map((resultHash) => ({ outcome: Outcome.Ok, resultHash }));
    assert.deepEqual(subject.find("recall-vote")?.answers, [report, ...opened]);
    assert.deepEqual(subject.find("recall-vote")?.seen, [world.commitmentOf(0)]);
    subject.vote();
    assert.equal(subject.find("recall-vote"), undefined);
    assert.ok(subject.find("publish-opening"));
  });

  it("waits as a spare until its promotion is confirmed", () => {
    const world = new World({ own: 3, spares: 1 });
    const subject = seated(world);
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[1]?.provider, place: 1 } }]);
    subject.mine([
      { eventName: "SparePromoted", args: { provider: world.places[3]?.provider, spare: 3, seat: 1, deadline: 0 } },
    ]);
    assert.equal(subject.find("answer"), undefined);
    subject.bury(CONFIRMATIONS);
    assert.ok(subject.find("answer"));
  });

  it("does nothing once a spare has replaced it", () => {
    const world = new World({ own: 0, spares: 1 });
    const subject = seated(world);
    const opened = world.factsAt()?.openedAt ?? 0;
    subject.mine([], opened + 400);
    subject.mine([
      { eventName: "SparePromoted", args: { provider: world.places[3]?.provider, spare: 3, seat: 0, deadline: 0 } },
    ]);
    assert.deepEqual(subject.types(), ["follow-messages"]);
  });
});

describe("a commitment", () => {
  it("is published at once, and submitted by the seat itself halfway to the deadline", () => {
    const subject = seated();
    subject.vote();
    const votedAt = subject.world.now;
    const deadline = (subject.world.factsAt()?.openedAt ?? 0) + 400;
    const half = votedAt + Math.floor((deadline - votedAt) / 2);
    assert.deepEqual(subject.types(), ["follow-messages", "publish-commitment"]);
    subject.mine([], half - 1);
    assert.equal(subject.transaction("commit"), undefined);
    subject.mine([], half);
    assert.equal(subject.transaction("commit")?.validUntil, deadline);
  });

  it("isn't resubmitted once it's on chain, unless its block is reorged out", () => {
    const subject = seated();
    subject.vote();
    subject.mine([], subject.world.now + 250);
    assert.ok(subject.transaction("commit"));
    subject.mine([subject.world.committed(0)]);
    assert.equal(subject.transaction("commit"), undefined);
    subject.record(subject.world.rollBack(1));
    subject.send({ type: "chain", horizons: subject.horizons() });
    assert.ok(subject.transaction("commit"));
  });

  it("is submitted at once for a shadow, since the contract doesn't wait for it", () => {
    const subject = seated(new World({ own: 3, shadows: 1 }));
    subject.vote();
    assert.ok(subject.transaction("commit"));
  });

  it("is carried with all others by one place at a time, shadows first", () => {
    const turns = [0, 1, 2].map((own) => {
      const world = new World({ own, shadows: 1 });
      const subject = seated(world);
      subject.vote();
      for (const place of [0, 1, 2, 3]) {
        if (place === own) continue;
        const commitment = { place, commitment: world.commitmentOf(place), signature: "0x01" as const };
        subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
      }
      const isFirst = subject.transaction("carry-commitments") !== undefined;
      subject.mine();
      subject.mine();
      subject.mine();
      const { call } = subject.transaction("carry-commitments") ?? {};
      assert(call?.name === "commitBySig");
      assert.equal(call.others[0]?.place, 3);
      assert.deepEqual([...call.others.map(({ place }) => place), call.ownPlace].sort(), [0, 1, 2, 3]);
      return isFirst;
    });
    assert.deepEqual(turns.filter(Boolean).length, 1);
  });

  it("isn't carried again for a peer after the contract skipped it", () => {
    const world = new World({ own: 0 });
    const subject = seated(world);
    subject.vote();
    for (const place of [1, 2]) {
      const commitment = { place, commitment: world.commitmentOf(place), signature: "0x01" as const };
      subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
    }
    let attempts = 0;
    for (let block = 0; block < 40; block += 1) {
      if (subject.transaction("carry-commitments") !== undefined) {
        attempts += 1;
        const { jobId, now: at } = subject.world;
        const duty = "carry-commitments" as const;
        const key = `carry/${attempts}`;
        subject.record({ kind: "transaction-handed-over", jobId, at, duty, attempt: attempts, key });
        subject.record({ kind: "transaction-ended", jobId, at, duty, attempt: attempts, result: "mined" });
        // The chain skipped place 2: everybody else has committed.
        subject.mine([world.committed(0), world.committed(1)]);
      } else subject.mine();
    }
    assert.equal(attempts, 1);
  });

  it("waits briefly for a shadow, then is submitted without it", () => {
    const turns = [0, 1, 2].map((own) => {
      const world = new World({ own, shadows: 1 });
      const subject = seated(world);
      subject.vote();
      for (const place of [0, 1, 2]) {
        if (place === own) continue;
        const commitment = { place, commitment: world.commitmentOf(place), signature: "0x01" as const };
        subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
      }
      const completeAt = subject.world.now;
      let carriedAfter: number | undefined;
      for (let waited = 0; waited < 200 && carriedAfter === undefined; waited += 1) {
        if (subject.transaction("carry-commitments") !== undefined) carriedAfter = waited;
        subject.mine([], completeAt + waited + 1);
      }
      return carriedAfter ?? Number.POSITIVE_INFINITY;
    });
    assert.ok(
      Math.min(...turns) >= 10 && Math.min(...turns) <= 50,
      `the first carrier went after ${Math.min(...turns)} s`,
    );
  });

  it("does not wait for a seat that declined when there is no spare for it, and waits for the spare when there is", () => {
    for (const spares of [0, 1]) {
      const subject = seated(new World({ spares }));
      const { world } = subject;
      subject.vote();
      const commitment = { place: 1, commitment: world.commitmentOf(1), signature: "0x01" as const };
      subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
      subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[2]?.provider, place: 2 } }]);
      subject.bury(10);
      const { call } = subject.transaction("carry-commitments") ?? {};
      assert.equal(call?.name, spares === 0 ? "commitBySig" : undefined);
      if (call?.name === "commitBySig") assert.deepEqual([call.others[0]?.place, call.ownPlace], [1, 0]);
    }
  });

  it("is not carried while a weighted seat is missing", () => {
    const world = new World();
    const subject = seated(world);
    subject.vote();
    const commitment = { place: 1, commitment: world.commitmentOf(1), signature: "0x01" as const };
    subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
    subject.bury(10);
    assert.equal(subject.transaction("carry-commitments"), undefined);
  });
});

describe("a reveal", () => {
  it("stops waiting for an offline endpoint at half of the window, unless one reports another chain", () => {
    for (const fault of ["away", "contradicts"] as const) {
      const subject = revealing();
      subject.fault = fault;
      const revealAt = subject.world.now;
      subject.bury();
      subject.mine([], revealAt + 199);
      assert.equal(subject.find("publish-opening"), undefined);
      subject.mine([], revealAt + 200);
      assert.equal(subject.find("publish-opening") !== undefined, fault === "away");
      assert.equal(subject.transaction("reveal") !== undefined, fault === "away");
      subject.mine([], revealAt + 399);
      assert.equal(subject.find("publish-opening") !== undefined, fault === "away");
    }
  });

  it("settles for confirmations in the last quarter of a window that is too short for finality", () => {
    const subject = revealing();
    const revealAt = subject.world.now;
    subject.mine([], revealAt + 298);
    subject.mine([], revealAt + 299);
    assert.equal(subject.find("publish-opening"), undefined);
    subject.mine([], revealAt + 300);
    assert.ok(subject.find("publish-opening"));
  });

  it("is only sent once the reveal phase is final", () => {
    const subject = revealing();
    for (let depth = 0; depth < FINALITY; depth++) {
      assert.equal(subject.find("publish-opening"), undefined, `at depth ${depth}`);
      assert.equal(subject.world.statusAt(), JobStatus.Revealing);
      subject.mine();
    }
    assert.ok(subject.find("publish-opening"));
  });

  it("isn't sent for a commitment that doesn't match the journal's vote", () => {
    const world = new World();
    const subject = seated(world);
    subject.vote();
    subject.mine([world.committed(0, testHash(0xbad)), world.committed(1), world.committed(2)]);
    subject.bury(FINALITY + 1);
    assert.equal(subject.find("publish-opening"), undefined);
  });

  it("is batched with the others once all arrive, and sent alone at half of the window", () => {
    const world = new World();
    const subject = revealing(world);
    subject.bury();
    subject.record({ kind: "opening-published", jobId: world.jobId, at: world.now });
    assert.equal(subject.transaction("carry-openings"), undefined);
    for (const place of [1, 2])
      subject.send({ type: "peer-opening", jobId: world.jobId, opening: world.openingOf(place) });
    subject.bury(6);
    const carried = subject.transaction("carry-openings")?.call;
    assert(carried?.name === "reveal");
    assert.deepEqual([carried.others.map(({ place }) => place), carried.ownPlace], [[1, 2], 0]);
    assert.deepEqual(
      carried.commitments.map(({ place }) => place),
      [0, 1, 2],
    );
    subject.restart();
    const revealAt = world.factsAt()?.lastCommitAt ?? 0;
    subject.mine([], revealAt + 200);
    const ownCall = subject.transaction("reveal")?.call;
    assert(ownCall?.name === "reveal");
    assert.deepEqual([ownCall.others, ownCall.ownPlace], [[], 0]);
  });

  it("is never carried for a peer if it doesn't match the on-chain commitment", () => {
    const world = new World();
    const subject = revealing(world);
    subject.bury();
    for (const place of [1, 2])
      subject.send({
        type: "peer-opening",
        jobId: world.jobId,
        opening: { ...world.openingOf(place), salt: testHash(99) },
      });
    subject.bury(10);
    assert.equal(subject.transaction("carry-openings"), undefined);
  });
});

describe("promotion and settlement", () => {
  it("are handled by each place in turn, and promotion needs a confirmed vacancy", () => {
    const world = new World({ own: 0, spares: 1 });
    const subject = seated(world);
    subject.vote();
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[1]?.provider, place: 1 } }]);
    assert.equal(subject.transaction("promote"), undefined);
    subject.bury(8);
    assert.ok(subject.transaction("promote"));
    subject.mine([
      { eventName: "SparePromoted", args: { provider: world.places[3]?.provider, spare: 3, seat: 1, deadline: 0 } },
    ]);
    assert.equal(subject.transaction("promote"), undefined);
  });

  it("settle the job after the reveal window if nobody else did", () => {
    const subject = revealing();
    subject.bury();
    subject.mine([], subject.world.now + 400);
    subject.bury(6);
    assert.ok(subject.transaction("settle"));
    assert.equal(subject.transaction("reveal"), undefined);
  });

  it("fall to a provider that declined, once all others had their turn or declined too", () => {
    const declined = ({ places }: World, place: number) => ({
      eventName: "SeatDeclined" as const,
      args: { provider: places[place]?.provider, place },
    });
    for (const decliners of [[0], [0, 1, 2]]) {
      const world = new World();
      const subject = seated(world);
      subject.mine(decliners.map((place) => declined(world, place)));
      // With a seat that may still commit, its window has to end first.
      const due = decliners.length === 3 ? world.now : (world.factsAt()?.openedAt ?? 0) + 400;
      for (let second = 1; second <= FINALITY + 1; second++) subject.mine([], due + second);
      // Turns are 12 s apart.
      subject.mine([], due + 23);
      if (decliners.length === 1) assert.equal(subject.transaction("settle"), undefined);
      subject.mine([], due + 24);
      assert.ok(subject.transaction("settle"));
    }
  });

  it("aren't retried forever", () => {
    const subject = revealing();
    subject.bury();
    subject.mine([], subject.world.now + 400);
    const { jobId } = subject.world;
    let attempts = 0;
    for (let round = 0; round < 100; round++) {
      const effect = subject.transaction("settle");
      if (effect !== undefined) {
        attempts += 1;
        assert.equal(effect.attempt, attempts);
        const { attempt, key } = effect;
        subject.record({ kind: "transaction-handed-over", jobId, at: subject.world.now, duty: "settle", attempt, key });
        assert.equal(subject.transaction("settle"), undefined);
        assert.equal(subject.find("watch-transaction")?.transactionKey, key);
        subject.record({
          kind: "transaction-ended",
          jobId,
          at: subject.world.now,
          duty: "settle",
          attempt,
          result: "reverted",
        });
      }
      subject.mine([], subject.world.now + 60);
    }
    assert.equal(attempts, MAX_ATTEMPTS);
  });
});

describe("a result", () => {
  it("is only delivered once a quorum of matching reveals, including its own, is final", () => {
    const world = new World();
    const subject = revealing(world);
    subject.mine([world.revealed(1), world.revealed(2)]);
    subject.bury();
    assert.equal(subject.find("deliver"), undefined, "its own is not open");
    subject.mine([world.revealed(0)]);
    subject.bury(FINALITY - 1);
    assert.equal(subject.find("deliver"), undefined, "its own is not final");
    subject.mine();
    assert.ok(subject.find("deliver"));
  });

  it("isn't delivered if its own reveal doesn't match", () => {
    const world = new World();
    const subject = revealing(world);
    const other = { ...world.openingOf(2), resultHash: testHash(0xb) };
    subject.mine([world.revealed(0), { eventName: "CommitmentOpened", args: { ...other, place: 1 } }]);
    subject.mine([{ eventName: "CommitmentOpened", args: other }]);
    subject.bury();
    assert.equal(subject.find("deliver"), undefined);
  });

  it("is retained and redelivered on request, and then the job closes without its keys", () => {
    const world = new World();
    const subject = revealing(world);
    const { jobId } = world;
    subject.mine([0, 1, 2].map((place) => world.revealed(place)));
    subject.mine([
      {
        eventName: "JobSettled",
        args: {
          status: JobStatus.Accepted,
          outcome: Outcome.Ok,
          resultHash: testHash(0xa),
          carrier: world.places[1]?.provider,
          refunded: 0n,
          burnt: 0n,
          results: world.places.map(({ price }) => ({ verdict: 1, paid: price })),
        },
      },
    ]);
    const settledAt = world.now;
    subject.bury();
    assert.deepEqual(subject.types(), ["deliver", "delete-keys"].sort());
    subject.record({ kind: "result-delivered", jobId, at: world.now, bytes: 10 });
    subject.record({ kind: "keys-deleted", jobId, at: world.now });
    assert.deepEqual(subject.types(), []);
    subject.mine();
    subject.send({ type: "redelivery-asked", jobId, askedAt: 5 });
    subject.mine();
    assert.equal(subject.find("deliver")?.askedAt, 5);
    subject.record({ kind: "result-redelivered", jobId, at: world.now, askedAt: 5 });
    subject.send({ type: "redelivery-asked", jobId, askedAt: 5 });
    subject.mine([], world.now + 60);
    assert.equal(subject.find("deliver"), undefined, "one request is served once");
    subject.mine([], settledAt + 1000);
    assert.equal(subject.find("close")?.why, "settled");
    subject.record({ kind: "job-closed", jobId, at: world.now, why: "settled" });
    assert.equal(subject.state.jobs.size, 0);
  });
});

describe("a queued call", () => {
  it("is dropped once it's confirmed redundant, and wanted again after a reorg", () => {
    const world = new World();
    const subject = seated(world);
    subject.vote();
    subject.record({ kind: "commitment-published", jobId: world.jobId, at: world.now });
    subject.mine([], world.now + 200);
    const call = subject.transaction("commit");
    assert(call !== undefined);
    const { jobId, key, duty, attempt } = call;
    subject.record({ kind: "transaction-handed-over", jobId, at: world.now, duty, attempt, key });
    subject.mine([world.committed(0)]);
    assert.equal(subject.find("drop-transaction"), undefined);
    subject.bury(CONFIRMATIONS);
    assert.equal(subject.find("drop-transaction")?.transactionKey, key);
    subject.record({ kind: "transaction-ended", jobId, at: world.now, duty, attempt, result: "abandoned" });
    assert.equal(subject.find("drop-transaction"), undefined);
    subject.record(world.rollBack(CONFIRMATIONS + 1));
    subject.mine([], world.now + 60);
    assert.equal(subject.transaction("commit")?.attempt, attempt + 1);
  });
});

describe("rollbacks", () => {
  it("remove the facts of their blocks, and the decision on a removed panel", () => {
    const subject = seated();
    subject.vote();
    subject.record({ kind: "commitment-published", jobId: subject.world.jobId, at: subject.world.now });
    subject.record(subject.world.rollBack(3));
    subject.send({ type: "chain", horizons: subject.horizons() });
    assert.deepEqual(subject.types(), []);
    subject.mine([subject.world.opened()]);
    subject.bury(CONFIRMATIONS);
    assert.ok(subject.find("judge-panel"));
    assert.equal(subject.find("answer"), undefined, "the vote stands");
    assert.equal(subject.find("publish-commitment"), undefined, "nobody has looked at the new panel");
    const judged = { kind: "panel-judged", jobId: subject.world.jobId, at: subject.world.now, reasons: [] } as const;
    subject.record({ ...judged, stays: false });
    assert.ok(subject.transaction("decline"), "it does not have to sit among strangers");
    assert.equal(subject.find("publish-commitment"), undefined);
    subject.record({ ...judged, stays: true });
    assert.ok(subject.find("publish-commitment"), "the new panel needs the message again");
  });
});

describe("the journal", () => {
  it("lists every step exactly once", () => {
    assert.equal(new Set(journalSteps).size, journalSteps.length);
    const entry: JournalEntry = { kind: "keys-deleted", jobId: testHash(1), at: 0 };
    assert.ok(journalSteps.includes(getJournalStep(entry)));
    assert.equal(journalSteps.length, 15 + 7 + 8 + 8);
  });
});

/** One thing that happens to the agent in a random history. */
type Step =
  | { readonly do: "mine"; readonly seconds: number }
  | { readonly do: "peer-commits" | "peer-opens" | "peer-declines"; readonly place: number }
  | { readonly do: "perform"; readonly pick: number; readonly lands: boolean }
  | { readonly do: "promote" | "restart" | "duplicate" | "settle" }
  | { readonly do: "roll-back"; readonly count: number };

const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 6, arbitrary: fc.record({ do: fc.constant("mine" as const), seconds: fc.integer({ min: 1, max: 60 }) }) },
  { weight: 8, arbitrary: fc.record({ do: fc.constant("perform" as const), pick: fc.nat(20), lands: fc.boolean() }) },
  {
    weight: 5,
    arbitrary: fc.record({
      do: fc.constantFrom("peer-commits" as const, "peer-opens" as const, "peer-declines" as const),
      place: fc.integer({ min: 0, max: 4 }),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({
      do: fc.constantFrom("promote", "restart", "duplicate", "settle").map((name) => name as "promote"),
    }),
  },
  {
    weight: 2,
    arbitrary: fc.record({ do: fc.constant("roll-back" as const), count: fc.integer({ min: 1, max: FINALITY }) }),
  },
);

describe("every history", () => {
  const run = (own: number, history: readonly Step[]): TestAgent => {
    const world = new World({ own, spares: 1, shadows: 1 });
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    subject.mine([world.opened()]);
    const commitments = new Set<Hex>();
    let _sinceFinal = 0;
    for (const step of history) {
      play(subject, step, () => {
        _sinceFinal = 0;
      });
      _sinceFinal += 1;
      check(subject, commitments);
    }
    return subject;
  };

  /** Checks the invariants after each step. */
  const check = (subject: TestAgent, commitments: Set<Hex>): void => {
    const { world, effects, state } = subject;
    const vote = state.jobs.get(world.jobId)?.vote;
    if (vote !== undefined) commitments.add(vote.commitment);
    assert.ok(commitments.size <= 1, "two votes");
    assert.equal(new Set(effects.map(({ key }) => key)).size, effects.length, "keys are distinct");
    const { final, confirmed, head } = state.horizons as Horizons;
    const finalStatus = final === undefined ? JobStatus.None : world.statusAt(final.number);
    const facts = world.factsAt();
    for (const effect of effects) {
      const opens =
        effect.type === "publish-opening" ||
        (effect.type === "transact" && effect.call.name === "reveal" && effect.call.ownPlace !== undefined);
      if (opens) assert.ok(finalStatus >= JobStatus.Revealing, "an opening before revealing is final");
      if (effect.type === "answer" || effect.type === "report") assert.equal(vote, undefined, "a second answer");
      if (effect.type === "answer" || effect.type === "report" || effect.type === "judge-panel")
        assert.notEqual(confirmed === undefined ? undefined : world.factsAt(confirmed.number), undefined, "below c");
      if (effect.type === "deliver")
        assert.ok((world.factsAt(final?.number)?.openings.length ?? 0) >= world.request.quorum, "a result too early");
      if (effect.type === "transact" && effect.duty === "commit") {
        assert.ok(!facts?.committed.includes(world.own) && head.timestamp < effect.validUntil, "a useless commit");
        assert.equal(world.statusAt(), JobStatus.Committing);
      }
    }
    // Liveness: a confirmed seat with an accepted panel and time left is never idle.
    const job = state.jobs.get(world.jobId);
    const isSeat = world.own < 3 && !facts?.promotions.some(({ seat }) => seat === world.own);
    const confirmedFacts = confirmed === undefined ? undefined : world.factsAt(confirmed.number);
    const inTime =
      facts !== undefined && head.timestamp < facts.openedAt + 400 && world.statusAt() === JobStatus.Committing;
    const isFree = !facts?.declined.includes(world.own) && !facts?.committed.includes(world.own);
    if (isSeat && confirmedFacts !== undefined && job?.panel !== undefined && vote === undefined && inTime && isFree)
      assert.ok(
        effects.some(({ type }) => type === "answer" || type === "report") || job.panel.stays === false,
        "a seat without a vote is idle",
      );
  };

  const play = (subject: TestAgent, step: Step, onRollback: () => void): void => {
    const { world } = subject;
    const facts = world.factsAt();
    const status = world.statusAt();
    switch (step.do) {
      case "mine":
        subject.mine([], world.now + step.seconds);
        return;
      case "peer-commits": {
        const isOpen = status === JobStatus.Committing && facts !== undefined && step.place !== world.own;
        if (isOpen && !facts.committed.includes(step.place) && !facts.declined.includes(step.place))
          subject.mine([world.committed(step.place)]);
        return;
      }
      case "peer-declines":
        if (facts !== undefined && status === JobStatus.Committing && step.place !== world.own) {
          if (!facts.committed.includes(step.place) && !facts.declined.includes(step.place))
            subject.mine([
              { eventName: "SeatDeclined", args: { provider: world.places[step.place]?.provider, place: step.place } },
            ]);
        }
        return;
      case "peer-opens":
        if (facts?.committed.includes(step.place) === true && step.place !== world.own) {
          subject.send({ type: "peer-opening", jobId: world.jobId, opening: world.openingOf(step.place) });
          const isOpen = facts.openings.some(({ place }) => place === step.place);
          if (status === JobStatus.Revealing && !isOpen) subject.mine([world.revealed(step.place)]);
        }
        return;
      case "promote":
        if (facts !== undefined && status === JobStatus.Committing && facts.promotions.length === 0)
          subject.mine([
            {
              eventName: "SparePromoted",
              args: { provider: world.places[3]?.provider, spare: 3, seat: 1, deadline: 0 },
            },
          ]);
        return;
      case "settle":
        if (status === JobStatus.Settleable && facts?.settled === undefined)
          subject.mine([
            {
              eventName: "JobSettled",
              args: {
                status: JobStatus.Inconclusive,
                outcome: 0,
                resultHash: testHash(0),
                carrier: world.places[1]?.provider,
                refunded: 0n,
                burnt: 0n,
                results: world.places.map(() => ({ verdict: 0, paid: 0n })),
              },
            },
          ]);
        return;
      case "restart":
        subject.restart();
        return;
      case "duplicate":
        // The follower delivers each block once, so facts of removed blocks never return.
        for (const entry of subject.journal.slice(-3)) {
          const isGone =
            entry.kind === "chain-fact" && !world.blocks.some(({ hash }) => hash === entry.fact.block.hash);
          if (!isGone && entry.kind !== "chain-rolled-back") subject.record(entry);
        }
        return;
      case "roll-back":
        onRollback();
        // Never roll back a final block.
        subject.record(world.rollBack(Math.min(step.count, FINALITY)));
        subject.send({ type: "chain", horizons: subject.horizons() });
        return;
      case "perform":
        perform(subject, step.pick, step.lands);
        return;
      default:
        step satisfies never;
    }
  };

  /** Does one of the wanted effects, as the runtime would. */
  const perform = (subject: TestAgent, pick: number, lands: boolean): void => {
    const { world, effects } = subject;
    const effect = effects[pick % Math.max(1, effects.length)];
    if (effect === undefined) return;
    const base = { jobId: world.jobId, at: world.now };
    switch (effect.type) {
      case "judge-panel":
        subject.record({ ...base, kind: "panel-judged", stays: lands || pick > 2, reasons: [] });
        return;
      case "answer":
        subject.vote(testHash(0xa));
        return;
      case "report":
        subject.vote(testHash(0xa));
        return;
      case "publish-offer":
        subject.record({ ...base, kind: "offer-published" });
        return;
      case "publish-commitment":
        subject.record({ ...base, kind: "commitment-published" });
        return;
      case "publish-opening":
        subject.record({ ...base, kind: "opening-published" });
        return;
      case "transact": {
        const { duty, attempt, key } = effect;
        subject.record({ ...base, kind: "transaction-handed-over", duty, attempt, key });
        if (duty === "commit" && lands) subject.mine([world.committed(world.own, subject.fixed?.commitment)]);
        if ((duty === "reveal" || duty === "carry-openings") && lands && world.statusAt() === JobStatus.Revealing)
          subject.mine([world.revealed(world.own)]);
        return;
      }
      case "watch-transaction": {
        const { duty, attempt } = effect;
        subject.record({
          ...base,
          kind: "transaction-ended",
          duty,
          attempt,
          result: lands ? "mined" : "reverted",
        });
        return;
      }
      case "deliver":
        subject.record({ ...base, kind: "result-delivered", bytes: 1 });
        return;
      case "delete-keys":
        subject.record({ ...base, kind: "keys-deleted" });
        return;
      case "publish-set-commitment":
        subject.record({ ...base, kind: "set-commitment-published" });
        return;
      case "fix-set":
        subject.record({ ...base, kind: "set-fixed", commitments: effect.commitments });
        return;
      case "publish-set-signature":
        subject.record({ ...base, kind: "set-signature-published" });
        return;
      case "follow-messages":
      case "recall-vote":
      case "drop-transaction":
      case "close":
        return;
      default:
        effect satisfies never;
    }
  };

  it("regression: a rollback removes both copies of a duplicated fact", () => {
    const history: Step[] = [
      { do: "promote" },
      { do: "mine", seconds: 1 },
      { do: "roll-back", count: 4 },
      { do: "promote" },
      { do: "duplicate" },
      { do: "promote" },
      { do: "perform", pick: 0, lands: false },
      { do: "roll-back", count: 1 },
      { do: "perform", pick: 0, lands: false },
    ];
    for (const own of [0, 3, 4]) assert.equal(run(own, history).state.jobs.size, 1);
  });

  for (const own of [0, 3, 4]) {
    it(`keeps one vote, reveals after finality and never idles before the deadline, at place ${own}`, () => {
      fc.assert(
        fc.property(fc.array(steps, { minLength: 5, maxLength: 80 }), (history) => {
          run(own, history);
        }),
        { numRuns: 300 },
      );
    });
  }

  it("yields the same effects after a journal replay as without a crash", () => {
    fc.assert(
      fc.property(fc.array(steps, { minLength: 5, maxLength: 60 }), (history) => {
        const subject = run(0, history);
        const durable = (effects: readonly Effect[]): string[] =>
          effects
            // Relay messages have to be fetched again, and carrying waits for them.
            .filter(
              (effect) => effect.type !== "transact" || !["carry-openings", "carry-commitments"].includes(effect.duty),
            )
            .map(({ key }) => key)
            .sort();
        const before = durable(wantedEffects(subject.state, subject.world.settings));
        subject.restart();
        assert.deepEqual(durable(subject.effects), before);
      }),
      { numRuns: 200 },
    );
  });
});
