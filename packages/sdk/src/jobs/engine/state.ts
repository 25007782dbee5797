import type { QuorateError, RunLimits } from "@quorate/core/internal";
import type { Address, Hex } from "viem";
import { hasAddress, uniqueAddresses } from "../steps/offers/gather-offers.ts";
import type { PublishVia } from "../steps/request/publish.ts";
import type { AttemptOutcome, RunAttempt, RunSnapshot } from "../types.ts";

/** How a job ended. */
export type AttemptEnd = NonNullable<RunAttempt["end"]>;

/** One job that was requested for a part of a run. */
export type Attempt = {
  readonly jobId: Hex;
  readonly panel: "first" | "second";
  /** What the budget holds back for it until it's settled. */
  readonly maxCost: bigint;
  isOpened?: boolean | undefined;
  end?: AttemptEnd | undefined;
  /** Providers that revealed the accepted vote. */
  agreed?: readonly Address[] | undefined;
  /** Whether its result has arrived. */
  isCollected?: boolean | undefined;
  /** Hash of its tasks' results, by which a cached copy is recognized. */
  resultsHash?: Hex | undefined;
  /** Absent until the sample is drawn. `undecided`: this machine couldn't finish it. */
  check?: "due" | "skipped" | "done" | "undecided" | undefined;
  /** Whether the whole job fails on this machine, so that no panel can do better. */
  failsLocally?: boolean | undefined;
  /** Whether this machine has looked for tasks that end the whole job. */
  isDiagnosed?: boolean | undefined;
  /** Set if a new first panel follows: a task was left out, or the requester agreed to a retry. */
  isReplaced?: boolean | undefined;
};

/** How a batch's tasks are split into parts. */
export type TaskSplit = {
  readonly token: Address;
  readonly taskCount: number;
  readonly perJob: number;
  /** Of each job, if the local run raised them. */
  readonly limits?: RunLimits | undefined;
  /** Tasks that would end their whole job, with the reason. */
  readonly leftOut: Record<number, string>;
  /** What jobs without results had cost before the batch was taken over. */
  readonly lostEarlier: bigint;
};

/** The saved state of a run. A job has one part, and a batch has many. It holds no keys, data or results. */
export type RunState = {
  readonly version: 2;
  /** Its key in the run store. */
  readonly key: string;
  readonly fingerprint: string;
  /** Hash of what the caller passed. Runs up to format 5 have none, and neither has one of a caller's own package. */
  readonly callHash?: string | undefined;
  /** The `LOADER_VERSION` that `callHash` was made with. Runs up to 0.6.0 have none. */
  readonly loader?: number | undefined;
  /** The file that its jobs start, if that's a newer Python than 3.11, or if it has `moved`. */
  readonly interpreter?: string | undefined;
  /** Only in runs up to 0.6.0 whose preview chose that one: the identity of that package. `alias` is indexed. */
  readonly moved?: { readonly fingerprint: string; readonly alias: string } | undefined;
  /** In Unix milliseconds. */
  readonly createdAt: number;
  secondPanel: boolean;
  /** In base units. It rises only if the requester confirms a retry. */
  maxTotal: bigint;
  via: PublishVia;
  public: boolean;
  readonly preferred: readonly Address[];
  excluded?: readonly Address[] | undefined;
  readonly snapshot?: RunSnapshot | undefined;
  /** Trusted providers that made an offer. */
  candidates: readonly Address[];
  /** Each part's attempts, oldest first. */
  readonly parts: readonly Attempt[][];
  /** Only a batch has it. */
  readonly split?: TaskSplit | undefined;
  /** Unpaid requests that were given up. They are never paid for. */
  replaced?: readonly Hex[] | undefined;
  /** Why `finishRuns` gave up a run that had paid nothing. Its request is canceled. */
  readonly failure?: Pick<QuorateError, "code" | "message" | "details"> | undefined;
  /** In Unix milliseconds. */
  finishedAt?: number | undefined;
};

/** The locked key of a call with an `id`, and the run that's saved under it. */
export type Reservation = {
  readonly key: string;
  readonly saved: RunState | undefined;
  /** @throws FatalError `JOB_CANCELED` if the `id` was canceled since the call began. */
  requireActive(): Promise<void>;
};

/** What a call notes before it loads anything. */
export type BegunCall = {
  /** In Unix milliseconds. */
  readonly calledAt?: number | undefined;
  /** Set if the call has an `id`. */
  readonly reservation?: Reservation | undefined;
};

/** The numbers of a part's tasks, including those that are left out. */
export function getTaskNumbers({ taskCount, perJob }: TaskSplit, part: number): number[] {
  const first = part * perJob;
  return Array.from({ length: Math.min(perJob, taskCount - first) }, (_, index) => first + index);
}

/** Whether every task of a part is left out, so that nobody has to run it. */
export function isEmptyPart({ split }: RunState, part: number): boolean {
  if (split === undefined || !(part * split.perJob in split.leftOut)) return false;
  return getTaskNumbers(split, part).every((task) => task in split.leftOut);
}

/** The attempt that decides a part. Undefined if a first panel is still to be requested. */
export function getCurrent({ parts }: RunState, part: number): Attempt | undefined {
  const last = parts[part]?.at(-1);
  return last?.isReplaced === true ? undefined : last;
}

/** The job that a job's run began with. A run is only saved once it has one. */
export function getFirstJob({ parts }: RunState): Hex {
  return (parts.flat()[0] as Attempt).jobId;
}

export function getDishonest({ parts }: RunState): Address[] {
  return uniqueAddresses(parts.flat().flatMap(({ end }) => end?.dishonest ?? []));
}

/** Whether a provider that agreed on this attempt's outcome was caught lying anywhere in the run. */
export function isSuspect({ agreed = [] }: Attempt, dishonest: readonly Address[]): boolean {
  return agreed.some((provider) => hasAddress(dishonest, provider));
}

/**
 * How an attempt ended. A result that a dishonest provider agreed on counts as wrong unless this machine confirms it.
 */
export function getOutcome(attempt: Attempt, dishonest: readonly Address[]): AttemptOutcome | undefined {
  const { end, check } = attempt;
  const isAccepted = end?.outcome === "result" || end?.outcome === "failed";
  return isAccepted && check === "undecided" && isSuspect(attempt, dishonest) ? "wrong" : end?.outcome;
}

/** Whether an attempt has ended without a usable result. */
export function hasFailed(attempt: Attempt, dishonest: readonly Address[]): boolean {
  return attempt.end !== undefined && getOutcome(attempt, dishonest) !== "result";
}

/** What the settled jobs have cost. */
export function getSpent({ parts, split }: Pick<RunState, "parts" | "split">): bigint {
  return parts.flat().reduce((sum, { end }) => sum + (end?.cost ?? 0n), split?.lostEarlier ?? 0n);
}

/** What a run's settled jobs have cost. With `pruned`, it's an upper bound. */
export type RunCost = { readonly cost: bigint; readonly pruned?: true };

/** {@link getSpent} for users, who must be told if it's only an upper bound. */
export function getCost(state: Pick<RunState, "parts" | "split">): RunCost {
  const isPruned = state.parts.flat().some(({ end }) => end?.pruned);
  return { cost: getSpent(state), ...(isPruned && { pruned: true }) };
}

/** What the run has cost, plus the most that its unsettled jobs still can. */
export function getCommitted(state: RunState): bigint {
  return state.parts.flat().reduce((sum, { end, maxCost }) => sum + (end ? 0n : maxCost), getSpent(state));
}

/** Applies a later call's limits. It can lower what was agreed, but never raise it. */
export function lowerLimits(
  state: RunState,
  { secondPanel, maxTotal }: { readonly secondPanel: boolean; readonly maxTotal: bigint | undefined },
): void {
  state.secondPanel &&= secondPanel;
  if (maxTotal !== undefined && maxTotal < state.maxTotal) state.maxTotal = maxTotal;
}
