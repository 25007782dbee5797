import assert from "node:assert/strict";
import { test } from "node:test";
import { runPackage } from "@quorate/sandbox";
import { sizeJob } from "../jobs/prepare/size-job.ts";
import { loadProgram } from "../load/load-program.ts";
import { createWarningHooks } from "./warning-hooks.ts";

async function preview(program: string, source: string): Promise<string> {
  const warnings: string[] = [];
  const pkg = await loadProgram({ program, files: { [program]: source } });
  await sizeJob({ run: runPackage }, pkg, { hooks: createWarningHooks((text) => warnings.push(text)) }, {});
  return warnings.join("\n");
}

test("warns before payment exactly when logged lines are left out of the result", async () => {
  for (const other of ["print(2)", "export default 2", 'quorate.files.write("a", "2")'])
    assert.match(await preview("a.js", `console.log(1); ${other}`), /console\.log are left out.*use print\(\)/, other);
  for (const source of ["console.log(1)", "console.error(1); print(2)"])
    assert.equal(await preview("a.js", source), "");
});

test("warns about a logged Buffer that is cut off", async () => {
  assert.match(await preview("a.js", "console.log(Buffer.alloc(51))"), /first 50 bytes/);
});

test("the error for newer syntax names Python's version", async () => {
  await assert.rejects(preview("a.py", "type Row = dict"), { code: "PREVIEW_FAILED", message: /Python 3\.11\.2/ });
});

test("passes on a script's RuntimeWarning, and no other log", async () => {
  const script = 'import warnings\nwarnings.warn("overflow", RuntimeWarning)\nwarnings.warn("old")\nprint(1)';
  assert.match(await preview("a.py", script), /^Check the result.*: RuntimeWarning: overflow$/);
});
