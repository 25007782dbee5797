import assert from "node:assert/strict";
import { test } from "node:test";
import { isPollDue } from "./follow.ts";

const DAY_MS = 86_400_000;

test("polls at once after a change, and at the longest interval in a quiet market", () => {
  assert.equal(isPollDue(0, 0, 300_000), true);
  assert.equal(isPollDue(DAY_MS, 290_000, 300_000), false);
  assert.equal(isPollDue(DAY_MS, 300_000, 300_000), true);
});
