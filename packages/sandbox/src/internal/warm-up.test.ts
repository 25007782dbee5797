import assert from "node:assert/strict";
import { test } from "node:test";
import { command, quickjsPackage, wasiPackage } from "../testing/build.ts";
import { runQuickjs } from "./quickjs/run.ts";
import { WARM_UP_FUEL } from "./warm-up.ts";
import { runWasi } from "./wasi/run.ts";

const IMPORTS = `(import "wasi_snapshot_preview1" "random_get" (func $random (param i32 i32) (result i32)))
  (memory (export "memory") 64)`;

/** Writes random bytes before and after some work. Each attempt to grow the memory costs 240,000 units. */
function createProgram(fuel: number, ending: string): string {
  const write = "(drop (call $random (i32.const 1024) (i32.const 8))) (call $write (i32.const 1024) (i32.const 8))";
  const rounds = Math.ceil(fuel / 240_000);
  const work = `(i32.store (i32.const 2048) (i32.const ${rounds}))
    (loop $again
      (drop (memory.grow (i32.const 0)))
      (i32.store (i32.const 2048) (i32.sub (i32.load (i32.const 2048)) (i32.const 1)))
      (br_if $again (i32.load (i32.const 2048))))`;
  return command(`${write} ${work} ${write} ${ending}`, "", IMPORTS);
}

const cases = {
  "a short program runs once": [WARM_UP_FUEL.small / 2, "", "ok", 0],
  "a short program that traps runs once": [WARM_UP_FUEL.small / 2, "unreachable", "failed", 0],
  "a long program starts over": [WARM_UP_FUEL.small * 2, "", "ok", 1],
  "a program that runs out of fuel starts over once": [WARM_UP_FUEL.small * 8, "", "failed", 1],
} as const;

for (const [name, [fuel, ending, kind, expectedRestarts]] of Object.entries(cases)) {
  test(`${name}, with the same bytes and fuel as without a warm-up`, async () => {
    const create = () => wasiPackage(createProgram(fuel, ending), { limits: { fuel: WARM_UP_FUEL.small * 5 } });
    let restarts = 0;
    const optimizer = {
      collectGarbage: () => {
        restarts += 1;
      },
      skipBaseline() {},
      async waitForCompiler() {},
    };

    const result = await runWasi({ ...create(), optimizer });

    assert.deepEqual(result, await runWasi(create()));
    assert.deepEqual([result.kind, restarts], [kind, expectedRestarts]);
  });
}

test("only a simple module is optimized as a whole", async () => {
  const isOptimizedWhole = async (locals: number): Promise<boolean> => {
    const tangled = `(func (local ${"i32 ".repeat(locals)}) ${"(loop ".repeat(200)}${")".repeat(200)})`;
    const program = command("(loop $again (drop (memory.grow (i32.const 0))) (br $again))", tangled);
    let hasSkipped = false;
    const optimizer = {
      collectGarbage() {},
      skipBaseline() {
        hasSkipped = true;
      },
      async waitForCompiler() {},
    };

    await runWasi({ ...wasiPackage(program, { limits: { fuel: WARM_UP_FUEL.large * 4 } }), optimizer });
    return hasSkipped;
  };

  assert.deepEqual([await isOptimizedWhole(10), await isOptimizedWhole(2_000)], [true, false]);
});

// In the earlier version, the fuel limit seeds the random numbers.
for (const options of [{}, { version: "0.32.0+5" }]) {
  test(`long JavaScript starts over once for all tasks, with the same bytes and fuel: ${JSON.stringify(options)}`, async () => {
    // Reading the clock costs 5,000 units.
    const source = `print(Math.random()); console.error("started");
      for (let n = 0; n < ${WARM_UP_FUEL.large / 5_000}; n += 1) Date.now();
      print(Math.random(), Date.now());`;
    const pkg = quickjsPackage(source, { ...options, limits: { fuel: WARM_UP_FUEL.large * 4 } });
    let restarts = 0;
    const optimizer = {
      collectGarbage() {
        restarts += 1;
      },
      skipBaseline() {},
      async waitForCompiler() {},
    };

    const expected = await runQuickjs(pkg);
    assert.deepEqual(await runQuickjs({ ...pkg, optimizer }), expected);
    assert.deepEqual(await runQuickjs({ ...pkg, optimizer }), expected);
    assert.deepEqual([expected.kind, restarts], ["ok", 1]);
  });
}
