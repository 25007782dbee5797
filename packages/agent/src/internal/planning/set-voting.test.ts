import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { Flag, type Hex, JobStatus, type Opening, Outcome } from "@quorate/core/internal";
import { testHash } from "@quorate/testkit";
import fc from "fast-check";
import { CONFIRMATIONS, FINALITY, seated, TestAgent } from "../../testing/test-agent.ts";
import { World, type WorldOptions } from "../../testing/world.ts";
import { dutyOrder } from "../runtime/rotation.ts";

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });

/** The commit window of all jobs here, in seconds. Sets get the first half. */
const WINDOW = 400;

const createWorld = (options: WorldOptions = {}): World => new World({ flags: Flag.SetVotes, ...options });

/** The place that has the first turn. */
const firstFor = (duty: "set" | "reveal-set", world = createWorld()): number =>
  dutyOrder(world.jobId, duty, [0, 1, 2])[0] as number;

const openedAt = (subject: TestAgent): number => subject.world.factsAt()?.openedAt ?? 0;

function shares(subject: TestAgent, ...places: number[]): void {
  const { world } = subject;
  for (const place of places) {
    const commitment = { place, commitment: world.commitmentOf(place) };
    subject.send({ type: "peer-set-commitment", jobId: world.jobId, commitment });
  }
}

/** Publishes a signed commitment that anyone can carry. */
function commits(subject: TestAgent, ...places: number[]): void {
  const { world } = subject;
  for (const place of places) {
    const commitment = { place, commitment: world.commitmentOf(place), signature: "0x01" as const };
    subject.send({ type: "peer-commitment", jobId: world.jobId, commitment });
  }
}

function signs(subject: TestAgent, place: number, commitments: readonly Hex[] = subject.world.setOf()): void {
  const signed = { place, commitments, signature: "0x02" as const };
  subject.send({ type: "peer-set", jobId: subject.world.jobId, signed });
}

function opens(subject: TestAgent, place: number, changes: Partial<Opening> = {}): void {
  const opening = { ...subject.world.openingOf(place), ...changes };
  subject.send({ type: "peer-opening", jobId: subject.world.jobId, opening });
}

/** Runs the agent's effects: records the set, and publishes the signature and the reveal. */
function obeys(subject: TestAgent): void {
  const base = { jobId: subject.world.jobId, at: subject.world.now };
  if (subject.find("publish-set-commitment")) subject.record({ ...base, kind: "set-commitment-published" });
  if (subject.find("publish-commitment")) subject.record({ ...base, kind: "commitment-published" });
  const set = subject.find("fix-set");
  if (set !== undefined) subject.record({ ...base, kind: "set-fixed", commitments: set.commitments });
  if (subject.find("publish-set-signature")) subject.record({ ...base, kind: "set-signature-published" });
  if (subject.find("publish-opening")) subject.record({ ...base, kind: "opening-published" });
}

/** A seat that voted and has the commitments of the others. */
function informed(world: World): TestAgent {
  const subject = seated(world);
  subject.vote();
  subject.record({ kind: "set-commitment-published", jobId: world.jobId, at: world.now });
  shares(subject, ...[0, 1, 2].filter((place) => place !== world.own));
  return subject;
}

/** A seat that has everyone's set signatures, but hasn't published its reveal. */
function complete(world: World): TestAgent {
  const subject = informed(world);
  const others = [0, 1, 2].filter((place) => place !== world.own);
  signs(subject, others[0] as number);
  const base = { jobId: world.jobId, at: world.now };
  subject.record({ ...base, kind: "set-fixed", commitments: subject.find("fix-set")?.commitments ?? [] });
  subject.record({ ...base, kind: "set-signature-published" });
  signs(subject, others[1] as number);
  return subject;
}

/** The same, after publishing its reveal. */
function shown(world: World): TestAgent {
  const subject = complete(world);
  subject.record({ kind: "opening-published", jobId: world.jobId, at: world.now });
  return subject;
}

function findCall(subject: TestAgent) {
  const call = subject.transaction("reveal-set")?.call;
  return call?.name === "revealSet" ? call : undefined;
}

describe("an agent that lost its vote after publishing the commitment", () => {
  const REPORT_AT = (WINDOW * 3) / 4;

  for (const [form, publish] of Object.entries({ unsigned: shares, signed: commits, "in a signed set": signs })) {
    it(`submits it once a report is due, and then recovers the vote (${form})`, () => {
      const world = createWorld({ own: 0 });
      const restored = seated(world);
      publish(restored, 0);

      restored.mine([], openedAt(restored) + REPORT_AT - 1);
      assert.equal(restored.transaction("commit"), undefined, "its opening may still need the holdback");

      restored.mine([], openedAt(restored) + REPORT_AT);
      assert.partialDeepStrictEqual(restored.transaction("commit"), {
        validUntil: openedAt(restored) + WINDOW,
        call: { place: 0, published: world.commitmentOf(0) },
      });

      restored.mine([world.committed(0)]);
      assert.equal(restored.transaction("commit"), undefined);
      assert.ok(restored.find("recall-vote"));
    });
  }

  it("submits neither another seat's commitment nor a shadow's own", () => {
    const seat = seated(createWorld({ own: 0 }));
    shares(seat, 1, 2);
    const shadow = seated(new World({ own: 3, shadows: 1 }));
    commits(shadow, 3);

    for (const subject of [seat, shadow]) {
      subject.mine([], openedAt(subject) + REPORT_AT);
      assert.ok(subject.find("report"));
      assert.equal(subject.transaction("commit"), undefined);
    }
  });
});

describe("a set", () => {
  it("is proposed by one place at a time, once every seat's commitment is there", () => {
    const first = firstFor("set");
    const proposer = seated(createWorld({ own: first }));
    proposer.vote();
    const [a, b] = [0, 1, 2].filter((place) => place !== first) as [number, number];
    shares(proposer, a);
    assert.equal(proposer.find("fix-set"), undefined, "a commitment is missing");
    shares(proposer, b);
    assert.deepEqual(proposer.find("fix-set")?.commitments, proposer.world.setOf());
    const other = informed(createWorld({ own: a }));
    assert.equal(other.find("fix-set"), undefined, "it is not its turn");
    for (let waited = 0; waited < 5 && other.find("fix-set") === undefined; waited++) other.mine();
    assert.deepEqual(other.find("fix-set")?.commitments, other.world.setOf(), "its turn comes");
  });

  it("isn't started without the flag, in the second half of the window, or by an agent that never carries", () => {
    const own = firstFor("set");
    assert.equal(informed(new World({ own })).find("fix-set"), undefined);
    const late = seated(createWorld({ own }));
    late.vote();
    late.mine([], openedAt(late) + WINDOW / 2);
    shares(late, ...[0, 1, 2].filter((place) => place !== own));
    assert.equal(late.find("fix-set"), undefined);
    const world = createWorld({ own });
    Object.assign(world.settings, { carrying: { mode: "never", patienceSeconds: 12 } });
    const modest = informed(world);
    modest.bury(6);
    assert.equal(modest.find("fix-set"), undefined);
    signs(modest, own === 0 ? 1 : 0);
    assert.ok(modest.find("fix-set"), "it signs what others propose");
  });

  it("is signed as another member proposes it, when every commitment in it is known", () => {
    const world = createWorld({ own: 0 });
    const subject = seated(world);
    subject.vote();
    shares(subject, 1);
    signs(subject, 1);
    assert.equal(subject.find("fix-set"), undefined, "the commitment of place 2 is unknown");
    shares(subject, 2);
    assert.deepEqual(subject.find("fix-set")?.commitments, world.setOf());
  });

  it("is never signed if it has a wrong commitment, lacks a seat or includes a spare", () => {
    const world = createWorld({ own: firstFor("set"), spares: 1, shadows: 1 });
    const good = world.setOf();
    const bad: Readonly<Record<string, readonly Hex[]>> = {
      "another commitment for itself": good.with(world.own, testHash(9)),
      "another commitment for a peer": good.with((world.own + 1) % 3, testHash(9)),
      "without a seat": good.with((world.own + 1) % 3, testHash(0)),
      "with a spare": good.with(3, testHash(9)),
      "with a shadow that did not commit": good.with(4, testHash(9)),
      "too short": good.slice(0, 3),
    };
    for (const [what, commitments] of Object.entries(bad)) {
      const subject = seated(createWorld({ own: world.own, spares: 1, shadows: 1 }));
      subject.vote();
      shares(subject, (world.own + 1) % 3, (world.own + 2) % 3);
      signs(subject, (world.own + 1) % 3, commitments);
      subject.mine();
      assert.notDeepEqual(subject.find("fix-set")?.commitments, commitments, what);
    }
  });

  it("waits briefly for shadows, and omits a silent one", () => {
    const world = createWorld({ own: firstFor("set", createWorld({ shadows: 1 })), shadows: 1 });
    const subject = informed(world);
    assert.equal(subject.find("fix-set"), undefined);
    subject.mine();
    assert.deepEqual(subject.find("fix-set")?.commitments, world.setOf());
    const patient = informed(createWorld({ own: world.own, shadows: 1 }));
    shares(patient, 3);
    assert.deepEqual(patient.find("fix-set")?.commitments, world.setOf([0, 1, 2, 3]));
  });

  it("is signed by an included shadow, but not by an omitted one or a spare", () => {
    for (const [members, isSigned] of [
      [[0, 1, 2, 4], true],
      [[0, 1, 2], false],
    ] as const) {
      const shadow = seated(createWorld({ own: 4, spares: 1, shadows: 1 }));
      shadow.vote();
      shadow.mine([shadow.world.committed(4)]);
      shadow.bury(CONFIRMATIONS);
      shares(shadow, 0, 1, 2);
      signs(shadow, 0, shadow.world.setOf(members));
      assert.equal(shadow.find("fix-set") !== undefined, isSigned);
    }
    const spare = informed(createWorld({ own: 3, spares: 1 }));
    signs(spare, 0);
    assert.equal(spare.find("fix-set"), undefined);
  });

  it("wins a race by arriving first, or by turn order in a tie", () => {
    const [first = 0, second = 1, own = 2] = dutyOrder(createWorld({ shadows: 1 }).jobId, "set", [0, 1, 2]);
    for (const order of [
      [first, second],
      [second, first],
    ]) {
      const subject = informed(createWorld({ own, shadows: 1 }));
      shares(subject, 3);
      const { world } = subject;
      const withShadow = world.setOf([0, 1, 2, 3]);
      const setBy = (place: number): Hex[] => (place === first ? withShadow : world.setOf());
      const proposals = order.map((place) => [place, setBy(place)] as const);
      for (const [place, commitments] of proposals) signs(subject, place, commitments);
      assert.deepEqual(subject.find("fix-set")?.commitments, withShadow, "in one block the turn decides");
    }
    const subject = informed(createWorld({ own, shadows: 1 }));
    shares(subject, 3);
    const without = subject.world.setOf();
    signs(subject, second, without);
    subject.mine();
    signs(subject, first, subject.world.setOf([0, 1, 2, 3]));
    assert.deepEqual(subject.find("fix-set")?.commitments, without, "the earlier block decides");
  });

  it("isn't proposed while another is only waiting for a shadow's commitment", () => {
    const [first = 0, second = 1] = dutyOrder(createWorld({ shadows: 1 }).jobId, "set", [0, 1, 2]);
    const world = createWorld({ own: first, shadows: 1 });
    const subject = informed(world);
    signs(subject, second, world.setOf([0, 1, 2, 3]));
    subject.mine([], world.now + 11);
    assert.equal(subject.find("fix-set"), undefined);
    shares(subject, 3);
    assert.deepEqual(subject.find("fix-set")?.commitments, world.setOf([0, 1, 2, 3]));
    const deserted = informed(createWorld({ own: first, shadows: 1 }));
    signs(deserted, second, deserted.world.setOf([0, 1, 2, 3]));
    deserted.mine([], deserted.world.now + 12);
    assert.deepEqual(deserted.find("fix-set")?.commitments, deserted.world.setOf());
  });

  it("leaves out a shadow that declined", () => {
    const world = createWorld({ own: firstFor("set", createWorld({ shadows: 1 })), shadows: 1 });
    const subject = informed(world);
    shares(subject, 3);
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[3]?.provider, place: 3 } }]);
    assert.deepEqual(subject.find("fix-set")?.commitments, world.setOf());
  });

  it("is ignored if a reorg replaced its panel, and the job votes on chain", () => {
    const subject = informed(createWorld({ own: 0 }));
    const { world } = subject;
    const [a, b, c] = world.setOf() as [Hex, Hex, Hex];
    subject.record({ kind: "set-fixed", jobId: world.jobId, at: world.now, commitments: [b, a, c] });
    for (const place of [1, 2]) signs(subject, place, [b, a, c]);
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.mine([], openedAt(subject) + WINDOW - 1);
    assert.equal(findCall(subject), undefined);
    assert.ok(subject.transaction("commit"));
  });

  it("stays the only one once recorded, whatever others sign and after a restart", () => {
    const subject = informed(createWorld({ own: firstFor("set", createWorld({ shadows: 1 })), shadows: 1 }));
    const { world } = subject;
    subject.mine();
    obeys(subject);
    const fixed = subject.state.jobs.get(world.jobId)?.set?.commitments;
    assert.deepEqual(fixed, world.setOf());
    shares(subject, 3);
    for (const place of [0, 1, 2]) signs(subject, place, world.setOf([0, 1, 2, 3]));
    subject.record({ kind: "set-fixed", jobId: world.jobId, at: world.now, commitments: world.setOf([0, 1, 2, 3]) });
    subject.restart();
    assert.deepEqual(subject.state.jobs.get(world.jobId)?.set?.commitments, fixed);
    assert.equal(subject.find("fix-set"), undefined);
    assert.equal(subject.find("publish-opening"), undefined, "nobody signed the set that it signed");
  });

  it("stays the only one if relays show the agent's signature, even when the journal lost it", () => {
    const world = createWorld({ own: firstFor("set"), shadows: 1 });
    const subject = informed(world);
    shares(subject, 3);
    signs(subject, world.own, world.setOf());
    assert.deepEqual(subject.find("fix-set")?.commitments, world.setOf(), "although the shadow is there by now");
    const other = informed(createWorld({ own: world.own, shadows: 1 }));
    signs(other, world.own, world.setOf([0, 1, 2, 3]));
    other.mine();
    assert.equal(other.find("fix-set"), undefined, "it is not sound yet, and another is out of the question");
  });

  it("isn't started with a seat that declined or committed to something else", () => {
    const world = createWorld({ own: firstFor("set") });
    const subject = informed(world);
    const declined = (world.own + 1) % 3;
    subject.mine([
      { eventName: "SeatDeclined", args: { provider: world.places[declined]?.provider, place: declined } },
    ]);
    assert.equal(subject.find("fix-set"), undefined);
    const moved = informed(createWorld({ own: world.own }));
    moved.mine([moved.world.committed(declined, testHash(0xbad))]);
    assert.equal(moved.find("fix-set"), undefined);
  });
});

describe("a reveal under a set", () => {
  it("waits out the first quarter while an omitted shadow could still copy it", () => {
    const subject = complete(createWorld({ own: 0, shadows: 1 }));
    assert.equal(subject.state.jobs.get(subject.world.jobId)?.set?.commitments[3], testHash(0), "it is left out");
    assert.equal(subject.find("publish-opening"), undefined);
    assert.equal(findCall(subject), undefined, "nor would the market take the set");
    subject.mine([], openedAt(subject) + WINDOW / 4 - 1);
    assert.equal(subject.find("publish-opening"), undefined);
    subject.mine([], openedAt(subject) + WINDOW / 4);
    assert.ok(subject.find("publish-opening"));
  });

  it("does not wait for a shadow that has committed on chain", () => {
    const subject = complete(createWorld({ own: 0, shadows: 1 }));
    subject.mine([subject.world.committed(3)]);
    subject.bury();
    assert.ok(subject.world.now < openedAt(subject) + WINDOW / 4);
    assert.ok(subject.find("publish-opening"));
  });

  it("is only published once all members have signed", () => {
    const subject = informed(createWorld({ own: 0 }));
    signs(subject, 1);
    obeys(subject);
    obeys(subject);
    assert.deepEqual(subject.types(), ["follow-messages"]);
    signs(subject, 2, subject.world.setOf().with(1, testHash(9)));
    assert.deepEqual(subject.types(), ["follow-messages"], "a signature over another set");
    signs(subject, 2);
    assert.equal(subject.find("publish-opening")?.validUntil, openedAt(subject) + WINDOW / 2);
  });

  it("is withheld from half of the window on, and the commitment and unrevealed set are sent instead", () => {
    const subject = complete(createWorld({ own: 0 }));
    assert.ok(subject.find("publish-opening"));
    const half = openedAt(subject) + WINDOW / 2;
    subject.mine([], half - 1);
    assert.ok(subject.find("publish-opening"));
    subject.mine([], half);
    assert.equal(subject.find("publish-opening"), undefined);
    assert.ok(subject.find("publish-commitment"));
    subject.mine([], half + 90);
    assert.ok(subject.transaction("commit"));
    assert.equal(findCall(subject)?.opensOwn, false);
  });

  it("is withheld while the job's opening is unconfirmed, or if a seat has declined", () => {
    const subject = complete(createWorld({ own: 0 }));
    subject.mine([{ eventName: "SeatDeclined", args: { provider: subject.world.places[1]?.provider, place: 1 } }]);
    assert.equal(subject.find("publish-opening"), undefined);
    const fresh = complete(createWorld({ own: 0 }));
    fresh.record(fresh.world.rollBack(1));
    fresh.send({ type: "chain", horizons: fresh.horizons() });
    assert.equal(fresh.find("publish-opening"), undefined);
  });

  it("is published whenever the reveal phase is final, as without a set", () => {
    const subject = informed(createWorld({ own: 0 }));
    subject.mine([0, 1, 2].map((place) => subject.world.committed(place)));
    subject.bury(FINALITY - 1);
    assert.equal(subject.find("publish-opening"), undefined);
    subject.mine();
    assert.ok(subject.find("publish-opening"));
  });
});

describe("submitting a set", () => {
  it("includes every reveal, and happens as soon as all have arrived and it's this place's turn", () => {
    const own = firstFor("reveal-set");
    const subject = shown(createWorld({ own }));
    const others = [0, 1, 2].filter((place) => place !== own);
    assert.equal(findCall(subject), undefined, "it waits a moment for the others");
    for (const place of others) opens(subject, place);
    const effect = subject.transaction("reveal-set");
    assert.equal(effect?.validUntil, openedAt(subject) + WINDOW);
    const call = findCall(subject);
    assert.deepEqual(
      call?.openings.map(({ place }) => place),
      others,
    );
    assert.deepEqual([call?.ownPlace, call?.opensOwn, call?.landed], [own, true, []]);
    assert.deepEqual(call?.commitments, subject.world.setOf());
    assert.deepEqual(
      call?.signatures.map(({ place }) => place),
      others,
    );
    const later = shown(createWorld({ own: others[0] as number }));
    for (const place of [0, 1, 2]) if (place !== others[0]) opens(later, place);
    assert.equal(findCall(later), undefined, "another's turn");
    later.bury(3);
    assert.ok(findCall(later), "its turn comes");
  });

  it("omits a withheld or invalid reveal", () => {
    const own = firstFor("reveal-set");
    const [honest, liar] = [0, 1, 2].filter((place) => place !== own) as [number, number];
    const subject = shown(createWorld({ own }));
    opens(subject, honest);
    opens(subject, liar, { salt: testHash(9) });
    subject.mine([], subject.world.now + 11);
    assert.equal(findCall(subject), undefined);
    subject.mine([], subject.world.now + 1);
    assert.deepEqual(
      findCall(subject)?.openings.map(({ place }) => place),
      [honest],
    );
  });

  it("waits for the agent's own reveal while that can still be published", () => {
    const subject = complete(createWorld({ own: firstFor("reveal-set") }));
    for (const place of [0, 1, 2]) if (place !== subject.world.own) opens(subject, place);
    subject.bury(4);
    assert.equal(findCall(subject), undefined);
  });

  it("waits for no reveal beyond half of the window", () => {
    const subject = seated(createWorld({ own: firstFor("reveal-set") }));
    const { world } = subject;
    subject.vote();
    subject.mine([], openedAt(subject) + WINDOW / 2 - 2);
    shares(subject, ...[0, 1, 2].filter((place) => place !== world.own));
    for (const place of [0, 1, 2]) if (place !== world.own) signs(subject, place);
    obeys(subject);
    obeys(subject);
    assert.equal(findCall(subject), undefined);
    subject.mine([], world.now + 2);
    assert.equal(findCall(subject)?.opensOwn, true);
  });

  it("lists the commitments that are already on chain, including an equivocator's", () => {
    const own = firstFor("reveal-set");
    const subject = shown(createWorld({ own }));
    const other = (own + 1) % 3;
    subject.mine([subject.world.committed(other, testHash(0xbad))]);
    assert.deepEqual(findCall(subject)?.landed, [{ place: other, commitment: testHash(0xbad) }]);
  });

  it("happens despite a decline and a promotion after the signatures", () => {
    const world = createWorld({ own: firstFor("reveal-set", createWorld({ spares: 1 })), spares: 1 });
    const subject = shown(world);
    const other = (world.own + 1) % 3;
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[other]?.provider, place: other } }]);
    subject.bury(8);
    assert.equal(subject.transaction("promote"), undefined, "the spare would only get its place back");
    assert.ok(findCall(subject));
    subject.mine([
      { eventName: "SparePromoted", args: { provider: world.places[3]?.provider, spare: 3, seat: other, deadline: 0 } },
    ]);
    assert.ok(findCall(subject));
    subject.mine([], openedAt(subject) + WINDOW);
    assert.equal(findCall(subject), undefined, "a set counts in the first window only");
  });

  it("runs alongside the agent's own commitment from halfway on, until either is redundant", () => {
    const subject = shown(createWorld({ own: firstFor("reveal-set") }));
    const { world } = subject;
    const half = world.now + Math.floor((openedAt(subject) + WINDOW - world.now) / 2);
    commits(subject, ...[0, 1, 2].filter((place) => place !== world.own));
    subject.mine([], half - 1);
    assert.deepEqual(subject.types(), ["follow-messages", "transact/reveal-set"]);
    subject.mine([], half);
    assert.deepEqual(subject.types(), [
      "follow-messages",
      "publish-commitment",
      "transact/carry-commitments",
      "transact/commit",
      "transact/reveal-set",
    ]);
    subject.mine([0, 1, 2].map((place) => world.committed(place)));
    assert.deepEqual(subject.types(), ["follow-messages"], "all commitments are on chain");
  });

  it("is done even by an agent that never carries, if its reveal was published", () => {
    const world = createWorld({ own: 0 });
    Object.assign(world.settings, { carrying: { mode: "never", patienceSeconds: 12 } });
    const subject = shown(world);
    subject.bury(8);
    assert.ok(findCall(subject));
  });

  it("ends the commit phase, and is repeated after a reorg", () => {
    const own = firstFor("reveal-set");
    const subject = shown(createWorld({ own }));
    const { world } = subject;
    for (const place of [0, 1, 2]) if (place !== own) opens(subject, place);
    const base = { jobId: world.jobId, duty: "reveal-set" as const, attempt: 1 };
    subject.record({ ...base, kind: "transaction-handed-over", at: world.now, key: "k" });
    subject.mine([world.setPlaced(), ...[0, 1, 2].map((place) => world.revealed(place))]);
    subject.record({ ...base, kind: "transaction-ended", at: world.now, result: "mined" });
    assert.equal(world.statusAt(), JobStatus.Revealing);
    assert.deepEqual(subject.types(), ["follow-messages"]);
    subject.record(world.rollBack(1));
    subject.bury(2);
    assert.equal(subject.transaction("reveal-set")?.attempt, 2);
    assert.equal(subject.find("fix-set"), undefined, "the set stands");
  });

  it("without the agent's reveal is followed by that reveal, once it's final", () => {
    const subject = complete(createWorld({ own: 0 }));
    const { world } = subject;
    subject.mine([world.setPlaced(), world.revealed(1), world.revealed(2)]);
    assert.equal(subject.find("publish-opening"), undefined);
    subject.bury();
    assert.ok(subject.find("publish-opening"));
    subject.record({ kind: "opening-published", jobId: world.jobId, at: world.now });
    subject.bury(4);
    const call = subject.transaction("carry-openings")?.call;
    assert(call?.name === "reveal");
    assert.deepEqual(
      call.commitments.map(({ place }) => place),
      [0, 1, 2],
    );
  });

  it("leaves nothing to reveal if it voids the agent's vote", () => {
    const subject = shown(createWorld({ own: 0 }));
    subject.mine([subject.world.setPlaced(subject.world.setOf([1, 2]), 0b001)]);
    subject.bury(FINALITY + 20);
    assert.equal(subject.transaction("reveal"), undefined);
    assert.equal(subject.transaction("carry-openings"), undefined);
  });
});

describe("a commitment in a job that allows sets", () => {
  it("is shared unsigned, and signed once the set deadline has passed", () => {
    const subject = seated(createWorld({ own: 0 }));
    subject.vote();
    assert.deepEqual(subject.types(), ["follow-messages", "publish-set-commitment"]);
    const half = openedAt(subject) + WINDOW / 2;
    assert.equal(subject.find("publish-set-commitment")?.validUntil, half);
    subject.mine([], half - 1);
    assert.equal(subject.find("publish-commitment"), undefined);
    subject.mine([], half);
    assert.deepEqual(subject.types(), ["follow-messages", "publish-commitment"]);
  });

  it("is signed at once when a seat has declined: there will be no set", () => {
    const { world } = seated(createWorld({ own: 0 }));
    const subject = seated(createWorld({ own: 0 }));
    subject.vote();
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[2]?.provider, place: 2 } }]);
    assert.deepEqual(subject.types(), ["follow-messages", "publish-commitment"]);
  });

  it("is held back for half of the remaining time after its reveal was published, even across a restart", () => {
    const subject = shown(createWorld({ own: 0 }));
    const half = subject.world.now + Math.floor((openedAt(subject) + WINDOW - subject.world.now) / 2);
    subject.restart();
    commits(subject, 1, 2);
    for (const [time, isGiven] of [
      [half - 1, false],
      [half, true],
    ] as const) {
      subject.mine([], time);
      subject.mine([], time);
      assert.equal(subject.find("publish-commitment") !== undefined, isGiven);
      assert.equal(subject.transaction("commit") !== undefined, isGiven);
    }
    // The agent was killed between publishing and journaling, so only the relays have the reveal.
    const killed = complete(createWorld({ own: 0 }));
    opens(killed, 0);
    assert.equal(killed.find("publish-opening"), undefined);
    killed.mine([], openedAt(killed) + WINDOW / 2);
    assert.equal(killed.find("publish-commitment"), undefined);
  });

  it("prevents revealing under a set once it's on chain or signed", () => {
    const onChain = complete(createWorld({ own: 0 }));
    onChain.mine([onChain.world.committed(0)]);
    assert.equal(onChain.find("publish-opening"), undefined);
    const given = complete(createWorld({ own: 0 }));
    given.record({ kind: "commitment-published", jobId: given.world.jobId, at: given.world.now });
    assert.equal(given.find("publish-opening"), undefined);
    const forgotten = complete(createWorld({ own: 0 }));
    commits(forgotten, 0);
    assert.equal(forgotten.find("publish-opening"), undefined, "relays show what the journal has lost");
    const closed = complete(createWorld({ own: firstFor("reveal-set") }));
    commits(closed, closed.world.own);
    closed.mine([], closed.world.now + 12);
    assert.equal(findCall(closed)?.opensOwn, false, "the set comes with its vote closed");
  });

  it("is signed at once when a seat votes without a set, and no set is signed after that", () => {
    const own = firstFor("set");
    const [other, third] = [0, 1, 2].filter((place) => place !== own) as [number, number];
    const ways = [
      (subject: TestAgent) => commits(subject, other),
      (subject: TestAgent) => {
        subject.mine([subject.world.committed(other)]);
        assert.equal(subject.find("publish-commitment"), undefined, "a reorg could still take it back");
        subject.bury(CONFIRMATIONS);
      },
    ];
    for (const vote of ways) {
      const subject = seated(createWorld({ own }));
      subject.vote();
      vote(subject);
      assert.ok(subject.world.now < openedAt(subject) + WINDOW / 2);
      assert.deepEqual(subject.types(), ["follow-messages", "publish-commitment"]);
      shares(subject, other, third);
      for (const place of [other, third]) signs(subject, place);
      assert.deepEqual(subject.types(), ["follow-messages", "publish-commitment"], "the seat changed its mind");
    }
  });

  it("is held back if a seat votes without a set after this agent signed one", () => {
    const subject = complete(createWorld({ own: 0 }));
    commits(subject, 1);
    assert.deepEqual(subject.types(), ["follow-messages", "publish-opening"]);
    const restored = seated(createWorld({ own: 0 }));
    restored.vote();
    signs(restored, 0);
    commits(restored, 1);
    assert.equal(restored.find("publish-commitment"), undefined, "relays show the signature that the journal lost");
  });

  it("goes on chain as early as without sets when a seat is silent", () => {
    const [withSets, without] = [createWorld({ own: 0 }), new World({ own: 0 })].map((world) => {
      const subject = seated(world);
      subject.vote();
      shares(subject, 1);
      while (subject.transaction("commit") === undefined) subject.mine([], world.now + 1);
      return world.now - openedAt(subject);
    });
    assert.equal(withSets, without);
  });

  it("is carried by a member of a set in the second half only", () => {
    for (const own of [0, 1, 2]) {
      const subject = informed(createWorld({ own }));
      const { jobId, now } = subject.world;
      subject.record({ kind: "set-fixed", jobId, at: now, commitments: subject.world.setOf() });
      commits(subject, ...[0, 1, 2].filter((place) => place !== own));
      subject.bury(8);
      assert.equal(subject.transaction("carry-commitments"), undefined);
      subject.mine([], openedAt(subject) + WINDOW / 2);
      subject.bury(4);
      assert.ok(subject.transaction("carry-commitments"), "a member withheld its signature");
    }
  });
});

describe("a set that others submit late", () => {
  /** A shadow that has voted, and that the seats include in a proposed set. */
  function invited(): TestAgent {
    const shadow = seated(createWorld({ own: 3, shadows: 1, revealWindow: 100 }));
    shadow.vote();
    shares(shadow, 0, 1, 2);
    signs(shadow, 0, shadow.world.setOf([0, 1, 2, 3]));
    return shadow;
  }

  /** Replaces the block that opened the job by one that opens it with these terms, and judges the panel again. */
  function reopen(subject: TestAgent, stays: boolean, places = subject.world.places): void {
    const { world } = subject;
    subject.record(world.rollBack(world.blocks.length));
    const opened = world.opened();
    subject.mine([{ ...opened, args: { ...opened.args, places } }]);
    subject.bury(CONFIRMATIONS);
    subject.record({ kind: "panel-judged", jobId: world.jobId, at: world.now, stays, reasons: [] });
  }

  it("has a shadow's signature only once its commitment is confirmed on chain", () => {
    const shadow = invited();
    assert.deepEqual(shadow.types(), ["follow-messages", "transact/commit"]);
    shadow.mine([shadow.world.committed(3)]);
    shadow.bury(CONFIRMATIONS - 1);
    assert.deepEqual(shadow.types(), ["follow-messages"]);
    shadow.mine();
    assert.deepEqual(shadow.types(), ["fix-set", "follow-messages"]);
    const { jobId, now } = shadow.world;
    shadow.record({ kind: "set-fixed", jobId, at: now, commitments: shadow.world.setOf([0, 1, 2, 3]) });
    assert.deepEqual(shadow.types(), ["follow-messages", "publish-set-signature"]);
    shadow.record(shadow.world.rollBack(CONFIRMATIONS + 1));
    shadow.send({ type: "chain", horizons: shadow.horizons() });
    assert.deepEqual(shadow.types(), ["follow-messages", "transact/commit"], "a reorg took the commitment");
  });

  it("gets nothing from a shadow that missed the first quarter", () => {
    const shadow = invited();
    shadow.mine([], openedAt(shadow) + WINDOW / 4 - 1);
    assert.ok(shadow.transaction("commit"));
    shadow.mine([], openedAt(shadow) + WINDOW / 4);
    assert.deepEqual(shadow.types(), ["follow-messages"]);
  });

  it("is no reason for a shadow to keep computing after the first quarter", () => {
    const shadow = seated(createWorld({ own: 3, shadows: 1 }));
    shadow.mine([], openedAt(shadow) + WINDOW / 4 - 1);
    assert.ok(shadow.find("answer"));
    shadow.mine([], openedAt(shadow) + WINDOW / 4);
    assert.deepEqual(shadow.types(), ["follow-messages"]);
  });

  it("never has the signature of a seat whose decline a reorg could still bring", () => {
    const world = createWorld({ own: 0 });
    const subject = new TestAgent(world);
    subject.record(world.offerFixed());
    subject.mine([world.opened()]);
    subject.bury(CONFIRMATIONS);
    const base = { jobId: world.jobId, at: world.now };
    subject.record({ ...base, kind: "panel-judged", stays: false, reasons: [] });
    subject.record({ ...base, kind: "transaction-handed-over", duty: "decline", attempt: 1, key: "k" });
    subject.mine([], openedAt(subject) + WINDOW / 4);
    subject.vote();
    shares(subject, 1, 2);
    signs(subject, 1);
    assert.deepEqual(subject.types(), ["follow-messages", "watch-transaction"]);
    subject.mine([], openedAt(subject) + (3 * WINDOW) / 4);
    assert.ok(subject.transaction("commit"), "it votes on chain");
  });

  it("never coexists with a decline, since a signature survives a reorg that restores the panel", () => {
    const subject = complete(createWorld({ own: 0 }));
    reopen(subject, false);
    assert.equal(subject.transaction("decline"), undefined);
    subject.restart();
    assert.equal(subject.transaction("decline"), undefined);
    assert.ok(subject.find("publish-set-signature"));

    const restored = seated(createWorld({ own: 0 }));
    reopen(restored, false);
    assert.ok(restored.transaction("decline"));
    signs(restored, 0);
    assert.equal(restored.transaction("decline"), undefined, "relays show a signature that the journal has lost");
  });

  it("is signed for one panel only, so another one can be declined", () => {
    const subject = complete(createWorld({ own: 0 }));
    const others = subject.world.places.map((place) => ({ ...place, price: place.price - 1n }));
    reopen(subject, false, others);
    assert.ok(subject.transaction("decline"));
    reopen(subject, true, others);
    assert.equal(subject.find("publish-set-signature"), undefined);
  });

  for (const [role, own] of [
    ["seat", 0],
    ["spare", 3],
    ["shadow", 4],
  ] as const) {
    it(`in front of a ${role}'s reveal costs one more call, with the commitments of the set`, () => {
      const world = createWorld({ own, spares: 1, shadows: 1, revealWindow: 200 });
      const subject = seated(world);
      subject.vote();
      const [decliner, spare] = [world.places[2]?.provider, world.places[3]?.provider];
      subject.mine([
        { eventName: "SeatDeclined", args: { provider: decliner, place: 2 } },
        { eventName: "SparePromoted", args: { provider: spare, spare: 3, seat: 2, deadline: 0 } },
        ...[4, 0, 1, 3].map((place) => world.committed(place)),
      ]);
      const deadline = world.now + 200;
      subject.bury();
      subject.mine([], deadline - 100);
      assert.ok(subject.transaction("reveal"));
      const base = { jobId: world.jobId, duty: "reveal" as const, attempt: 1 };
      subject.record({ ...base, kind: "transaction-handed-over", at: world.now, key: "k" });
      subject.mine([world.setPlaced(world.setOf([0, 1, 4]), 0b100)]);
      subject.record({ ...base, kind: "transaction-ended", at: world.now, result: "reverted" });
      subject.mine();
      const { call, validUntil } = subject.transaction("reveal") ?? assert.fail("no second call");
      assert(call.name === "reveal");
      assert.deepEqual([call.ownPlace, validUntil], [own, deadline]);
      assert.deepEqual(
        call.commitments.map(({ place }) => place),
        [4, 0, 1, 3, 0, 1, 4],
      );
    });
  }
});

/** What other members do in a random history. */
type Step =
  | { readonly do: "mine"; readonly seconds: number }
  | { readonly do: "shares" | "commits" | "signs" | "opens" | "lands" | "declines"; readonly place: number }
  | { readonly do: "obey" | "restart" | "roll-back" | "set-lands" };

const steps: fc.Arbitrary<Step> = fc.oneof(
  { weight: 3, arbitrary: fc.record({ do: fc.constant("mine" as const), seconds: fc.integer({ min: 1, max: 60 }) }) },
  { weight: 5, arbitrary: fc.record({ do: fc.constant("obey" as const) }) },
  {
    weight: 10,
    arbitrary: fc.record({
      do: fc.constantFrom("shares" as const, "signs" as const, "opens" as const),
      place: fc.integer({ min: 0, max: 3 }),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({
      do: fc.constantFrom("lands" as const, "declines" as const, "commits" as const),
      place: fc.nat(3),
    }),
  },
  {
    weight: 1,
    arbitrary: fc.record({ do: fc.constantFrom("restart" as const, "roll-back" as const, "set-lands" as const) }),
  },
);

describe("every history with sets", () => {
  const play = (subject: TestAgent, step: Step, withShadow: boolean): void => {
    const { world } = subject;
    const facts = world.factsAt();
    const set = world.setOf(withShadow ? [0, 1, 2, 3] : [0, 1, 2]);
    const isOpen = facts !== undefined && facts.settled === undefined;
    const isCommitting = world.statusAt() === JobStatus.Committing;
    if ("place" in step && step.place === world.own && step.do !== "lands") return;
    switch (step.do) {
      case "mine":
        subject.mine([], world.now + step.seconds);
        return;
      case "obey":
        obeys(subject);
        return;
      case "shares":
        shares(subject, step.place);
        return;
      case "commits":
        commits(subject, step.place);
        return;
      case "signs":
        signs(subject, step.place, set);
        return;
      case "opens":
        opens(subject, step.place);
        return;
      case "lands":
        if (isOpen && isCommitting && !facts.committed.includes(step.place) && !facts.declined.includes(step.place))
          subject.mine([world.committed(step.place)]);
        return;
      case "declines":
        if (isOpen && isCommitting && !facts.committed.includes(step.place) && !facts.declined.includes(step.place))
          subject.mine([
            { eventName: "SeatDeclined", args: { provider: world.places[step.place]?.provider, place: step.place } },
          ]);
        return;
      case "set-lands":
        if (isOpen && !facts.bySet && world.now + 12 < facts.openedAt + WINDOW) subject.mine([world.setPlaced(set)]);
        return;
      case "restart":
        subject.restart();
        return;
      case "roll-back":
        subject.record(world.rollBack(1));
        subject.send({ type: "chain", horizons: subject.horizons() });
        return;
      default:
        step satisfies never;
    }
  };

  for (const own of [0, 3]) {
    it(`signs one set, and reveals nothing before everyone has signed, at place ${own}`, () => {
      fc.assert(
        fc.property(fc.array(steps, { minLength: 8, maxLength: 60 }), fc.boolean(), (history, withShadow) => {
          const subject = seated(createWorld({ own, shadows: 1 }));
          subject.vote();
          const { world } = subject;
          const sets = new Set<string>();
          for (const step of history) {
            play(subject, step, withShadow);
            const { effects, state } = subject;
            const job = state.jobs.get(world.jobId);
            const facts = world.factsAt();
            const { head, confirmed, final } = state.horizons ?? {};
            if (job?.set !== undefined) sets.add(JSON.stringify(job.set.commitments));
            assert.ok(sets.size <= 1, "two sets");
            assert.equal(new Set(effects.map(({ key }) => key)).size, effects.length, "keys are distinct");
            for (const effect of effects) {
              if (effect.type === "fix-set") assert.equal(job?.set, undefined);
              if (effect.type === "publish-commitment" && job?.set === undefined)
                assert.ok(!effects.some(({ type }) => type === "fix-set"), "signs a set and gives out its commitment");
              if (own === 3 && (effect.type === "fix-set" || effect.type === "publish-set-signature"))
                assert.ok(world.factsAt(confirmed?.number ?? 0)?.committed.includes(own), "a shadow signs too early");
              const isRevealed = final !== undefined && world.statusAt(final.number) >= JobStatus.Revealing;
              if (effect.type === "publish-opening" && !isRevealed) {
                const members = (job?.set?.commitments ?? []).flatMap((found, place) =>
                  found === testHash(0) ? [] : [place],
                );
                const signed = members.filter((place) =>
                  job?.peers.sets[place]?.some(
                    ({ commitments }) => String(commitments) === String(job.set?.commitments),
                  ),
                );
                assert.deepEqual([...signed, own].sort(), [...members], "shown without all signatures");
                assert.ok((head?.timestamp ?? 0) < (facts?.openedAt ?? 0) + WINDOW / 2, "shown too late");
              }
              if (effect.type === "publish-opening" && !isRevealed && own < 3)
                assert.ok(job?.commitmentPublishedAt === undefined && !facts?.committed.includes(own), "a hostage");
              const shownAt = job?.openingPublishedAt;
              const half = shownAt === undefined ? 0 : (shownAt + (facts?.openedAt ?? 0) + WINDOW) / 2;
              const isGiven =
                effect.type === "publish-commitment" ||
                (effect.type === "transact" && ["commit", "carry-commitments"].includes(effect.duty));
              if (isGiven && facts?.bySet === false && own < 3)
                assert.ok((head?.timestamp ?? 0) >= half - 1, "given out too early");
              if (effect.type === "transact" && effect.call.name === "revealSet") {
                assert.equal(facts?.bySet, false);
                assert.deepEqual(effect.call.landed, facts?.commitments);
                if (shownAt !== undefined) assert.equal(effect.call.opensOwn, true);
              }
              if (effect.type === "transact" && effect.duty === "carry-commitments")
                assert.ok(
                  (head?.timestamp ?? 0) >= (facts?.openedAt ?? 0) + WINDOW / 2 ||
                    facts?.declined.some((place) => place < 3) ||
                    job?.set === undefined,
                  "a member is a carrier before the set's time is over",
                );
            }
          }
        }),
        { numRuns: 100 },
      );
    });
  }

  it("always commits a vote on chain before its window ends", () => {
    fc.assert(
      fc.property(fc.array(steps, { minLength: 1, maxLength: 40 }), fc.boolean(), (history, withShadow) => {
        const subject = seated(createWorld({ own: 0, shadows: 1 }));
        subject.vote(testHash(0xa), Outcome.Ok);
        for (const step of history) play(subject, step, withShadow);
        const { world } = subject;
        const facts = world.factsAt();
        if (facts === undefined || facts.bySet || facts.committed.includes(0)) return;
        const late = facts.openedAt + WINDOW - 1;
        if (world.now >= late) return;
        subject.mine([], late);
        if (world.statusAt() === JobStatus.Committing) assert.ok(subject.transaction("commit"));
      }),
      { numRuns: 100 },
    );
  });
});

it("a seat that declined doesn't reveal, even if a set brings its commitment on chain", () => {
  for (const place of [0, 1]) {
    const subject = complete(createWorld({ own: 0 }));
    const { world } = subject;
    subject.mine([{ eventName: "SeatDeclined", args: { provider: world.places[place]?.provider, place } }]);
    subject.mine([world.setPlaced()]);
    subject.bury(FINALITY);
    assert.equal(subject.find("publish-opening") === undefined, place === world.own);
  }
});
