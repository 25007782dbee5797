import assert from "node:assert/strict";
import { test } from "node:test";
import type { Package } from "@quorate/core";
import { scriptPackage } from "../../testing/script-package.ts";
import { getKeptPackage, type Identities, matchRuns } from "./match-runs.ts";

const [today, earlier, unknown] = ["1", "2", "3"].map(scriptPackage) as [Package, Package, Package];
const RUNS = [
  { key: "same package", pkg: today, callHash: "other" },
  { key: "own", pkg: today, callHash: "own" },
  { key: "own, by an earlier loader", pkg: earlier, callHash: "own" },
  { key: "own, by no loader", pkg: unknown, callHash: "own" },
  { key: "a release's", pkg: earlier, callHash: undefined },
  { key: "another call's", pkg: earlier, callHash: "other" },
];

async function listMatches(call: Identities, hasUnhashed = true) {
  const found = matchRuns(call, {
    findByCall: async (hash) => RUNS.filter(({ callHash }) => callHash === hash),
    findByPackage: async (wanted) => RUNS.filter(({ pkg }) => pkg.files === wanted.files),
    hasUnhashed: async () => hasUnhashed,
  });

  const matches = [];
  for await (const { run, pkg, isChanged } of found) matches.push([run.key, pkg, isChanged]);
  return matches;
}

test("a call's own runs come first, then those with its package, then a release's", async () => {
  assert.deepEqual(await listMatches({ callHash: "own", package: today, loadEarlier: async () => [earlier] }), [
    ["own", today, false],
    ["own, by an earlier loader", earlier, true],
    ["own, by no loader", undefined, true],
    ["same package", today, false],
    ["a release's", earlier, true],
  ]);
});

test("a call without a hash doesn't own the runs that have none", async () => {
  assert.deepEqual(await listMatches({}), []);
});

test("an earlier loader's failure only stops a call that may have a release's run", async () => {
  const call = { callHash: "own", loadEarlier: () => Promise.reject(new RangeError()) };

  assert.equal((await listMatches(call, false)).length, 3);
  await assert.rejects(listMatches(call, true), RangeError);
});

test("a batch keeps its package only if today's starts another interpreter", () => {
  const older = { ...today, manifest: { ...today.manifest, program: "older.wasm" } };
  const keep = (pkg?: Package) => getKeptPackage({ run: { key: "" }, pkg, isChanged: true }, today);

  assert.deepEqual([keep(older), keep(earlier), keep()], [older, undefined, undefined]);
});
