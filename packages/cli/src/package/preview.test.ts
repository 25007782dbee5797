import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { FatalError, type Package, ReportCode } from "@quorate/core";
import { newestEngine } from "@quorate/sandbox";
import { runIsolated } from "@quorate/sandbox/node";
import { loadPackage } from "./load-package.ts";
import {
  checkStartup,
  getStartupWarning,
  preview,
  previewIsolated,
  requireResult,
  runOnProvidersEngine,
  tryProgram,
} from "./preview.ts";

const context = { signal: new AbortController().signal, output: { progress() {} } };
const engine = newestEngine("quickjs");
const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
const pkg: Package = {
  manifest: { version: 1, engine, program: "sum.js", args: [], env: {}, limits },
  files: new Map([["sum.js", new TextEncoder().encode("export default 40 + 2;")]]),
};

test("requesters can preview their program on a machine where no provider could run", async () => {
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
  // That doesn't apply to someone else's program.
  await assert.rejects(previewIsolated(pkg, signal, isolated), { code: "ISOLATION_UNAVAILABLE" });
  const broken = async (): Promise<never> => {
    throw new FatalError("PACKAGE_MALFORMED", "It is no package.");
  };
  await assert.rejects(preview(pkg, signal, broken), { code: "PACKAGE_MALFORMED" });
});

test("downloads the providers' Node only if it's missing, and never falls back to a thread for a reference run", async () => {
  const onAnotherNode: typeof runIsolated = async (given, options) => {
    if (options.pinnedNode === undefined) throw new FatalError("ISOLATION_UNAVAILABLE", "This is another Node.");
    return runIsolated(given, options);
  };
  const offline = async (): Promise<never> => {
    throw new Error("npm wasn't found");
  };
  const { signal } = context;
  assert.equal((await runOnProvidersEngine(pkg, signal, runIsolated, offline)).kind, "ok");
  assert.equal((await runOnProvidersEngine(pkg, signal, onAnotherNode, async () => process.execPath)).kind, "ok");
  await assert.rejects(runOnProvidersEngine(pkg, signal, onAnotherNode, offline), {
    code: "ENGINE_UNAVAILABLE",
    message: /either may be wrong\. npm wasn't found/,
  });
});

test("refuses to pay for a program that fails, never ends or has no output", async () => {
  const program = (text: string): Package => ({
    ...pkg,
    manifest: { ...pkg.manifest, limits: { ...limits, fuel: 20_000_000 } },
    files: new Map([["sum.js", new TextEncoder().encode(text)]]),
  });
  await requireResult(program("print(42)"), context);
  await requireResult(program("console.log(42)"), context);
  assert.equal((await tryProgram(program("console.error(42)"), context)).diagnostics, "42\n");
  for (const [text, code, message] of [
    ["console.error(42)", "RESULT_EMPTY", /Standard error doesn't count/],
    ["for (;;) {}", "JOB_FAILED", /--fuel allows.* doesn't finish with .*--fuel \d+ either/],
    ["quorate.exit(3)", "JOB_FAILED", /exit code 3/],
    ["throw new Error('no rows')", "JOB_FAILED", /no rows/],
    ['console.log("InternalError: stack overflow"); quorate.exit(1)', "JOB_FAILED", /--memory/],
    ['console.log("unreachable"); quorate.exit(1)', "JOB_FAILED", /nested too deeply/],
    // Python's wording. A local module can be included, and so can a wheel.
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
    await assert.rejects(requireResult(program(text), context), { code, message }, text);
  }
});

for (const [name, file, source, options, option] of [
  ["fuel", "a.js", "let n = 0; for (let i = 0; i < 2e6; i++) n += i; print(n)", { fuel: "20000000" }, "fuel"],
  ["memory", "a.js", "print(new Uint8Array(100e6).length)", { memory: "64M" }, "memory"],
  ["output", "a.js", "print('x'.repeat(3e6))", { output: "1M" }, "output"],
  [
    "memory for temporary files",
    "a.lua",
    "local f = io.open('/tmp/x', 'w') for _ = 1, 100 do assert(f:write(('x'):rep(1e6))) end f:close() print(1)",
    { memory: "32M" },
    "memory",
  ],
] as const) {
  test(`an error about too little ${name} suggests options that work`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "quorate-limits-"));
    t.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, file), source);
    const run = async (typed: object) => tryProgram(await loadPackage(join(folder, file), typed, folder), context);
    const { message } = await run(options).then(
      () => assert.fail("it finished"),
      (error) => error,
    );
    const [, flags = ""] = /It finishes with (.*)$/.exec(message) ?? assert.fail(message);
    const advised = Object.fromEntries(
      [...flags.matchAll(/--(\S+) (\S+)/g)].map(([, flag, value]) => [flag?.replace("-time", "Time"), value]),
    );
    assert.ok(option in advised, message);
    assert.equal((await run({ ...options, ...advised })).kind, "ok");
  });
}

test("a program that this machine can't finish isn't called broken", async () => {
  const usage = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
  const seen = { kind: "report", code: ReportCode.HostFailure, detail: "Out of memory.", usage } as const;

  await assert.rejects(requireResult(pkg, context, seen), {
    code: "JOB_FAILED",
    message: /Out of memory\. Nothing was requested or paid\. If it only needs a bigger machine, add --no-preview/,
  });
});

test("a failure in the startup check is pointed out, and a long run isn't", async () => {
  const getWarning = async (text: string) => {
    const manifest = { ...pkg.manifest, limits: { ...limits, fuel: 2_000_000_000 } };
    const program = { manifest, files: new Map([["sum.js", new TextEncoder().encode(text)]]) };
    return getStartupWarning(program, await checkStartup(program, context.signal));
  };

  assert.match((await getWarning("quorate.exit(3)")) ?? "", /already fails here: it ended with exit code 3/);
  assert.equal(await getWarning("for (;;) {}"), undefined);
});
