import assert from "node:assert/strict";
import { test } from "node:test";
import { systemClock } from "@quorate/core/internal";
import { assertCode } from "@quorate/testkit";
import type { Hex } from "viem";
import { setUpRuns } from "../testing/saved-runs.ts";
import { JOB, OTHER_JOB, Phase } from "../testing/unpaid-jobs.ts";
import { cancelJob, endCanceledRun } from "./cancel-job.ts";
import type { JobClient } from "./client.ts";
import { loadState } from "./engine/saved-state.ts";

const readEnd = async ({ runStore }: JobClient, key: string) => (await loadState(runStore, key))?.finishedAt;

test("canceling a job finishes its run, and no other", async () => {
  const { client, save, read, isLocked } = await setUpRuns();
  const { key } = await save();

  await cancelJob(client, OTHER_JOB.jobId);
  assert.equal(await readEnd(client, key), undefined);

  const { canceledAt } = await cancelJob(client, JOB.jobId);
  assert.equal((await read()).canceledAt, canceledAt);
  assert.deepEqual([typeof (await readEnd(client, key)), await isLocked(key)], ["number", false]);
});

test("the run of a paid job stays open, so that its repeated call finds it", async () => {
  const { client, save, phases } = await setUpRuns();
  const { key } = await save();
  phases.set(JOB.jobId, Phase.Open);

  await assertCode(cancelJob(client, JOB.jobId), "JOB_ALREADY_PAID");
  assert.equal(await readEnd(client, key), undefined);
});

test("a run goes on if it has replaced the canceled job, or if a call has it", async () => {
  const { client, save } = await setUpRuns();
  const { key } = await save({ replaced: [OTHER_JOB.jobId] });

  await endCanceledRun(client, key, OTHER_JOB.jobId);
  await client.runStore.lock(key);
  await endCanceledRun(client, key, JOB.jobId);
  assert.equal(await readEnd(client, key), undefined);
});

test("a run keeps the time at which it first ended, however its job is spelled", async () => {
  const { client, save } = await setUpRuns();
  const { key } = await save();

  for (const time of [5, 6]) {
    const clock = { ...systemClock, now: () => time };
    await endCanceledRun({ ...client, clock }, key, JOB.jobId.toUpperCase() as Hex);
  }
  assert.equal(await readEnd(client, key), 5);
});
