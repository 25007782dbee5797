import type { Address } from "viem";
import { getMaxJobCost } from "../pricing/budget.ts";
import { needsSecondPanel, planSecondPanel } from "../second-panel.ts";
import { hasAddress } from "../steps/offers/gather-offers.ts";
import type { JobOptions } from "../steps/request/job-options.ts";
import type { AttemptOutcome } from "../types.ts";
import { findNextCheck, isSampleDrawn } from "./sample.ts";
import {
  type Attempt,
  getCommitted,
  getCurrent,
  getDishonest,
  getOutcome,
  hasFailed,
  isEmptyPart,
  type RunState,
} from "./state.ts";

/** Why a part isn't requested again. */
export type Obstacle = "budget" | "providers";

/** The next thing to do for one part. */
export type PartStep = { readonly part: number } & (
  | { readonly type: "request"; readonly options: JobOptions; readonly repairs?: AttemptOutcome }
  | { readonly type: "open" | "settle" | "collect" | "check" | "diagnose" }
  | { readonly type: "giveUp"; readonly obstacle?: Obstacle | undefined }
);

/** `survey` finds out who could sit on a second panel. */
export type Step = PartStep | { readonly type: "sample" | "survey"; readonly part?: undefined };

/** The providers and funds that second panels can draw on. */
export type Survey = { readonly candidates: readonly Address[]; readonly funds: bigint };

/** What the planner knows besides the saved state. None of it has to survive a crash. */
export type Facts = {
  /** The terms of a first panel. */
  readonly options: JobOptions;
  /** Whether jobs are only followed and checked, and none is requested. */
  readonly isOutdated?: boolean | undefined;
  /** The share of results that run again on this machine after settlement. */
  readonly sampleRate: number;
  /** How many parts may be in progress at once. */
  readonly concurrency: number;
  readonly running: ReadonlySet<Step>;
  /** The attempt whose result this call has, by part. An empty part has none. */
  readonly collected: ReadonlyMap<number, { readonly attempt: Attempt | undefined }>;
  /** Parts that this call can't finish. */
  readonly problems: ReadonlyMap<number, unknown>;
  /** For parts whose second panel got too few offers: who did offer. */
  readonly shortages: ReadonlyMap<number, { readonly offered: readonly Address[] }>;
  readonly survey: Survey | undefined;
};

/**
 * Returns the steps to start now. The run is over when there are none, and none is running.
 *
 * All requests together fit within the total, even if each costs its maximum. Repairs come last: they never take the
 * money of a part that hasn't run yet, and the checks have named the dishonest providers by then.
 */
export function planSteps(state: RunState, facts: Facts): readonly Step[] {
  const parts = findUnfinished(state, facts);

  const work = planWork(state, facts, parts);
  if (work.length > 0 || facts.running.size > 0) return work;

  const localRun = planLocalRun(state, facts);
  if (localRun !== undefined) return [localRun];

  return planRepairs(state, facts, parts);
}

/** Whether this call has a part's result, and no check has discredited it since. */
export function hasResult(
  state: RunState,
  { collected }: Pick<Facts, "collected">,
  part: number,
  dishonest: readonly Address[],
): boolean {
  const attempt = getCurrent(state, part);
  const isCollected = collected.has(part) && collected.get(part)?.attempt === attempt;
  return isCollected && (attempt === undefined || !hasFailed(attempt, dishonest));
}

/** Why a second panel should follow an attempt, if one should. */
export function getRepairReason(
  state: RunState,
  attempt: Attempt,
  dishonest: readonly Address[],
): AttemptOutcome | undefined {
  const isAllowed = state.secondPanel && state.finishedAt === undefined && attempt.panel === "first";
  const outcome = getOutcome(attempt, dishonest);
  const mayHelp = outcome !== undefined && needsSecondPanel(outcome) && !attempt.failsLocally;
  return isAllowed && mayHelp ? outcome : undefined;
}

function findUnfinished(state: RunState, facts: Facts): number[] {
  const dishonest = getDishonest(state);
  const busy = new Set([...facts.running].map(({ part }) => part));
  return [...state.parts.keys()].filter(
    (part) => !busy.has(part) && !facts.problems.has(part) && !hasResult(state, facts, part, dishonest),
  );
}

/** Moves requested jobs along, then requests first panels. */
function planWork(state: RunState, facts: Facts, parts: readonly number[]): Step[] {
  const { options } = facts;
  const dishonest = getDishonest(state);
  const cost = getMaxJobCost(options);
  let budget = getBudget(state, facts);

  const continued: Step[] = [];
  const requests: Step[] = [];
  for (const part of parts) {
    const attempt = getCurrent(state, part);
    if (attempt !== undefined) {
      if (!hasFailed(attempt, dishonest)) continued.push({ type: getNextStage(attempt), part });
    } else if (isEmptyPart(state, part)) {
      continued.push({ type: "collect", part });
    } else if (cost <= budget && !facts.isOutdated) {
      budget -= cost;
      requests.push({ type: "request", part, options });
    }
  }
  return [...continued, ...requests].slice(0, facts.concurrency - facts.running.size);
}

function getNextStage({ isOpened, end }: Attempt): "open" | "settle" | "collect" {
  if (end !== undefined) return "collect";
  return isOpened ? "settle" : "open";
}

/** What's left of the total. Requests that are waiting their turn count, although they aren't saved yet. */
function getBudget(state: RunState, { running }: Facts): bigint {
  let budget = state.maxTotal - getCommitted(state);
  for (const step of running) {
    if (step.type !== "request") continue;
    const attempt = getCurrent(state, step.part);
    const isSaved = attempt !== undefined && attempt.end === undefined;
    if (!isSaved) budget -= getMaxJobCost(step.options);
  }
  return budget;
}

function planLocalRun(state: RunState, { sampleRate, isOutdated }: Facts): Step | undefined {
  if (sampleRate > 0) {
    if (!isSampleDrawn(state, sampleRate)) return { type: "sample" };
    const part = findNextCheck(state);
    if (part !== undefined) return { type: "check", part };
  }

  if (state.split === undefined || isOutdated) return undefined;
  for (const part of state.parts.keys()) {
    const attempt = getCurrent(state, part);
    if (attempt?.end?.outcome === "reported" && !attempt.isDiagnosed) return { type: "diagnose", part };
  }
  return undefined;
}

/** Requests second panels. Parts are given up only when none fits, since each one that ends may leave money over. */
function planRepairs(state: RunState, facts: Facts, parts: readonly number[]): Step[] {
  const { options, survey } = facts;
  const dishonest = getDishonest(state);
  const ruledOut = [...dishonest, ...(state.excluded ?? [])];
  let budget = getBudget(state, facts);

  const requests: Step[] = [];
  const endings: Step[] = [];
  for (const part of parts) {
    const attempt = getCurrent(state, part);
    const repairs = attempt && getRepairReason(state, attempt, dishonest);
    if (attempt?.end === undefined || repairs === undefined || facts.isOutdated) {
      endings.push({ type: "giveUp", part });
      continue;
    }
    if (survey === undefined) return [{ type: "survey" }];

    const available = facts.shortages.get(part)?.offered ?? survey.candidates;
    const panel = { options, end: attempt.end, candidates: available.filter((each) => !hasAddress(ruledOut, each)) };
    const largest = planSecondPanel({ ...panel, budget });
    if (largest.options === undefined) {
      endings.push({ type: "giveUp", part, obstacle: largest.obstacle });
      continue;
    }

    // If the funds cover no panel at all, the request says how much is missing.
    const affordable = survey.funds < budget ? planSecondPanel({ ...panel, budget: survey.funds }) : largest;
    const planned = affordable.options ?? largest.options;
    budget -= getMaxJobCost(planned);
    requests.push({ type: "request", part, options: planned, repairs });
  }
  return (requests.length > 0 ? requests : endings).slice(0, facts.concurrency);
}
