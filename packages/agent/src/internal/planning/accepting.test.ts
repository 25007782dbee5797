import assert from "node:assert/strict";
import { test } from "node:test";
import { awaitRoom } from "./accepting.ts";

test("a paid job is declined for a backlog only if that outlasts the grace period", async () => {
  for (const [busySeconds, graceSeconds, expected] of [
    [0, 135, [undefined, 0]],
    [5, 135, [undefined, 5]],
    [600, 135, ["busy", 135]],
    [5, -10, ["busy", 0]],
  ] as const) {
    let waited = 0;
    const findBacklog = () => (waited < busySeconds ? "busy" : undefined);
    const backlog = await awaitRoom(findBacklog, graceSeconds, async () => void waited++);
    assert.deepEqual([backlog, waited], expected);
  }
});
