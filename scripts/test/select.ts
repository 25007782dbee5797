// Which steps a command runs.
import type { Costs } from "./costs.ts";
import { formatShard, listShards, type Shard, takeShard } from "./shards.ts";
import { type Step, TIERS } from "./step.ts";

/** Whether a step has this name, or is a part of that step, like `browser/1`. */
const isPartOf = (step: Step, name: string): boolean => step.name === name || step.name.startsWith(`${name}/`);

/** The steps with these names and their parts (`browser/1`), or else those whose names begin with them. */
export function findSteps(all: readonly Step[], names: readonly string[]): readonly Step[] {
  const steps = names.flatMap((wanted) => {
    const exact = all.filter((step) => isPartOf(step, wanted));
    const found = exact.length > 0 ? exact : all.filter(({ name }) => name.startsWith(wanted));
    if (found.length > 0) return found;
    throw new Error(`There is no step "${wanted}". Choose from: ${all.map(({ name }) => name).join(", ")}`);
  });
  return [...new Set(steps)];
}

/** The test files that a step runs, out of the repository's. */
export function listStepFiles({ work }: Step, files: readonly string[]): readonly string[] {
  switch (work.kind) {
    case "commands":
      return [];
    case "node-test":
      return work.files;
    case "playwright":
      // Playwright divides the same files' tests among its shards.
      return work.shard.startsWith("1/") ? work.files : [];
    case "solidity":
      return files.filter((file) => file.startsWith("test/contracts/") && file.endsWith(".sol"));
  }
}

/**
 * The steps that run these test files, or those in these folders, each cut down to them.
 * @param paths Relative to the root.
 */
export function findFileSteps(
  all: readonly Step[],
  paths: readonly string[],
  files: readonly string[],
): readonly Step[] {
  const isIn = (file: string, path: string): boolean => file === path || file.startsWith(`${path}/`);
  const tests = all.flatMap((step) => listStepFiles(step, files));
  const unknown = paths.find((path) => !tests.some((file) => isIn(file, path)));
  if (unknown !== undefined)
    throw new Error(`There is no test file at "${unknown}". Check the path. To run a step, write --only "<step>".`);

  return all.flatMap((step) => {
    const wanted = listStepFiles(step, files).filter((file) => paths.some((path) => isIn(file, path)));
    if (wanted.length === 0 || step.work.kind === "commands") return [];

    const whole = step.work.kind === "playwright" ? { shard: "1/1" } : {};
    return [{ ...step, work: { ...step.work, ...whole, files: wanted } }];
  });
}

/** The steps of a tier. `full` is everything that `quick` leaves out. */
export function findTier(all: readonly Step[], name: string): readonly Step[] {
  if (name === "full") return all.filter(({ tier }) => tier !== "quick");
  if (TIERS.some((tier) => tier === name)) return all.filter(({ tier }) => tier === name);
  throw new Error(`There is no tier "${name}". Choose from: ${TIERS.join(", ")}, full`);
}

/** What `.ci/run` runs after `npm test` and `npm run check`. */
export function findCiSteps(all: readonly Step[], shard: Shard, costs: Costs): readonly Step[] {
  return [...findTier(all, "core"), ...takeShard(findTier(all, "extended"), shard, costs)];
}

/** Names the steps that `.ci/run` leaves out with this shard, under the commands that run them. */
export function describeOtherShards(all: readonly Step[], shard: Shard, costs: Costs): readonly string[] {
  const others = listShards(shard.count).filter(({ index }) => index !== shard.index);
  return others.map((other) => {
    const names = takeShard(findTier(all, "extended"), other, costs).map(({ name }) => name);
    return `  npm run test:full -- --tier extended --shard ${formatShard(other)}\n    ${names.join(", ")}`;
  });
}

/** The chosen steps and all that they need, in the table's order. */
export function addPrerequisites(all: readonly Step[], chosen: readonly Step[]): readonly Step[] {
  const expand = (step: Step): readonly Step[] => [step, ...findSteps(all, step.after ?? []).flatMap(expand)];
  const needed = new Map(chosen.flatMap(expand).map((step) => [step.name, step]));
  return all.flatMap(({ name }) => needed.get(name) ?? []);
}
