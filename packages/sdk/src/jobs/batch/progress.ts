import type { Hex } from "viem";
import { getCost, getCurrent, getDishonest, hasFailed, isEmptyPart, type RunState } from "../engine/state.ts";
import type { BatchProgress } from "./types.ts";

/** The public form of a batch's run. */
export function getBatchProgress(state: RunState): BatchProgress {
  const dishonest = getDishonest(state);
  const spent = getCost(state);

  const jobs: Record<number, Hex> = {};
  const costs: Record<number, bigint> = {};
  const opened: number[] = [];
  let lost = spent.cost;
  let checked = 0;
  for (const part of state.parts.keys()) {
    if (isEmptyPart(state, part)) costs[part] = 0n;
    const attempt = getCurrent(state, part);
    if (attempt === undefined || hasFailed(attempt, dishonest)) continue;

    jobs[part] = attempt.jobId;
    lost -= attempt.end?.cost ?? 0n;
    if (attempt.isOpened) opened.push(part);
    if (attempt.isCollected) costs[part] = attempt.end?.cost ?? attempt.maxCost;
    if (attempt.check === "done") checked += 1;
  }

  return {
    jobCount: state.parts.length,
    jobs,
    opened,
    costs,
    leftOut: { ...state.split?.leftOut },
    ...spent,
    lost,
    maxTotal: state.maxTotal,
    checked,
    dishonest,
    isFinished: state.finishedAt !== undefined,
  };
}
