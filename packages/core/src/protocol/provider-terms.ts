import type { Address } from "viem";
import type { Requirements, RunLimits } from "../packaging/manifest.ts";
import { shareOf } from "../parsing/amounts.ts";
import type { Request } from "./job.ts";

/** Prices of one token, base units. Each part is rounded up. */
export type Prices = {
  /** Flat price per job. */
  readonly base: bigint;
  /** Price per million units of fuel that the job allows. */
  readonly perMegafuel: bigint;
  /** Price per MiB of memory that the job allows. */
  readonly perMebibyteMemory: bigint;
  /** Price per MiB of output that the job allows. */
  readonly perMebibyteOutput: bigint;
  /** Price per second of run time that the job allows. */
  readonly perSecond: bigint;
  /** Price per MiB of program and data. Until a relay has the package, `limits.packageBytes` is charged. */
  readonly perMebibytePackage: bigint;
};

/** A provider's prices and bond limits in one token. */
export type TokenTerms = {
  /** A job's price is the sum of these parts, each rounded up. */
  readonly prices: Prices;
  /** The bonds that the provider is willing to lock per job. */
  readonly bond: {
    /** Minimum bond, in base units. */
    readonly least: bigint;
    /** Maximum bond, in base units. */
    readonly most: bigint;
  };
  /** Present if the price follows the price of gas. */
  readonly gas?:
    | {
        /** What a million gas costs the provider now, in base units. */
        readonly perMegagas: bigint;
        /** The part of `prices.base` that stands in for gas, for clients that don't compute it. */
        readonly included: bigint;
        /** What one native coin is worth to the provider in base units, for pricing gas after it has moved. */
        readonly coinRate?: bigint;
      }
    | undefined;
};

/** What a job's gas depends on. The default is three seats, and nothing else. */
type GasFactors = Partial<Pick<Request, "seats" | "spares" | "shadows" | "callbackGas" | "carrierFee">>;

/** The jobs that a provider accepts and its prices, for any requester. */
export type ProviderTerms = {
  /** Accepted ERC-20 tokens, by lowercase address. */
  readonly tokens: Readonly<Record<Address, TokenTerms>>;
  /** Minimum no-result fee, in basis points of the price. */
  readonly leastCalloutBps: number;
  /** The deadlines that the provider accepts. */
  readonly windows: {
    /** Shortest commit window. */
    readonly leastCommitSeconds: number;
    /** Longest commit window. */
    readonly longestCommitSeconds: number;
    /** Shortest reveal window. */
    readonly leastRevealSeconds: number;
    /** Longest reveal window. */
    readonly longestRevealSeconds: number;
    /** Longest time that a bond may stay locked if everyone else is as slow as the rules allow. */
    readonly longestLockSeconds: number;
  };
  /** Sandbox engines to offer. All installed ones if omitted. */
  readonly engines?:
    | readonly {
        /** Such as `wasi-p1`. */
        readonly name: string;
        /** Its exact version. */
        readonly version: string;
      }[]
    | undefined;
  /** The most that a job may ask for. */
  readonly limits: RunLimits & {
    /** Maximum size of the encrypted program and data. */
    readonly packageBytes: number;
  };
};

/** What a job requires of each provider. */
export type AskedTerms = Pick<Request, "token" | "calloutBps" | "commitWindow" | "revealWindow" | "spares"> &
  GasFactors & {
    /** In base units. If omitted, any price is accepted. */
    readonly priceCeiling?: bigint | undefined;
    /** In base units. If omitted, the bond isn't checked. */
    readonly bond?: bigint | undefined;
    readonly requirements: Requirements;
    /** Size of the encrypted package, when it is known. */
    readonly packageBytes?: number | undefined;
    /** Accepts any settlement fee: it isn't chosen yet, or `JobOrders` fixes it along with the callback. */
    readonly skipsFeeCheck?: boolean | undefined;
  };

/** A job parameter that can be changed to fit a provider's terms. */
export type TermsFigure =
  | keyof ProviderTerms["limits"]
  | keyof Pick<AskedTerms, "calloutBps" | "commitWindow" | "revealWindow" | "bond" | "priceCeiling">;

/** Why a provider's terms don't fit a job. */
export type TermsObjection = {
  /** Stable code. */
  readonly code: string;
  /** A log message with the relevant numbers. */
  readonly message: string;
  /** The parameter to change. Absent if no change would help. */
  readonly figure?: TermsFigure;
  /** The job's value. */
  readonly found?: number | bigint;
  /** The minimum that the provider accepts. Absent if the value is too high. */
  readonly least?: number | bigint;
  /** The maximum that the provider accepts. Absent if the value is too low. */
  readonly most?: number | bigint;
};

const MEBIBYTE = 1_048_576n;

/**
 * Computes a provider's price in base units: the base price plus each resource that the requirements allow, each
 * rounded up.
 *
 * @param packageBytes Size of the encrypted package.
 */
export function priceOf(prices: Prices, requirements: Requirements, packageBytes: number): bigint {
  const { fuel, memoryBytes, outputBytes, wallTimeMs } = requirements.limits;
  return (
    prices.base +
    divideRoundingUp(BigInt(fuel) * prices.perMegafuel, 1_000_000n) +
    divideRoundingUp(BigInt(memoryBytes) * prices.perMebibyteMemory, MEBIBYTE) +
    divideRoundingUp(BigInt(outputBytes) * prices.perMebibyteOutput, MEBIBYTE) +
    divideRoundingUp(BigInt(wallTimeMs) * prices.perSecond, 1000n) +
    divideRoundingUp(BigInt(packageBytes) * prices.perMebibytePackage, MEBIBYTE)
  );
}

/** Gas of the two transactions that a provider may have to send for a whole panel. */
const COMMIT_GAS = { fixed: 55_000, perVote: 12_500, perSpare: 2_500 };
const SETTLE_GAS = { fixed: 50_000, perPlace: 40_000 };
/** The least that opening a job costs its requester. */
const OPEN_GAS = { fixed: 70_000, perSeat: 23_000 };

/** What a job's gas costs, in base units. */
type JobGas = {
  readonly commitment: bigint;
  /** With the callback. */
  readonly settlement: bigint;
  /**
   * What a provider's own pay has to cover. Any provider may be the one that settles, so that's committing, and the part
   * of settling that the settlement fee doesn't cover.
   */
  readonly charge: bigint;
};

/** Prices a job's gas in base units. */
export function priceJobGas(
  perMegagas: bigint,
  { seats = 3, spares = 0, shadows = 0, callbackGas = 0, carrierFee = 0n }: GasFactors,
): JobGas {
  const votes = seats + shadows;
  const commitGas = COMMIT_GAS.fixed + COMMIT_GAS.perVote * votes + COMMIT_GAS.perSpare * spares;
  const settleGas = SETTLE_GAS.fixed + SETTLE_GAS.perPlace * (votes + spares) + callbackGas;

  const commitment = priceGas(perMegagas, commitGas);
  const settlement = priceGas(perMegagas, settleGas);
  return { commitment, settlement, charge: commitment + getExcess(settlement, carrierFee) };
}

function priceGas(perMegagas: bigint, gas: number): bigint {
  return divideRoundingUp(BigInt(gas) * perMegagas, 1_000_000n);
}

/** The no-result fee is at most half of the price, and has to be able to pay for committing after gas rose a quarter. */
function addGasToPrice(work: bigint, { commitment, charge }: JobGas): bigint {
  const floor = divideRoundingUp(5n * commitment, 2n);
  return floor + getExcess(work + charge, floor);
}

/**
 * The settlement fee is the only pay that a requester can't take from a provider by spoiling its key. So it has to cover
 * a callback, whose gas the requester can use. Otherwise, it only has to make that ending cost the requester more.
 */
function getMinSettlementFee(perMegagas: bigint, price: bigint, asked: AskedTerms): bigint {
  const { seats = 3, callbackGas = 0, calloutBps } = asked;
  const { commitment, settlement } = priceJobGas(perMegagas, asked);
  if (callbackGas > 0) return settlement;

  // At least one other provider gets a no-result fee.
  const requesterCost = priceGas(perMegagas, OPEN_GAS.fixed + OPEN_GAS.perSeat * seats) + shareOf(price, calloutBps);
  return divideRoundingUp(getExcess(commitment + settlement, requesterCost), 2n);
}

function getExcess(amount: bigint, covered: bigint): bigint {
  return amount > covered ? amount - covered : 0n;
}

function divideRoundingUp(dividend: bigint, divisor: bigint): bigint {
  return (dividend + divisor - 1n) / divisor;
}

/**
 * Computes how long a bond can stay locked in the worst case, when every promotion happens at the last possible moment.
 *
 * @returns Seconds from `open` until anyone may settle.
 */
export function longestLock(request: Pick<Request, "commitWindow" | "revealWindow" | "spares">): number {
  return Math.ceil(1.5 * request.commitWindow * (1 + request.spares)) + request.revealWindow;
}

/**
 * Checks a job against a provider's terms, as its agent does first.
 *
 * @param format Formats an amount of the job's token. Default: base units.
 * @returns The price, if the token is accepted, and all objections.
 */
export function evaluateProviderTerms(
  terms: ProviderTerms,
  asked: AskedTerms,
  format: (amount: bigint) => string = String,
): { readonly price?: bigint; readonly objections: readonly TermsObjection[] } {
  const objections: TermsObjection[] = [];
  const against = (code: string, message: string, change: Omit<TermsObjection, "code" | "message"> = {}): void => {
    objections.push({ code, message, ...change });
  };

  const { leastCalloutBps: minBps } = terms;
  if (asked.calloutBps < minBps)
    against("CALLOUT_TOO_LOW", `the no-result fee is ${asked.calloutBps} bps, the minimum is ${minBps}`, {
      figure: "calloutBps",
      found: asked.calloutBps,
      least: minBps,
    });
  checkWindows(terms, asked, against);
  checkLimits(terms, asked, against);

  const token = terms.tokens[asked.token.toLowerCase() as Address];
  if (token === undefined) {
    against("TOKEN_NOT_ACCEPTED", `token ${asked.token} is not accepted`);
    return { objections };
  }

  const { priceCeiling, bond, carrierFee } = asked;
  const listed = priceOf(token.prices, asked.requirements, asked.packageBytes ?? terms.limits.packageBytes);
  const work = getExcess(listed, token.gas?.included ?? 0n);
  const { perMegagas = 0n } = token.gas ?? {};
  const price = addGasToPrice(work, priceJobGas(perMegagas, asked));
  const gas = price - work;
  const minFee = getMinSettlementFee(perMegagas, price, asked);

  if (priceCeiling !== undefined && price > priceCeiling) {
    const code = work > priceCeiling ? "PRICE_ABOVE_CEILING" : "GAS_NOT_COVERED";
    const share = gas === 0n ? "" : ` with ${format(gas)} for gas`;
    against(code, `price would be ${format(price)}${share}, the maximum is ${format(priceCeiling)}`, {
      figure: "priceCeiling",
      found: priceCeiling,
      // Gas may rise before the next attempt.
      least: price + gas / 4n,
    });
  } else if (carrierFee !== undefined && carrierFee < minFee && !asked.skipsFeeCheck) {
    against(
      "SETTLEMENT_FEE_TOO_LOW",
      `the settlement fee is ${format(carrierFee)}, the minimum is ${format(minFee)} at today's gas price`,
      { found: carrierFee, least: minFee },
    );
  }

  const { least, most } = token.bond;
  if (bond !== undefined && bond < least)
    against("BOND_TOO_LOW", `bond is ${format(bond)}, the minimum is ${format(least)} to deter carelessness`, {
      figure: "bond",
      found: bond,
      least,
    });
  if (bond !== undefined && bond > most)
    against("BOND_TOO_HIGH", `bond is ${format(bond)}, the maximum is ${format(most)}`, {
      figure: "bond",
      found: bond,
      most,
    });
  return { price, objections };
}

type AddObjection = (code: string, message: string, change?: Omit<TermsObjection, "code" | "message">) => void;

function checkWindows({ windows }: ProviderTerms, asked: AskedTerms, against: AddObjection): void {
  const within = (name: "commit" | "reveal", found: number, min: number, max: number): void => {
    const figure = `${name}Window` as const;
    const code = `${name.toUpperCase()}_WINDOW_TOO`;
    if (found < min)
      against(`${code}_SHORT`, `${name} window is ${found} s, the minimum is ${min} s`, { figure, found, least: min });
    if (found > max)
      against(`${code}_LONG`, `${name} window is ${found} s, the maximum is ${max} s`, { figure, found, most: max });
  };

  const { commitWindow, revealWindow, spares } = asked;
  within("commit", commitWindow, windows.leastCommitSeconds, windows.longestCommitSeconds);
  within("reveal", revealWindow, windows.leastRevealSeconds, windows.longestRevealSeconds);

  const lock = longestLock(asked);
  const longest = windows.longestLockSeconds;
  if (lock > longest)
    against("LOCK_TOO_LONG", `the bond may be locked for ${lock} s, the maximum is ${longest} s`, {
      figure: "commitWindow",
      found: commitWindow,
      most: Math.max(1, Math.floor((longest - revealWindow) / (1.5 * (1 + spares)))),
    });

  // Leave half of the window for fetching the package and submitting the commitment.
  const wallSeconds = asked.requirements.limits.wallTimeMs / 1000;
  if (wallSeconds > commitWindow / 2)
    against("RUN_TOO_LONG", `a run may take ${wallSeconds} s, half of the commit window is ${commitWindow / 2} s`, {
      figure: "wallTimeMs",
      found: asked.requirements.limits.wallTimeMs,
      most: commitWindow * 500,
    });
}

function checkLimits(terms: ProviderTerms, asked: AskedTerms, against: AddObjection): void {
  const { engine, limits } = asked.requirements;
  const isOffered =
    terms.engines?.some(({ name, version }) => name === engine.name && version === engine.version) ?? true;
  if (!isOffered)
    against("ENGINE_NOT_OFFERED", `engine ${engine.name} ${engine.version} with these limits is not offered here`);

  for (const figure of ["fuel", "memoryBytes", "outputBytes", "wallTimeMs"] as const) {
    const max = terms.limits[figure];
    if (limits[figure] > max)
      against("LIMIT_TOO_HIGH", `${figure} is ${limits[figure]}, the maximum is ${max}`, {
        figure,
        found: limits[figure],
        most: max,
      });
  }

  const { packageBytes = 0 } = asked;
  const max = terms.limits.packageBytes;
  if (packageBytes > max)
    against("PACKAGE_TOO_LARGE", `the package has ${packageBytes} bytes, the maximum is ${max}`, {
      figure: "packageBytes",
      found: packageBytes,
      most: max,
    });
}
