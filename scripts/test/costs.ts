// The recorded cost of each step. CPU time balances the shards and counts against the budgets. Wall time decides which
// steps start first.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { root } from "../lib/workspace.ts";
import type { StepResult } from "./run-step.ts";
import type { Step } from "./step.ts";

export const COSTS_FILE = "test/costs.json";

type Cost = { readonly cpuSeconds: number; readonly wallSeconds: number };
export type Costs = Readonly<Record<string, Cost>>;

export function readCosts(): Costs {
  return JSON.parse(readFileSync(join(root, COSTS_FILE), "utf8"));
}

/** Writes one line per step, so that a diff shows whose cost changed. */
export function writeCosts(costs: Costs): void {
  const lines = Object.entries(costs).map(
    ([name, cost]) => `  "${name}": { "cpuSeconds": ${cost.cpuSeconds}, "wallSeconds": ${cost.wallSeconds} }`,
  );
  writeFileSync(join(root, COSTS_FILE), `{\n${lines.sort().join(",\n")}\n}\n`);
}

/** A step with no recorded cost counts as free, so that it can run for the first time. */
export function sumCpuSeconds(steps: readonly Step[], costs: Costs): number {
  return steps.reduce((seconds, { name }) => seconds + (costs[name]?.cpuSeconds ?? 0), 0);
}

/** A step that failed, or had a cached check, did only part of its work. */
export function isComplete({ passed, failures }: StepResult): boolean {
  return failures.length === 0 && !passed.some(({ isCached }) => isCached);
}

/** Replaces the costs of the steps that ran completely, and drops those of steps that no longer exist. */
export function updateCosts(costs: Costs, all: readonly Step[], results: readonly StepResult[]): Costs {
  const kept = Object.entries(costs).filter(([name]) => all.some((step) => step.name === name));
  const measured = results
    .filter(isComplete)
    .map(({ step, cpuMs, ms }) => [step, { cpuSeconds: Math.ceil(cpuMs / 1_000), wallSeconds: Math.ceil(ms / 1_000) }]);
  return Object.fromEntries([...kept, ...measured]);
}

/** Puts the steps with the longest way to the end first, counting those that wait for them, so none finishes alone. */
export function sortByCriticalPath(steps: readonly Step[], costs: Costs): readonly Step[] {
  const getSecondsToEnd = ({ name }: Step): number => {
    const dependents = steps.filter(({ after }) => after?.includes(name));
    return (costs[name]?.wallSeconds ?? 0) + Math.max(0, ...dependents.map(getSecondsToEnd));
  };
  return steps.toSorted((a, b) => getSecondsToEnd(b) - getSecondsToEnd(a));
}
