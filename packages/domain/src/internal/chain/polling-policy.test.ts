import assert from "node:assert/strict";
import { test } from "node:test";
import { type ChainProfile, chainOf } from "@quorate/chain/internal";
import { createPollingPolicy } from "./polling-policy.ts";

const base = chainOf("base") as ChainProfile;
const wait = { blocks: 3, seconds: 6 };

test("wakes an idle follower once for a quote, without mistaking old blocks for slow finality", () => {
  const world = { now: 0, hasWork: false };
  const polling = createPollingPolicy(base, { now: () => world.now }, () => world.hasWork);
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.finalityS(wait)], [true, false, 6]);
  world.hasWork = true;
  assert.deepEqual([polling.isIdle(), polling.needsWakeup(), polling.needsWakeup()], [false, true, false]);
  assert.equal(polling.finalityS(wait), 6);
  assert.equal(polling.finalityS(wait, 4_000), 12);
  world.now += 30_000;
  assert.equal(polling.finalityS(wait), undefined);
});
