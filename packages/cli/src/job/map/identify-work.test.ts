import assert from "node:assert/strict";
import { test } from "node:test";
import { getIdentities } from "@quorate/sdk/internal/node";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import { loadProgram } from "@quorate/sdk/node";
import { identifyWork } from "./identify-work.ts";

async function toCommand({ loadsAs = "print(1)", inputsHash = "same", task = "Ada", suffix = "" }) {
  const pkg = await loadProgram({ program: "main.js", files: { "main.js": loadsAs } });
  return { pkg, work: { tasks: [{ args: [task] }] } as unknown as Tasks, inputs: { inputsHash }, suffix };
}

test("a folder's batch stays with its command after the loader has changed, and with no other", async (t) => {
  const saved = await identifyWork(await toCommand({}), undefined, assert.fail);

  const warn = t.mock.fn();
  assert.deepEqual(await identifyWork(await toCommand({ loadsAs: "print(2)" }), saved, warn), saved);
  assert.equal(warn.mock.callCount(), 1);

  for (const changes of [{ loadsAs: "print(2)", inputsHash: "other" }, { task: "Ben" }, { suffix: "/" }])
    assert.notEqual((await identifyWork(await toCommand(changes), saved, assert.fail)).work, saved.work);
});

test("a batch keeps its interpreter, although its script's header now chooses another", async () => {
  const source = { program: "a.py", files: { "a.py": '# /// script\n# requires-python = ">=3.13"\n# ///\n' } };
  const command = await toCommand({});
  const older = await loadProgram({ ...source, runtime: "python-3.11" });
  const begun = await identifyWork({ ...command, pkg: older, inputs: {} }, undefined, assert.fail);

  const pkg = await loadProgram(source);
  const inputs = getIdentities(pkg) ?? assert.fail();
  assert.equal(pkg.manifest.program, "python-3.13.5.wasm");

  const unmatched = await identifyWork({ ...command, pkg, inputs }, begun, assert.fail);
  assert.notEqual(unmatched.work, begun.work);

  const resumed = await identifyWork({ ...command, pkg, inputs, claimedCall: unmatched.call }, begun, () => {});
  const again = await identifyWork({ ...command, pkg, inputs }, resumed, () => {});
  for (const { work, kept } of [resumed, again]) assert.deepEqual([work, kept?.manifest], [begun.work, older.manifest]);
});
