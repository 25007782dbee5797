import assert from "node:assert/strict";
import { test } from "node:test";
import { testHash } from "@quorate/testkit";
import { type Gap, GapCrossing, type GapPlan, type GapView, RECENT_BLOCKS } from "./gap.ts";

const HEAD = 20_000;
const TIP_BLOCKS = 10;
/** The last final block, whose state a check reads. */
const CHECKED = HEAD - TIP_BLOCKS;
const TIP = CHECKED + 1;
const KEPT_BLOCKS = 8_192;
const VIEW: GapView = { from: 0, head: HEAD, tipBlocks: TIP_BLOCKS, blockMs: 2_000, logRange: 1_000, isCalm: false };

const { signal } = new AbortController();
const cursorAt = (number: number) => ({ number, hash: testHash(number), timestamp: number });

/** A follower whose first poll had this view. */
async function cross(first: Partial<GapView> = {}, plan: GapPlan = {}) {
  const gaps: Gap[] = [];
  const crossing = new GapCrossing(async (gap) => {
    gaps.push(gap);
    return plan;
  });
  const checks = async (view: Partial<GapView>): Promise<boolean> => {
    const before = gaps.length;
    await crossing.begin({ ...VIEW, ...view }, signal);
    return gaps.length > before;
  };
  return { crossing, gaps, checks, hasChecked: await checks(first) };
}

test("checks saved work if many blocks are unread, or if they're costly for a calm or starting follower", async () => {
  const unread = (count: number, logRange = 1_000) => ({ from: CHECKED - count, logRange });
  const checksFirst = async (view: Partial<GapView>) => (await cross(view)).hasChecked;
  const checksLater = async (view: Partial<GapView>) => (await cross(unread(0))).checks(view);

  assert.deepEqual(
    [await checksLater(unread(RECENT_BLOCKS)), await checksLater(unread(RECENT_BLOCKS + 1))],
    [false, true],
  );
  assert.deepEqual([await checksFirst(unread(80, 10)), await checksFirst(unread(81, 10))], [false, true]);
  assert.deepEqual(
    [await checksLater(unread(81, 10)), await checksLater({ ...unread(81, 10), isCalm: true })],
    [false, true],
  );
});

test("reads state at the last final block, but no deeper than endpoints keep it", async () => {
  const gap = { from: 0, blockMs: 2_000, logRange: 1_000 };

  assert.deepEqual((await cross()).gaps, [{ ...gap, block: CHECKED }]);
  assert.deepEqual((await cross({ tipBlocks: 500 })).gaps, [{ ...gap, block: HEAD - 48 }]);
});

test("checks again only once the check is old, or a new gap follows the one that it covered", async () => {
  const checksAgain = async (view: Partial<GapView>) => (await cross()).checks(view);
  const costly = { head: HEAD + 100, logRange: 1, isCalm: true };

  assert.deepEqual(
    [await checksAgain({ head: CHECKED + RECENT_BLOCKS }), await checksAgain({ head: CHECKED + RECENT_BLOCKS + 1 })],
    [false, true],
  );
  assert.deepEqual(
    [await checksAgain({ ...costly, from: TIP - 1 }), await checksAgain({ ...costly, from: TIP })],
    [false, true],
  );
});

test("goes on after a failed check only if every endpoint still has the gap's logs", async () => {
  const error = new Error("missing trie node");
  const crossing = new GapCrossing(() => Promise.reject(error));
  const begin = (unread: number) => crossing.begin({ ...VIEW, from: HEAD - unread }, signal);

  assert.equal(await begin(KEPT_BLOCKS), error);
  await assert.rejects(begin(KEPT_BLOCKS + 1), error);

  crossing.noteFailure(HEAD - 100, HEAD, "pruned", 0);
  await assert.rejects(begin(100), error);
});

test("reads on in a gap only while saved work needs its events", async () => {
  const { crossing } = await cross({}, { lookbackBlocks: 100, needsEvents: (cursor) => cursor?.number !== 5 });
  const resumeAt = HEAD - 100;

  const cursors = [undefined, ...[5, resumeAt - 2, resumeAt - 1].map(cursorAt)];
  assert.deepEqual(
    cursors.map((cursor) => crossing.getReadFrom(cursor)),
    [0, resumeAt, 0, resumeAt],
  );
  assert.equal((await cross({ from: TIP })).crossing.getReadFrom(undefined), 0, "without a check, nothing is skipped");
});

test("skips old blocks only after they have failed for long enough without a batch between", async () => {
  for (const [failure, patienceMs] of [
    ["pruned-at-some", 30_000],
    ["other", 300_000],
  ] as const) {
    const { crossing } = await cross();
    const skips = (nowMs: number, age = KEPT_BLOCKS + 1) => crossing.noteFailure(HEAD - age, HEAD, failure, nowMs);

    assert.deepEqual([skips(7), skips(patienceMs + 6), skips(patienceMs + 7)], [false, false, true]);
    assert.equal(skips(patienceMs + 7, KEPT_BLOCKS), failure !== "other");

    crossing.noteBatch(undefined);
    assert.equal(skips(patienceMs + 7), false);
  }
});

test("skips half of a pruned lookback at a time, and never a block that the check didn't cover", async () => {
  const { crossing, checks } = await cross({}, { lookbackBlocks: 109, needsEvents: () => true });
  const skipFrom = (from: number) => crossing.noteFailure(from, HEAD, "pruned", 0) && crossing.getReadFrom(cursorAt(0));

  assert.deepEqual([TIP - 102, TIP - 101, TIP - 2].map(skipFrom), [TIP - 100, TIP - 49, TIP]);
  assert.equal(await checks({ from: TIP - 1 }), false);

  assert.equal(skipFrom(TIP - 1), false);
  assert.deepEqual([await checks({ from: TIP - 1 }), await checks({ from: TIP - 1 })], [true, false]);
});

test("a rollback voids the check only if it removes the checked block", async () => {
  const { crossing } = await cross();

  assert.deepEqual(
    [undefined, CHECKED, CHECKED - 1].map((block) => crossing.noteBatch(block)),
    [false, false, true],
  );
});
