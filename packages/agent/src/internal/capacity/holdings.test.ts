import assert from "node:assert/strict";
import { test } from "node:test";
import { Flag, type Hex } from "@quorate/core/internal";
import { testAddress, testHash } from "@quorate/testkit";
import { buildHolding } from "../../testing/holdings.ts";
import { buildPolicy } from "../../testing/ports.ts";
import { seated } from "../../testing/test-agent.ts";
import { type EventDraft, World, type WorldOptions } from "../../testing/world.ts";
import { emptyJob, type JobState } from "../journal/state.ts";
import type { AnswerProgress } from "../performing/answer.ts";
import { getDefaultHolding, getHolding, getOfferHolding, type Holding, listHoldings } from "./holdings.ts";

const lists = { policy: buildPolicy() };
const holder = { ...lists, provider: new World().settings.provider };
const DECLINED: EventDraft = { eventName: "SeatDeclined", args: { provider: holder.provider, place: 0 } };

type Changes = {
  readonly world?: WorldOptions;
  readonly events?: readonly EventDraft[];
  readonly job?: object;
  readonly phase?: AnswerProgress;
  readonly laterS?: number;
};

/** What an accepted seat ties up. */
function hold({ world: options, events = [], job, phase = "queued", laterS = 0 }: Changes = {}): Holding | undefined {
  const world = new World(options);
  const agent = seated(world);
  agent.mine(events);

  const own = { ...lists, provider: world.settings.provider, phases: new Map([[world.jobId, phase]]) };
  return getHolding(own, { ...agent.state.jobs.get(world.jobId), ...job } as JobState, world.now + laterS);
}

function buildOffer(id: number, orderId?: Hex): JobState {
  const order = orderId && { orderId, consumer: testAddress(3) };
  return { ...emptyJob(testHash(id)), request: new World().request, offer: { expiry: 100 }, order } as JobState;
}

function list(jobs: readonly JobState[], beside: Partial<Holding> = {}, timestamp = 99): readonly Hex[] {
  const state = { jobs: new Map(jobs.map((job) => [job.jobId, job])), horizons: { head: { number: 1, timestamp } } };
  return listHoldings(holder, state, buildHolding({ jobId: testHash(99), ...beside })).map(({ jobId }) => jobId);
}

test("an offer ties up its time limit, bond, result size and gas with the callback's", () => {
  const { request, jobId } = new World({ bond: 7n, callbackGas: 63_000 });
  const requirements = { limits: { wallTimeMs: 20_000, outputBytes: 9 } };
  const { seconds, startBy, bond, gas, bytes } = getOfferHolding(lists, { jobId, request, requirements }, 1_000);

  assert.deepEqual([seconds, startBy, bond, bytes], [20, 1_280, 7n, 9n]);
  assert.equal(gas, BigInt(lists.policy.gas.perJob + 64_000));
});

test("a default job's bond is twice the token's base price", () => {
  assert.equal(getDefaultHolding(lists, testAddress(0x70ce).toLowerCase() as Hex, 0).bond, 2_000n);
  assert.equal(getDefaultHolding(lists, testAddress(1), 0).bond, 0n);
});

test("an offer counts until it expires", () => {
  const { request: _request, ...withoutRequest } = buildOffer(1);
  const { offer: _offer, ...withoutOffer } = buildOffer(1);

  assert.equal(getHolding(holder, buildOffer(1), 99)?.stage, "offered");
  assert.equal(getHolding(holder, buildOffer(1), 100), undefined);
  assert.equal(getHolding(holder, withoutRequest, 99), undefined);
  assert.equal(getHolding(holder, withoutOffer, 99), undefined);
});

test("a job that opened without this provider, or is settled, ties up nothing", () => {
  const agent = seated();
  const { jobId, now } = agent.world;
  const args = { status: 4, outcome: 1, resultHash: testHash(1), results: [] };

  assert.equal(
    getHolding({ ...lists, provider: testAddress(9) }, agent.state.jobs.get(jobId) as JobState, now),
    undefined,
  );
  assert.equal(hold({ events: [{ eventName: "JobSettled", args }] }), undefined);
});

test("a seat's time to start counts from the job's opening", () => {
  const held = hold({ laterS: 100 });

  assert.equal(held?.startBy, 1_000_012 + 300 - (held?.seconds ?? 0));
});

test("a declined seat ties up only its bond, and only with set votes", () => {
  const held = hold({ events: [DECLINED], world: { flags: Flag.SetVotes, bond: 7n } });

  assert.deepEqual([held?.stage, held?.bond, held?.gas, held?.bytes], ["idle", 7n, 0n, 0n]);
  assert.equal(hold({ events: [DECLINED], world: { flags: 0 } }), undefined);
});

test("a seat is opened until its panel is accepted, and then waits or runs", () => {
  assert.equal(hold({ job: { panel: undefined } })?.stage, "opened");
  assert.equal(hold()?.stage, "waiting");
  assert.equal(hold({ phase: "running" })?.stage, "running");
});

test("a seat with a vote or without its key needs no slot and no more disk", () => {
  for (const held of [hold({ job: { vote: {} } }), hold({ phase: "locked" })])
    assert.deepEqual([held?.stage, held?.bytes], ["idle", 0n]);
});

test("a spare, a late or rejected seat and one without its package need no slot, but keep their disk", () => {
  const cases: readonly Changes[] = [
    { world: { own: 3, spares: 1 } },
    { laterS: 400 },
    { job: { panel: { stays: false } } },
    { phase: "missing" },
  ];

  for (const changes of cases) assert.deepEqual([hold(changes)?.stage, hold(changes)?.bytes], ["idle", hold()?.bytes]);
});

test("the list leaves out the job itself and expired offers", () => {
  const offers = [buildOffer(1), buildOffer(2), buildOffer(3)];

  assert.deepEqual(list(offers, { jobId: testHash(2) }), [testHash(1), testHash(3)]);
  assert.deepEqual(list(offers, {}, 100), []);
});

test("an order's offers are listed once, and its open job always", () => {
  const [own, other] = [testHash(0xa), testHash(0xb)];
  const agent = seated();
  const open = { ...agent.state.jobs.get(agent.world.jobId), order: buildOffer(0, own).order } as JobState;
  const jobs = [buildOffer(1, own), buildOffer(2, other), buildOffer(3, other), open];

  assert.deepEqual(list(jobs, { orderId: own }), [testHash(2), open.jobId]);
});
