import type { Address } from "viem";
import { hasAddress } from "../gather-offers.ts";
import { type Attempt, type Batch, getCurrent, getDishonest, isSuspect } from "./state.ts";

/** The share of a batch's jobs that run again on the requester's machine, unless it's set. */
export const DEFAULT_SAMPLE_RATE = 0.1;

/**
 * Draws which newly accepted jobs are checked: the given share, rounded up, and more until every provider is in one.
 * It's drawn after they're settled, and each round has its own draw, so no provider can know beforehand that a job is
 * safe to lie in.
 */
export function drawSample(batch: Batch, rate: number): void {
  const attempts = batch.parts.flat().filter(({ end }) => end?.outcome === "result");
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

/** The next job to run locally: one that was sampled or disputed, or whose result a dishonest provider agreed on. */
export function findNextCheck(batch: Batch): { readonly number: number; readonly attempt: Attempt } | undefined {
  const dishonest = getDishonest(batch);
  for (const number of batch.parts.keys()) {
    const attempt = getCurrent(batch, number);
    if (attempt?.check === "due" || (attempt?.check === "skipped" && isSuspect(attempt, dishonest)))
      return { number, attempt };
  }
  return undefined;
}
