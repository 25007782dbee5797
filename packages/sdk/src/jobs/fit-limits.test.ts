import assert from "node:assert/strict";
import { test } from "node:test";
import { type Engine, FailureCause, fuelFor, type Package, ReportCode, type RunLimits } from "@quorate/core/internal";
import { newestEngine, type RunOptions, type RunResult, runPackage } from "@quorate/sandbox/internal";
import type { Headroom } from "../programs/preview-package.ts";
import { fitLimits } from "./fit-limits.ts";
import { getAutoLimits, type LimitOptions, resolveLimits } from "./limits.ts";
import { sizeBatch } from "./prepare/size-batch.ts";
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

/**
 * Like {@link fit}, with a runner that knows `headroom`.
 *
 * @param needs - A function if they depend on the seed.
 * @param program - Default: it fails with less than it needs.
 */
async function fitWithHeadroom(
  needs: Headroom | ((seed: RunLimits) => Headroom),
  { given = {}, program }: { readonly given?: LimitOptions; readonly program?: Program } = {},
) {
  const limits = resolveLimits(given);
  const runs: RunLimits[] = [];
  const run = async ({ manifest }: Package, headroom?: Headroom): Promise<RunResult> => {
    runs.push(manifest.limits);
    const dependsOnLimits = typeof needs === "function";
    const needed = dependsOnLimits ? needs(manifest.limits) : needs;
    const enforced = { ...manifest.limits, ...headroom };
    const result = (program ?? needing(needed))(enforced);
    if (headroom === undefined || result.kind === "report") return result;

    const used = (name: keyof Headroom): number => Math.min(needed[name] ?? 1, enforced[name]);
    const amounts = { fuel: used("fuel"), memoryBytes: used("memoryBytes"), outputBytes: used("outputBytes") };
    return { ...result, needs: { ...amounts, dependsOnLimits } };
  };

  const { pkg, result } = await fitLimits(buildPackage(WASI, limits), getAutoLimits(given, limits), { run });
  return { limits: pkg.manifest.limits, kind: result.kind, runs };
}

const HEAVY = { fuel: 400e9, memoryBytes: 600 * MIB, outputBytes: 21 * MIB };

test("with headroom, one run finds the limits that the steps lead to", async () => {
  for (const needs of [DEFAULTS, HEAVY, { outputBytes: 16 * MIB }, { outputBytes: 16 * MIB + 1 }]) {
    const { wallTimeMs: _, ...amounts } = { ...DEFAULTS, ...needs };
    const { limits, kind, runs } = await fitWithHeadroom(amounts);
    assert.deepEqual([limits, kind, runs.length], [(await fit(WASI, needing(amounts))).limits, "ok", 1]);
  }
});

test("a program with random numbers runs a second time only if its limits rise, and then with those", async () => {
  assert.equal((await fitWithHeadroom(() => ({}))).runs.length, 1);

  const { limits, runs } = await fitWithHeadroom((seed) => ({ ...HEAVY, fuel: HEAVY.fuel + seed.outputBytes }));
  assert.deepEqual([limits, runs.slice(1)], [(await fit(WASI, needing(HEAVY))).limits, [limits]]);
});

test("no step is skipped if the needs vary with the seed", async () => {
  const sizes = new Map([
    [4 * MIB, 30 * MIB],
    [16 * MIB, 10 * MIB],
    [64 * MIB, 20 * MIB],
  ]);
  const { limits } = await fitWithHeadroom((seed) => ({ outputBytes: sizes.get(seed.outputBytes) ?? 0 }));
  assert.equal(limits.outputBytes, 16 * MIB);
});

test("no step is skipped if the output varies with the seed, and the next one takes two runs", async () => {
  const fitRandom = (getSize: (seed: RunLimits) => number) => {
    let draws = 0;
    let outputBytes = 0;
    const needs = (seed: RunLimits): Headroom => {
      outputBytes = getSize(seed);
      return { outputBytes };
    };
    const program: Program = (limits) => ({ ...needing({ outputBytes })(limits), output: Uint8Array.of(++draws) });
    return fitWithHeadroom(needs, { program });
  };

  const alikeByChance = await fitRandom((seed) => (seed.outputBytes === 16 * MIB ? MIB : 17 * MIB));
  assert.equal(alikeByChance.limits.outputBytes, 16 * MIB);
  assert.equal((await fitRandom(() => 5 * MIB)).runs.length, 2);
});

test("a runaway program reaches the top step only once", async () => {
  const endless = await fitWithHeadroom(() => ({ fuel: Infinity }));
  assert.deepEqual([endless.kind, endless.limits.fuel, endless.runs.length], ["failed", 1_000e9, 1]);

  const slow = await fitWithHeadroom({}, { program: needing({ wallTimeMs: Infinity }) });
  assert.deepEqual([slow.kind, slow.runs.length], ["report", 1]);

  const greedy = await fitWithHeadroom(() => ({ memoryBytes: Infinity }));
  assert.deepEqual(
    [greedy.kind, greedy.limits.memoryBytes, greedy.runs.map(({ memoryBytes }) => memoryBytes / MIB)],
    ["failed", 2_048 * MIB, [256, 256, 512, 1_024]],
  );
});

test("a program that only gives a result by catching a refused allocation keeps the lowest step", async () => {
  const coping = { ...needing({})(DEFAULTS), wasRefusedMemory: true } as const;
  const crashing = { ...needing({ outputBytes: Infinity })(DEFAULTS), cause: FailureCause.Trap } as const;

  for (const withMore of [coping, crashing]) {
    const program: Program = ({ memoryBytes }) => (memoryBytes < 1_024 * MIB ? coping : withMore);
    const { limits, kind } = await fitWithHeadroom({ memoryBytes: 2_048 * MIB }, { program });
    assert.deepEqual([limits, kind], [DEFAULTS, "ok"]);
  }
});

test("a result with another seed is never kept, even if the program copes only at the top step", async () => {
  const coping = { ...needing({})(DEFAULTS), wasRefusedMemory: true } as const;
  const program: Program = (limits) =>
    limits.memoryBytes < 2_048 * MIB ? needing({ memoryBytes: Infinity })(limits) : coping;

  const { limits, runs } = await fitWithHeadroom(() => ({ memoryBytes: Infinity }), { program });
  assert.deepEqual([limits.memoryBytes, runs.at(-1)?.memoryBytes], [2_048 * MIB, 2_048 * MIB]);
});

test("a machine that can't give the headroom runs the program without it", async () => {
  const fine = needing({})(DEFAULTS);
  const program: Program = ({ memoryBytes }) =>
    memoryBytes > 1_024 * MIB ? { kind: "report", code: ReportCode.HostFailure, detail: "", usage: fine.usage } : fine;

  const { limits, kind } = await fitWithHeadroom({}, { program });
  assert.deepEqual([limits, kind], [DEFAULTS, "ok"]);
});

test("a job and a batch's trial each find the lowest output step in one run of the engine", async () => {
  const { manifest } = buildPackage(JAVASCRIPT, DEFAULTS);
  const source = `process.stdout.write(new Uint8Array(${6 * MIB}));`;
  const pkg = { manifest: { ...manifest, program: "main.js" }, files: new Map([["main.js", Buffer.from(source)]]) };
  let runs = 0;
  const run = (given: Package, options?: RunOptions): Promise<RunResult> => {
    runs += 1;
    return runPackage(given, options);
  };

  const job = await sizeJob({ run }, pkg, { autoLimits: DEFAULTS }, {});
  const tasks = [{ args: ["a"] }, { args: ["b"] }, { args: ["c"] }];
  const batch = await sizeBatch({ run }, pkg, { tasks, localRun: true, autoLimits: DEFAULTS });

  const expected = { ...DEFAULTS, outputBytes: 16 * MIB };
  assert.deepEqual([job.pkg.manifest.limits, batch.pkg.manifest.limits, runs], [expected, expected, 2]);
});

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

test("a job isn't paid for with the default memory when it ran out of time with more", async () => {
  const run = async ({ manifest: { limits } }: Package, options?: RunOptions): Promise<RunResult> => {
    const { memoryBytes } = { ...limits, ...options?.headroom };
    const wallTimeMs = memoryBytes < 600 * MIB ? 1 : Infinity;
    return needing({ memoryBytes: 600 * MIB, wallTimeMs })({ ...limits, memoryBytes });
  };

  const autoLimits = getAutoLimits({ wallTimeMs: DEFAULTS.wallTimeMs }, DEFAULTS);
  await assert.rejects(sizeJob({ run }, buildPackage(WASI, DEFAULTS), { autoLimits }, {}), { code: "PREVIEW_FAILED" });
});
