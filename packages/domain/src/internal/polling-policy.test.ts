import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChainProfile, chainOf } from "@quorate/chain";
import { createPollingPolicy } from "./polling-policy.ts";

const base = chainOf("base") as ChainProfile;

test("starts a new data provider before its first root, and then skips nothing", () => {
  const readFrom = createPollingPolicy(base, { now: () => 4_000_000 }, () => true).getStartBlock(400_000);
  // An hour has 1,800 blocks.
  assert.equal(readFrom(15_000_000), 15_000_000 - 2 * (1_800 + base.depth));
  assert.equal(readFrom(16_000_000), readFrom(15_000_000));
});

test("wakes an idle follower once for a quote, without mistaking old blocks for slow finality", () => {
  const world = { now: 0, hasWork: false };
  const polling = createPollingPolicy(base, { now: () => world.now }, () => world.hasWork);
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.finalityS(3)], [true, false, 6]);
  world.hasWork = true;
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.needsWakeup()], [false, true, false]);
  assert.equal(polling.finalityS(3), 6);
  world.now += 30_000;
  assert.equal(polling.finalityS(3), undefined);
});
