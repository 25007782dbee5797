// A Stryker test runner. Stryker's own for `node:test` starts a process for each mutant and test file, and loading the
// SDK takes far longer than a test. This one loads the tests once, and runs only those that reach the mutant.
import { readFileSync, writeFileSync } from "node:fs";
import { registerHooks } from "node:module";
import { pathToFileURL } from "node:url";
import { type CollectedTest, collected, runTest } from "./collect-tests.ts";
import { type Constants, takeConstants, watchConditions } from "./constants.ts";

/** What instrumented code reads and writes. */
type Instrumentation = {
  activeMutant?: string | undefined;
  currentTestId?: string | undefined;
  hitCount?: number;
  hitLimit?: number | undefined;
  mutantCoverage?: { readonly perTest: object };
};

type MutantRun = {
  readonly activeMutant: { readonly id: string; readonly replacement: string };
  readonly testFilter: readonly string[];
  readonly hitLimit?: number;
};

type DryRun = { readonly id: string; readonly timeSpentMs: number; readonly constants: Constants };

/** In Stryker's sandbox, for a runner that takes over from another. */
const DRY_RUN_FILE = "dry-run.json";
const TICK_MS = 20;
const MIN_TIMEOUT_MS = 1_500;
const DRY_RUN_TIMEOUT_MS = 60_000;

const REPLACEMENTS: Readonly<Record<string, string>> = {
  "node:test": import.meta.resolve("./collect-tests.ts"),
  "@noble/curves/bn254.js": import.meta.resolve("./cached-curve.ts"),
};

// Taken before a test can mock them.
const { setInterval, clearInterval } = globalThis;

const instrumentation: Instrumentation = {};
const tests = new Map<string, CollectedTest>();
let dryRuns: readonly DryRun[] | undefined;
let hasRunMutant = false;
/** The tests that failed last. Mutants come in the order of the source. */
let recentKillers: readonly string[] = [];

async function loadTests(files: readonly string[]): Promise<void> {
  Object.assign(globalThis, { __stryker__: instrumentation });
  registerHooks({
    resolve(name, context, next) {
      const isInSandbox = context.parentURL?.startsWith(pathToFileURL(".").href);
      return next((isInSandbox && REPLACEMENTS[name]) || name, context);
    },
  });
  watchConditions();

  for (const file of files) {
    await import(pathToFileURL(file).href);
    for (const test of collected.splice(0)) {
      const id = `${file} > ${test.name}`;
      if (tests.has(id)) throw new Error(`Two tests are named ${id}`);
      tests.set(id, test);
    }
  }
}

/** Returns why a test failed, or undefined. The timeout counts ticks, so that a busy machine can't cause it. */
async function findFailure(id: string, timeoutMs: number): Promise<string | undefined> {
  const { promise: interrupted, reject } = Promise.withResolvers<never>();
  let waitedMs = 0;
  const timer = setInterval(() => {
    waitedMs += TICK_MS;
    if (waitedMs > timeoutMs) reject(new Error("The test didn't end."));
  }, TICK_MS);

  try {
    await runTest(tests.get(id) as CollectedTest, interrupted);
    return undefined;
  } catch (error) {
    return String(error).slice(0, 1_000);
  } finally {
    clearInterval(timer);
  }
}

async function dryRun(): Promise<object> {
  const results = [];
  for (const id of tests.keys()) {
    instrumentation.currentTestId = id;
    const started = performance.now();
    const failureMessage = await findFailure(id, DRY_RUN_TIMEOUT_MS);
    const status = failureMessage === undefined ? 0 : 1;
    const timeSpentMs = performance.now() - started;
    results.push({ id, name: id, status, failureMessage, timeSpentMs, constants: takeConstants() });
  }
  instrumentation.currentTestId = undefined;

  writeFileSync(DRY_RUN_FILE, JSON.stringify(results));

  // Code that only runs on import counts as not covered.
  const perTest = instrumentation.mutantCoverage?.perTest ?? {};
  return { status: "complete", tests: results, mutantCoverage: { static: {}, perTest } };
}

/** Fast tests go first, and so do likely ones: those that see the condition vary, or caught a neighbor. */
function selectTests({ activeMutant, testFilter }: MutantRun): readonly DryRun[] {
  const rank = ({ id, timeSpentMs, constants }: DryRun): number =>
    timeSpentMs * (recentKillers.includes(id) ? 1 : 5) * (constants[activeMutant.id] === undefined ? 1 : 3);

  dryRuns ??= JSON.parse(readFileSync(DRY_RUN_FILE, "utf8")) as readonly DryRun[];
  return dryRuns
    .filter(({ id, constants }) => testFilter.includes(id) && constants[activeMutant.id] !== activeMutant.replacement)
    .sort((a, b) => rank(a) - rank(b));
}

async function mutantRun(run: MutantRun): Promise<object> {
  const { activeMutant, hitLimit } = run;
  const covering = selectTests(run);
  const mayBeTainted = hasRunMutant;
  hasRunMutant = true;

  for (const [index, { id, timeSpentMs }] of covering.entries()) {
    const timeoutMs = MIN_TIMEOUT_MS + 2 * timeSpentMs;
    Object.assign(instrumentation, { activeMutant: activeMutant.id, hitCount: 0, hitLimit });
    const failureMessage = await findFailure(id, timeoutMs);
    instrumentation.activeMutant = undefined;
    if (failureMessage === undefined) continue;

    // If it fails without the mutant too, an earlier one left something behind. Stryker retries in a new process.
    if (mayBeTainted && (await findFailure(id, timeoutMs)) !== undefined) process.exit(1);

    recentKillers = [...new Set([id, ...recentKillers])].slice(0, 3);
    return { status: "killed", killedBy: [id], failureMessage, nrOfTests: index + 1 };
  }
  return { status: "survived", nrOfTests: covering.length };
}

function createRunner({ inProcess }: { readonly inProcess: { readonly files: readonly string[] } }): object {
  const capabilities = (): object => ({ reloadEnvironment: false });
  return { capabilities, init: () => loadTests(inProcess.files), dryRun, mutantRun };
}

export const strykerPlugins: readonly object[] = [
  { kind: "TestRunner", name: "in-process", factory: Object.assign(createRunner, { inject: ["options"] }) },
];
