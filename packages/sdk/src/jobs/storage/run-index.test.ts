import assert from "node:assert/strict";
import { test } from "node:test";
import { buildRequest, testHash } from "@quorate/testkit";
import { memoryRunStore } from "../../store/run-store.ts";
import { loadState, saveState } from "../engine/saved-state.ts";
import type { RunState } from "../engine/state.ts";
import { adoptJob } from "../job-session.ts";
import type { JobRecord } from "../steps/storage/record.ts";
import { readOpenRuns, reopenClosedRuns } from "./open-runs.ts";
import { indexJob, listKeysOfCall, listUnfinishedKeys } from "./run-index.ts";
import { findRun, findRuns } from "./run-record.ts";

/** Saves `job-0`, `job-1` and so on, without an index. */
async function storeRuns(...agesInHours: number[]) {
  const runStore = memoryRunStore();
  for (const [number, age] of agesInHours.entries()) {
    const record = { jobId: testHash(number), createdAt: Date.now() - age * 3_600_000, request: buildRequest() };
    await saveState(runStore, { ...adoptJob(record as JobRecord), key: `job-${number}` });
  }
  return runStore;
}

test("a job's run is found although its index entry is missing, damaged or wrong", async () => {
  const store = await storeRuns(0, 0, 0);
  await store.put(`run-of-${testHash(1)}`, "{");
  await indexJob(store, testHash(2), "job-0");

  for (const number of [0, 1, 2]) assert.equal((await findRun(store, testHash(number)))?.key, `job-${number}`);
});

test("the runs of a series are searched for only once", async (t) => {
  const store = await storeRuns(0, 0, 0);
  const keys = t.mock.method(store, "keys");
  const find = async () => (await findRuns(store, [testHash(0), testHash(2)])).map(({ key }) => key);

  assert.deepEqual([await find(), await find()].flat(), ["job-0", "job-2", "job-0", "job-2"]);
  assert.equal(keys.mock.callCount(), 1);
});

test("a run whose job has failed is only resumed for 12 hours", async () => {
  const runStore = await storeRuns(13, 13, 11);
  for (const [number, outcome] of (["result", "reported", "reported"] as const).entries()) {
    const run = (await loadState(runStore, `job-${number}`)) as RunState;
    for (const attempt of run.parts.flat()) attempt.end = { outcome, cost: 1n, panel: [], dishonest: [], unable: [] };
    await saveState(runStore, run);
  }

  const open = await readOpenRuns({ runStore }, await listUnfinishedKeys(runStore));
  assert.deepEqual(
    open.map(({ key }) => key),
    ["job-0", "job-2"],
  );
});

test("a run is resumed at any age until it's finished, unless its call asks for the latest block", async () => {
  const runStore = await storeRuns(400 * 24, 13, 11);
  const load = async (key: string) => (await loadState(runStore, key)) as RunState;
  for (const key of ["job-1", "job-2"])
    await saveState(runStore, { ...(await load(key)), snapshot: { key: "recipes", blocks: { 1: 7 } } });

  const open = await readOpenRuns({ runStore }, await listUnfinishedKeys(runStore));
  assert.deepEqual(
    open.map(({ key }) => key),
    ["job-0", "job-2"],
  );

  for (const run of open) await saveState(runStore, { ...run, finishedAt: 1 });
  assert.deepEqual(await listUnfinishedKeys(runStore), ["job-1"]);
});

test("a run that was closed for its age is found by its call again", async () => {
  const runStore = await storeRuns(8 * 24, 8 * 24);
  const callHash = "c".repeat(32);
  for (const [key, finishedAt] of [
    ["job-0", undefined],
    ["job-1", 1],
  ] as const) {
    await saveState(runStore, { ...((await loadState(runStore, key)) as RunState), callHash, finishedAt });
    await runStore.put(`closed-${key}`, '{"version":1}');
  }

  await reopenClosedRuns(runStore);
  assert.deepEqual(
    [await listKeysOfCall(runStore, callHash), await listUnfinishedKeys(runStore)],
    [["job-0"], ["job-0"]],
  );
  assert.deepEqual(await runStore.keys("closed-"), []);
});
