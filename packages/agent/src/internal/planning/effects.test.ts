// One moment of a job at a time. The reducer's tests play whole jobs.
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import type { CheckedJob } from "@quorate/chain/internal";
import { Flag, type Hex, hashTerms, JobStatus, Outcome, ZERO_HASH } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { type EventDraft, World, type WorldOptions } from "../../testing/world.ts";
import type { TransactionDuty } from "../journal/journal-entry.ts";
import { replay } from "../journal/reduce.ts";
import { emptyJob, type Horizons, type JobState, type TransactionRecord } from "../journal/state.ts";
import { dutyOrder } from "../runtime/rotation.ts";
import { getActiveWindow } from "./committing.ts";
import type { Effect } from "./effect.ts";
import { wantedEffects } from "./effects.ts";
import { isSameSet, votesBySet } from "./set-voting.ts";

const OPENED_AT = 1_000_012;
const SEATS = [0, 1, 2];
const BY_SET = { flags: Flag.SetVotes };

type Event = (world: World) => EventDraft;

/** Times are seconds after the opening. Both windows last 400 seconds. */
type Moment = WorldOptions & {
  /** Default: 50. */
  readonly at?: number;
  /** On chain at second 20. */
  readonly events?: readonly Event[];
  /** In the newest block, which isn't confirmed. */
  readonly unconfirmed?: readonly Event[];
  /** Default: 10. */
  readonly votedAt?: number | false;
  /** The places whose messages the relays have had since second 10. */
  readonly peers?: Readonly<Partial<Record<"commits" | "shares" | "signs" | "opens", readonly number[]>>>;
  /** The members of the set that the agent has recorded. */
  readonly set?: readonly number[];
  readonly job?: Partial<JobState>;
  /** Default: 0, so that it's always the agent's turn. */
  readonly patienceSeconds?: number;
};

const commit =
  (place: number, commitment?: Hex): Event =>
  (world) =>
    world.committed(place, commitment);
const reveal =
  (place: number): Event =>
  (world) =>
    world.revealed(place);
const decline =
  (place: number): Event =>
  () => ({ eventName: "SeatDeclined", args: { place } });
const promote =
  (spare: number, seat: number): Event =>
  () => ({ eventName: "SparePromoted", args: { spare, seat } });
const settle: Event = () => ({ eventName: "JobSettled", args: { status: JobStatus.Inconclusive, results: [] } });
const ALL_COMMIT = SEATS.map((place) => commit(place));

const sent = (state: TransactionRecord["state"], at = 20): TransactionRecord => ({
  attempt: 1,
  key: "key",
  state,
  at: OPENED_AT + at,
});

function buildMoment(moment: Moment) {
  const {
    at = 50,
    events = [],
    unconfirmed = [],
    votedAt = 10,
    peers = {},
    set,
    job,
    patienceSeconds = 0,
    ...options
  } = moment;
  const world = new World(options);
  const toDrafts = (list: readonly Event[]) => list.map((event) => event(world));
  const entries = [
    world.offerFixed(),
    ...world.mine([world.opened()]),
    ...world.mine(toDrafts(events), OPENED_AT + 20),
  ];
  world.mine([], OPENED_AT + at);
  const confirmed = world.head;
  entries.push(...world.mine(toDrafts(unconfirmed), OPENED_AT + at));

  const seenAt = OPENED_AT + 10;
  const commitments = world.setOf(set);
  const byPlace = <T>(places: readonly number[] | undefined, build: (place: number) => T) =>
    Object.fromEntries((places ?? []).map((place) => [place, build(place)]));
  const share = (place: number) => ({
    place,
    commitment: world.commitmentOf(place),
    signature: "0x01" as const,
    seenAt,
  });
  const vote = { outcome: Outcome.Ok, resultHash: testHash(0xa), commitment: world.commitmentOf(world.own) };

  const state: JobState = {
    ...(replay(entries).jobs.get(world.jobId) as JobState),
    panel: { stays: true, reasons: [], at: OPENED_AT },
    ...(votedAt !== false && { vote: { ...vote, at: OPENED_AT + votedAt } }),
    ...(set && { set: { commitments, termsHash: hashTerms(world.terms), at: seenAt } }),
    peers: {
      commitments: byPlace(peers.commits, share),
      setCommitments: byPlace(peers.shares, share),
      sets: byPlace(peers.signs, (place) => [{ place, commitments, signature: "0x02" as const, seenAt }]),
      openings: byPlace(peers.opens, (place) => ({ ...world.openingOf(place), seenAt })),
    },
    ...job,
  };
  const horizons: Horizons = { head: world.head, confirmed, deep: confirmed, final: confirmed };
  const settings = { ...world.settings, carrying: { mode: "rotate", patienceSeconds } as const };
  return { world, settings, state: { horizons, jobs: new Map([[world.jobId, state]]) } };
}

const getName = (effect: Effect): string => (effect.type === "transact" ? effect.duty : effect.type);

/** Finds an effect by its type, or a transaction by its duty. */
function find(name: string, moment: Moment): Effect | undefined {
  const { state, settings } = buildMoment(moment);
  return wantedEffects(state, settings).find((effect) => getName(effect) === name);
}

/** Asserts that an effect is planned at a moment, and that each of the changes alone rules it out. */
function assertPlanned(name: string, moment: Moment, ...changes: readonly Moment[]): void {
  assert.ok(find(name, moment), `${name} is planned`);
  for (const [index, change] of changes.entries())
    assert.equal(find(name, { ...moment, ...change }), undefined, `change ${index} rules out ${name}`);
}

describe("answering and declining", () => {
  const rejected = { panel: { stays: false, reasons: [], at: OPENED_AT } };

  it("a shadow neither runs nor publishes once revealing has begun", () => {
    const shadow = { own: 3, shadows: 1, events: ALL_COMMIT, at: 99 };
    assertPlanned("answer", { ...shadow, votedAt: false }, { at: 100 });
    assertPlanned("publish-commitment", shadow, { at: 100 }, { job: { commitmentPublishedAt: OPENED_AT } });
  });

  it("a spare answers only after its own promotion, and a replaced seat has no window", () => {
    const events = [decline(0), promote(4, 0)];
    assertPlanned("answer", { own: 4, spares: 2, events, votedAt: false }, { own: 3 });

    const facts = buildMoment({ spares: 2, events }).world.factsAt() ?? assert.fail();
    assert.deepEqual(
      [0, 1].map((seat) => getActiveWindow(facts, seat)?.deadline),
      [undefined, OPENED_AT + 400],
    );
  });

  it("every way to a vote is told what the provider has committed to, on chain and on relays", () => {
    const moment = {
      own: 1,
      votedAt: false,
      peers: { commits: SEATS, shares: SEATS, signs: SEATS },
      set: SEATS,
    } as const;
    const published = Array(3).fill(new World().commitmentOf(1));
    const getSeen = (name: string, changes: Moment = {}) => Object(find(name, { ...moment, ...changes })).seen;

    assert.deepEqual([getSeen("answer"), getSeen("report", { at: 300 })], [published, published]);
    for (const name of ["answer", "recall-vote"])
      assert.deepEqual(getSeen(name, { events: [commit(0), commit(1, testHash(9))] }), [testHash(9), ...published]);
  });

  it("a lost vote is recovered only while it can be revealed", () => {
    assertPlanned("recall-vote", { events: ALL_COMMIT, votedAt: false, at: 419 }, { at: 420 });
  });

  it("a rejected panel is declined in the first quarter, unless a commitment is published", () => {
    assertPlanned(
      "decline",
      { job: rejected, at: 99 },
      { at: 100 },
      { events: [settle] },
      { job: { ...rejected, commitmentPublishedAt: OPENED_AT } },
      { job: { ...rejected, setCommitmentPublishedAt: OPENED_AT } },
    );
    assertPlanned("decline", { job: rejected, own: 3, spares: 1 });
  });

  it("a seat that is too late to decline votes after all", () => {
    assertPlanned("answer", { job: rejected, votedAt: false, at: 100 }, { at: 99 });
    assertPlanned("publish-commitment", { job: rejected, at: 100 }, { at: 99 });
  });
});

describe("committing", () => {
  it("a late vote doesn't wait for a carrier", () => {
    assertPlanned("commit", { votedAt: 300, at: 300 }, { votedAt: 299 });
  });

  it("a seat that has revealed to a set holds back its commitment for half of the time left", () => {
    const job = { openingPublishedAt: OPENED_AT + 150 };
    assertPlanned("commit", { ...BY_SET, job, at: 275 }, { at: 274 });
    assertPlanned("commit", { job, at: 274 });
  });

  it("a transaction isn't repeated while it's pending, or right after it has ended", () => {
    const after = (record: TransactionRecord) => ({ job: { transactions: { commit: record } } });
    assertPlanned(
      "commit",
      { at: 262, patienceSeconds: 12, ...after(sent("reverted", 250)) },
      { at: 261 },
      after(sent("pending", 250)),
    );
  });

  it("commitments are carried until their deadline, and only while a seat's is missing", () => {
    const moment = { spares: 1, peers: { commits: [1, 2] }, at: 399 };
    assertPlanned("carry-commitments", moment, { at: 400 }, { events: [settle] });
    assertPlanned("carry-commitments", { ...moment, events: [commit(0)] });
    assertPlanned(
      "carry-commitments",
      { shadows: 1, peers: { commits: [3] }, events: [commit(1), commit(2)] },
      { events: ALL_COMMIT },
    );
  });

  it("nothing is carried before the opening is confirmed", () => {
    const { state, settings, world } = buildMoment({ peers: { commits: [1, 2] } });
    const effects = wantedEffects({ ...state, horizons: { head: world.head } }, settings);

    assert.deepEqual(effects.map(getName), ["follow-messages", "publish-commitment"]);
  });

  it("a commitment that the market skipped isn't carried again, but one that arrived later is", () => {
    const carried = (at: number) => ({ job: { transactions: { "carry-commitments": sent("mined", at) } } });
    assertPlanned("carry-commitments", { peers: { commits: [1, 2] }, ...carried(9) }, carried(10));
  });

  it("a spare is promoted only for a confirmed vacancy, and while one is left", () => {
    assertPlanned(
      "promote",
      { spares: 1, events: [decline(1), decline(2)] },
      { spares: 0 },
      { events: [], unconfirmed: [decline(1)] },
      { unconfirmed: [promote(3, 1)] },
      { unconfirmed: [settle] },
    );
  });
});

describe("revealing", () => {
  const committed = { events: ALL_COMMIT };

  it("the reveal is published once, and sent alone after half of the window", () => {
    assertPlanned("publish-opening", committed, { job: { openingPublishedAt: OPENED_AT } }, { unconfirmed: [settle] });
    assertPlanned("reveal", { ...committed, at: 220 }, { at: 219 });
  });

  it("a commitment that a set brings late isn't revealed before that set is safe", () => {
    const set: Event = (world) => world.setPlaced(world.setOf([0, 1, 2, 3]));
    const shadow = { ...BY_SET, own: 3, shadows: 1, at: 150, events: [...ALL_COMMIT, set] };
    assertPlanned("publish-opening", shadow, { events: ALL_COMMIT, unconfirmed: [set] });
  });

  it("reveals are carried with the agent's own once, and not after all are on chain", () => {
    const moment = { ...committed, peers: { opens: SEATS } };
    assertPlanned("carry-openings", moment, { events: [...ALL_COMMIT, ...SEATS.map(reveal)] });

    const { others, ownPlace } = Object(find("carry-openings", moment)).call;
    assert.deepEqual([others.length, ownPlace], [2, 0]);
  });
});

describe("voting by set", () => {
  const signed = { ...BY_SET, set: SEATS, peers: { signs: [1, 2] } };
  const revealed = { ...signed, job: { openingPublishedAt: OPENED_AT + 10 } };
  const getSecond = (duty: "set" | "reveal-set"): number =>
    dutyOrder(new World(BY_SET).jobId, duty, SEATS)[1] as number;

  it("a seat doesn't reveal to the signers once it has sent its commitment", () => {
    const changes = ["commit", "carry-commitments"].map((duty) => ({
      job: { transactions: { [duty]: sent("abandoned") } },
    }));
    assertPlanned("publish-opening", signed, ...changes);
  });

  it("a shadow reveals to the signers although its commitment is on chain", () => {
    assertPlanned("publish-opening", {
      ...BY_SET,
      own: 3,
      shadows: 1,
      set: [0, 1, 2, 3],
      peers: { signs: SEATS },
      events: [commit(3)],
    });
  });

  it("nothing is revealed or submitted while an omitted shadow may still commit", () => {
    assertPlanned(
      "publish-opening",
      { ...signed, shadows: 1, events: [decline(3)] },
      { events: [], unconfirmed: [decline(3)] },
    );
    assertPlanned("publish-opening", { ...signed, shadows: 1, set: [0, 1, 2, 3], peers: { signs: [1, 2, 3] } });
    assertPlanned("reveal-set", { ...revealed, shadows: 1, at: 100 }, { at: 99 });
  });

  it("a set that a member has front-run is submitted until the first reveal, but no longer signed", () => {
    const events = [commit(0), commit(1), commit(2, testHash(9))];
    assertPlanned(
      "reveal-set",
      { ...revealed, events, revealWindow: 100, at: 119 },
      { at: 120 },
      { unconfirmed: [reveal(1)] },
    );
    assertPlanned("publish-set-signature", signed, { events });
  });

  it("turns to propose or submit a set count from the agent's own vote or reveal, if that came last", () => {
    const timing = { patienceSeconds: 12, at: 72 };
    assertPlanned(
      "fix-set",
      { ...BY_SET, ...timing, own: getSecond("set"), votedAt: 60, peers: { shares: SEATS } },
      { at: 71 },
    );

    const job = { openingPublishedAt: OPENED_AT + 60 };
    const moment = { ...signed, ...timing, own: getSecond("reveal-set"), peers: { signs: SEATS, opens: SEATS }, job };
    assertPlanned("reveal-set", moment, { at: 71 });
    assert.equal(Object(find("reveal-set", moment)).call.openings.length, 2, "its own reveal comes from the guard");
  });

  it("a proposal has a shadow's commitment from the chain, and never a spare's", () => {
    const moment = { ...BY_SET, spares: 1, shadows: 1, peers: { shares: [1, 2, 3] }, events: [commit(4)] };
    assert.deepEqual(Object(find("fix-set", moment)).commitments, buildMoment(moment).world.setOf([0, 1, 2, 4]));
  });

  it("a restored seat takes back the set that it signed, unless the chain has another commitment of its own", () => {
    const moment = { ...BY_SET, peers: { shares: [1, 2], signs: [0] }, events: [commit(0)] };
    assertPlanned("fix-set", moment, { events: [commit(0, testHash(9))] });
  });

  it("a complete set holds up promotions only for its members, and only while it can be submitted", () => {
    const moment = { ...signed, spares: 1, events: [decline(2)], peers: { signs: SEATS } };
    assertPlanned("promote", { ...moment, at: 400 }, { at: 399 });
    assertPlanned("promote", { ...moment, own: 3 }, { own: 0 });
  });

  it("a longer set is another set, and a settled job takes none", () => {
    assert.equal(isSameSet([testHash(1)], [testHash(1), ZERO_HASH]), false);
    assert.equal(votesBySet(buildMoment({ ...BY_SET, events: [settle] }).world.factsAt() ?? assert.fail()), false);
  });
});

it("a queued call is dropped only once confirmed blocks have made it needless", () => {
  const duties = "decline commit carry-commitments promote reveal-set reveal carry-openings settle".split(
    " ",
  ) as TransactionDuty[];
  const transactions = Object.fromEntries(duties.map((key) => [key, { ...sent("pending"), key }]));
  const listDropped = (moment: Moment): readonly string[] => {
    const { state, settings } = buildMoment({ ...moment, job: { transactions } });
    return wantedEffects(state, settings).flatMap((effect) =>
      effect.type === "drop-transaction" ? [effect.transactionKey] : [],
    );
  };

  for (const [count, moment] of [
    [0, { unconfirmed: [...ALL_COMMIT, settle] }],
    [2, { events: [commit(0)] }],
    [2, { events: [decline(0)] }],
    [4, { events: [commit(1)], at: 400 }],
    [5, { events: [...ALL_COMMIT, reveal(1)] }],
    [5, { ...BY_SET, events: [(world: World) => world.setPlaced()] }],
    [6, { events: [...ALL_COMMIT, reveal(0)] }],
    [7, { events: ALL_COMMIT, at: 420 }],
    [8, { events: [settle] }],
  ] as const)
    assert.deepEqual(listDropped(moment), duties.slice(0, count));
});

describe("a job without terms", () => {
  const world = new World();
  const { jobId, settings } = world;
  const listEffects = (job: JobState | undefined, horizons: Horizons) =>
    wantedEffects({ horizons, jobs: new Map([[jobId, job as JobState]]) }, settings).map(getName);

  it("has its offer published until that expires", () => {
    const listAt = (seconds: number) =>
      listEffects(replay([world.offerFixed()]).jobs.get(jobId), {
        head: { number: 1, timestamp: world.now + seconds },
      });
    assert.deepEqual([listAt(599), listAt(600)], [["publish-offer"], []]);
  });

  it("is kept after a gap until its settlement is final, since it may lock a bond", () => {
    const listFor = (phase: CheckedJob["phase"], block: number) => {
      const final = { number: 7, timestamp: 0 };
      return listEffects({ ...emptyJob(jobId), checked: { phase, block } as CheckedJob }, { head: final, final });
    };
    assert.deepEqual([listFor("accepted", 7), listFor("accepted", 8), listFor("open", 7)], [["close"], [], []]);
  });
});

it("an unchanged job's effects are reused, but not for other settings", () => {
  const { state, settings } = buildMoment({});
  assert.equal(wantedEffects(state, settings)[0], wantedEffects(state, settings)[0]);
  assert.deepEqual(wantedEffects(state, { ...settings, provider: testAddress(9) }).map(getName), ["close"]);
});
