// What stops a draw before its list is locked, or its job is paid for.
import assert from "node:assert/strict";
import { test } from "node:test";
import { assertCode } from "@quorate/testkit";
import { zeroHash } from "viem";
import { PLACEHOLDERS } from "../../programs/seed-placeholders.ts";
import { examplePackage } from "../../testing/example-package.ts";
import { BY_BLOCK, DRAW, getDrawArguments } from "../../testing/locked-draw.ts";
import { DRAFT, setUpRuns } from "../../testing/saved-runs.ts";
import { getRunKey } from "../engine/identity.ts";
import { runCanceled } from "../reservation.ts";
import { lockDraw } from "./draw.ts";
import { prepareRun } from "./prepare-run.ts";
import type { DrawDraft, JobDraft } from "./types.ts";

const trial = await examplePackage(DRAW, { options: { seed: PLACEHOLDERS.number, from: PLACEHOLDERS.source } });

/** A market whose registry has no commitment. */
async function setUp() {
  const runs = await setUpRuns();
  const registry = { commitments: () => [zeroHash, 0n, 0n, 0n], drawCount: () => 0n };
  Object.assign(runs.chain.views, registry, { minWindow: () => 1, maxWindow: () => 86_400 });

  const lock = (job: Partial<JobDraft>, draw: DrawDraft = {}) =>
    lockDraw(runs.client, { ...DRAFT, package: trial, localRun: false, ...job, draw }, { opensNow: false });
  return { ...runs, lock };
}

test("a list isn't locked under an id that belongs to other work", async () => {
  const { client, chain, save, lock } = await setUp();
  await save({ key: getRunKey(client, "May") });

  await assertCode(lock({ id: "May" }), "RUN_ID_REUSED");
  assert.deepEqual(chain.sent, []);
});

test("a list isn't locked if its requester declines, or cancels while they're asked", async () => {
  const { chain, lock } = await setUp();
  await assertCode(lock({}, { confirm: () => false }), "RUN_DECLINED");

  let isCanceled = false;
  const requireActive = async (): Promise<void> => {
    if (isCanceled) throw runCanceled();
  };
  const confirm = (): boolean => {
    isCanceled = true;
    return true;
  };
  await assertCode(lock({ reservation: { key: "", saved: undefined, requireActive } }, { confirm }), "JOB_CANCELED");
  assert.deepEqual(chain.sent, []);
});

test("a draw with a seed that was never locked isn't paid for", async () => {
  const { client } = await setUp();
  const pkg = { ...trial, manifest: { ...trial.manifest, args: getDrawArguments(BY_BLOCK) } };
  const preparation = { pkg, size: async () => ({ pkg, jobs: 1 }), opensNow: false, call: {} };

  await assertCode(prepareRun(client, { ...DRAFT, package: pkg }, preparation), "DRAW_REFUSED");
});
