import { type Address, readAmount, type WindowLimits } from "@quorate/core";
import {
  type Bounds,
  getDefaultWindows,
  getQuorumBounds,
  JOB_DEFAULTS,
  JOB_LIMITS,
  type JobOptions,
  resolveJobOptions,
  suggestMaxPrice,
} from "@quorate/sdk/jobs";
import { amountText, formatAmount, formatDuration, wholeNumber } from "../../lib/format.ts";
import type { Supply } from "./companies/supply.ts";
import type { DraftTerms } from "./draft.ts";

/** What the form's fields follow where nobody typed. */
export type TermsContext = {
  readonly token: Address;
  readonly decimals: number;
  readonly symbol: string;
  readonly windows: WindowLimits;
  /** Seats and spares that the trust policy asks for. */
  readonly plan: { readonly seats: number; readonly spares: number };
  /** What providers ask that could run the program, lowest first; base units. */
  readonly asking: readonly bigint[];
  /** The same, of those chosen for this job, or else on the trust list. */
  readonly trustedAsking: readonly bigint[];
  /** Providers that are online and not blocked, and what they'd have to run. */
  readonly supply: Supply;
  /** Wall time of the program, milliseconds. */
  readonly wallTimeMs: number;
};

/** Fields of the form, as they are shown: typed, or what is taken without typing. */
export type TermsFields = { readonly [Field in Exclude<keyof DraftTerms, "acceptProbation" | "setVotes">]-?: string };

/** What is wrong, by field, in words. */
export type TermsProblems = { readonly [Field in keyof TermsFields]?: string };

/** The form's terms. */
export type ReadTerms = {
  readonly fields: TermsFields;
  readonly problems: TermsProblems;
  /** What may keep providers from answering, though the market would take it. */
  readonly warnings: readonly string[];
  /** Undefined while something is wrong. */
  readonly wishes: JobOptions | undefined;
};

/** A person needs this long to choose and pay. */
const LEAST_OFFER_WINDOW_S = 30;

/**
 * Reads the terms of the form.
 *
 * @param terms - As typed.
 * @param context - What the rest follows.
 */
export function readTerms(terms: DraftTerms, context: Omit<TermsContext, "supply">): ReadTerms {
  const { decimals, symbol, windows, plan, token, asking, trustedAsking } = context;
  const problems: Record<string, string> = {};
  const whole = (field: keyof TermsFields, text: string, { min: least, max: most }: Bounds): number => {
    const value = wholeNumber(text);
    if (!(value >= least && value <= most)) problems[field] = `Enter a whole number from ${least} to ${most}.`;
    return value;
  };
  const amount = (field: keyof TermsFields, text: string): bigint => {
    const { value, problem } = readAmount(text, { symbol, decimals });
    if (problem !== undefined) {
      problems[field] = text.trim() === "" ? `Enter an amount in ${symbol}.` : `This ${problem}`;
    }
    return value ?? 0n;
  };

  const seatsText = terms.seats ?? String(Math.max(plan.seats, JOB_DEFAULTS.seats));
  const seats = whole("seats", seatsText, JOB_LIMITS.seats);
  const quorums = problems.seats === undefined ? getQuorumBounds(seats) : JOB_LIMITS.quorum;
  const least = quorums.min;
  const quorumText = terms.quorum ?? String(least);
  const quorum = whole("quorum", quorumText, quorums);
  if (problems.quorum !== undefined && problems.seats === undefined) {
    problems.quorum = `Of ${seats} providers, ${least === seats ? `${least} have` : `${least} to ${seats} have`} to agree. That's more than half, so two answers can't both win.`;
  }
  // The default spare never makes a panel too large.
  const room = Math.max(0, JOB_LIMITS.panel.max - (seats || 0));
  const sparesText = terms.spares ?? String(Math.min(Math.max(plan.spares, JOB_DEFAULTS.spares), room));
  const spares = whole("spares", sparesText, JOB_LIMITS.spares);
  const shadowsText = terms.shadows ?? String(JOB_DEFAULTS.shadows);
  const shadows = whole("shadows", shadowsText, JOB_LIMITS.shadows);
  if (seats + spares + shadows > JOB_LIMITS.panel.max) {
    problems.spares = `The total number of providers can't exceed ${JOB_LIMITS.panel.max}.`;
  }

  const panel = Object.keys(problems).length === 0 ? { seats, spares, shadows } : JOB_DEFAULTS;
  const suggested = suggestMaxPrice(trustedAsking.length >= panel.seats ? trustedAsking : asking, panel);
  const plain = (value: bigint): string => amountText(value, decimals);
  const ceilingText = terms.priceCeiling ?? (suggested === undefined ? "" : plain(suggested));
  const priceCeiling = amount("priceCeiling", ceilingText);
  if (problems.priceCeiling === undefined && priceCeiling === 0n) {
    problems.priceCeiling = `Enter a price above 0 ${symbol}.`;
  }
  const defaults = resolveJobOptions({ token, priceCeiling, ...getDefaultWindows(context.wallTimeMs, windows) });
  const bondText = terms.bond ?? (problems.priceCeiling === undefined ? plain(defaults.bond) : "");
  const bond = problems.priceCeiling !== undefined && bondText === "" ? 0n : amount("bond", bondText);
  const carrierText = terms.carrierFee ?? (problems.priceCeiling === undefined ? plain(defaults.carrierFee) : "");
  const carrierFee = problems.priceCeiling !== undefined && carrierText === "" ? 0n : amount("carrierFee", carrierText);

  const percent = (field: keyof TermsFields, text: string, most: number): number => {
    const { value } = readAmount(text, { symbol: "%", decimals: 2 });
    if (value !== undefined && value <= BigInt(most)) return Number(value);
    problems[field] = `Enter a percentage from 0 to ${most / 100}, with at most two decimals.`;
    return Number.NaN;
  };
  const calloutText = terms.calloutPercent ?? String(defaults.calloutBps / 100);
  const calloutBps = percent("calloutPercent", calloutText, JOB_LIMITS.calloutBps.max);
  const standbyText = terms.standbyPercent ?? String(defaults.standbyBps / 100);
  const standbyBps = percent("standbyPercent", standbyText, JOB_LIMITS.standbyBps.max);

  const commitText = terms.commitWindow ?? String(defaults.commitWindow);
  const revealText = terms.revealWindow ?? String(defaults.revealWindow);
  const offerText = terms.offerWindow ?? String(defaults.offerWindow);
  const window = (field: keyof TermsFields, text: string, shortest: number, longest: number): number => {
    const value = whole(field, text, { min: shortest, max: longest });
    if (problems[field] !== undefined) {
      problems[field] =
        `Enter whole seconds, from ${formatDuration(shortest)} (${shortest}) to ${formatDuration(longest)} (${longest}).`;
    }
    return value;
  };
  const commitWindow = window("commitWindow", commitText, windows.minWindow, windows.maxWindow);
  const revealWindow = window("revealWindow", revealText, windows.minWindow, windows.maxWindow);
  const offerWindow = window("offerWindow", offerText, LEAST_OFFER_WINDOW_S, windows.maxWindow);

  const wishes = resolveJobOptions({
    token,
    priceCeiling,
    bond,
    carrierFee,
    seats,
    quorum,
    spares,
    shadows,
    calloutBps,
    standbyBps,
    commitWindow,
    revealWindow,
    offerWindow,
    acceptProbation: terms.acceptProbation === true,
    ...(terms.setVotes === undefined ? {} : { setVotes: terms.setVotes }),
  });
  const warnings: string[] = [];
  if (problems.commitWindow === undefined && context.wallTimeMs * 2 > commitWindow * 1000) {
    warnings.push(
      `The program may run for ${formatDuration(context.wallTimeMs / 1000)}, and providers have ${formatDuration(commitWindow)} to compute. They need half of that for everything else, and wouldn't offer. Give them more time, or the program a shorter limit.`,
    );
  }
  const affordable = context.asking.filter((price) => price <= priceCeiling).length;
  if (problems.priceCeiling === undefined && context.asking.length > 0 && affordable < seats) {
    warnings.push(
      affordable === 0
        ? `No provider online charges that little. Prices start at ${formatAmount(context.asking[0] ?? 0n, context)}.`
        : `Only ${affordable} of ${context.asking.length} providers ask no more than this, and you need ${seats}.`,
    );
  }
  return {
    fields: {
      token: context.token,
      priceCeiling: ceilingText,
      bond: bondText,
      carrierFee: carrierText,
      seats: seatsText,
      quorum: quorumText,
      spares: sparesText,
      shadows: shadowsText,
      calloutPercent: calloutText,
      standbyPercent: standbyText,
      commitWindow: commitText,
      revealWindow: revealText,
      offerWindow: offerText,
    },
    problems,
    warnings,
    wishes: Object.keys(problems).length === 0 ? wishes : undefined,
  };
}

/**
 * The same terms in another token. Typed amounts are dropped, because 100 of one token isn't 100 of another.
 *
 * @param terms - As typed.
 * @param token - Undefined for the network's first.
 */
export function inToken(terms: DraftTerms, token: Address | undefined): DraftTerms {
  return { ...terms, token, priceCeiling: undefined, bond: undefined, carrierFee: undefined };
}
