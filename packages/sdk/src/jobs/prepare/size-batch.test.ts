import assert from "node:assert/strict";
import { test } from "node:test";
import { type Package, utf8 } from "@quorate/core/internal";
import { newestEngine } from "@quorate/sandbox/internal";
import { warnAboutTrial } from "../../client/batch.ts";
import { EMPTY_RESULT } from "../require-output.ts";
import { sizeBatch } from "./size-batch.ts";

async function plan(source: string) {
  const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 60_000 };
  const pkg: Package = {
    manifest: { version: 1, engine: newestEngine("quickjs"), program: "task.js", args: [], env: {}, limits },
    files: new Map([["task.js", utf8(source)]]),
  };

  const warnings: string[] = [];
  const sized = await sizeBatch({}, pkg, {
    tasks: [{ args: ["a"] }, { args: ["b"] }],
    localRun: true,
    autoLimits: { outputBytes: limits.outputBytes },
    hooks: { showTrial: async (_, run) => warnAboutTrial(await run(), (text) => warnings.push(text)) },
  });
  return { limits: sized.pkg.manifest.limits, warnings };
}

test("a batch warns before payment only if none of its sampled tasks has output", async () => {
  assert.deepEqual((await plan("console.error(42);")).warnings, [EMPTY_RESULT]);
  assert.deepEqual((await plan('if (process.argv.at(-1) === "b") print(42);')).warnings, []);
});

test("a batch gets the limits that its largest sampled task needs", async () => {
  const { limits, warnings } = await plan('print("x".repeat(process.argv.at(-1) === "b" ? 2e6 : 1));');
  assert.deepEqual([limits.outputBytes, limits.memoryBytes, warnings], [2 ** 22, 2 ** 26, []]);
});
