import assert from "node:assert/strict";
import { test } from "node:test";
import type { Package } from "@quorate/core";
import { assertCode } from "@quorate/testkit";
import { scriptPackage } from "../../testing/script-package.ts";
import { getKeptPackage, type Identities, matchRuns } from "./match-runs.ts";

const [loaded, other] = ["1", "2"].map(scriptPackage) as [Package, Package];
const RUNS = [
  { key: "same package", pkg: loaded, callHash: "other" },
  { key: "same package, no hash", pkg: loaded, callHash: undefined },
  { key: "own", pkg: loaded, callHash: "own" },
  { key: "own, as another package", pkg: other, callHash: "own" },
  { key: "no hash", pkg: other, callHash: undefined },
  { key: "another call's", pkg: other, callHash: "other" },
];

async function listMatches(call: Identities) {
  const found = matchRuns(call, {
    findByCall: async (hash) => RUNS.filter(({ callHash }) => callHash === hash),
    findByPackage: async (wanted) => RUNS.filter(({ pkg }) => pkg.files === wanted.files),
  });

  const matches = [];
  for await (const { run, pkg, isChanged } of found) matches.push([run.key, pkg, isChanged]);
  return matches;
}

test("a call's own runs come first, and then those with its package", async () => {
  assert.deepEqual(await listMatches({ callHash: "own", package: loaded }), [
    ["own", loaded, false],
    ["own, as another package", undefined, true],
    ["same package", loaded, false],
    ["same package, no hash", loaded, false],
  ]);
});

test("a call without a hash doesn't own the runs that have none", async () => {
  assert.deepEqual(await listMatches({}), []);
});

test("a batch whose package has changed keeps the Python that it began on, or stops", async () => {
  const [older, newer] = ["python-3.11.2.wasm", "python-3.13.5.wasm"].map((program) => ({
    manifest: { ...loaded.manifest, program, shared: { [program]: { cid: "", bytes: 1 } } },
    files: loaded.files,
  })) as [Package, Package];
  const keep = (interpreter: string | undefined, current: Package, offered?: Package, isChanged = true) =>
    getKeptPackage({ run: { interpreter }, isChanged }, current, offered && (async () => offered));

  assert.deepEqual(await keep(undefined, newer, older), older);
  assert.deepEqual(await keep(newer.manifest.program, older, newer), newer);
  await assertCode(keep(undefined, newer), "BATCH_CHANGED");

  assert.equal(await keep(undefined, newer, older, false), undefined);
  assert.equal(await keep(undefined, older, newer), undefined);
  assert.equal(await keep(newer.manifest.program, older, older), undefined);
});
