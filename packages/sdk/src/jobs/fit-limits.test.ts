import assert from "node:assert/strict";
import { test } from "node:test";
import { type Engine, FailureCause, fuelFor, type Package, ReportCode, type RunLimits } from "@quorate/core";
import { newestEngine, type RunResult } from "@quorate/sandbox";
import { fitLimits } from "./fit-limits.ts";
import { getAutoLimits, type LimitOptions, resolveLimits } from "./limits.ts";
import { sizeJob } from "./prepare/size-job.ts";

const MIB = 2 ** 20;
const DEFAULTS = resolveLimits();
const [JAVASCRIPT, WASI] = [newestEngine("quickjs"), newestEngine("wasi-p1")];

type Program = (limits: RunLimits) => RunResult;

/** A program that needs this much, and fails with less. */
function needing({ fuel = 1, memoryBytes = 1, outputBytes = 1, wallTimeMs = 1 }: Partial<RunLimits>): Program {
  return (limits) => {
    const usage = { fuel: Math.min(fuel, limits.fuel), memoryBytes, outputBytes, elapsedMs: wallTimeMs };
    const fail = (cause: FailureCause): RunResult => ({ kind: "failed", cause, exitCode: 0, usage, diagnostics: "" });

    if (wallTimeMs > limits.wallTimeMs) return { kind: "report", code: ReportCode.WallTime, detail: "", usage };
    if (memoryBytes > limits.memoryBytes) return fail(FailureCause.MemoryExceeded);
    if (fuel > limits.fuel) return fail(FailureCause.FuelExhausted);
    if (outputBytes > limits.outputBytes) return fail(FailureCause.OutputExceeded);
    return { kind: "ok", output: Uint8Array.of(1), usage, diagnostics: "" };
  };
}

function buildPackage(engine: Engine, limits: RunLimits): Package {
  return { manifest: { version: 1, engine, program: "main", args: [], env: {}, limits }, files: new Map() };
}

async function fit(engine: Engine, program: Program, given: LimitOptions = {}) {
  const limits = resolveLimits(given);
  const runs: RunLimits[] = [];
  const run = async ({ manifest }: Package): Promise<RunResult> => {
    runs.push(manifest.limits);
    return program(manifest.limits);
  };

  const { pkg, result } = await fitLimits(buildPackage(engine, limits), getAutoLimits(given, limits), { run });
  return { limits: pkg.manifest.limits, kind: result.kind, runs };
}

test("a program that fits the defaults runs once, and keeps them", async () => {
  for (const engine of [JAVASCRIPT, WASI]) {
    const { limits, runs } = await fit(engine, needing({ ...DEFAULTS, wallTimeMs: DEFAULTS.wallTimeMs / 2 }));
    assert.deepEqual([limits, runs.length], [DEFAULTS, 1]);
  }
});

test("JavaScript finds its fuel in one run, and gets the time that goes with it", async () => {
  for (const [fuel, wallTimeMs] of [
    [DEFAULTS.fuel + 1, 180_000],
    [fuelFor(180_000), 180_000],
    [fuelFor(180_000) + 1, 600_000],
  ] as const) {
    const { limits, kind, runs } = await fit(JAVASCRIPT, needing({ fuel }));
    assert.deepEqual([limits, kind, runs.length], [{ ...DEFAULTS, wallTimeMs, fuel: fuelFor(wallTimeMs) }, "ok", 1]);
  }
});

test("WebAssembly last runs with exactly the limits that seed the providers' random numbers", async () => {
  const { limits, runs } = await fit(WASI, needing({ fuel: 170e9, memoryBytes: 600 * MIB, outputBytes: 5 * MIB }));

  assert.deepEqual(limits, { fuel: 300e9, wallTimeMs: 180_000, memoryBytes: 1_024 * MIB, outputBytes: 16 * MIB });
  assert.deepEqual({ ...runs.at(-1), wallTimeMs: 180_000 }, limits);
});

test("a slow run gets more time, and keeps its fuel", async () => {
  const { limits, runs } = await fit(WASI, needing({ wallTimeMs: 70_000 }));
  assert.deepEqual([limits, runs.length], [{ ...DEFAULTS, wallTimeMs: 180_000 }, 1]);
});

test("the time limit is at least twice the CPU time, however busy this machine is", async () => {
  for (const [times, wallTimeMs] of [
    [{ elapsedMs: 200_000, cpuMs: 10_000 }, 60_000],
    [{ elapsedMs: 200_000, cpuMs: 59_900 }, 180_000],
    [{ elapsedMs: 20_000, cpuMs: 50_000 }, 60_000],
    [{ elapsedMs: 59_900 }, 180_000],
  ] as const) {
    const result = needing({})(DEFAULTS);
    const { limits } = await fit(WASI, () => ({ ...result, usage: { ...result.usage, ...times } }));
    assert.equal(limits.wallTimeMs, wallTimeMs, JSON.stringify(times));
  }
});

test("a limit that was given stays exact, and time and fuel count as one", async () => {
  for (const [given, needs] of [
    [{ memoryBytes: DEFAULTS.memoryBytes }, { memoryBytes: 300 * MIB }],
    [{ outputBytes: 1_000 }, { outputBytes: 1_001 }],
    [{ wallTimeMs: 60_000 }, { fuel: 170e9 }],
    [{ fuel: 200e9 }, { wallTimeMs: 70_000 }],
  ] as const) {
    const { limits, kind, runs } = await fit(JAVASCRIPT, needing(needs), given);
    assert.deepEqual([limits, runs.length], [resolveLimits(given), 1]);
    assert.notEqual(kind, "ok");
  }
});

test("a runaway program stops at the top step", async () => {
  const endless = await fit(WASI, needing({ fuel: Infinity }));
  assert.deepEqual([endless.kind, endless.runs.map(({ fuel }) => fuel)], ["failed", [100e9, 300e9, 1_000e9]]);

  const greedy = await fit(JAVASCRIPT, needing({ memoryBytes: Infinity }));
  assert.deepEqual([greedy.kind, greedy.limits.memoryBytes], ["failed", 2_048 * MIB]);
});

test("a program that survives a refused allocation gets the memory, unless no step is enough", async () => {
  const catching = (bytes: number): Program => {
    const result = needing({})(DEFAULTS);
    return ({ memoryBytes }) => (memoryBytes < bytes ? { ...result, wasRefusedMemory: true } : result);
  };
  assert.equal((await fit(WASI, catching(300 * MIB))).limits.memoryBytes, 512 * MIB);

  const { limits, kind } = await fit(WASI, catching(Infinity));
  assert.deepEqual([limits, kind], [DEFAULTS, "ok"]);
});

test("a job isn't paid for with guessed limits when this machine gives up above the defaults", async () => {
  const program = needing({ memoryBytes: 600 * MIB });
  const run = async ({ manifest: { limits } }: Package): Promise<RunResult> => {
    const result = program(limits);
    if (limits.memoryBytes === DEFAULTS.memoryBytes) return result;
    return { kind: "report", code: ReportCode.HostFailure, detail: "Out of memory.", usage: result.usage };
  };

  await assert.rejects(sizeJob({ run }, buildPackage(WASI, DEFAULTS), { autoLimits: DEFAULTS }, {}), {
    code: "PREVIEW_FAILED",
    message: /set its limits and pass localRun: false/,
  });
});
