// Each way in which a job or a batch is recognized, and what keeps a run from being mistaken for it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { cidOfRawHash, type Package } from "@quorate/core/internal";
import { findProgram } from "@quorate/programs";
import { assertCode, testHash } from "@quorate/testkit";
import { sha256 } from "viem";
import { CALL_HASH, DRAFT, OTHER_PACKAGE, setUpRuns } from "../../testing/saved-runs.ts";
import { scriptPackage } from "../../testing/script-package.ts";
import { JOB } from "../../testing/unpaid-jobs.ts";
import type { JobClient } from "../client.ts";
import { getRunKey, identifyBatch, toAlias, toSavedId } from "../engine/identity.ts";
import { withLimits } from "../fit-limits.ts";
import type { BatchDraft, PackagedDraft } from "../prepare/types.ts";
import { hashBatchCall, hashJobCall } from "./call-hash.ts";
import { withSavedBatch } from "./find-batch.ts";
import { findDifference, findJobRuns, identifyDraft, OTHER_WORK } from "./find-job.ts";

const OTHER_HASH = "d".repeat(32);
const { priceCeiling } = JOB.record.request;
const other = { ...DRAFT, package: OTHER_PACKAGE };

const withTerms = (terms: object, draft = DRAFT): PackagedDraft => ({
  ...draft,
  options: { ...draft.options, ...terms },
});
const finds = async (client: JobClient, call: PackagedDraft) => !(await findJobRuns(client, call).next()).done;

function toPython(program: string): Package {
  const { manifest, files } = DRAFT.package;
  const bytes = Uint8Array.of(0);
  return {
    manifest: { ...manifest, program, shared: { [program]: { cid: cidOfRawHash(sha256(bytes)), bytes: 1 } } },
    files: new Map(files).set(program, bytes),
  };
}

test("a call's hash needs its inputs, and has no term that is left undefined", async () => {
  const { client } = await setUpRuns();
  const hash = (terms: object, changes = {}) => hashJobCall(client, "inputs", { ...withTerms(terms), ...changes });

  assert.equal(hash({ welcomeNewcomers: undefined }), hash({}));
  assert.deepEqual(
    [hashJobCall(client, undefined, DRAFT), hashBatchCall(client, undefined, [])],
    [undefined, undefined],
  );
});

test("without an id, a package finds its run at any price, unless the call needs safer terms", async () => {
  const { client, save, update } = await setUpRuns();
  await save();

  assert.deepEqual([await finds(client, withTerms({ priceCeiling: 1n })), await finds(client, other)], [true, false]);
  assert.equal(await finds(client, withTerms({ bond: JOB.record.request.bond + 1n })), false);

  await update({ welcomeNewcomers: true });
  assert.equal(await finds(client, DRAFT), false);
});

test("a run whose job's record is lost is still found", async () => {
  const { client, save } = await setUpRuns();
  const parts = [[{ jobId: testHash(1), panel: "first", maxCost: 1n } as const]];
  await save({ parts });
  await save({ parts, key: getRunKey(client, "May"), callHash: CALL_HASH });

  for (const call of [DRAFT, { ...DRAFT, id: "May" }, { ...other, id: "May", callHash: CALL_HASH }])
    assert.equal(await finds(client, call), true);
});

test("an outdated index doesn't lead a call to another call's run", async () => {
  const { client, save } = await setUpRuns();
  await save({ callHash: CALL_HASH });
  await save({ callHash: OTHER_HASH });

  assert.equal(await finds(client, { ...other, callHash: CALL_HASH }), false);
  assert.equal(await finds(client, { ...other, callHash: OTHER_HASH }), true);
});

test("a damaged run stops its own call, and no other", async () => {
  const { client, save } = await setUpRuns();
  await client.runStore.put((await save()).key, "{}");

  await assertCode(finds(client, DRAFT), "RUN_DAMAGED");
  assert.equal(await finds(client, other), false);
});

test("limits that were chosen automatically don't count", async () => {
  const { client, save } = await setUpRuns();
  const autoLimits = DRAFT.package.manifest.limits;
  await save();

  const sized = withLimits(DRAFT.package, { fuel: 7 });
  assert.equal(await finds(client, { ...DRAFT, package: sized, autoLimits }), true);
});

test("a run that moved to a newer Python is found by a call that asks for it, until it's replaced", async () => {
  const { client, save } = await setUpRuns();
  const newer = { ...DRAFT, package: toPython("python-3.13.wasm") };
  const { fingerprints, keyPrefixes } = identifyDraft(client, newer);
  const moved = { fingerprint: fingerprints[0], alias: toAlias(keyPrefixes[0]) };

  await save({ moved });
  await save({ moved, key: getRunKey(client, "May") });
  assert.deepEqual([await finds(client, newer), await finds(client, { ...newer, id: "May" })], [true, true]);

  await save();
  assert.equal(await finds(client, newer), false);
});

test("with an id, a call's hash finds its run at the same price limit or a higher one", async () => {
  const { client, save } = await setUpRuns();
  const call = { ...other, id: "May", callHash: CALL_HASH };
  assert.equal(await finds(client, call), false);

  await save({ key: getRunKey(client, "May"), callHash: CALL_HASH });
  const findsAt = (price: bigint) => finds(client, withTerms({ priceCeiling: price }, call));
  assert.deepEqual(await Promise.all([-1n, 0n, 1n].map((more) => findsAt(priceCeiling + more))), [false, true, true]);

  assert.equal(await finds(client, { ...call, callHash: OTHER_HASH }), false);
});

test("a run without a call hash is found by its saved id, whatever the call loads", async () => {
  const { client, save } = await setUpRuns();
  const id = toSavedId((await save({ key: getRunKey(client, "May") })).key);
  assert.deepEqual(
    [await finds(client, { ...other, id: "May" }), await finds(client, { ...other, id })],
    [false, true],
  );
  assert.equal(await finds(client, { ...other, id, public: true }), false);

  await save({ key: getRunKey(client, "May"), callHash: CALL_HASH });
  assert.equal(await finds(client, { ...other, id }), false);
});

test("says how a call differs from the run with its id", async () => {
  const { client, save } = await setUpRuns();
  const run = await save();

  for (const [draft, difference] of [
    [DRAFT, undefined],
    [withTerms({ priceCeiling: priceCeiling + 1n }), undefined],
    [withTerms({ priceCeiling: 999_999n }), "priceCeiling: 1000000, not 999999"],
    [withTerms({ bond: 1n }), "bond: 500000, not 1"],
    [other, OTHER_WORK],
  ] as const)
    assert.equal(await findDifference(client, run, draft), difference);
});

const BATCH: BatchDraft = { package: DRAFT.package, options: DRAFT.options, tasks: [{ args: ["1"] }] };

async function setUpBatches() {
  const { client, save } = await setUpRuns();
  const saveBatch = (draft: BatchDraft, changes = {}) => save({ ...identifyBatch(client, draft), ...changes });
  const find = async (draft: BatchDraft) => {
    const found = await withSavedBatch(client, draft);
    return [found.fingerprint, found.package, ...(found.isChanged ? ["changed"] : [])];
  };
  return { client, saveBatch, find };
}

for (const id of [undefined, "May"]) {
  test(`a batch ${id ? "with" : "without"} an id is found by its package, or as changed by its call`, async () => {
    const { saveBatch, find } = await setUpBatches();
    const batch = { ...BATCH, id };
    const changed = { ...batch, package: OTHER_PACKAGE };
    await saveBatch(batch, { callHash: OTHER_HASH });
    const { fingerprint } = await saveBatch(batch, { callHash: CALL_HASH });

    assert.deepEqual(await find(batch), [fingerprint, batch.package]);
    assert.deepEqual(await find({ ...changed, callHash: CALL_HASH }), [fingerprint, OTHER_PACKAGE, "changed"]);
    assert.deepEqual(await find({ ...changed, callHash: OTHER_HASH }), [undefined, OTHER_PACKAGE]);
    assert.deepEqual(await find({ ...batch, id: "June", callHash: CALL_HASH }), [undefined, batch.package]);
  });
}

test("a batch keeps the previous version of its ready program", async () => {
  const { saveBatch, find } = await setUpBatches();
  const load = async (name: string) => ({
    ...BATCH,
    package: scriptPackage((await findProgram(name)?.source()) ?? ""),
  });
  const previous = await load("totals@1.1");
  const { fingerprint } = await saveBatch(previous);

  for (const name of ["totals@1.2", "totals"])
    assert.deepEqual(await find(await load(name)), [fingerprint, previous.package]);
});

test("a batch that moved to a newer Python is found by a call that asks for it", async () => {
  const { client, saveBatch, find } = await setUpBatches();
  const newer = { ...BATCH, package: toPython("python-3.13.wasm") };
  const asked = identifyBatch(client, newer);
  const { fingerprint } = await saveBatch(BATCH, {
    moved: { fingerprint: asked.fingerprint, alias: toAlias(asked.key) },
  });

  assert.deepEqual(await find(newer), [fingerprint, newer.package]);
});

test("a batch without a call hash is found by its saved id, and no new batch gets such an id", async () => {
  const { saveBatch, find } = await setUpBatches();
  const { key, fingerprint } = await saveBatch(BATCH);
  const changed = { ...BATCH, package: OTHER_PACKAGE, id: toSavedId(key) };
  assert.deepEqual(await find(changed), [fingerprint, OTHER_PACKAGE, "changed"]);

  await saveBatch(BATCH, { callHash: CALL_HASH });
  assert.deepEqual(await find(changed), [undefined, OTHER_PACKAGE]);
  await assertCode(find({ ...changed, id: toSavedId(`batch-${OTHER_HASH}`) }), "RUN_UNKNOWN");
});
