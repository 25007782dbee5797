import assert from "node:assert/strict";
import { test } from "node:test";
import { hasObserved, markObserved } from "./observed.ts";

test("remembers a client's latest 10,000 facts", () => {
  const observer = {};
  for (let index = 0; index <= 10_000; index++) markObserved(observer, `fact ${index}`);

  const known = [0, 1, 10_000].map((index) => hasObserved(observer, `fact ${index}`));
  assert.deepEqual(known, [false, true, true]);
  assert.equal(hasObserved({}, "fact 1"), false);
});
