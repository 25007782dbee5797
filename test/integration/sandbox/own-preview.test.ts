import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

const PREVIEW = `
import { packageScript } from "@quorate/sdk/jobs";
import { previewOwn } from "@quorate/sdk/node";

const result = await previewOwn(packageScript({ script: "print(6 * 7)" }), new AbortController().signal);
if (!(result.usage.cpuMs > 0)) throw new Error("The CPU time is missing.");
process.stdout.write(result.output ?? JSON.stringify(result));
`;

test("a preview works under a data limit that is too low for an isolated process", () => {
  const args = [`--data=${2 ** 30}`, process.execPath, "--input-type=module", "--eval", PREVIEW];
  assert.equal(execFileSync("prlimit", args, { cwd: import.meta.dirname, encoding: "utf8" }), "42\n");
});

test("an isolated preview measures its CPU time", () => {
  const args = ["--input-type=module", "--eval", PREVIEW];
  assert.equal(execFileSync(process.execPath, args, { cwd: import.meta.dirname, encoding: "utf8" }), "42\n");
});
