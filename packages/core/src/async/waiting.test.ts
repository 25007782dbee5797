import assert from "node:assert/strict";
import { test } from "node:test";
import { getBackoffMs, waitForLock } from "./waiting.ts";

test("backoff doubles from the first delay up to the maximum", () => {
  const delays = [1, 2, 3, 4, 5_000].map((failures) => getBackoffMs(failures, 200, 1_000));
  assert.deepEqual(delays, [200, 400, 800, 1_000, 1_000]);
  assert.equal(getBackoffMs(5_000, 0, 1_000), 0);
});

test("waiting for a lock ends when it's free, or with an abort", async () => {
  const attempts = [undefined, undefined, "lock"];
  assert.equal(await waitForLock(() => attempts.shift(), 0), "lock");

  const stop = new AbortController();
  const waiting = waitForLock(() => void stop.abort(), 60_000, stop.signal);
  await assert.rejects(waiting, { name: "AbortError" });
});
