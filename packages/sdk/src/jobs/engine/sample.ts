import type { Address } from "viem";
import { hasAddress } from "../steps/offers/gather-offers.ts";
import { type Attempt, getCurrent, getDishonest, isSuspect, type RunState } from "./state.ts";

/** The share of a batch's jobs that run again on the requester's machine, unless it's set. */
export const DEFAULT_SAMPLE_RATE = 0.1;

/**
 * Draws which newly accepted jobs are checked: the given share, rounded up, and more until every provider is in one.
 * It's drawn after they're settled, and each round has its own draw, so no provider can know beforehand that a job is
 * safe to lie in.
 */
export function drawSample(state: RunState, rate: number): void {
  const attempts = listAccepted(state);
  // Providers decide which jobs are disputed or withheld, so checks of those don't count here.
  const covered: Address[] = [];
  const shuffled = attempts
    .map((attempt) => ({ attempt, lot: crypto.getRandomValues(new Uint32Array(1))[0] as number }))
    .sort((a, b) => a.lot - b.lot)
    .map(({ attempt }) => attempt);

  const fresh = shuffled.filter(({ check }) => check === undefined);
  for (const [index, attempt] of fresh.entries()) {
    const { agreed = [] } = attempt;
    const isDrawn = index < fresh.length * rate || agreed.some((provider) => !hasAddress(covered, provider));
    attempt.check = isDrawn ? "due" : "skipped";
    if (isDrawn) covered.push(...agreed);
  }

  // A later call may ask for a larger share.
  const skipped = shuffled.filter(({ check }) => check === "skipped");
  for (const attempt of skipped.slice(attempts.length - Math.ceil(attempts.length * rate))) attempt.check = "due";
}

/** Whether every accepted job has been in a draw, and the sample has its share of them. */
export function isSampleDrawn(state: RunState, rate: number): boolean {
  const attempts = listAccepted(state);
  const drawn = attempts.filter(({ check }) => check !== "skipped");
  return attempts.every(({ check }) => check !== undefined) && drawn.length >= attempts.length * rate;
}

/** The next part to run locally: one that was sampled or disputed, or whose result a dishonest provider agreed on. */
export function findNextCheck(state: RunState): number | undefined {
  const dishonest = getDishonest(state);
  return [...state.parts.keys()].find((part) => {
    const attempt = getCurrent(state, part);
    return attempt?.check === "due" || (attempt?.check === "skipped" && isSuspect(attempt, dishonest));
  });
}

function listAccepted({ parts }: RunState): Attempt[] {
  return parts.flat().filter(({ end }) => end?.outcome === "result");
}
