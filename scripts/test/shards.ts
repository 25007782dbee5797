// Splits steps into shards of similar cost, and picks the one that a commit runs.
import { spawnSync } from "node:child_process";
import { root } from "../lib/workspace.ts";
import { type Costs, sumCpuSeconds } from "./costs.ts";
import type { Step } from "./step.ts";

/** `index` starts at 1. */
export type Shard = { readonly index: number; readonly count: number };

/** The matrix in .github/workflows/test.yml has the same number. */
const CI_SHARD_COUNT = 9;

export const formatShard = ({ index, count }: Shard): string => `${index}/${count}`;

export function parseShard(text: string): Shard {
  const [index = 0, count = 0] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.slice(1).map(Number) ?? [];
  if (index < 1 || index > count) throw new Error(`--shard takes a part and a total, such as 2/3, not "${text}"`);
  return { index, count };
}

export function listShards(count: number = CI_SHARD_COUNT): readonly Shard[] {
  return Array.from({ length: count }, (_, index) => ({ index: index + 1, count }));
}

/** @throws Error outside a git repository, where always running the same shard would hide the others. */
export function readCommit(): string {
  const git = spawnSync("git", ["rev-parse", "HEAD"], { cwd: root, encoding: "utf8" });
  if (git.status === 0) return git.stdout.trim();

  const cause = git.error?.message ?? git.stderr.trim();
  throw new Error(`There's no commit to choose a shard from (${cause}). Name one: --shard 1/${CI_SHARD_COUNT}`);
}

/** Uses the hash, because a shallow clone can't count commits. */
export function getCommitShard(commit: string): Shard {
  const remainder = BigInt(`0x${commit}`) % BigInt(CI_SHARD_COUNT);
  return { index: Number(remainder) + 1, count: CI_SHARD_COUNT };
}

/** Keeps steps with their prerequisites from the extended tier, which CI would otherwise run in several shards. */
function groupWithPrerequisites(steps: readonly Step[]): readonly (readonly Step[])[] {
  const findRoot = (step: Step): Step => {
    const prerequisite = steps.find(({ name, tier }) => tier === "extended" && step.after?.includes(name));
    return prerequisite === undefined ? step : findRoot(prerequisite);
  };
  return [...Map.groupBy(steps, findRoot).values()];
}

/**
 * Deals the steps out, the most expensive first, each to the cheapest shard so far. The extended tier is dealt before
 * the rest, so that its steps get the same shards with or without the other tiers.
 */
export function takeShard(steps: readonly Step[], { index, count }: Shard, costs: Costs): readonly Step[] {
  const byCost = (a: readonly Step[], b: readonly Step[]): number =>
    sumCpuSeconds(a, costs) - sumCpuSeconds(b, costs) || a.length - b.length;
  const extended = steps.filter(({ tier }) => tier === "extended");
  const others = steps.filter(({ tier }) => tier !== "extended");
  const groups = [extended, others].flatMap((part) => groupWithPrerequisites(part).toSorted(byCost).reverse());

  const shards = Array.from({ length: count }, (): Step[] => []);
  for (const group of groups) shards.toSorted(byCost)[0]?.push(...group);

  return steps.filter((step) => shards[index - 1]?.includes(step));
}
