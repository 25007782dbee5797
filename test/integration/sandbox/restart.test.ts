import assert from "node:assert/strict";
import { test } from "node:test";
import { runIsolated } from "@quorate/sandbox/node";
import { WARM_UP_FUEL } from "../../../packages/sandbox/src/internal/warm-up.ts";
import { quickjsPackage } from "../../../packages/sandbox/src/testing/build.ts";

// Reading the clock costs 5,000 units.
const SOURCE = `let depth = 0;
  const recurse = () => { depth += 1; recurse(); };
  try { recurse(); } catch { print(depth); }
  try { eval("(".repeat(1e6)); } catch (error) { print(error.message); }
  for (let n = 0; n < ${WARM_UP_FUEL.large / 5_000}; n += 1) Date.now();`;

async function run(fuel: number): Promise<unknown> {
  const pkg = quickjsPackage(SOURCE, { limits: { fuel, memoryBytes: 2 ** 28, wallTimeMs: 120_000 } });
  const result = await runIsolated(pkg, { isolation: "process" });

  assert.ok(result.kind === "ok", JSON.stringify(result));
  return [new TextDecoder().decode(result.output), result.usage.fuel, result.usage.memoryBytes];
}

test("JavaScript recurses as deeply after a restart as in a run whose fuel limit is too low for one", async () => {
  assert.deepEqual(await run(WARM_UP_FUEL.large * 4), await run(WARM_UP_FUEL.large * 3));
});
