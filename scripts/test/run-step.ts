// Runs one step with the runner that its kind calls for.
import { existsSync, readFileSync } from "node:fs";
import { basename, join, resolve } from "node:path";
import { root } from "../lib/workspace.ts";
import { runUnlessCached } from "./cache.ts";
import { evaluateReport, type Outcome, parseReport } from "./report.ts";
import { runProgram } from "./run-program.ts";
import type { Command, Step, Work } from "./step.ts";

type TimedOutcome = Outcome & { cpuMs: number };

/** `ms` is wall time, and `cpuMs` the CPU time of all the step's processes. */
export type StepResult = Readonly<TimedOutcome> & { readonly step: string; readonly ms: number };

export type RunOptions = {
  /** A folder for reports. */
  readonly scratch: string;
  /** Runs node:test's tests in the random order of this seed. */
  readonly seed?: string | undefined;
};

const STEP_TIMEOUT_MS = 60 * 60_000;
/** Ends a hanging test before its step, so that the failure has a name. */
const TEST_TIMEOUT_MS = 10 * 60_000;
const LONG_TEST_TIMEOUT_MS = 30 * 60_000;
/** In a shared process node:test obeys these without a flag, and doesn't report the tests it leaves out. */
const FOCUSED = /\b(test|it|describe|suite)\.only\(|\bonly: true\b/;

/** Runs a step. One that crashed or ran no test has a failure that says so. */
export async function runStep(step: Step, options: RunOptions): Promise<StepResult> {
  const { name, work } = step;
  const started = performance.now();
  const outcome = work.kind === "commands" ? await runCommands(work.commands) : await runTests(step, work, options);
  if (outcome.passed.length + outcome.failures.length === 0)
    outcome.failures.push({ name: "it runs tests", file: name, ms: 0, detail: "not one test was run" });
  return { step: name, ms: performance.now() - started, ...outcome };
}

async function runCommands(commands: readonly Command[]): Promise<TimedOutcome> {
  const outcome: TimedOutcome = { passed: [], failures: [], cpuMs: 0 };
  for (const command of commands) {
    const started = performance.now();
    let detail: string | undefined;
    const wasRun = await runUnlessCached(command, async () => {
      const { code, reason, output, cpuMs } = await runProgram(command.argv, STEP_TIMEOUT_MS);
      outcome.cpuMs += cpuMs;
      if (code !== 0 || reason !== undefined) detail = `${reason ?? `exit code ${code}`}\n${output.trim()}`;
      return detail === undefined;
    });
    const test = { name: command.name, file: command.argv.join(" "), ms: performance.now() - started };
    if (detail === undefined) outcome.passed.push({ ...test, isCached: !wasRun });
    else outcome.failures.push({ ...test, detail });
  }
  return outcome;
}

type Tests = Exclude<Work, { kind: "commands" }>;

async function runTests(
  { name: step, isLong }: Step,
  work: Tests,
  { scratch, seed }: RunOptions,
): Promise<TimedOutcome> {
  const report = join(scratch, `${step.replaceAll(/\W/g, "-")}.jsonl`);
  const files = work.kind === "node-test" ? work.files.map((file) => resolve(root, file)) : undefined;
  // Without files, `node --test` would run every test it finds.
  if (files?.length === 0) return { passed: [], failures: [], cpuMs: 0 };
  const focused = files?.find((file) => FOCUSED.test(readFileSync(file, "utf8")));
  if (focused !== undefined) {
    const detail = "a test is marked as the only one to run, which hides the others";
    return { passed: [], failures: [{ name: "no test is focused", file: focused, ms: 0, detail }], cpuMs: 0 };
  }

  const command = buildCommand(work, report, seed, isLong ? LONG_TEST_TIMEOUT_MS : TEST_TIMEOUT_MS);
  const end = await runProgram(command, STEP_TIMEOUT_MS, { QUORATE_TEST_REPORT: report });
  const lines = existsSync(report) ? parseReport(readFileSync(report, "utf8")) : [];
  return { ...evaluateReport(lines, { ...end, files, step }), cpuMs: end.cpuMs };
}

function buildCommand(work: Tests, report: string, seed: string | undefined, timeoutMs: number): readonly string[] {
  switch (work.kind) {
    case "solidity":
      return ["node", "scripts/test/run-solidity.ts", report, ...(work.files ?? [])];
    case "playwright":
      return [
        "node_modules/.bin/playwright",
        "test",
        "-c",
        "test/e2e/web",
        `--shard=${work.shard}`,
        // Each worker starts a market, and other steps run beside this one.
        "--workers=25%",
        // Playwright empties this folder when it starts.
        `--output=.cache/web-tests/${basename(report, ".jsonl")}`,
        "--reporter=./scripts/test/playwright-reporter.ts",
        ...work.files,
      ];
    case "node-test":
      return [
        "node",
        // Every core is busy, so collecting garbage on several threads only costs time.
        "--single-threaded-gc",
        `--import=${import.meta.resolve("../../test/bundled-sandbox.ts")}`,
        `--import=${import.meta.resolve("../../test/isolated-timers.ts")}`,
        "--test",
        `--test-isolation=${work.isolation}`,
        "--test-concurrency=1",
        `--test-timeout=${timeoutMs}`,
        "--test-reporter=./scripts/test/reporter.ts",
        `--test-reporter-destination=${report}`,
        ...(seed === undefined ? [] : [`--test-random-seed=${seed}`]),
        ...work.files,
      ];
  }
}
