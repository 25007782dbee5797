import assert from "node:assert/strict";
import { test } from "node:test";
import { LOADER_VERSION } from "@quorate/sdk/internal/node";
import type { Tasks } from "@quorate/sdk/internal/tasks";
import { loadProgram } from "@quorate/sdk/node";
import { identifyWork } from "./identify-work.ts";

async function toCommand({ loadsAs = "print(1)", inputsHash = "same", task = "Ada", suffix = "" }) {
  const pkg = await loadProgram({ program: "main.js", files: { "main.js": loadsAs } });
  return { pkg, work: { tasks: [{ args: [task] }] } as unknown as Tasks, inputs: { inputsHash }, suffix };
}

test("a folder's batch stays with its command after the loader has changed, and with no other", async () => {
  const saved = await identifyWork(await toCommand({}), undefined);
  assert.deepEqual(await identifyWork(await toCommand({ loadsAs: "print(2)" }), saved), { ...saved, isChanged: true });

  for (const changes of [{ loadsAs: "print(2)", inputsHash: "other" }, { task: "Ben" }, { suffix: "/" }])
    assert.notEqual((await identifyWork(await toCommand(changes), saved)).work, saved.work);
});

test("a command with another hash can only claim the batch of an earlier loader", async () => {
  const saved = await identifyWork(await toCommand({}), undefined);
  const command = await toCommand({ loadsAs: "print(2)", inputsHash: "other" });
  const claim = { ...command, claimedCall: (await identifyWork(command, undefined)).call };

  assert.equal((await identifyWork(claim, saved)).work, saved.work);
  assert.notEqual((await identifyWork(claim, { ...saved, loader: LOADER_VERSION })).work, saved.work);
});
