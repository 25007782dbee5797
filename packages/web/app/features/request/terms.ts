import {
  type Address,
  defaultCarrierFee,
  escrowOf,
  FatalError,
  type Hex,
  leastQuorum,
  MAX_CALLOUT_BPS,
  MAX_PLACES,
  MAX_STANDBY_BPS,
  Outcome,
  type Request,
  readAmount,
  type SettlementFacts,
  settlementOf,
  type Terms,
  termsOf,
  type WindowLimits,
} from "@quorate/core";
import { buildRequest, escrowBoundOf, type JobWishes } from "@quorate/sdk";
import { amountText, formatDuration, wholeNumber } from "../../lib/format.ts";
import { suggestCeiling } from "../../parts/price.ts";
import type { Supply } from "./companies/supply.ts";
import type { DraftTerms } from "./draft.ts";

/** What the form's fields follow where nobody typed. */
export type TermsContext = {
  readonly token: Address;
  readonly decimals: number;
  readonly symbol: string;
  readonly windows: WindowLimits;
  readonly isLocal: boolean;
  /** Seats and spares that the trust policy asks for. */
  readonly plan: { readonly seats: number; readonly spares: number };
  /** What providers ask that could run the program, lowest first; base units. */
  readonly asking: readonly bigint[];
  /** Companies that are online and not blocked, and what they'd have to run. */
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
  readonly wishes: JobWishes | undefined;
};

const MOST_SEATS = 7;
/** Seconds; long enough for a person to choose on a local chain. */
const LOCAL_WINDOW_S = 60;
const LOCAL_OFFER_WINDOW_S = 600;
const WINDOW_S = 3_600;
const LEAST_OFFER_WINDOW_S = 30;

/**
 * Reads the terms of the form.
 *
 * @param terms - As typed.
 * @param context - What the rest follows.
 */
export function readTerms(terms: DraftTerms, context: Omit<TermsContext, "supply">): ReadTerms {
  const { decimals, symbol, windows, isLocal, plan } = context;
  const problems: Record<string, string> = {};
  const whole = (field: keyof TermsFields, text: string, least: number, most: number): number => {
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

  const seatsText = terms.seats ?? String(Math.min(Math.max(plan.seats, 3), MOST_SEATS));
  const seats = whole("seats", seatsText, 2, MOST_SEATS);
  const least = Number.isNaN(seats) ? 2 : Math.max(2, leastQuorum(seats));
  const quorumText = terms.quorum ?? String(least);
  const quorum = whole("quorum", quorumText, least, Number.isNaN(seats) ? MOST_SEATS : seats);
  if (problems.quorum !== undefined && problems.seats === undefined) {
    problems.quorum = `Of ${seats} companies, ${least === seats ? `${least} have` : `${least} to ${seats} have`} to agree. That's more than half, so two answers can't both win.`;
  }
  const sparesText = terms.spares ?? String(Math.min(Math.max(plan.spares, 1), 3));
  const spares = whole("spares", sparesText, 0, MAX_PLACES);
  const shadowsText = terms.shadows ?? "0";
  const shadows = whole("shadows", shadowsText, 0, MAX_PLACES);
  if (seats + spares + shadows > MAX_PLACES) {
    problems.spares = `The total number of companies can't exceed ${MAX_PLACES}.`;
  }

  const suggested = suggestCeiling(context.asking, Number.isNaN(seats + spares) ? 4 : seats + spares);
  const plain = (value: bigint): string => amountText(value, decimals);
  const ceilingText = terms.priceCeiling ?? (suggested === undefined ? "" : plain(suggested));
  const priceCeiling = amount("priceCeiling", ceilingText);
  if (problems.priceCeiling === undefined && priceCeiling === 0n) {
    problems.priceCeiling = `Enter a price above 0 ${symbol}.`;
  }
  const bondText = terms.bond ?? (problems.priceCeiling === undefined ? plain(priceCeiling) : "");
  const bond = problems.priceCeiling !== undefined && bondText === "" ? 0n : amount("bond", bondText);
  const carrierText =
    terms.carrierFee ?? (problems.priceCeiling === undefined ? plain(defaultCarrierFee(priceCeiling)) : "");
  const carrierFee = problems.priceCeiling !== undefined && carrierText === "" ? 0n : amount("carrierFee", carrierText);

  const percent = (field: keyof TermsFields, text: string, most: number): number => {
    const { value } = readAmount(text, { symbol: "%", decimals: 2 });
    if (value !== undefined && value <= BigInt(most)) return Number(value);
    problems[field] = `Enter a percentage from 0 to ${most / 100}, with at most two decimals.`;
    return Number.NaN;
  };
  const calloutText = terms.calloutPercent ?? "10";
  const calloutBps = percent("calloutPercent", calloutText, MAX_CALLOUT_BPS);
  const standbyText = terms.standbyPercent ?? "5";
  const standbyBps = percent("standbyPercent", standbyText, MAX_STANDBY_BPS);

  const preset = bounded(isLocal ? LOCAL_WINDOW_S : WINDOW_S, windows);
  // Providers keep half of it for everything but the program.
  const commitText = terms.commitWindow ?? String(bounded(Math.max(preset, (context.wallTimeMs * 2) / 1000), windows));
  const revealText = terms.revealWindow ?? String(preset);
  const offerText = terms.offerWindow ?? String(isLocal ? LOCAL_OFFER_WINDOW_S : WINDOW_S);
  const window = (field: keyof TermsFields, text: string, shortest: number, longest: number): number => {
    const value = whole(field, text, shortest, longest);
    if (problems[field] !== undefined) {
      problems[field] =
        `Enter whole seconds, from ${formatDuration(shortest)} (${shortest}) to ${formatDuration(longest)} (${longest}).`;
    }
    return value;
  };
  const commitWindow = window("commitWindow", commitText, windows.minWindow, windows.maxWindow);
  const revealWindow = window("revealWindow", revealText, windows.minWindow, windows.maxWindow);
  const offerWindow = window("offerWindow", offerText, LEAST_OFFER_WINDOW_S, windows.maxWindow);

  const wishes: JobWishes = {
    token: context.token,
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
    setVotes: terms.setVotes === true,
  };
  // The rule itself has the last word: what it refuses must not be signed.
  if (Object.keys(problems).length === 0) {
    try {
      sampleRequest(wishes, windows);
    } catch (error) {
      if (!(error instanceof FatalError)) throw error;
      problems[fieldOfCode(error.code)] = error.message;
    }
  }
  const warnings: string[] = [];
  if (problems.commitWindow === undefined && context.wallTimeMs * 2 > commitWindow * 1000) {
    warnings.push(
      `The program may run for ${formatDuration(context.wallTimeMs / 1000)}, and companies have ${formatDuration(commitWindow)} to compute. They need half of that for everything else, and wouldn't offer. Give them more time, or the program a shorter limit.`,
    );
  }
  const affordable = context.asking.filter((price) => price <= priceCeiling).length;
  if (problems.priceCeiling === undefined && context.asking.length > 0 && affordable < seats) {
    warnings.push(
      affordable === 0
        ? `No company online charges that little. Prices start at ${plain(context.asking[0] ?? 0n)} ${symbol}.`
        : `Only ${affordable} of ${context.asking.length} companies ask no more than this, and you need ${seats}.`,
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

function bounded(seconds: number, { minWindow, maxWindow }: WindowLimits): number {
  return Math.min(Math.max(seconds, minWindow), maxWindow);
}

/** Field of the form that a rule of the market speaks of. */
function fieldOfCode(code: string): keyof TermsFields {
  switch (code) {
    case "INVALID_REQUEST_QUORUM":
      return "quorum";
    case "INVALID_REQUEST_PANEL":
    case "INVALID_REQUEST_PLACES":
      return "spares";
    case "INVALID_REQUEST_CALLOUT":
      return "calloutPercent";
    case "INVALID_REQUEST_STANDBY":
      return "standbyPercent";
    case "INVALID_REQUEST_WINDOW":
      return "commitWindow";
    case "INVALID_REQUEST_TOKEN":
      return "token";
    default:
      return "priceCeiling";
  }
}

const ANY_HASH: Hex = `0x${"11".repeat(32)}`;
const ANY_ACCOUNT: Address = `0x${"11".repeat(20)}`;

const ANY_WINDOW: WindowLimits = { minWindow: 0, maxWindow: 2 ** 32 - 1 };

/** A request with these terms, checked; whose, and for what, does not matter for its rules and its money. */
function sampleRequest(wishes: JobWishes, windowLimits = ANY_WINDOW): Request {
  return buildRequest({
    wishes,
    requester: ANY_ACCOUNT,
    prepared: {
      encrypted: { root: ANY_HASH, cid: "", blocks: [] },
      contentHash: ANY_HASH,
      requirementsHash: ANY_HASH,
    },
    encryptionKey: ANY_HASH,
    now: 0,
    nonce: 0n,
    windowLimits,
  });
}

/**
 * The most that a job can take.
 *
 * @param wishes - Terms.
 * @returns Base units.
 */
export function escrowBound(wishes: JobWishes): bigint {
  return escrowBoundOf(sampleRequest(wishes));
}

/**
 * What the contract holds for a job whose companies are known.
 *
 * @param wishes - Terms.
 * @param prices - Of those that compute, then of those that stand by; base units.
 * @returns Base units.
 */
export function escrowFor(wishes: JobWishes, prices: readonly bigint[]): bigint {
  const request = sampleRequest(wishes);
  const places = prices.map((price) => ({ provider: ANY_ACCOUNT, price }));
  return escrowOf(termsOf(request, places.length - request.seats, places));
}

/** What one way for a job to end costs, every place at the price ceiling. */
export type Ending = {
  readonly title: string;
  readonly note: string;
  /** Paid to providers, base units. */
  readonly paid: bigint;
  /** For whoever settles, base units. */
  readonly carrierFee: bigint;
  /** Back to the requester, base units. */
  readonly refunded: bigint;
  /** What happens to bonds, in words. */
  readonly bonds: string;
};

/**
 * How a job with these terms can end, by the rules of the market.
 *
 * @param wishes - Terms.
 */
export function endingsOf(wishes: JobWishes): readonly Ending[] {
  const terms = sampleTerms(wishes);
  const { seats, spares, quorum } = terms;
  const all = terms.places.map((_, place) => place).filter((place) => place < seats || place >= seats + spares);
  const opened = (places: readonly number[], hash: (place: number) => Hex = () => ANY_HASH) =>
    places.map((place) => ({ place, outcome: Outcome.Ok, resultHash: hash(place) }));
  const base: SettlementFacts = {
    terms,
    openedAt: 0,
    committed: all,
    declined: [],
    promotions: [],
    openings: opened(all),
  };
  const withoutFirst = all.filter((place) => place !== 0);
  const replaced = spares > 0 ? [{ spare: seats, seat: 0, promotedAt: 0 }] : [];
  const present = spares > 0 ? [...withoutFirst, seats] : withoutFirst;
  const enough = spares > 0 || seats - 1 >= quorum;
  const instead =
    spares > 0
      ? "A spare company takes over."
      : enough
        ? "The others are still enough."
        : "Without it, and without spares, there's no result.";
  const cases: readonly (readonly [string, string, SettlementFacts])[] = [
    ["All agree", "You get the result, and everybody is paid.", base],
    [
      "One never answers",
      `${instead} The late one loses its bond, which nobody gets.`,
      { ...base, committed: present, openings: opened(present), promotions: replaced },
    ],
    [
      "One says no",
      `${instead} Saying no early costs it nothing.`,
      { ...base, committed: present, openings: opened(present), promotions: replaced, declined: [0] },
    ],
    ...(quorum < seats
      ? ([
          [
            "One gives a different answer",
            "It isn't paid. If more than half agree against it, its bond is put on hold.",
            { ...base, openings: opened(all, (place) => (place === 0 ? `0x${"22".repeat(32)}` : ANY_HASH)) },
          ],
        ] as const)
      : []),
    [
      "Everybody gives a different answer",
      "There's no result, and each gets the no-result fee.",
      { ...base, openings: opened(all, (place) => `0x${(place + 16).toString(16).padStart(2, "0").repeat(32)}`) },
    ],
  ];
  return cases.map(([title, note, facts]): Ending => {
    const settled = settlementOf(facts);
    const lost = [
      ...(settled.forfeited.length === 0 ? [] : [`${settled.forfeited.length} lost`]),
      ...(settled.quarantined.length === 0 ? [] : [`${settled.quarantined.length} on hold`]),
    ];
    return {
      title,
      note,
      paid: settled.results.reduce((sum, { paid }) => sum + paid, 0n),
      carrierFee: settled.carrierFee,
      refunded: settled.refunded,
      bonds: lost.length === 0 ? "all returned" : `${lost.join(", ")}, the others returned`,
    };
  });
}

function sampleTerms(wishes: JobWishes): Terms {
  const request = sampleRequest(wishes);
  const place = { provider: ANY_ACCOUNT, price: request.priceCeiling };
  return termsOf(request, request.spares, Array(request.seats + request.spares + request.shadows).fill(place));
}
