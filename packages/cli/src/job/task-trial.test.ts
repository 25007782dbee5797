import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { EMPTY_RESULT } from "@quorate/sdk/internal";
import type { Tasks } from "@quorate/sdk/tasks";
import type { Context } from "../framework/context.ts";
import { planJobs } from "./task-trial.ts";

async function getWarnings(source: string): Promise<string[]> {
  const warnings: string[] = [];
  const output = { progress() {}, step() {}, warn: (text: string) => warnings.push(text) };
  const context = { signal: new AbortController().signal, output } as unknown as Context;
  const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
  const pkg: Package = {
    manifest: { version: 1, engine: newestEngine("quickjs"), program: "task.js", args: [], env: {}, limits },
    files: new Map([["task.js", utf8(source)]]),
  };

  await planJobs(context, pkg, { tasks: [{ args: ["a"] }, { args: ["b"] }] } as unknown as Tasks, [0, 1], {});
  return warnings;
}

test("a batch warns before payment only if none of its sampled tasks has output", async () => {
  assert.deepEqual(await getWarnings("console.error(42);"), [EMPTY_RESULT]);
  assert.deepEqual(await getWarnings('if (process.argv.at(-1) === "b") print(42);'), []);
});
