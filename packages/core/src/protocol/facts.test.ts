import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode, buildPlaces, buildRequest, testAddress, testDomain, testHash } from "@quorate/testkit";
import type { Hex } from "viem";
import { commitmentAt, foldJobEvent, type JobEvent } from "./facts.ts";
import { JobStatus, ZERO_HASH } from "./job.ts";
import type { JobFacts } from "./job-facts.ts";
import { jobIdOf } from "./request.ts";

const request = buildRequest({ spares: 1, shadows: 1 });
const jobId = jobIdOf(request, testDomain);
const opened: JobEvent = {
  eventName: "JobOpened",
  args: { jobId, requester: request.requester, request, spares: 1, places: buildPlaces(5), keyWraps: ["0x01"] },
  timestamp: 100,
};
const committed = (place: number, timestamp: number): JobEvent => ({
  eventName: "CommitmentPlaced",
  args: { jobId, place, commitment: testHash(place) },
  timestamp,
});
const declined = (place: number, timestamp: number): JobEvent => ({
  eventName: "SeatDeclined",
  args: { jobId, provider: testAddress(0x1000 + place), place },
  timestamp,
});
const fold = (...events: JobEvent[]): JobFacts =>
  events.reduce<JobFacts | undefined>(foldJobEvent, undefined) as JobFacts;

test("folds events into facts with their timestamps", () => {
  const facts = fold(
    opened,
    committed(1, 110),
    committed(4, 120),
    declined(0, 130),
    {
      eventName: "SparePromoted",
      args: { jobId, provider: testAddress(0x1003), spare: 3, seat: 0, deadline: 740 },
      timestamp: 140,
    },
    { eventName: "CommitmentSkipped", args: { jobId, place: 1, cause: 1 }, timestamp: 141 },
    committed(3, 150),
    {
      eventName: "CommitmentOpened",
      args: { jobId, place: 1, outcome: 1, resultHash: testHash(7), salt: ZERO_HASH },
      timestamp: 160,
    },
    { eventName: "OpeningSkipped", args: { jobId, place: 1, cause: 1 }, timestamp: 161 },
  );
  assert.equal(facts.openedAt, 100);
  assert.deepEqual(
    facts.commitments.map(({ place }) => place),
    [1, 4, 3],
  );
  assert.deepEqual([facts.lastCommitAt, facts.lastDeclineAt], [150, 130]);
  assert.deepEqual(facts.promotions, [{ spare: 3, seat: 0, promotedAt: 140 }]);
  assert.deepEqual(facts.openings, [{ place: 1, outcome: 1, resultHash: testHash(7) }]);
  assert.equal(facts.terms.places.length, 5);
});

test("lastCommitAt counts any commitment and a shadow's decline, and lastDeclineAt a seat's or spare's", () => {
  const timesOf = (event: JobEvent): readonly number[] => {
    const { lastCommitAt, lastDeclineAt } = fold(opened, event);
    return [lastCommitAt, lastDeclineAt];
  };
  assert.deepEqual(timesOf(committed(4, 120)), [120, 0]);
  assert.deepEqual(timesOf(declined(4, 120)), [120, 0]);
  assert.deepEqual(timesOf(declined(3, 120)), [0, 120]);
});

test("a set voids conflicting commitments, and gives a place that declined no vote", () => {
  const place = (place: number, commitment: Hex): JobEvent => ({
    eventName: "CommitmentPlaced",
    args: { jobId, place, commitment },
    timestamp: 110,
  });
  const promoted = (spare: number, seat: number): JobEvent => ({
    eventName: "SparePromoted",
    args: { jobId, provider: testAddress(0x1000 + spare), spare, seat, deadline: 740 },
    timestamp: 120,
  });
  const set: JobEvent = {
    eventName: "CommitmentSetPlaced",
    args: { jobId, commitments: [testHash(10), testHash(11), ZERO_HASH, ZERO_HASH, ZERO_HASH], voided: 4 },
    timestamp: 130,
  };
  const facts = fold(opened, declined(2, 105), promoted(3, 2), place(0, testHash(10)), place(1, testHash(99)), set);
  assert.deepEqual(
    facts.commitments.map(({ place }) => place),
    [0, 1, 0, 1],
  );
  assert.deepEqual([facts.committed, facts.declined, facts.promotions], [[0, 1, 2], [2], []]);
  assert.deepEqual(
    [0, 1, 2].map((place) => commitmentAt(facts, place)),
    [testHash(10), undefined, undefined],
  );
  const kept = fold(opened, declined(2, 105), promoted(3, 2), place(3, testHash(13)), set);
  assert.deepEqual(kept.promotions, [{ spare: 3, seat: 2, promotedAt: 120 }]);
  assert.equal(commitmentAt(kept, 3), testHash(13));
});

const settled: JobEvent = {
  eventName: "JobSettled",
  args: {
    jobId,
    status: JobStatus.Inconclusive,
    outcome: 0,
    resultHash: ZERO_HASH,
    carrier: testAddress(1),
    refunded: 5n,
    burnt: 6n,
    results: [{ verdict: 8, paid: 0n }],
  },
  timestamp: 999,
};

test("settlement ends the history", async () => {
  const facts = fold(opened, settled);
  assert.equal(facts.settled?.status, JobStatus.Inconclusive);
  assert.equal(facts.settled?.settledAt, 999);
  await assertCode(() => foldJobEvent(facts, committed(0, 1_000)), "JOB_EVENT_OUT_OF_ORDER");
});

test("doesn't mutate its input", () => {
  const before = fold(opened);
  const copy = structuredClone(before);
  foldJobEvent(before, committed(0, 101));
  assert.deepEqual(before, copy);
});

const impossible: readonly [string, JobEvent[]][] = [
  ["a commitment before the opening", [committed(0, 1)]],
  ["a second opening", [opened, opened]],
  ["a second commitment of a place", [opened, committed(0, 101), committed(0, 102)]],
  ["a second decline of a place", [opened, declined(0, 101), declined(0, 102)]],
  [
    "an event of another job",
    [
      opened,
      { eventName: "CommitmentPlaced", args: { jobId: testHash(1), place: 0, commitment: ZERO_HASH }, timestamp: 1 },
    ],
  ],
];
for (const [name, events] of impossible) {
  test(`${name} is out of order`, async () => {
    await assertCode(() => fold(...events), "JOB_EVENT_OUT_OF_ORDER");
  });
}
