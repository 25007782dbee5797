// `npm test`: runs the steps of scripts/test/steps.ts side by side, prints what came of them, and ends with the line
// `N passed, N failed`. Exit code 0 only if nothing failed.
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, statfsSync } from "node:fs";
import { availableParallelism, tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "./lib/check.ts";
import { ensureDebianPackages, thisMachine } from "./test/debian.ts";
import { endAll, runStep, type StepResult } from "./test/run-step.ts";
import { schedule, selectSteps } from "./test/schedule.ts";
import { listSteps } from "./test/steps.ts";

const USAGE = `usage: npm test -- [options]

  --only <step>   run this step and those it needs; may be repeated; a prefix names all that begin with it
  --fast          run the steps of \`npm run check\`
  --list          print the steps and end
  --json          print one line of JSON last on standard output, everything else on standard error
  --slowest <n>   how many of the slowest tests to name (10)
  --help          print this`;

const SLOW_MS = 1_000;

function duration(ms: number): string {
  return ms < 60_000
    ? `${(ms / 1000).toFixed(1)} s`
    : `${Math.floor(ms / 60_000)} min ${Math.floor((ms % 60_000) / 1000)} s`;
}

/** Memory, where there's much of it and programs may start there: waiting for a disk to confirm every write proves nothing. */
function scratchPlace(): string {
  const mounts = existsSync("/proc/mounts") ? readFileSync("/proc/mounts", "utf8") : "";
  const memory = /^\S+ (\/dev\/shm) tmpfs (?!\S*noexec)/m.exec(mounts)?.[1];
  if (memory === undefined || process.env.TMPDIR !== undefined) return tmpdir();
  const { bavail, bsize } = statfsSync(memory);
  return bavail * bsize >= 6 * 2 ** 30 ? memory : tmpdir();
}

async function main(): Promise<number> {
  const flag = { type: "boolean", default: false } as const;
  const values = readOptions(USAGE, {
    only: { type: "string", multiple: true, default: [] },
    slowest: { type: "string", default: "10" },
    fast: flag,
    list: flag,
    json: flag,
  });
  if (values.positionals.length > 0) throw new Error(`${values.positionals[0]}: name a step with --only`);
  const print = values.json ? console.error : console.log;
  const all = listSteps();
  if (values.list) {
    for (const step of all) console.log(`${step.name}${step.fast === true ? " (fast)" : ""}`);
    return 0;
  }
  const steps = selectSteps(all, { only: values.only, fast: values.fast });
  if (!values.fast) {
    const line = ensureDebianPackages(thisMachine, print);
    if (line !== undefined) {
      console.error(
        `The tests need Debian packages that this account may not install. Run this, then npm test again:\n  ${line}`,
      );
      return 1;
    }
  }

  const scratch = mkdtempSync(join(scratchPlace(), "quorate-test-"));
  // Whatever the tests leave goes with it. PostgreSQL may run as another user.
  chmodSync(scratch, 0o1777);
  process.env.TMPDIR = scratch;
  const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
  for (const signal of signals) {
    process.once(signal, () => {
      endAll();
      rmSync(scratch, { recursive: true, force: true });
      console.error(`${signal}: ended before all steps were done`);
      process.exit(130);
    });
  }
  process.once("exit", endAll);
  const started = performance.now();
  // Two at least: steps wait for processes as much as they compute.
  const cores = Math.max(2, availableParallelism());
  print(`${steps.length} steps, ${cores} at a time`);
  let results: readonly StepResult[];
  try {
    results = await schedule(steps, cores, async (step) => {
      const result = await runStep(step, scratch);
      const [sign, failed] = result.failures.length === 0 ? ["✔", ""] : ["✘", `, ${result.failures.length} failed`];
      const sum = `${result.passed.length} passed${failed}`;
      print(`${sign} ${step.name.padEnd(18)} ${sum.padEnd(24)} ${duration(result.ms)}`);
      return result;
    });
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }

  const tests = results.flatMap((result) => [...result.passed, ...result.failures]);
  const slow = tests
    .filter(({ ms }) => ms >= SLOW_MS)
    .sort((a, b) => b.ms - a.ms)
    .slice(0, Number(values.slowest));
  if (slow.length > 0) print("\nSlowest");
  for (const { ms, name, file } of slow) print(`  ${duration(ms).padStart(8)}  ${name}  (${file})`);
  for (const result of results) {
    for (const { name, file, detail } of result.failures) print(`\n✘ ${result.step}: ${name}\n  ${file}\n${detail}`);
  }
  const passed = results.flatMap((result) => result.passed).length;
  const failed = tests.length - passed;
  const ms = performance.now() - started;
  print(`\n${duration(ms)}`);
  print(`${passed} passed, ${failed} failed`);
  const list = results.map(({ step, ms, passed, failures }) => {
    return { step, ms: Math.round(ms), passed: passed.length, failed: failures.length };
  });
  if (values.json) console.log(JSON.stringify({ passed, failed, ms: Math.round(ms), steps: list }));
  return failed === 0 && passed > 0 ? 0 : 1;
}

process.exitCode = await main();
