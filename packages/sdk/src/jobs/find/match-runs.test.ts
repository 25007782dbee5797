import assert from "node:assert/strict";
import { test } from "node:test";
import type { Package } from "@quorate/core";
import { scriptPackage } from "../../testing/script-package.ts";
import { type Identities, matchRuns } from "./match-runs.ts";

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
