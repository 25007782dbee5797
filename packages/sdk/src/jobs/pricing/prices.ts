import { escrowOf, FatalError, shareOf, type Terms, ZERO_ADDRESS } from "@quorate/core/internal";
import {
  getDefaultWindows,
  JOB_DEFAULTS,
  type JobOptions,
  type ResolvedJobOptions,
  resolveJobOptions,
} from "../steps/request/job-options.ts";
import type { RunParameters } from "../types.ts";
import { getMaxJobCost, getMaxRunCost } from "./budget.ts";

/** The parameters of a run that decide what it can cost. */
export type RunTerms = Pick<RunParameters, "options" | "replication" | "secondPanel" | "maxTotal"> & {
  /** The default commit window depends on its time limit. */
  readonly package?: Pick<RunParameters["package"], "manifest"> | undefined;
};

/** {@link RunTerms} with every default filled in. */
export type ResolvedRunTerms = {
  /** Terms of the first job. */
  readonly options: ResolvedJobOptions;
  readonly secondPanel: boolean;
  /** The most that both panels can cost together, in base units. Never more than the `maxTotal` that was given. */
  readonly maxTotal: bigint;
};

/** What a job costs if every provider agrees, in base units. */
export type CostParts = {
  /** The price of each provider that votes. */
  readonly seats: readonly bigint[];
  /** For all spares together. */
  readonly standby: bigint;
  /** For all shadows together. */
  readonly shadows: bigint;
  readonly settlementFee: bigint;
  readonly total: bigint;
  /** What the contract holds until the job ends. It's more than the total, because a spare can take any seat. */
  readonly escrow: bigint;
};

/** What one job or several equal ones cost. Amounts are in base units, for all jobs together, without gas. */
export type CostEstimate = ResolvedRunTerms & {
  readonly jobs: number;
  /** The cost if every provider agrees. Undefined if too few publish a price that fits. Only offers are binding. */
  readonly likelyCost: bigint | undefined;
  /** The parts of the likely cost, for one job. */
  readonly parts: CostParts | undefined;
  /** The most that it can cost without a second panel. */
  readonly maxCost: bigint;
  /** The balance needed to get through without a second panel. Providers answer only if it covers a job's maximum. */
  readonly requiredFunds: bigint;
};

/**
 * Fills in the defaults of a run.
 *
 * @throws FatalError `REPLICATION_INVALID` if `two-first` contradicts another option.
 */
export function resolveRunTerms(terms: RunTerms): ResolvedRunTerms {
  const secondPanel = terms.secondPanel ?? terms.options.callback === undefined;
  const isTwoFirst = terms.replication === "two-first";
  if (isTwoFirst && !secondPanel) {
    throw new FatalError(
      "REPLICATION_INVALID",
      "Two providers first needs a second panel for when they disagree. Allow one, or use a majority of three.",
    );
  }
  if (isTwoFirst && ((terms.options.seats ?? 2) > 3 || (terms.options.quorum ?? 2) > 2)) {
    throw new FatalError(
      "REPLICATION_INVALID",
      "Two providers first accepts a result that two agree on, but you asked for more seats or a higher quorum. " +
        "Leave out one or the other.",
    );
  }

  const { commitWindow = getDefaultWindows(terms.package?.manifest.limits.wallTimeMs ?? 0).commitWindow } =
    terms.options;
  const options = resolveJobOptions({ ...terms.options, commitWindow, ...(isTwoFirst && { seats: 2 }) });
  return { options, secondPanel, maxTotal: cap(getMaxRunCost(options, secondPanel), terms.maxTotal) };
}

/**
 * Suggests a maximum price per provider: enough for the seats, plus a quarter, rounded up to two digits. The margin
 * lets the job go on if a provider leaves or raises its price. Providers still get only what they offer. Spares and
 * shadows are optional, so they don't count, and are hired only if they ask no more.
 *
 * @param prices What providers ask, in the order they'd be chosen.
 * @returns Undefined without any price.
 */
export function suggestMaxPrice(
  prices: readonly bigint[],
  options: Pick<JobOptions, "seats" | "spares" | "shadows"> = {},
): bigint | undefined {
  const { seats = JOB_DEFAULTS.seats } = options;
  const panel = prices.slice(0, seats);
  if (panel.length === 0) return undefined;

  const price = (panel.reduce((highest: bigint, each: bigint) => (each > highest ? each : highest)) * 5n) / 4n;
  const step = 10n ** BigInt(Math.max(0, price.toString().length - 2));
  return ((price + step - 1n) / step) * step;
}

/**
 * Adds up what a panel costs, rounded as the contract rounds.
 *
 * @param prices Of the seats, then the spares, then the shadows.
 * @param terms With the number of spares that the panel has, which may be less than the request allows.
 */
export function getPanelCost(
  prices: readonly bigint[],
  terms: Pick<Terms, "seats" | "spares" | "standbyBps" | "carrierFee">,
): CostParts {
  const seats = prices.slice(0, terms.seats);
  const spares = prices.slice(terms.seats, terms.seats + terms.spares);
  const standby = sum(spares.map((price) => shareOf(price, terms.standbyBps)));
  const shadows = sum(prices.slice(terms.seats + terms.spares));

  const places = prices.map((price) => ({ provider: ZERO_ADDRESS, price }));
  const total = sum(seats) + standby + shadows + terms.carrierFee;
  return { seats, standby, shadows, settlementFee: terms.carrierFee, total, escrow: escrowOf({ ...terms, places }) };
}

/** What the selected offers cost. */
export function getSelectionCost(
  request: Pick<Terms, "seats" | "standbyBps" | "carrierFee">,
  { spares, offers }: { readonly spares: number; readonly offers: readonly { readonly price: bigint }[] },
): CostParts {
  return getPanelCost(
    offers.map(({ price }) => price),
    { ...request, spares },
  );
}

/**
 * Estimates a run, or a batch of equal jobs, from known prices.
 *
 * @param prices What providers ask, in the order they'd be chosen. Those above the maximum price are left out.
 * @param terms `maxTotal` is for all jobs together.
 * @throws FatalError `REPLICATION_INVALID`
 */
export function estimateCost(
  prices: readonly bigint[],
  { jobs = 1, maxTotal, ...terms }: RunTerms & { readonly jobs?: number | undefined },
): CostEstimate {
  const { options, secondPanel, maxTotal: maxPerRun } = resolveRunTerms(terms);
  const affordable = prices.filter((price) => price <= options.priceCeiling);
  const parts = affordable.length < options.seats ? undefined : getLikelyParts(affordable, options, jobs);
  const maxPerJob = getMaxJobCost(options);
  const count = BigInt(jobs);

  return {
    options,
    secondPanel,
    jobs,
    likelyCost: parts && parts.total * count,
    parts,
    maxCost: cap(maxPerJob * count, maxTotal),
    maxTotal: cap(maxPerRun * count, maxTotal),
    requiredFunds: jobs === 0 ? 0n : (parts?.total ?? maxPerJob) * (count - 1n) + maxPerJob,
  };
}

/** A newcomer is chosen by lot, so it's counted at the maximum price. */
function getLikelyParts(prices: readonly bigint[], options: ResolvedJobOptions, jobs: number): CostParts {
  if (options.welcomeNewcomers !== true) return getPanelCost(pick(prices, options, jobs), options);

  const trusted = pick(prices, { ...options, shadows: options.shadows - 1 }, jobs);
  const spares = Math.min(options.spares, trusted.length - options.seats);
  return getPanelCost([...trusted, options.priceCeiling], { ...options, spares });
}

/** The prices of a typical panel. A batch spreads its jobs over the providers, so it pays their average. */
function pick(prices: readonly bigint[], options: ResolvedJobOptions, jobs: number): readonly bigint[] {
  const panel = prices.slice(0, options.seats + options.spares + options.shadows);
  if (jobs <= 1) return panel;
  const reached = prices.slice(0, jobs * options.seats);
  return panel.map(() => sum(reached) / BigInt(reached.length));
}

function sum(amounts: readonly bigint[]): bigint {
  return amounts.reduce((total, amount) => total + amount, 0n);
}

function cap(amount: bigint, limit: bigint | undefined): bigint {
  return limit !== undefined && limit < amount ? limit : amount;
}
