import assert from "node:assert/strict";
import { test } from "node:test";
import { getRedeliveryPollMs } from "./redelivery-poll.ts";

test("polls older jobs for redelivery requests less often, but at least once a minute", () => {
  assert.deepEqual(
    [-5, 0, 100, 200, 1_200, 1e9].map(getRedeliveryPollMs),
    [5_000, 5_000, 5_000, 10_000, 60_000, 60_000],
  );
});
