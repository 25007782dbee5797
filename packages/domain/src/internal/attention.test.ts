import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChainProfile, chainOf } from "@quorate/chain";
import { createPollingPolicy } from "./attention.ts";

const base = chainOf("base") as ChainProfile;

test("a data provider that joins reads from before its first root, and then leaves nothing out", () => {
  const readFrom = createPollingPolicy(base, { now: () => 4_000_000 }, () => true).getStartBlock(400_000);
  // An hour has 1,800 blocks.
  assert.equal(readFrom(15_000_000), 15_000_000 - 2 * (1_800 + base.depth));
  assert.equal(readFrom(16_000_000), readFrom(15_000_000));
});

test("a quote wakes a calm follower once, and old blocks don't pass for slow finality meanwhile", () => {
  const world = { now: 0, hasWork: false };
  const polling = createPollingPolicy(base, { now: () => world.now }, () => world.hasWork);
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.finalityS(3)], [true, false, 6]);
  world.hasWork = true;
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.needsWakeup()], [false, true, false]);
  assert.equal(polling.finalityS(3), 6);
  world.now += 30_000;
  assert.equal(polling.finalityS(3), undefined);
});
