// `npm run bench -- fuel`: how closely fuel tracks time for each host call.
import assert from "node:assert/strict";
import { FailureCause, nameOf } from "@quorate/core/internal";
import { runPackage } from "@quorate/sandbox";
import { type FuelCase, plainLoops, quickjsCases, wasiCases } from "./lib/fuel-cases.ts";
import { isSmoke, readBenchOptions } from "./lib/options.ts";

const USAGE = `usage: npm run bench -- fuel [--only <text>] [--json]

Runs each call of the host, and each instruction that does more than one step, until its fuel is used up, and
compares the processor time of a unit with that of a plain loop. No call may cost more than 10 times as much. Reads that wait
for each other do: see docs/decisions/sandbox.md (0021).`;

/** CPU time per measurement, far above the variation in engine startup. */
const MIN_SAMPLE_MS = 400;

/** Nanoseconds per unit of fuel. Subtracts engine startup, measured by a run with almost no fuel. */
async function measure({ name, make }: FuelCase): Promise<number> {
  const run = async (fuel: number) => {
    const pkg = make(fuel);
    const before = process.cpuUsage();
    const result = await runPackage(pkg);
    const { user, system } = process.cpuUsage(before);
    const ending = result.kind === "failed" ? nameOf(FailureCause, result.cause) : result.kind;
    if (isSmoke) assert.equal(ending, "FuelExhausted", `${name} ended with ${ending} before its fuel was used up`);
    return { ms: (user + system) / 1_000, used: result.usage.fuel };
  };
  if (isSmoke) return run(2_000_000).then(({ ms, used }) => (ms * 1e6) / used);

  for (let fuel = 10_000_000; ; fuel *= 8) {
    const [least, most] = [await run(1_000_000), await run(fuel)];
    const ms = most.ms - least.ms;
    if (ms > MIN_SAMPLE_MS || fuel > 1e11 || most.used < fuel) return (ms * 1e6) / (most.used - least.used);
  }
}

const { only, json } = readBenchOptions(USAGE, { only: { type: "string", default: "" }, json: { type: "boolean" } });
const ratios: Record<string, number> = {};
for (const [engine, loop, cases] of [
  ["wasi", plainLoops.wasi, wasiCases],
  ["quickjs", plainLoops.quickjs, quickjsCases],
] as const) {
  const plain = await measure(loop);
  console.log(`${engine}: a unit of a plain loop takes ${plain.toFixed(3)} ns`);
  for (const fuelCase of cases.filter(({ name }) => name.includes(only))) {
    const ratio = Number(((await measure(fuelCase)) / plain).toFixed(2));
    ratios[`${engine} ${fuelCase.name}`] = ratio;
    console.log(`  ${ratio.toFixed(1).padStart(6)}  ${fuelCase.name}`);
  }
}
if (isSmoke) assert.ok(Object.keys(ratios).length > 0, "no case was run");
const [call, worst] = Object.entries(ratios).sort(([, a], [, b]) => b - a)[0] ?? ["none", 0];
console.log(json ? JSON.stringify({ fuel: { worst, call, ratios } }) : `worst: ${call}, ${worst} times a plain loop`);
