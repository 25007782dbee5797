// `npm test`, `npm run test:full` and `npm run check`: runs a tier of scripts/test/steps.ts and ends with the line
// `N passed, N failed`. The exit code is 0 only if nothing failed.
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "./lib/check.ts";
import { condaPackages, ensureCondaPackage } from "./test/conda.ts";
import { debianPackages, ensureDebianPackages, isCi } from "./test/debian.ts";
import { waitForIdleCore } from "./test/idle.ts";
import { killAll } from "./test/run-program.ts";
import { runStep, type StepResult } from "./test/run-step.ts";
import { addPrerequisites, findSteps, schedule, takeShard } from "./test/schedule.ts";
import { listSteps, type Step } from "./test/steps.ts";

const USAGE = `usage: npm test -- [options]            the quick tier
       npm run test:full -- [options]   all other tests
       npm run check -- [options]       the quick tier's static checks

  --only <step>     run this step of any tier, and those it needs; repeatable; a prefix selects several
  --list            print the steps with their tiers
  --shard <i/n>     run the i-th of n parts of the tier
  --shuffle <seed>  run node:test's tests in the random order of this number
  --install         install missing system packages (the default when CI is set)
  --json            end standard output with a line of JSON, and print everything else to standard error
  --slowest <n>     how many of the slowest tests to name (10)`;

const flag = { type: "boolean", default: false } as const;
const options = readOptions(USAGE, {
  tier: { type: "string", default: "quick" },
  only: { type: "string", multiple: true, default: [] },
  shard: { type: "string", default: "1/1" },
  shuffle: { type: "string" },
  slowest: { type: "string", default: "10" },
  fast: flag,
  list: flag,
  install: flag,
  json: flag,
});
const print = options.json ? console.error : console.log;

const SLOW_MS = 1_000;

function formatDuration(ms: number): string {
  return ms < 60_000
    ? `${(ms / 1000).toFixed(1)} s`
    : `${Math.floor(ms / 60_000)} min ${Math.floor((ms % 60_000) / 1000)} s`;
}

/** The counts and CPU time of some steps. Cached checks are among the passed tests. */
function sumResults(results: readonly StepResult[]): Record<"passed" | "cached" | "failed" | "cpuMs", number> {
  const passed = results.flatMap((result) => result.passed);
  return {
    passed: passed.length,
    cached: passed.filter(({ isCached }) => isCached).length,
    failed: results.flatMap(({ failures }) => failures).length,
    cpuMs: Math.round(results.reduce((ms, { cpuMs }) => ms + cpuMs, 0)),
  };
}

function formatStep(result: StepResult): string {
  const { cpuMs, ...counts } = sumResults([result]);
  const summary = Object.entries(counts).flatMap(([word, count]) => (count > 0 ? `${count} ${word}` : []));
  const times = `${formatDuration(result.ms).padStart(11)} ${formatDuration(cpuMs).padStart(12)} CPU`;
  return `${counts.failed === 0 ? "✔" : "✘"} ${result.step.padEnd(26)} ${summary.join(", ").padEnd(22)} ${times}`;
}

function printFailures(results: readonly StepResult[]): void {
  for (const { step, failures } of results) {
    for (const { name, file, detail } of failures) print(`\n✘ ${step}: ${name}\n  ${file}\n${detail}`);
  }
}

/** Prefers a large tmpfs that allows executables, since waiting for disk syncs proves nothing. */
function chooseScratchParent(): string {
  const mounts = existsSync("/proc/mounts") ? readFileSync("/proc/mounts", "utf8") : "";
  const memory = /^\S+ (\/dev\/shm) tmpfs (?!\S*noexec)/m.exec(mounts)?.[1];
  if (memory === undefined || process.env.TMPDIR !== undefined) return tmpdir();
  const { bavail, bsize } = statfsSync(memory);
  return bavail * bsize >= 6 * 2 ** 30 ? memory : tmpdir();
}

function chooseSteps(all: readonly Step[]): readonly Step[] {
  if (options.positionals.length > 0)
    throw new Error(`To run one step, write --only "${options.positionals.join(" ")}".`);
  if (options.only.length > 0) return takeShard(findSteps(all, options.only), options.shard);
  // --fast is the deprecated name of --tier check.
  const tier = options.fast ? "check" : options.tier;
  const tiers = tier === "quick" ? ["check", "quick"] : [tier];
  return takeShard(
    all.filter(({ tier }) => tiers.includes(tier)),
    options.shard,
  );
}

async function runSteps(steps: readonly Step[]): Promise<readonly StepResult[]> {
  const scratch = mkdtempSync(join(chooseScratchParent(), "quorate-test-"));
  // Removing it cleans up after the tests. PostgreSQL may run as another user.
  chmodSync(scratch, 0o1777);
  process.env.TMPDIR = scratch;
  process.once("exit", () => {
    killAll();
    rmSync(scratch, { recursive: true, force: true, maxRetries: 3 });
  });

  const finished: StepResult[] = [];
  for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) {
    process.once(signal, () => {
      printFailures(finished);
      console.error(`${signal}: stopped before all steps were done`);
      process.exit(130);
    });
  }

  // More steps than cores only while they wait: a starved market runs longer, and polls all that time. The maximum
  // bounds the load when they all wake up at once.
  const cores = availableParallelism();
  const concurrency = { min: cores, max: cores + 3, waitForRoom: waitForIdleCore };
  print(steps.length === 1 ? "1 step" : `${steps.length} steps, ${concurrency.min} to ${concurrency.max} at a time`);
  return await schedule(steps, concurrency, async (step) => {
    const result = await runStep(step, { scratch, seed: options.shuffle });
    finished.push(result);
    print(formatStep(result));
    return result;
  });
}

/** `cpuMs` is that of the whole run, including prerequisites. */
function printSummary(results: readonly StepResult[], cpuMs: number): boolean {
  const tests = results.flatMap((result) => [...result.passed, ...result.failures]);
  const slow = tests
    .filter(({ ms }) => ms >= SLOW_MS)
    .sort((a, b) => b.ms - a.ms)
    .slice(0, Number(options.slowest));
  if (slow.length > 0) print("\nSlowest");
  for (const { ms, name, file } of slow) print(`  ${formatDuration(ms).padStart(10)}  ${name}  (${file})`);
  printFailures(results);

  const { passed, cached, failed } = sumResults(results);
  const ms = Math.round(performance.now());
  print(`\n${formatDuration(ms)}, ${formatDuration(cpuMs)} CPU${cached > 0 ? `, ${cached} cached` : ""}`);
  print(`${passed} passed, ${failed} failed`);

  const steps = results.map((result) => ({ step: result.step, ms: Math.round(result.ms), ...sumResults([result]) }));
  if (options.json) console.log(JSON.stringify({ passed, cached, failed, ms, cpuMs, steps }));
  return failed === 0 && passed > 0;
}

async function main(): Promise<number> {
  const all = listSteps();
  if (options.list) {
    for (const { tier, name } of all) console.log(`${tier.padEnd(7)}${name}`);
    return 0;
  }
  let chosen: readonly Step[];
  try {
    chosen = chooseSteps(all);
  } catch (error) {
    console.error((error as Error).message);
    return 64;
  }
  if (chosen.some(({ tier }) => tier === "full")) {
    const mayInstall = options.install || isCi;
    const missing = [
      ensureDebianPackages(debianPackages, mayInstall),
      ...condaPackages.map((name) => ensureCondaPackage(name, mayInstall)),
    ]
      .filter((message) => message !== undefined)
      .join("\n");
    if (missing !== "") console.error(`${missing}\nOr add --install: npm run test:full -- --install`);
    // Most single steps need none of them.
    if (missing !== "" && options.only.length === 0) return 1;
  }
  const results = await runSteps(addPrerequisites(all, chosen));
  // A prerequisite that passed is counted by its own tier or shard, so that the totals add up.
  const counted = results.filter(
    ({ step, failures }) => failures.length > 0 || chosen.some(({ name }) => name === step),
  );
  return printSummary(counted, sumResults(results).cpuMs) ? 0 : 1;
}

process.exitCode = await main();
