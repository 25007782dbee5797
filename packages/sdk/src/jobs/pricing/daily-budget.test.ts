import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@quorate/core";
import { testHash } from "@quorate/testkit";
import { memoryRunStore } from "../storage/run-store.ts";
import { reserveDailyBudget } from "./daily-budget.ts";

const SPENT = { code: "DAILY_BUDGET_SPENT" };

/** Each call has a new client with a budget of 10, so only the store connects them. */
function setUp() {
  const runStore = memoryRunStore();
  const reserve = (job: number | undefined, escrow: bigint, hour = 0) => {
    const client = { runStore, dailyJobBudget: 10n, clock: { ...systemClock, now: () => hour * 3_600_000 } };
    return reserveDailyBudget(client, job === undefined ? { escrow } : { jobId: testHash(job), escrow }, {});
  };
  return { runStore, reserve };
}

test("simultaneous jobs stay within the daily budget", async () => {
  const { reserve } = setUp();
  const results = await Promise.allSettled([1, 2, 3, 4, 5].map((job) => reserve(job, 3n)));

  assert.equal(results.filter(({ status }) => status === "fulfilled").length, 3);
  await reserve(6, 1n);
  await assert.rejects(reserve(7, 1n), SPENT);
});

test("a repeated job counts once, with its largest escrow", async () => {
  const { reserve } = setUp();
  for (const escrow of [6n, 7n, 2n]) await reserve(1, escrow);

  await assert.rejects(reserve(2, 4n), SPENT);
  await reserve(2, 3n);
});

test("an escrow counts for 24 hours, and the error says when there's room again", async () => {
  const { runStore, reserve } = setUp();
  for (const hour of [1, 2, 3]) await reserve(hour, 3n, hour);

  await assert.rejects(reserve(4, 6n, 4), { ...SPENT, message: /after 1970-01-02T02:00/ });
  await assert.rejects(reserve(4, 6n, 25.9), SPENT);
  await reserve(4, 6n, 26);
  assert.equal((await runStore.keys("")).length, 2);
});

test("a check without a job reserves nothing", async () => {
  const { reserve } = setUp();
  await reserve(undefined, 10n);
  await reserve(1, 10n);

  await assert.rejects(reserve(undefined, 1n), SPENT);
});

test("a job above the whole daily budget isn't worth a retry", async () => {
  await assert.rejects(setUp().reserve(1, 11n), { code: "BUDGET_TOO_LOW" });
});

test("a damaged reservation stops payments", async () => {
  const { runStore, reserve } = setUp();
  await runStore.put(`daily-${testHash(1)}`, '{"version":2}');

  await assert.rejects(reserve(2, 1n), { code: "RUN_DAMAGED" });
});
