import assert from "node:assert/strict";
import { test } from "node:test";
import { FailureCause, type Package, type RunLimits } from "@quorate/core/internal";
import { runIsolated } from "../node/run-isolated.ts";
import type { Needs, RunResult } from "../result.ts";
import { runPackage } from "../run-package.ts";
import { command, quickjsPackage, wasiPackage } from "../testing/build.ts";
import { PAGE_BYTES } from "./engine.ts";

const MIB = 2 ** 20;
const headroom = { fuel: 2_000_000_000, memoryBytes: 128 * MIB, outputBytes: 2 * MIB };

const RANDOM = command(
  "(drop (call $random (i32.const 16) (i32.const 8))) (call $write (i32.const 16) (i32.const 8))",
  "",
  `(import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
  (memory (export "memory") 1)`,
);

/** JavaScript that fills this much memory in small pieces. */
function allocate(mebibytes: number): string {
  return `Array.from({ length: ${4 * mebibytes} }, () => new Uint8Array(2 ** 18))`;
}

function withLimits({ manifest, files }: Package, limits: Partial<RunLimits>): Package {
  return { manifest: { ...manifest, limits: { ...manifest.limits, ...limits } }, files };
}

function getNeeds(result: RunResult): Needs {
  assert.ok(result.kind !== "report" && result.needs !== undefined);
  return result.needs;
}

/** Everything that is the same on every host. */
function getAnswer(result: RunResult): object {
  const { fuel, memoryBytes, outputBytes } = result.usage;
  return { ...result, needs: undefined, trace: undefined, usage: { fuel, memoryBytes, outputBytes } };
}

/** Asserts that a run with headroom names the lowest value of a limit that gives its answer. */
async function assertLowest(pkg: Package, name: keyof typeof headroom): Promise<void> {
  const measured = await runPackage(withLimits(pkg, { [name]: 1 }), { headroom });
  const needs = getNeeds(measured);
  const runWith = async (limit: number) => getAnswer(await runPackage(withLimits(pkg, { [name]: limit })));

  assert.equal(needs.dependsOnLimits, false);
  assert.deepEqual(await runWith(needs[name]), getAnswer(measured));
  assert.notDeepEqual(await runWith(needs[name] - 1), getAnswer(measured));
}

test("headroom doesn't change the random numbers of a program or its tasks", async () => {
  for (const pkg of [wasiPackage(RANDOM), wasiPackage(RANDOM, { tasks: [{ args: [] }, { args: [] }] })]) {
    const measured = await runPackage(pkg, { headroom });

    assert.deepEqual(getAnswer(measured), getAnswer(await runPackage(pkg)));
    assert.equal(getNeeds(measured).dependsOnLimits, true);
  }
});

test("an isolated process gets headroom from its caller, and never from the package", async () => {
  const pkg = wasiPackage(RANDOM, { limits: { outputBytes: 1 } });
  const measured = await runIsolated(pkg, { isolation: "process", headroom });
  const inProcess = await runPackage(pkg, { headroom });
  assert.deepEqual([getAnswer(measured), getNeeds(measured)], [getAnswer(inProcess), getNeeds(inProcess)]);

  const extras = { headroom, statedLimits: pkg.manifest.limits };
  const asking = { ...pkg, ...extras, manifest: { ...pkg.manifest, ...extras } };
  const result = await runIsolated(asking, { isolation: "process" });
  assert.ok(result.kind === "failed");
  assert.deepEqual([result.cause, result.needs], [FailureCause.OutputExceeded, undefined]);
});

test("WebAssembly's needs are the lowest limits that are enough, also for tasks", async () => {
  const program = command("(drop (memory.grow (i32.const 3))) (call $write (i32.const 16) (i32.const 5000))");
  for (const name of ["fuel", "memoryBytes", "outputBytes"] as const) {
    await assertLowest(wasiPackage(program), name);
    await assertLowest(wasiPackage(program, { tasks: [{ args: [] }, { args: [] }] }), name);
  }
});

test("a file that was emptied again still counts toward the needs", async () => {
  const resize = (bytes: number) =>
    `(drop (call $fd_filestat_set_size (i32.load (i32.const 32)) (i64.const ${bytes})))`;
  const imports = `
    (import "wasi_snapshot_preview1" "path_open" (func $open (param i32 i32 i32 i32 i32 i64 i64 i32 i32) (result i32)))
    (import "wasi_snapshot_preview1" "fd_filestat_set_size" (func $fd_filestat_set_size (param i32 i64) (result i32)))
    (memory (export "memory") 1)`;
  const body = `
    (drop (call $open (i32.const 3) (i32.const 0) (i32.const 16) (i32.const 1) (i32.const 1) (i64.const -1)
      (i64.const -1) (i32.const 0) (i32.const 32)))
    ${resize(5 * PAGE_BYTES)} ${resize(0)}`;
  await assertLowest(wasiPackage(command(body, '(data (i32.const 16) "f")', imports)), "memoryBytes");

  const script = `import fs from "fs"; fs.writeFileSync("f", "x".repeat(9000)); fs.writeFileSync("f", "");`;
  await assertLowest(quickjsPackage(script), "outputBytes");
});

test("JavaScript gets a provider's heap and stack, as long as its own limit is enough", async () => {
  const pkg = quickjsPackage(
    `let depth = 0;
    try { (function dive() { depth += 1; dive(); })(); } catch {}
    console.log(depth, ${allocate(18)}.length);`,
    { limits: { memoryBytes: 26 * MIB } },
  );
  const measured = await runIsolated(pkg, { isolation: "process", headroom });
  const { memoryBytes, dependsOnLimits } = getNeeds(measured);

  assert.deepEqual(getAnswer(measured), getAnswer(await runIsolated(pkg, { isolation: "process" })));
  assert.deepEqual([measured.kind, memoryBytes, dependsOnLimits], ["ok", 26 * MIB, false]);
});

test("beyond its own limit, JavaScript's memory need is a close lower bound", async () => {
  const pkg = quickjsPackage(allocate(50), { limits: { memoryBytes: 26 * MIB } });
  const measured = await runPackage(pkg, { headroom });
  const { memoryBytes, dependsOnLimits } = getNeeds(measured);

  assert.ok(dependsOnLimits && memoryBytes > 0.99 * measured.usage.memoryBytes);
  assert.equal((await runPackage(withLimits(pkg, { memoryBytes }))).kind, "failed");
});

test("a program that the headroom isn't enough for needs all of it", async () => {
  const catching = await runPackage(wasiPackage(command("(drop (memory.grow (i32.const 9999)))")), { headroom });
  assert.equal(getNeeds(catching).memoryBytes, headroom.memoryBytes);

  const endless = await runPackage(
    wasiPackage(command("(loop (call $write (i32.const 0) (i32.const 60000)) (br 0))")),
    { headroom },
  );
  assert.equal(getNeeds(endless).outputBytes, headroom.outputBytes);
});
