import assert from "node:assert/strict";
import { test } from "node:test";
import { createConcurrencyLimiter, createRateLimiter } from "./limiters.ts";

test("a lone source gets its full share, which shrinks as others join and always leaves some for the next", () => {
  const places = createConcurrencyLimiter({ most: 100, mostOfSource: 25 });
  const takeAll = (source: string): number => {
    while (places.take(source) !== undefined);
    return places.of(source);
  };
  assert.equal(takeAll("first"), 25);
  const others = Array.from({ length: 20 }, (_, n) => takeAll(`other ${n}`));
  assert.deepEqual(others.slice(0, 4), [14, 9, 6, 5]);
  assert.ok(places.size < 100, "twenty-one sources did not take everything");
  const leave = places.take("somebody else");
  assert.ok(leave);
  const { size } = places;
  leave();
  leave();
  assert.equal(places.size, size - 1);
});

test("a rate limit resets after a minute, and is separate for each source", () => {
  let nowMs = 5_000;
  const bytes = createRateLimiter(100, () => nowMs);
  assert.deepEqual(
    [bytes.spend("a", 99), bytes.spend("a", 99), bytes.spend("a"), bytes.left("a")],
    [true, true, false, 0],
  );
  assert.equal(bytes.left("b"), 100);
  nowMs += 30_000;
  assert.equal(bytes.resetS, 30);
  nowMs += 30_000;
  assert.ok(bytes.spend("a"));
});
