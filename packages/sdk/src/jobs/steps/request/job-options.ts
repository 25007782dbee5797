import type { OptionNames } from "@quorate/core/internal";
import {
  type Address,
  DEFAULT_STANDBY_BPS,
  defaultCarrierFee,
  defaultWindowLimits,
  getMinQuorum,
  MAX_CALLBACK_GAS,
  MAX_CALLOUT_BPS,
  MAX_PLACES,
  MAX_STANDBY_BPS,
  type WindowLimits,
} from "@quorate/core/internal";

/** The terms of a job. Everything but the token and the price has a default. Amounts are in base units. */
export type JobOptions = {
  /** ERC-20 token of every amount. */
  readonly token: Address;
  /** Maximum price per provider. */
  readonly priceCeiling: bigint;
  /** What each provider locks. Default: the maximum price. */
  readonly bond?: bigint;
  /** Settlement fee, for whoever settles. Workflows set it from published prices and gas. Otherwise 5% of the maximum price. */
  readonly carrierFee?: bigint;
  /** Providers that vote. Default 3. */
  readonly seats?: number;
  /** Default: the smallest majority of the seats. */
  readonly quorum?: number;
  /** Providers that stand by in case one is late. Default 1. */
  readonly spares?: number;
  /** Providers that run the program without a vote. Default 0. */
  readonly shadows?: number;
  /**
   * Lets up to two providers that you don't trust take part, so they can read this job's program, data and result. One
   * is a paid shadow, and earns a track record. One that has earned it may vote, but can't decide or block the result.
   * It implies at least one shadow, and never applies to a second panel. Default false.
   */
  readonly welcomeNewcomers?: boolean;
  /** No-result fee, in basis points of the price. Default 1000, which a run raises to cover gas. */
  readonly calloutBps?: number;
  /** Standby fee of an unused spare, in basis points of its price. Default 500. */
  readonly standbyBps?: number;
  /** Seconds. `runJob` and `runBatch` fit the default to the program, chain and providers. Otherwise it's 3600. */
  readonly commitWindow?: number;
  /** Seconds. `runJob` and `runBatch` fit the default to the chain and providers. Otherwise it's 3600. */
  readonly revealWindow?: number;
  /** Seats and spares may be on probation. Default false. */
  readonly acceptProbation?: boolean;
  /**
   * Seats may vote by a set that all of them signed, which saves a transaction and a wait for finality. Default: true,
   * unless the job has shadows, a commit window under five minutes, or spares and a bond below the maximum price.
   * `buildRequest` defaults to false.
   */
  readonly setVotes?: boolean;
  /** Contract that the market calls when the job settles. Default: none. */
  readonly callback?: Address;
  /** Gas for the callback, at most 1000000. Default: 500000 with a callback. */
  readonly callbackGas?: number;
  /** Seconds until the request expires if it isn't opened. Default 3600. */
  readonly offerWindow?: number;
};

/** The members of {@link JobOptions}. */
export const JOB_OPTIONS: OptionNames<JobOptions> = {
  token: true,
  priceCeiling: true,
  bond: true,
  carrierFee: true,
  seats: true,
  quorum: true,
  spares: true,
  shadows: true,
  calloutBps: true,
  standbyBps: true,
  commitWindow: true,
  revealWindow: true,
  acceptProbation: "boolean",
  welcomeNewcomers: "boolean",
  setVotes: "boolean",
  callback: true,
  callbackGas: true,
  offerWindow: true,
};

/** {@link JobOptions} with every default filled in. */
export type ResolvedJobOptions = Required<Omit<JobOptions, "callback" | "welcomeNewcomers">> &
  Pick<JobOptions, "callback" | "welcomeNewcomers">;

type FixedOption =
  | "seats"
  | "spares"
  | "shadows"
  | "calloutBps"
  | "standbyBps"
  | "commitWindow"
  | "revealWindow"
  | "offerWindow"
  | "callbackGas";

/** The defaults that don't depend on another option. {@link resolveJobOptions} has the rest. */
export const JOB_DEFAULTS: Readonly<Record<FixedOption, number>> = {
  seats: 3,
  spares: 1,
  shadows: 0,
  calloutBps: 1_000,
  standbyBps: DEFAULT_STANDBY_BPS,
  commitWindow: 3_600,
  revealWindow: 3_600,
  offerWindow: 3_600,
  callbackGas: 500_000,
};

/**
 * The default windows for a program, within what a market accepts. Providers need half of the commit window for
 * everything but the run, so it grows with the program's time limit.
 */
export function getDefaultWindows(
  wallTimeMs: number,
  { minWindow, maxWindow }: WindowLimits = defaultWindowLimits,
): Pick<ResolvedJobOptions, "commitWindow" | "revealWindow" | "offerWindow"> {
  const clamp = (seconds: number): number => Math.min(Math.max(seconds, minWindow), maxWindow);
  return {
    commitWindow: clamp(Math.max(JOB_DEFAULTS.commitWindow, Math.ceil(wallTimeMs / 500))),
    revealWindow: clamp(JOB_DEFAULTS.revealWindow),
    offerWindow: clamp(JOB_DEFAULTS.offerWindow),
  };
}

/** A range that includes both ends. */
export type Bounds = { readonly min: number; readonly max: number };

const MIN_SEATS = 2;

/**
 * What every market accepts. `panel` is seats, spares and shadows together. Each market sets its own limits for
 * windows.
 */
export const JOB_LIMITS: Readonly<Record<Exclude<FixedOption, `${string}Window`> | "quorum" | "panel", Bounds>> = {
  panel: { min: MIN_SEATS, max: MAX_PLACES },
  seats: { min: MIN_SEATS, max: MAX_PLACES },
  quorum: { min: MIN_SEATS, max: MAX_PLACES },
  spares: { min: 0, max: MAX_PLACES - MIN_SEATS },
  shadows: { min: 0, max: MAX_PLACES - MIN_SEATS },
  calloutBps: { min: 0, max: MAX_CALLOUT_BPS },
  standbyBps: { min: 0, max: MAX_STANDBY_BPS },
  callbackGas: { min: 1, max: MAX_CALLBACK_GAS },
};

/** The quorums that can decide among this many seats: more than half, so that two results can't both win. */
export function getQuorumBounds(seats: number): Bounds {
  return { min: getMinQuorum(seats), max: seats };
}

/** The shortest commit window that providers accept by default, in seconds. */
const MIN_SET_COMMIT_WINDOW = 300;

/**
 * Whether set votes put nobody at more risk than separate votes. docs/decisions/contracts.md (0004) has the
 * reasons.
 */
function areSetVotesSafe(terms: Omit<ResolvedJobOptions, "setVotes">): boolean {
  // A member could read the others' votes, decline, and have its own spare copy them. Only its burned bond makes that a
  // loss.
  const isCopyingUnprofitable = terms.spares === 0 || terms.bond >= terms.priceCeiling;
  return isCopyingUnprofitable && terms.shadows === 0 && terms.commitWindow >= MIN_SET_COMMIT_WINDOW;
}

/** Fills in the defaults. Resolving twice changes nothing. The options are checked when the job is requested. */
export function resolveJobOptions(options: JobOptions): ResolvedJobOptions {
  const { token, priceCeiling, callback, seats = JOB_DEFAULTS.seats } = options;
  const terms = {
    token,
    priceCeiling,
    bond: options.bond ?? priceCeiling,
    carrierFee: options.carrierFee ?? defaultCarrierFee(priceCeiling),
    seats,
    quorum: options.quorum ?? getQuorumBounds(seats).min,
    spares: options.spares ?? JOB_DEFAULTS.spares,
    shadows: options.shadows ?? JOB_DEFAULTS.shadows,
    ...(options.welcomeNewcomers === true && { welcomeNewcomers: true, shadows: options.shadows || 1 }),
    calloutBps: options.calloutBps ?? JOB_DEFAULTS.calloutBps,
    standbyBps: options.standbyBps ?? JOB_DEFAULTS.standbyBps,
    commitWindow: options.commitWindow ?? JOB_DEFAULTS.commitWindow,
    revealWindow: options.revealWindow ?? JOB_DEFAULTS.revealWindow,
    offerWindow: options.offerWindow ?? JOB_DEFAULTS.offerWindow,
    acceptProbation: options.acceptProbation === true,
    ...(callback === undefined ? {} : { callback }),
    callbackGas: options.callbackGas ?? (callback === undefined ? 0 : JOB_DEFAULTS.callbackGas),
  };
  return { ...terms, setVotes: options.setVotes ?? areSetVotesSafe(terms) };
}
