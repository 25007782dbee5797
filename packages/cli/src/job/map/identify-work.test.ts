import assert from "node:assert/strict";
import { test } from "node:test";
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
