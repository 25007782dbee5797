import assert from "node:assert/strict";
import { test } from "node:test";
import { FatalError, type Package, ReportCode } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { preview, previewApart, requireResult, tryProgram } from "./preview.ts";

const engine = newestEngine("quickjs");
const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
const pkg: Package = {
  manifest: { version: 1, engine, program: "sum.js", args: [], env: {}, limits },
  files: new Map([["sum.js", new TextEncoder().encode("export default 40 + 2;")]]),
};

test("requesters can look at their program on a machine where no provider could run", async () => {
  const signal = new AbortController().signal;
  const isolated = async (): Promise<never> => {
    throw new FatalError("ISOLATION_UNAVAILABLE", "This is another Node.");
  };
  const result = await preview(pkg, signal, isolated);
  assert.equal(result.kind === "ok" && new TextDecoder().decode(result.output), "42\n");
  const endless = await preview(
    {
      manifest: { ...pkg.manifest, limits: { ...limits, fuel: Number.MAX_SAFE_INTEGER, wallTimeMs: 100 } },
      files: new Map([["sum.js", new TextEncoder().encode("for (;;);")]]),
    },
    signal,
    isolated,
  );
  assert.equal(endless.kind === "report" && endless.code, ReportCode.WallTime);
  // A stranger's program isn't theirs.
  await assert.rejects(previewApart(pkg, signal, isolated), { code: "ISOLATION_UNAVAILABLE" });
  const broken = async (): Promise<never> => {
    throw new FatalError("PACKAGE_MALFORMED", "It is no package.");
  };
  await assert.rejects(preview(pkg, signal, broken), { code: "PACKAGE_MALFORMED" });
});

test("nobody pays for a program that fails, never ends or gives nothing", async () => {
  const signal = new AbortController().signal;
  const program = (text: string): Package => ({
    ...pkg,
    manifest: { ...pkg.manifest, limits: { ...limits, fuel: 20_000_000 } },
    files: new Map([["sum.js", new TextEncoder().encode(text)]]),
  });
  await requireResult(program("print(42)"), signal);
  assert.equal((await tryProgram(program("console.log(42)"), signal)).diagnostics, "42\n");
  for (const [text, code, message] of [
    ["console.log(42)", "RESULT_EMPTY", /console\.log/],
    ["for (;;) {}", "JOB_FAILED", /--fuel .* Raise the limit/],
    ["quorate.exit(3)", "JOB_FAILED", /exit code 3/],
    ["throw new Error('no rows')", "JOB_FAILED", /no rows/],
    ['console.log("InternalError: stack overflow"); quorate.exit(1)', "JOB_FAILED", /--memory/],
    ['console.log("unreachable"); quorate.exit(1)', "JOB_FAILED", /nested too deeply/],
    // As Python says it: what lies here can come along, and so can a wheel.
    [
      `console.log("No such file or directory: '${import.meta.filename}'"); quorate.exit(1)`,
      "JOB_FAILED",
      /--data \S*preview\.test\.ts/,
    ],
    [
      "console.log(`ModuleNotFoundError: No module named 'yaml.loader'`); quorate.exit(1)",
      "JOB_FAILED",
      /module yaml\./,
    ],
    [
      "console.log(`ModuleNotFoundError: No module named 'requests'`); quorate.exit(1)",
      "JOB_FAILED",
      /Download the data first/,
    ],
  ] as const) {
    await assert.rejects(requireResult(program(text), signal), { code, message }, text);
  }
});
