import assert from "node:assert/strict";
import { test } from "node:test";
import { Flag, type JobFacts, JobStatus, type Opening, termsOf, ZERO_HASH } from "@quorate/core/internal";
import { buildPlaces, buildRequest, testHash } from "@quorate/testkit";
import type { KeeperFallback } from "../context.ts";
import { buildJobView, isSameView } from "./job-view.ts";
import { planKeeperAction } from "./plan-keeper-action.ts";

const OPENED = 1_000;
const noMessages = { offers: 0, commitments: [], openings: [], deliveries: [] };

/** Two seats and a spare, with windows of 600 s and 300 s. */
function makeFacts(changes: Partial<JobFacts> = {}): JobFacts {
  const request = buildRequest({ seats: 2, quorum: 2, spares: 1, shadows: 1, commitWindow: 600, revealWindow: 300 });
  return {
    jobId: testHash(1),
    request,
    terms: termsOf(request, 1, buildPlaces(4)),
    keyWraps: [],
    openedAt: OPENED,
    commitments: [],
    committed: [],
    declined: [],
    promotions: [],
    lastCommitAt: 0,
    lastDeclineAt: 0,
    openings: [],
    bySet: false,
    ...changes,
  };
}

const bothCommitted = makeFacts({
  committed: [0, 1],
  commitments: [
    { place: 0, commitment: testHash(10) },
    { place: 1, commitment: testHash(11) },
  ],
  lastCommitAt: OPENED + 200, // After the deadline for a silent shadow.
});
const carried = (place: number): { place: number; commitment: `0x${string}`; signature: `0x${string}` } => ({
  place,
  commitment: testHash(place),
  signature: "0x",
});
const opening = (place: number): Opening => ({ place, outcome: 1, resultHash: testHash(5), salt: ZERO_HASH });
const plan = (
  facts: JobFacts,
  now: number,
  mode: KeeperFallback = "late",
  places: readonly number[] = [],
  open: readonly number[] = [],
) => planKeeperAction({ facts, now, mode, commitments: places.map(carried), openings: open.map(opening) });

test("waits for half of the window, then submits all commitments together", () => {
  assert.equal(plan(makeFacts(), OPENED + 299, "late", [0, 1]), undefined);
  const due = plan(makeFacts(), OPENED + 300, "late", [0, 1]);
  assert.deepEqual(due, { action: "carry-commitments", commitments: [carried(0), carried(1)] });
  assert.equal(plan(makeFacts(), OPENED + 1, "always", [0])?.action, "carry-commitments");
});

test("always waits for half of the window if set votes are allowed", () => {
  const { request, ...rest } = makeFacts();
  const bySets = { ...rest, request: { ...request, flags: Flag.SetVotes } };
  assert.equal(plan(bySets, OPENED + 299, "always", [0, 1]), undefined);
  assert.equal(plan(bySets, OPENED + 300, "always", [0, 1])?.action, "carry-commitments");
});

test("skips commitments that can't count: an unseated spare's, a duplicate and a late one", () => {
  assert.equal(plan(makeFacts(), OPENED + 400, "late", [2]), undefined);
  assert.equal(plan(makeFacts({ committed: [0], lastCommitAt: OPENED + 1 }), OPENED + 400, "late", [0]), undefined);
  const late = plan(makeFacts(), OPENED + 600, "always", [0]);
  assert.equal(late?.action, "promote", "the seat is vacant by now");
});

test("submits a shadow's commitment like a seat's", () => {
  assert.equal(plan(makeFacts(), OPENED + 300, "late", [3])?.action, "carry-commitments");
});

test("promotes a spare after half of the promotion window, and never after its end", () => {
  const half = makeFacts({ committed: [0], lastCommitAt: OPENED + 1 });
  assert.equal(plan(half, OPENED + 600), undefined);
  assert.equal(plan(half, OPENED + 750)?.action, "promote");
  assert.equal(plan(half, OPENED + 899)?.action, "promote");
  assert.notEqual(plan(half, OPENED + 900)?.action, "promote");
  const declined = makeFacts({ declined: [1], lastDeclineAt: OPENED + 100 });
  assert.equal(plan(declined, OPENED + 499), undefined);
  assert.equal(plan(declined, OPENED + 500)?.action, "promote");
});

test("promotes nothing if no spare is left", () => {
  const none = makeFacts({ declined: [1, 2], lastDeclineAt: OPENED + 100 });
  assert.equal(plan(none, OPENED + 550, "always"), undefined);
});

test("submits reveals after half of the reveal window, except those already on chain", () => {
  const revealing = { ...bothCommitted, openings: [{ place: 0, outcome: 1, resultHash: testHash(5) }] };
  assert.equal(plan(revealing, OPENED + 349, "late", [], [0, 1]), undefined);
  assert.deepEqual(plan(revealing, OPENED + 350, "late", [], [0, 1]), {
    action: "carry-openings",
    openings: [opening(1)],
  });
  assert.equal(plan(revealing, OPENED + 350, "late", [], [0]), undefined);
});

test("settles an unsettled job after a grace period, or immediately if asked to", () => {
  const end = OPENED + 200 + 300;
  assert.equal(plan(bothCommitted, end), undefined);
  assert.equal(plan(bothCommitted, end, "always")?.action, "settle");
  assert.equal(plan(bothCommitted, end + 149), undefined);
  assert.equal(plan(bothCommitted, end + 150)?.action, "settle");
});

test("plans nothing if the keeper fallback is off or the job is settled", () => {
  assert.equal(plan(bothCommitted, OPENED + 10_000, "off"), undefined);
  const settled = {
    status: JobStatus.Inconclusive,
    outcome: 0,
    resultHash: ZERO_HASH,
    carrier: buildPlaces(1)[0]?.provider ?? "0x",
    refunded: 7n,
    burnt: 1n,
    results: [],
    settledAt: 5_000,
  } as const;
  assert.equal(plan({ ...bothCommitted, settled }, OPENED + 10_000, "always"), undefined);
});

const viewAt = (facts: JobFacts | undefined, timestamp: number) =>
  buildJobView({ jobId: testHash(1), facts, head: { number: 1, timestamp }, messages: noMessages, help: [] });

test("a view shows each place's state, and changes with chain time", () => {
  assert.equal(viewAt(undefined, OPENED).statusName, "none");
  assert.deepEqual(
    viewAt(makeFacts(), OPENED + 1).panel.map(({ state }) => state),
    ["waiting", "waiting", "standby", "waiting"],
  );
  const late = viewAt(makeFacts({ committed: [0], lastCommitAt: OPENED + 1 }), OPENED + 600);
  assert.deepEqual(
    late.panel.map(({ state }) => state),
    ["committed", "late", "standby", "waiting"],
  );
  assert.deepEqual([late.vacant, late.sparesLeft], [[1], [2]]);
  const promoted = makeFacts({
    committed: [0],
    lastCommitAt: OPENED + 1,
    promotions: [{ spare: 2, seat: 1, promotedAt: OPENED + 650 }],
  });
  const view = viewAt(promoted, OPENED + 700);
  assert.deepEqual(
    view.panel.map(({ state, seat }) => [state, seat]),
    [
      ["committed", 0],
      ["replaced", undefined],
      ["waiting", 1],
      ["waiting", undefined],
    ],
  );
  assert.equal(view.panel[2]?.deadline, OPENED + 1_250);
  const revealing = viewAt(bothCommitted, OPENED + 200);
  assert.equal(revealing.statusName, "revealing");
  assert.equal(revealing.panel[3]?.state, "released");
});

test("two views are equal if only the block differs", () => {
  const view = viewAt(makeFacts(), OPENED + 1);
  assert.equal(isSameView(view, viewAt(makeFacts(), OPENED + 2)), true);
  assert.equal(isSameView(view, viewAt(makeFacts(), OPENED + 600)), false);
});
