// Keeps tests from going unrun, and the tiers from outgrowing their budgets.
import { checkMain } from "./lib/check.ts";
import { repositoryFiles } from "./lib/files.ts";
import { ALWAYS_RUN } from "./test/always-run.ts";
import { COSTS_FILE, type Costs, readCosts, sumCpuSeconds } from "./test/costs.ts";
import { addPrerequisites, findCiSteps, findTier, listStepFiles } from "./test/select.ts";
import { formatShard, listShards } from "./test/shards.ts";
import { type Step, TIERS } from "./test/step.ts";
import { listSteps } from "./test/steps.ts";

/**
 * CPU seconds on the hardware of docs/figures.md. Each is a fifth above its aim: 360, and the 3,000 that two cores at
 * three fifths of that speed get through in 45 minutes.
 */
const QUICK_BUDGET = 432;
const CI_BUDGET = 3_600;

const TEST_FILE = /\.(test|spec)\.[cm]?[jt]sx?$|\.t\.sol$/;

/** Every test file runs in exactly one step, and no step names a file that's gone. */
export function checkTestFiles(steps: readonly Step[], files: readonly string[]): readonly string[] {
  const run = steps.flatMap((step) => listStepFiles(step, files));
  // The acceptance test runs the templates' tests, in the projects that it creates from them.
  const tests = files.filter((file) => TEST_FILE.test(file) && !/^examples\/[^/]+\/test\//.test(file));

  const findings = [
    ...tests.filter((file) => !run.includes(file)).map((file) => `${file} belongs to no tier`),
    ...tests.filter((file) => run.indexOf(file) !== run.lastIndexOf(file)).map((file) => `${file} is in two steps`),
    ...run.filter((file) => !files.includes(file)).map((file) => `${file} has a step, but isn't in the repository`),
  ];
  return findings.map((finding) => `${finding}: see "Add a test" in docs/contribute/testing.md`);
}

/** No step pulls in a later tier. */
export function checkPrerequisites(steps: readonly Step[]): readonly string[] {
  return steps.flatMap((step) =>
    addPrerequisites(steps, [step])
      .filter(({ tier }) => TIERS.indexOf(tier) > TIERS.indexOf(step.tier))
      .map(({ name, tier }) => `"${step.name}" is in the ${step.tier} tier, but needs "${name}" of the ${tier} tier`),
  );
}

/** No test of these topics waits for its shard, and no pattern has lost its tests to a new name. */
export function checkAlwaysRun(
  steps: readonly Step[],
  files: readonly string[],
  topics: typeof ALWAYS_RUN = ALWAYS_RUN,
): readonly string[] {
  const tests = steps.flatMap((step) => [step.name, ...listStepFiles(step, files)].map((name) => ({ name, step })));

  return Object.entries(topics).flatMap(([topic, patterns]) => {
    const sharded = tests.filter(
      ({ name, step }) => step.tier === "extended" && patterns.some((each) => each.test(name)),
    );
    const unused = patterns.filter((pattern) => !tests.some(({ name }) => pattern.test(name)));
    return [
      ...sharded.map(({ name }) => `${name} tests ${topic}, but runs in only one shard: move it to the core tier`),
      ...unused.map((pattern) => `No test of ${topic} matches ${pattern}: update scripts/test/always-run.ts`),
    ];
  });
}

/** Every step has its own recorded cost, and every cost a step. */
export function checkCosts(steps: readonly Step[], costs: Costs): readonly string[] {
  const names = steps.map(({ name }) => name);
  const repeated = names.filter((name, index) => names.indexOf(name) !== index);
  const unrecorded = names.filter((name) => !(Number(costs[name]?.cpuSeconds) > 0));
  const gone = Object.keys(costs).filter((name) => !names.includes(name));

  return [
    ...repeated.map((name) => `Two steps are named "${name}"`),
    ...unrecorded.map((name) => `"${name}" has no recorded cost: npm test -- --only "${name}" --record`),
    ...gone.map((name) => `There is no step "${name}": remove it from ${COSTS_FILE}`),
  ];
}

/** The full tier's budget is that each of its shards fits into `.ci/run`. */
export function checkBudgets(all: readonly Step[], costs: Costs): readonly string[] {
  const check = (command: string, steps: readonly Step[], budget: number): readonly string[] => {
    const seconds = sumCpuSeconds(addPrerequisites(all, steps), costs);
    if (seconds <= budget) return [];
    return [`${command} costs ${seconds} CPU seconds, over its budget of ${budget}. To see where: npm test -- --list`];
  };

  const quick = findTier(all, "quick");
  const ciFindings = listShards().flatMap((shard) => {
    const steps = [...quick, ...findTier(all, "check"), ...findCiSteps(all, shard, costs)];
    return check(`.ci/run with shard ${formatShard(shard)}`, steps, CI_BUDGET);
  });
  return [...check("npm test", quick, QUICK_BUDGET), ...ciFindings];
}

await checkMain(import.meta.url, "Checks that every test has a tier, and that the tiers fit their budgets.", () => {
  const steps = listSteps();
  const costs = readCosts();
  const files = repositoryFiles();
  return [
    ...checkTestFiles(steps, files),
    ...checkAlwaysRun(steps, files),
    ...checkPrerequisites(steps),
    ...checkCosts(steps, costs),
    ...checkBudgets(steps, costs),
  ];
});
