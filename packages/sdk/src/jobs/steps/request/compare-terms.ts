import {
  type AskedTerms,
  evaluateProviderTerms,
  fuelFor,
  type Requirements,
  type TermsFigure,
  type TermsObjection,
} from "@quorate/core/internal";
import type { KnownProvider } from "../offers/list-providers.ts";
import { JOB_DEFAULTS, type JobOptions, resolveJobOptions } from "./job-options.ts";

/** A job as providers would see it. */
export type PlannedJob = {
  /** Without a price, any price is acceptable. */
  readonly wishes: Omit<JobOptions, "priceCeiling"> & { readonly priceCeiling?: bigint };
  /** The manifest's engine and limits. */
  readonly requirements: Requirements;
  /** The size of the encrypted package. */
  readonly packageBytes: number;
  /** Whether it's an order's job, whose settlement fee the contract fixes. */
  readonly isOrdered?: boolean | undefined;
};

/** How one provider's published terms apply to a job. */
export type TermsAnswer = {
  readonly provider: KnownProvider;
  /** Its price in base units. Without published terms, this is the minimum price in its profile, if there is one. */
  readonly price?: bigint;
  /** Why it would decline the job. Empty if its terms accept it. */
  readonly objections: readonly TermsObjection[];
};

/** A job setting, and the value that it would need. */
export type TermsChange = {
  readonly figure: TermsFigure;
  /** In the setting's unit: milliseconds, bytes, seconds, basis points or base units. */
  readonly to: number | bigint;
};

/** How the providers' published terms apply to a job. */
export type TermsComparison = {
  /** Providers that would accept it, cheapest first. */
  readonly takers: readonly TermsAnswer[];
  /** Providers that would decline it. */
  readonly others: readonly TermsAnswer[];
  /** How many must accept it: one per seat, or all providers if there are fewer. */
  readonly needed: number;
  /** What to change so that enough accept it. Empty if enough already do, or if no change would help. */
  readonly changes: readonly TermsChange[];
  /** Why the others would decline. If some objections can't be fixed by a change, only those are listed. */
  readonly reasons: readonly string[];
};

/** Iterations for the changes to converge: the price depends on the limits, and the bond on the price. */
const ROUNDS = 4;

/**
 * Compares a job with the terms that providers publish, before anything is uploaded or paid. Those terms are only a
 * hint, since only an offer is binding.
 *
 * @param providers The online, trusted providers from `listProviders`.
 * @returns Who would accept it and at what price, why the others wouldn't, and what to change.
 */
export function compareTerms(providers: readonly KnownProvider[], job: PlannedJob): TermsComparison {
  const answers = providers.map((provider) => applyTerms(provider, job)).sort(byPrice);
  const takers = answers.filter(({ objections }) => objections.length === 0);
  const needed = Math.min(job.wishes.seats ?? JOB_DEFAULTS.seats, providers.length);
  const others = answers.filter(({ objections }) => objections.length > 0);

  const objections = others.flatMap((other) => other.objections);
  const lasting = objections.filter(({ figure }) => figure === undefined);
  return {
    takers,
    others,
    needed,
    changes: takers.length < needed ? planChanges(answers, needed, job) : [],
    reasons: [...new Set((lasting.length > 0 ? lasting : objections).map(({ message }) => message))],
  };
}

function byPrice({ price: a = 0n }: TermsAnswer, { price: b = 0n }: TermsAnswer): number {
  return a < b ? -1 : Number(a > b);
}

function applyTerms(provider: KnownProvider, job: PlannedJob): TermsAnswer {
  const { wishes: options, requirements, packageBytes } = job;
  const { priceCeiling } = options;
  const request = resolveJobOptions({ ...options, priceCeiling: priceCeiling ?? 0n });
  const bond = priceCeiling === undefined ? options.bond : request.bond;
  const skipsFeeCheck = options.carrierFee === undefined || job.isOrdered;
  const asked: AskedTerms = { ...request, priceCeiling, bond, requirements, packageBytes, skipsFeeCheck };

  const { profile, terms } = provider;
  if (terms !== undefined) return { provider, ...evaluateProviderTerms(terms, asked) };

  // Without published terms, fall back to the profile.
  const { engines, prices = [] } = profile.body;
  const { engine } = requirements;
  const price = prices.find(({ token }) => token.toLowerCase() === options.token.toLowerCase())?.from;

  const objections: TermsObjection[] = [];
  if (!engines.some(({ name, version }) => name === engine.name && version === engine.version))
    objections.push({ code: "ENGINE_NOT_OFFERED", message: `engine ${engine.name} ${engine.version} is not offered` });
  if (price !== undefined && priceCeiling !== undefined && price > priceCeiling)
    objections.push({
      code: "PRICE_ABOVE_CEILING",
      message: `price is at least ${price}, the maximum is ${priceCeiling}`,
      figure: "priceCeiling",
      least: price,
    });

  return { provider, ...(price === undefined ? {} : { price }), objections };
}

/** Finds small changes that make enough providers accept a job. */
function planChanges(answers: readonly TermsAnswer[], needed: number, job: PlannedJob): readonly TermsChange[] {
  const easiest = answers
    .filter(({ objections }) => objections.every(({ figure }) => figure !== undefined))
    .sort((a, b) => getDistance(a) - getDistance(b))
    .slice(0, needed)
    .map(({ provider }) => provider);
  if (easiest.length < needed) return [];

  const changes = new Map<TermsFigure, number | bigint>();
  for (let round = 0; round < ROUNDS; round++) {
    const changed = withChanges(job, changes);
    const objections = easiest
      .flatMap((provider) => applyTerms(provider, changed).objections)
      // The price caps the default settlement fee.
      .filter(({ code }) => code !== "SETTLEMENT_FEE_TOO_LOW");
    if (objections.length === 0) return [...changes].map(([figure, to]) => ({ figure, to }));
    // Lower limits mean a lower price.
    const beforePrice = objections.filter(({ figure }) => figure !== "priceCeiling");
    for (const objection of beforePrice.length > 0 ? beforePrice : objections) note(changes, objection, job);
  }
  return [];
}

/** How far a job is from what a provider accepts. */
function getDistance({ objections }: TermsAnswer): number {
  return objections
    .filter(({ figure }) => figure !== "priceCeiling")
    .reduce((sum, { found = 0, least: min = 0, most: bound = min }) => {
      return sum + Math.abs(Math.log((Number(found) + 1) / (Number(bound) + 1)));
    }, 0);
}

/** Records the value that satisfies this objection and the earlier ones. */
function note(
  changes: Map<TermsFigure, number | bigint>,
  { figure, least: min, most: max }: TermsObjection,
  { requirements }: PlannedJob,
): void {
  if (figure === undefined) return;

  if (min !== undefined) {
    const to = figure === "priceCeiling" ? roundPrice(BigInt(min)) : min;
    const known = changes.get(figure);
    changes.set(figure, known === undefined || to > known ? to : known);
  } else if (max !== undefined) {
    const hasDerivedFuel = figure === "fuel" && isFuelDerived(requirements);
    const setting = hasDerivedFuel ? "wallTimeMs" : figure;
    const ms = hasDerivedFuel ? (Number(max) / fuelFor(60_000)) * 60_000 : Number(max);
    const to = setting === "wallTimeMs" ? Math.max(1_000, Math.floor(ms / 1_000) * 1_000) : max;
    const known = changes.get(setting);
    changes.set(setting, known === undefined || to < known ? to : known);
  }
}

/** Whether the fuel is derived from the time limit, so that lowering the time lowers it too. */
function isFuelDerived({ limits }: Requirements): boolean {
  return limits.fuel === fuelFor(limits.wallTimeMs);
}

function withChanges(job: PlannedJob, changes: ReadonlyMap<TermsFigure, number | bigint>): PlannedJob {
  const { requirements, packageBytes } = job;
  // The limits and the options each pick up their own fields.
  const changed = Object.fromEntries(changes) as Partial<Record<TermsFigure, never>>;
  const limits = { ...requirements.limits, ...changed };
  if (isFuelDerived(requirements)) limits.fuel = fuelFor(limits.wallTimeMs);
  return {
    ...job,
    wishes: { ...job.wishes, ...changed },
    requirements: { ...requirements, limits },
    packageBytes: changed.packageBytes ?? packageBytes,
  };
}

/**
 * Rounds a price in base units up to three significant digits, which is easy to type and leaves room for a slightly
 * larger package.
 */
function roundPrice(price: bigint): bigint {
  const unit = 10n ** BigInt(Math.max(0, price.toString().length - 3));
  return ((price + unit - 1n) / unit) * unit;
}

/**
 * Describes a suggested change.
 *
 * @param format Formats an amount.
 */
export function describeChange({ figure, to }: TermsChange, format: (amount: bigint) => string): string {
  const seconds = Number(to) / (figure === "wallTimeMs" ? 1_000 : 1);
  const time = seconds % 60 === 0 ? `${seconds / 60} min` : `${seconds} s`;
  const size = `${Math.floor(Number(to) / 1_048_576)} MiB`;

  switch (figure) {
    case "wallTimeMs":
      return `a time limit of ${time}`;
    case "memoryBytes":
      return `a memory limit of ${size}`;
    case "outputBytes":
      return `an output limit of ${size}`;
    case "packageBytes":
      return `program and data of at most ${size}`;
    case "fuel":
      return `a limit of ${to} units of fuel`;
    case "commitWindow":
      return `a commit window of ${time}`;
    case "revealWindow":
      return `a reveal window of ${time}`;
    case "calloutBps":
      return `a no-result fee of ${Number(to) / 100} %`;
    case "bond":
      return `a bond of ${format(BigInt(to))}`;
    case "priceCeiling":
      return `a price of ${format(BigInt(to))}`;
    default:
      return figure satisfies never;
  }
}
