import type { Address } from "viem";
import { getMaxJobCost } from "../budget.ts";
import { hasAddress, type PanelPreferences } from "../gather-offers.ts";
import type { JobOptions } from "../options.ts";
import { getSecondPanelPreferences, needsSecondPanel, planSecondPanel } from "../second-panel.ts";
import type { AttemptOutcome } from "../types.ts";
import { type Batch, getCommitted, getCurrent, getDishonest, getOutcome, isEmptyJob } from "./state.ts";

/** What to do for one job number. Without `request`, its current attempt continues. */
export type Step = {
  readonly number: number;
  readonly request?: { readonly options: JobOptions; readonly repairs?: AttemptOutcome };
};

/** Why a job isn't requested again. */
export type Obstacle = "budget" | "providers";

/**
 * Plans a round for the given job numbers. All of its requests together fit within the total, even if each costs its
 * maximum. First panels come before second ones, so a repair never takes the money of a job that hasn't run yet.
 */
export function planRound(
  batch: Batch,
  numbers: readonly number[],
  terms: {
    readonly options: JobOptions;
    readonly secondPanel: boolean;
    readonly maxTotal: bigint;
    readonly getCandidates: (number: number) => readonly Address[];
  },
): { readonly steps: readonly Step[]; readonly obstacles: ReadonlyMap<number, Obstacle> } {
  const { options } = terms;
  const dishonest = getDishonest(batch);
  const steps: Step[] = [];
  const obstacles = new Map<number, Obstacle>();
  let budget = terms.maxTotal - getCommitted(batch);
  const request = (number: number, planned: NonNullable<Step["request"]>): void => {
    const cost = getMaxJobCost(planned.options);
    if (cost > budget) return void obstacles.set(number, "budget");
    budget -= cost;
    steps.push({ number, request: planned });
  };
  for (const number of numbers) {
    const attempt = getCurrent(batch, number);
    if (attempt === undefined && !isEmptyJob(batch, number)) request(number, { options });
    else if (attempt === undefined || (getOutcome(attempt, dishonest) ?? "result") === "result") steps.push({ number });
  }
  for (const number of terms.secondPanel ? numbers : []) {
    const attempt = getCurrent(batch, number);
    const repairs = attempt && getOutcome(attempt, dishonest);
    if (attempt?.end === undefined || attempt.panel === "second" || !repairs || !needsSecondPanel(repairs)) continue;
    if (attempt.failsLocally) continue;
    const candidates = terms.getCandidates(number).filter((provider) => !hasAddress(dishonest, provider));
    const plan = planSecondPanel({ options, end: attempt.end, candidates, budget });
    if (plan.options === undefined) obstacles.set(number, plan.obstacle);
    else request(number, { options: plan.options, repairs });
  }
  return { steps, obstacles };
}

/** No panel has a provider that lied in this batch. A second one also goes without those that failed in the first. */
export function getPreferences(batch: Batch, number: number, isSecond: boolean): PanelPreferences {
  const first = isSecond ? batch.parts[number]?.findLast(({ end }) => end !== undefined)?.end : undefined;
  const { exclude = [], avoid } = first === undefined ? {} : getSecondPanelPreferences(first);
  return { exclude: [...exclude, ...getDishonest(batch)], avoid };
}
