import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { EMPTY_RESULT } from "@quorate/sdk/internal";
import type { Tasks } from "@quorate/sdk/tasks";
import type { Context } from "../../framework/context.ts";
import type { LoadedPackage } from "../../package/load-package.ts";
import { planJobs } from "./task-trial.ts";

async function plan(source: string) {
  const warnings: string[] = [];
  const output = { progress() {}, step() {}, warn: (text: string) => warnings.push(text) };
  const context = { signal: new AbortController().signal, output } as unknown as Context;
  const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
  const pkg: LoadedPackage = {
    manifest: { version: 1, engine: newestEngine("quickjs"), program: "task.js", args: [], env: {}, limits },
    files: new Map([["task.js", utf8(source)]]),
    autoLimits: { outputBytes: limits.outputBytes },
  };

  const work = { tasks: [{ args: ["a"] }, { args: ["b"] }] } as unknown as Tasks;
  return { ...(await planJobs(context, pkg, work, [0, 1], {})), warnings };
}

test("a batch warns before payment only if none of its sampled tasks has output", async () => {
  assert.deepEqual((await plan("console.error(42);")).warnings, [EMPTY_RESULT]);
  assert.deepEqual((await plan('if (process.argv.at(-1) === "b") print(42);')).warnings, []);
});

test("a batch gets the limits that its largest sampled task needs", async () => {
  const { limits, warnings } = await plan('print("x".repeat(process.argv.at(-1) === "b" ? 2e6 : 1));');
  assert.deepEqual([limits.outputBytes, limits.memoryBytes, warnings], [2 ** 22, 2 ** 26, []]);
});
