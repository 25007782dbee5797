import assert from "node:assert/strict";
import { test } from "node:test";
import "../../test/isolated-timers.ts";

test("clearing an earlier test's mock timer leaves the current ones alone", (t) => {
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const earlier = setTimeout(assert.fail, 1);
  t.mock.timers.reset();

  const fired: string[] = [];
  t.mock.timers.enable({ apis: ["setTimeout"] });
  setTimeout(() => fired.push("kept"), 1);
  clearTimeout(setTimeout(() => fired.push("cleared"), 2));
  clearTimeout(earlier);

  t.mock.timers.tick(2);
  assert.deepEqual(fired, ["kept"]);
});
