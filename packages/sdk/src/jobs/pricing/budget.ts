import { getMinQuorum } from "@quorate/core/internal";
import { completeJobOptions, getMaxEscrow } from "../steps/request/build-request.ts";
import type { JobOptions } from "../steps/request/job-options.ts";

/** Seats, spares and shadows that the contract takes for one job. */
const MAX_PANEL = 16;

/** The most that one job can cost, in base units. */
export function getMaxJobCost(options: JobOptions): bigint {
  return getMaxEscrow(completeJobOptions(options));
}

/**
 * The options of a second panel. Its quorum is never below the first panel's.
 *
 * @param seats Default: the next odd number, which is the next size that outvotes one more faulty provider.
 */
export function getSecondPanelOptions(first: JobOptions, seats?: number): JobOptions {
  const terms = completeJobOptions(first);
  const size = seats ?? Math.min(MAX_PANEL, terms.seats + 1 + (terms.seats % 2));
  return {
    ...first,
    seats: size,
    quorum: Math.max(terms.quorum, getMinQuorum(size)),
    spares: Math.min(terms.spares, MAX_PANEL - size),
    shadows: 0,
    ...(first.welcomeNewcomers && { welcomeNewcomers: false }),
  };
}

/**
 * The most that a run can cost, in base units: a first panel that is paid in full, and the second one if it's allowed.
 */
export function getMaxRunCost(options: JobOptions, secondPanel: boolean): bigint {
  return getMaxJobCost(options) + (secondPanel ? getMaxJobCost(getSecondPanelOptions(options)) : 0n);
}
