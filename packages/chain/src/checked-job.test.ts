import assert from "node:assert/strict";
import { test } from "node:test";
import { foldJobEvent, hashTerms, type JobFacts, Outcome, ZERO_HASH } from "@quorate/core/internal";
import { buildPlaces, buildRequest, testAddress, testHash } from "@quorate/testkit";
import { type CheckedJob, foldCheckedJob, matchesCheckedJob, readCheckedJob } from "./checked-job.ts";

const jobId = testHash(1);
const request = buildRequest({ seats: 3, spares: 1 });
const opened = foldJobEvent(undefined, {
  eventName: "JobOpened",
  args: { jobId, requester: request.requester, request, spares: 1, places: buildPlaces(4), keyWraps: [] },
  timestamp: 1_000,
});
const settled = { ...opened, settled: {} } as JobFacts;

const FRESH = { phase: 1, outcome: 0, agreeing: 0, resultHash: "0x", openedAt: 1_000, bySet: false };
const NO_PROGRESS = { committed: 0, declined: 0, opened: 0, used: 0, classes: 0, lastCommitAt: 0, lastDeclineAt: 0 };

function read(state: object, commitmentChain = jobId, known: object = { terms: opened.terms }): Promise<CheckedJob> {
  const results = {
    jobState: { ...FRESH, ...NO_PROGRESS, ...state },
    promotionOf: { seat: 2, promotedAt: 1_050 },
    commitmentChainOf: commitmentChain,
  };
  const readContract = async ({
    functionName,
    blockNumber,
  }: {
    functionName: keyof typeof results;
    blockNumber: bigint;
  }) => (blockNumber === 77n ? results[functionName] : assert.fail());
  return readCheckedJob({ readContract } as never, { market: testAddress(1), jobId, block: 77, ...known });
}

test("events match a job's state only if none is missing", async () => {
  assert.equal(matchesCheckedJob(undefined, await read({ phase: 0 })), true);
  assert.equal(matchesCheckedJob(opened, await read({})), true);
  assert.equal(matchesCheckedJob(settled, await read({ phase: 2 })), true);

  const changes = [{ committed: 1 }, { declined: 1 }, { opened: 1 }, { used: 8 }, { bySet: true }, { openedAt: 999 }];
  for (const change of [...changes, { phase: 0 }, { phase: 3 }])
    assert.equal(matchesCheckedJob(opened, await read(change)), false, JSON.stringify(change));
  assert.equal(matchesCheckedJob(undefined, await read({})), false);
  assert.equal(matchesCheckedJob(settled, await read({})), false);
});

test("an open job gets its progress from state, and keeps what only its events showed", async () => {
  const commitments = [{ place: 0, commitment: testHash(5) }];
  const openings = [{ place: 0, outcome: Outcome.Ok, resultHash: testHash(6) }];
  const known = { ...opened, committed: [0], commitments, openings };
  const checked = await read({
    committed: 0b1011,
    declined: 0b100,
    opened: 0b1001,
    used: 0b1000,
    classes: 2 << 6,
    lastCommitAt: 1_060,
  });

  assert.deepEqual(foldCheckedJob(known, checked), {
    ...known,
    committed: [0, 1, 3],
    declined: [2],
    promotions: [{ spare: 3, seat: 2, promotedAt: 1_050 }],
    openings: [...openings, { place: 3, outcome: Outcome.Report, resultHash: ZERO_HASH }],
    lastCommitAt: 1_060,
  });
});

test("terms that the contract's hash doesn't confirm are never used", async () => {
  const checked = await read({ committed: 1 }, ZERO_HASH);

  assert.equal(checked.terms?.hash, hashTerms(opened.terms));
  assert.equal(foldCheckedJob(opened, checked), undefined);
});

test("a job that was settled unseen has no facts, so it can't pass for open", async () => {
  assert.equal(foldCheckedJob(opened, await read({ phase: 2 })), undefined);
});

test("a phase that this release doesn't know is refused", async () => {
  await assert.rejects(read({ phase: 4 }), { name: "RangeError", message: /unknown phase 4/ });
});

test("an open job whose terms are unknown is read without them, and gives no facts", async () => {
  const checked = await read({ committed: 1 }, jobId, {});

  assert.deepEqual([checked.progress?.committed, checked.terms], [[0], undefined]);
  assert.equal(foldCheckedJob(undefined, checked), undefined);
});

test("a settlement doesn't match a job that the contract doesn't have", async () => {
  assert.equal(matchesCheckedJob(settled, await read({ phase: 0 })), false);
});

test("a job whose settlement was seen keeps its facts", async () => {
  assert.equal(foldCheckedJob(settled, await read({ phase: 2 })), settled);
});

test("the contract's refusal of other terms doesn't discard these", async () => {
  const checked = await read({ committed: 1 }, ZERO_HASH, { terms: { ...opened.terms, quorum: 1 } });

  assert.deepEqual(foldCheckedJob(opened, checked)?.committed, [0]);
});
