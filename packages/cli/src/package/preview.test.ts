import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FailureCause, FatalError, type Package, ReportCode } from "@quorate/core/internal";
import { newestEngine, type RunResult, runPackage } from "@quorate/sandbox/internal";
import { runIsolated } from "@quorate/sandbox/node";
import { type LoadedPackage, loadPackage } from "./load-package.ts";
import {
  checkStartup,
  getShortResult,
  getStartupWarning,
  preview,
  previewIsolated,
  requireResult,
  runOnProvidersEngine,
  sizeProgram,
  tryProgram,
} from "./preview.ts";

const context = { signal: new AbortController().signal, output: { progress() {}, step() {}, warn() {} } };
const engine = newestEngine("quickjs");
const limits = { fuel: 1_000_000_000, memoryBytes: 2 ** 26, outputBytes: 2 ** 20, wallTimeMs: 10_000 };
const pkg: Package = {
  manifest: { version: 1, engine, program: "sum.js", args: [], env: {}, limits },
  files: new Map([["sum.js", new TextEncoder().encode("export default 40 + 2;")]]),
};

const NO_USAGE = { fuel: 0, memoryBytes: 0, outputBytes: 0, elapsedMs: 0 };
const MIB = 2 ** 20;

async function loadSource(t: TestContext, file: string, source: string, options = {}): Promise<LoadedPackage> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-limits-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, file), source);
  return await loadPackage(join(folder, file), options, folder);
}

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
  const fuel = 20_000_000;
  const program = (text: string): LoadedPackage => ({
    paths: [],
    autoLimits: {},
    manifest: { ...pkg.manifest, limits: { ...limits, fuel } },
    files: new Map([["sum.js", new TextEncoder().encode(text)]]),
  });
  // With all the fuel that it's retried with, the endless loop would take half a minute.
  const runBriefly: typeof preview = ({ manifest, files }) =>
    runPackage({ manifest: { ...manifest, limits: { ...manifest.limits, fuel } }, files });

  await requireResult(program("print(42)"), context);
  await requireResult(program("console.log(42)"), context);
  assert.equal((await tryProgram(program("console.error(42)"), context)).diagnostics, "42\n");
  await assert.rejects(requireResult(program("print(new Date().getFullYear())"), context), {
    code: "PREVIEW_WRONG",
    message: /--arg \d{4}-/,
  });
  for (const [text, code, message] of [
    ["console.error(42)", "RESULT_EMPTY", /Standard error doesn't count/],
    ["for (;;) {}", "JOB_FAILED", /--fuel allows.* doesn't finish with .*--fuel \d+ either/],
    ["quorate.exit(3)", "JOB_FAILED", /exit code 3/],
    ["throw new Error('no rows')", "JOB_FAILED", /no rows/],
    ['console.log("InternalError: stack overflow"); quorate.exit(1)', "JOB_FAILED", /--memory/],
    ['console.log("unreachable"); quorate.exit(1)', "JOB_FAILED", /nested too deeply/],
    // Python's wording.
    [
      "console.log(`ModuleNotFoundError: No module named 'requests'`); quorate.exit(1)",
      "JOB_FAILED",
      /Download the data first/,
    ],
  ] as const) {
    await assert.rejects(requireResult(program(text), context, runBriefly), { code, message }, text);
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
    const run = async (typed: object) => (await sizeProgram(await loadSource(t, file, source, typed), context)).result;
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

const PYTHON_RANDOM = "import random\nprint(random.random())\n";

for (const [name, file, source, raised] of [
  ["keeps the default limits", "a.py", PYTHON_RANDOM, {}],
  ["gets more output", "a.py", `${PYTHON_RANDOM}print("123456789\\n" * 500_000)`, { outputBytes: 16 * MIB }],
  ["gets more memory", "a.py", `${PYTHON_RANDOM}print(len(bytes(600 * 2**20)))`, { memoryBytes: 1_024 * MIB }],
  ["gets more memory", "a.js", "print(Math.random(), new Uint8Array(300e6).length)", { memoryBytes: 512 * MIB }],
  [
    "gets the memory that it would do without",
    "a.js",
    "let a; try { a = new Uint8Array(300e6) } catch {} print(a?.length)",
    { memoryBytes: 512 * MIB },
  ],
  [
    "gets the memory that it would do without",
    "a.py",
    "try: print(len(bytes(600 * 2**20)))\nexcept MemoryError: print(0)",
    { memoryBytes: 1_024 * MIB },
  ],
] as const) {
  test(`${file} ${name}, and has the providers' result`, async (t) => {
    const loaded = await loadSource(t, file, source);
    const { pkg: sized, result } = await sizeProgram(loaded, context);

    // The time follows this machine's speed.
    const { wallTimeMs } = sized.manifest.limits;
    assert.deepEqual(sized.manifest, {
      ...loaded.manifest,
      limits: { ...loaded.manifest.limits, ...raised, wallTimeMs },
    });

    const { output, usage } = await tryProgram(sized, context);
    assert.ok(Buffer.from(result.output).equals(output));
    assert.equal(result.usage.fuel, usage.fuel);
  });
}

test("a program that finishes in the startup check has the providers' random numbers", async (t) => {
  const loaded = await loadSource(t, "a.py", PYTHON_RANDOM);
  const short = await getShortResult(loaded, await checkStartup(loaded, context.signal), context.signal);
  assert.deepEqual(short?.output, (await tryProgram(loaded, context)).output);
});

test("a program beyond the top step is told what providers accept", async (t) => {
  const loaded = await loadSource(t, "a.js", "for (;;);");
  const run = async ({ manifest }: Package): Promise<RunResult> => {
    const usage = { ...NO_USAGE, fuel: manifest.limits.fuel };
    return { kind: "failed", cause: FailureCause.FuelExhausted, exitCode: 0, usage, diagnostics: "" };
  };

  await assert.rejects(requireResult(loaded, context, run), {
    code: "JOB_FAILED",
    message: /1 trillion units of fuel that --wall-time 10m allows.*most that providers accept.*endless loop/,
  });
});

test("a program that this machine can't finish isn't called broken, unless it overflows the stack", async (t) => {
  const loaded = await loadSource(t, "a.js", "print(1)");
  const report = { kind: "report", code: ReportCode.HostFailure, detail: "Out of memory.", usage: NO_USAGE } as const;
  const failure = {
    kind: "failed",
    cause: FailureCause.MemoryExceeded,
    exitCode: 0,
    usage: NO_USAGE,
    diagnostics: "",
  } as const;
  const run = async ({ manifest }: Package) => (manifest.limits.memoryBytes < 1_024 * MIB ? failure : report);

  await assert.rejects(requireResult(loaded, context, run), {
    code: "JOB_FAILED",
    message: /Out of memory\. Nothing was requested or paid\. If it only .* add --no-preview.* from 1G of memory/,
  });
  await assert.rejects(
    requireResult(loaded, context, async () => ({ ...report, isStackOverflow: true })),
    {
      message: /Fix it first\.$/,
    },
  );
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
