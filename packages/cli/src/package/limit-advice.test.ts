import assert from "node:assert/strict";
import { test } from "node:test";
import { FailureCause, fuelFor } from "@quorate/core/internal";
import type { RunResult } from "@quorate/sandbox";
import { measureLimits } from "@quorate/sdk/internal/steps";
import { buildPackage } from "@quorate/testkit";
import { adviseOnLimits } from "./limit-advice.ts";

const limits = { fuel: fuelFor(60_000), wallTimeMs: 60_000, memoryBytes: 2 ** 28, outputBytes: 2 ** 22 };
const usage = { fuel: 1, memoryBytes: 2 ** 24, outputBytes: 1, elapsedMs: 1 };
const ok = (used: object): RunResult => ({
  kind: "ok",
  output: new Uint8Array(1),
  usage: { ...usage, ...used },
  diagnostics: "",
});
const failed = (cause: FailureCause, diagnostics = ""): RunResult => ({
  kind: "failed",
  cause,
  exitCode: 1,
  usage,
  diagnostics,
});
const advise = async (result: RunResult) =>
  adviseOnLimits(limits, await measureLimits(buildPackage({ limits }), { run: async () => result }));

test("advises a wall time that covers both the fuel and the time that a run took", async () => {
  assert.equal(await advise(ok({ fuel: fuelFor(80_000) })), "It finishes with --wall-time 101s");
  assert.equal(await advise(ok({ fuel: fuelFor(80_000), elapsedMs: 70_000 })), "It finishes with --wall-time 175s");
});

test("names every limit that is too low, not only the first one hit", async () => {
  const advice = await advise(ok({ fuel: fuelFor(80_000), memoryBytes: 2 ** 29 }));
  assert.match(advice, /--wall-time 101s --memory \d+M$/);
});

test("says when higher limits don't help", async () => {
  assert.match(await advise(failed(FailureCause.FuelExhausted)), /doesn't finish with --wall-time 300s either/);
  assert.match(await advise(failed(FailureCause.MemoryExceeded)), /^--memory 2048M isn't enough either/);
  assert.match(await advise(failed(FailureCause.NonZeroExit, "no rows\n")), /another reason:\nno rows$/);
});
