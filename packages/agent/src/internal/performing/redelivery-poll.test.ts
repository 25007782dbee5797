import assert from "node:assert/strict";
import { test } from "node:test";
import { getRedeliveryPollMs, pickJobsToPoll } from "./redelivery-poll.ts";

test("polls older jobs for redelivery requests less often, but at least once a minute", () => {
  assert.deepEqual(
    [-5, 0, 100, 200, 1_200, 1e9].map(getRedeliveryPollMs),
    [5_000, 5_000, 5_000, 10_000, 60_000, 60_000],
  );
});

test("polls each due job that has a notice, but only the two most overdue others", () => {
  const createJob = (ageS: number, sinceMs: number, hasNotice = false) => ({ ageS, sinceMs, hasNotice });
  const noticed = [1, 2, 3].map(() => createJob(1_200, 60_000, true));
  const [old, young, unpolled] = [createJob(1_200, 120_000), createJob(100, 15_000), createJob(50, Infinity)];
  const early = [createJob(1_200, 59_999, true), createJob(100, 4_999)];

  assert.deepEqual(pickJobsToPoll([old, young, unpolled, ...early, ...noticed]), [...noticed, unpolled, young]);
  assert.deepEqual(pickJobsToPoll([...early, old]), [old]);
});
