import assert from "node:assert/strict";
import { test } from "node:test";
import { BlockPace } from "./block-pace.ts";

/** Takes the times of consecutive blocks, in seconds. */
function getInterval(timestamps: readonly number[], seenAt = timestamps): number {
  const pace = new BlockPace();
  for (const [number, timestamp] of timestamps.entries())
    pace.observe({ number, timestamp }, (seenAt[number] ?? 0) * 1_000);
  return pace.getMinIntervalMs();
}

test("polling slows down after two slow blocks, until a fast one", () => {
  assert.equal(getInterval([0, 12]), 0);
  assert.equal(getInterval([0, 12, 24]), 4_000);
  assert.equal(getInterval([0, 12, 24, 25]), 0);
});

test("jumps of the chain's clock don't slow polling down", () => {
  assert.equal(getInterval([0, 600, 1_200], [0, 1, 2]), 0);
});
