// `npm test`, `npm run test:full` and `npm run check`: runs a tier of scripts/test/steps.ts and ends with the line
// `N passed, N failed`. The exit code is 0 only if nothing failed.
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join, relative, resolve } from "node:path";
import { readOptions } from "./lib/check.ts";
import { repositoryFiles } from "./lib/files.ts";
import { root } from "./lib/workspace.ts";
import { condaPackages, ensureCondaPackage } from "./test/conda.ts";
import {
  COSTS_FILE,
  isComplete,
  readCosts,
  sortByCriticalPath,
  sumCpuSeconds,
  updateCosts,
  writeCosts,
} from "./test/costs.ts";
import { browserPackages, debianPackages, ensureDebianPackages, isCi } from "./test/debian.ts";
import { waitForIdleCore } from "./test/idle.ts";
import { killAll } from "./test/run-program.ts";
import { runStep, type StepResult } from "./test/run-step.ts";
import { schedule } from "./test/schedule.ts";
import {
  addPrerequisites,
  describeOtherShards,
  findCiSteps,
  findFileSteps,
  findSteps,
  findTier,
} from "./test/select.ts";
import {
  formatShard,
  getCommitShard,
  listShards,
  parseShard,
  readCommit,
  type Shard,
  takeShard,
} from "./test/shards.ts";
import { type Step, TIERS } from "./test/step.ts";
import { listSteps } from "./test/steps.ts";
import { formatDuration, formatFailures, formatSlowest, formatStep, sumResults } from "./test/summary.ts";

const USAGE = `usage: npm test -- [options]            the quick tier
       npm test -- <path...>            these test files of any tier, or those in these folders
       npm run check -- [options]       the static checks
       npm run test:full -- [options]   everything that npm test leaves out

  --only <step>     run this step of any tier, and those it needs; repeatable; a prefix selects several
  --tier <name>     run this tier instead: ${TIERS.join(", ")}, or full for all but quick
  --shard <k/n>     run the k-th of n parts of similar cost
  --ci              run the core tier and one shard of the extended tier: the commit's, or that of --shard
  --list            print all steps, each with its tier, recorded CPU time and shard of test:full
  --record          save the costs of the steps that pass in ${COSTS_FILE}
  --shuffle <seed>  run node:test's tests in the random order of this number
  --install         install missing system packages (the default when CI is set)
  --json            end standard output with a line of JSON, and print everything else to standard error
  --slowest <n>     how many of the slowest tests to name (10)`;

const flag = { type: "boolean", default: false } as const;
const options = readOptions(USAGE, {
  tier: { type: "string", default: "quick" },
  only: { type: "string", multiple: true, default: [] },
  shard: { type: "string" },
  shuffle: { type: "string" },
  slowest: { type: "string", default: "10" },
  ci: flag,
  list: flag,
  record: flag,
  install: flag,
  json: flag,
});
const print = options.json ? console.error : console.log;

const all = listSteps();
const costs = readCosts();

/** Prefers a large tmpfs that allows executables, since waiting for disk syncs proves nothing. */
function chooseScratchParent(): string {
  const mounts = existsSync("/proc/mounts") ? readFileSync("/proc/mounts", "utf8") : "";
  const memory = /^\S+ (\/dev\/shm) tmpfs (?!\S*noexec)/m.exec(mounts)?.[1];
  if (memory === undefined || process.env.TMPDIR !== undefined) return tmpdir();
  const { bavail, bsize } = statfsSync(memory);
  return bavail * bsize >= 6 * 2 ** 30 ? memory : tmpdir();
}

function chooseShard(): Shard {
  if (options.ci && options.shard === undefined) return getCommitShard(readCommit());
  return parseShard(options.shard ?? "1/1");
}

function chooseFiles(paths: readonly string[]): readonly Step[] {
  if (options.only.length > 0)
    throw new Error(`To run one step, write --only "${[...options.only.slice(-1), ...paths].join(" ")}".`);
  if (options.ci || options.record || options.shard !== undefined)
    throw new Error("--ci, --record and --shard work on whole steps, so they can't take files.");

  // npm runs its scripts in the root, wherever it was called.
  const cwd = process.env.INIT_CWD ?? process.cwd();
  const fromRoot = paths.map((path) => relative(root, resolve(cwd, path)));
  return findFileSteps(all, fromRoot, repositoryFiles());
}

function chooseSteps(shard: Shard): readonly Step[] {
  if (options.positionals.length > 0) return chooseFiles(options.positionals);
  if (options.ci && options.only.length > 0) throw new Error("--ci chooses its own steps, so it can't take --only.");
  if (options.ci) return findCiSteps(all, shard, costs);

  const steps = options.only.length > 0 ? findSteps(all, options.only) : findTier(all, options.tier);
  const chosen = takeShard(steps, shard, costs);
  if (chosen.length === 0) throw new Error(`Shard ${formatShard(shard)} has no steps. Use fewer shards.`);
  return chosen;
}

function printSteps(): void {
  const shards = listShards().map((shard) => ({ shard, steps: takeShard(findTier(all, "full"), shard, costs) }));
  const byCost = all.toSorted((a, b) => sumCpuSeconds([b], costs) - sumCpuSeconds([a], costs));

  for (const step of TIERS.flatMap((tier) => findTier(byCost, tier))) {
    const cost = `${costs[step.name]?.cpuSeconds ?? "?"} s CPU`;
    const { shard } = shards.find(({ steps }) => steps.includes(step)) ?? {};
    const place = shard === undefined ? "" : `  shard ${formatShard(shard)}`;
    console.log(`${step.tier.padEnd(10)}${step.name.padEnd(32)}${cost.padStart(10)}${place}`);
  }
}

/** Returns whether the steps have their system packages. If not, it prints how to get them. */
function ensureSystemPackages(steps: readonly Step[]): boolean {
  if (!steps.some(({ usesSystemPackages }) => usesSystemPackages)) return true;

  const mayInstall = options.install || isCi;
  const browsers = steps.some(({ usesAllBrowsers }) => usesAllBrowsers) ? browserPackages : [];
  const missing = [
    ensureDebianPackages([...debianPackages, ...browsers], mayInstall),
    ...condaPackages.map((name) => ensureCondaPackage(name, mayInstall)),
  ].filter((message) => message !== undefined);
  if (missing.length > 0) console.error(`${missing.join("\n")}\nOr add --install to this command.`);
  return missing.length === 0;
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
      for (const failure of formatFailures(finished)) print(failure);
      console.error(`${signal}: stopped before all steps were done`);
      process.exit(130);
    });
  }

  // More steps than cores only while they wait: a starved market runs longer, and polls all that time. The maximum
  // bounds the load when they all wake up at once.
  const cores = availableParallelism();
  const concurrency = { min: cores, max: cores + 3, waitForRoom: waitForIdleCore };
  const plan =
    steps.length === 1 ? "1 step" : `${steps.length} steps, ${concurrency.min} to ${concurrency.max} at a time`;
  const recorded = formatDuration(1_000 * sumCpuSeconds(steps, costs));
  print(options.positionals.length > 0 ? plan : `${plan}. Recorded with empty caches: ${recorded} CPU`);

  return await schedule(sortByCriticalPath(steps, costs), concurrency, async (step) => {
    const result = await runStep(step, { scratch, seed: options.shuffle });
    finished.push(result);
    print(formatStep(result));
    return result;
  });
}

function recordCosts(results: readonly StepResult[]): void {
  writeCosts(updateCosts(readCosts(), all, results));
  print(`\nRecorded ${results.filter(isComplete).length} of ${results.length} steps in ${COSTS_FILE}`);

  const incomplete = results.filter((result) => !isComplete(result)).map(({ step }) => step);
  if (incomplete.length > 0) print(`Not recorded, because they failed or were cached: ${incomplete.join(", ")}`);
}

function printOtherShards(shard: Shard): void {
  const others = describeOtherShards(all, shard, costs);
  if (others.length > 0) print(`\nThis was shard ${formatShard(shard)}. These steps didn't run:\n${others.join("\n")}`);
}

/** `cpuMs` is that of the whole run, including prerequisites. */
function printSummary(results: readonly StepResult[], cpuMs: number): boolean {
  for (const line of [...formatSlowest(results, Number(options.slowest)), ...formatFailures(results)]) print(line);

  const { passed, cached, failed } = sumResults(results);
  const ms = Math.round(performance.now());
  print(`\n${formatDuration(ms)}, ${formatDuration(cpuMs)} CPU${cached > 0 ? `, ${cached} cached` : ""}`);
  print(`${passed} passed, ${failed} failed`);

  const steps = results.map((result) => ({ step: result.step, ms: Math.round(result.ms), ...sumResults([result]) }));
  if (options.json) console.log(JSON.stringify({ passed, cached, failed, ms, cpuMs, steps }));
  return failed === 0 && passed > 0;
}

async function main(): Promise<number> {
  if (options.list) {
    printSteps();
    return 0;
  }

  let shard: Shard;
  let chosen: readonly Step[];
  try {
    shard = chooseShard();
    chosen = chooseSteps(shard);
  } catch (error) {
    console.error((error as Error).message);
    return 64;
  }

  if (!ensureSystemPackages(chosen)) {
    if (options.only.length + options.positionals.length === 0) return 1;
    console.error("Continuing, because most steps need none of them.");
  }

  if (options.ci) print(`The core tier, and shard ${formatShard(shard)} of the extended tier`);
  const results = await runSteps(addPrerequisites(all, chosen));
  // A prerequisite that passed is counted by its own tier or shard, so that the totals add up.
  const counted = results.filter(
    ({ step, failures }) => failures.length > 0 || chosen.some(({ name }) => name === step),
  );

  if (options.record) recordCosts(counted);
  if (options.ci) printOtherShards(shard);
  return printSummary(counted, sumResults(results).cpuMs) ? 0 : 1;
}

process.exitCode = await main();
