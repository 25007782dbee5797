import assert from "node:assert/strict";
import { test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { sizeBatch } from "../jobs/prepare/size-batch.ts";
import { sizeJob } from "../jobs/prepare/size-job.ts";
import { loadProgram } from "../load/load-program.ts";
import { scriptPackage } from "../testing/script-package.ts";
import { createWarningHooks } from "./warning-hooks.ts";

async function preview(program: string, source: string): Promise<void> {
  const pkg = await loadProgram({ program, files: { [program]: source } });
  await sizeJob({ run: runPackage }, pkg, { hooks: createWarningHooks(() => {}) }, {});
}

test("a wrong result stops a job and a batch before payment", async () => {
  const source = "console.log(new Date())";
  await assert.rejects(preview("a.js", source), { code: "PREVIEW_WRONG", details: { cause: "clock" } });

  const batch = { tasks: [{ args: [] }], localRun: true };
  await assert.rejects(sizeBatch({ run: runPackage }, scriptPackage(source), batch), { code: "PREVIEW_WRONG" });
});

test("a script's error names the option that would help", async () => {
  const source = 'throw Error("\\nUsage: a.js MONTH")';
  await assert.rejects(preview("a.js", source), { code: "PREVIEW_FAILED", message: /arguments with args\./ });
});
