import { Flag, type JobFacts } from "@quorate/core/internal";
import { getJobCost, getJobEscrow, getJobOutcome } from "@quorate/sdk/internal/jobs";
import type { Address } from "viem";
import type { MarketModel } from "./model.ts";

/** What the market did so far, counted from its events. */
export type MarketFigures = {
  readonly jobs: {
    readonly opened: number;
    readonly open: number;
    readonly accepted: number;
    readonly inconclusive: number;
  };
  readonly questions: {
    readonly asked: number;
    readonly pending: number;
    readonly answered: number;
    readonly expired: number;
  };
};

/** Counts jobs and questions. */
export function countActivity({ jobs, questions }: Pick<MarketModel, "jobs" | "questions">): MarketFigures {
  const all = [...jobs.values()];
  const settled = all.flatMap(({ facts }) => facts.settled ?? []);
  const accepted = settled.filter((end) => getJobOutcome(end) === "result").length;
  const ends = [...questions.values()].map(({ end }) => end?.kind);
  const answered = ends.filter((kind) => kind === "answered").length;
  const expired = ends.filter((kind) => kind === "expired").length;
  return {
    jobs: {
      opened: all.length,
      open: all.length - settled.length,
      accepted,
      inconclusive: settled.length - accepted,
    },
    questions: { asked: ends.length, pending: ends.length - answered - expired, answered, expired },
  };
}

/** Money of one token in the market, base units. */
export type MoneyFigures = {
  /** Paid to providers for settled jobs, including settlement fees. */
  readonly paidForJobs: bigint;
  readonly paidForAnswers: bigint;
  /** Of open jobs and pending questions. */
  readonly inEscrow: bigint;
  /** Bonds locked in open jobs and pending questions. */
  readonly inBonds: bigint;
};

/** Adds up the money of one token. */
export function sumMoney({ jobs, questions }: Pick<MarketModel, "jobs" | "questions">, token: Address): MoneyFigures {
  const key = token.toLowerCase();
  let paidForJobs = 0n;
  let paidForAnswers = 0n;
  let inEscrow = 0n;
  let inBonds = 0n;
  for (const { facts } of jobs.values()) {
    if (facts.terms.token.toLowerCase() !== key) continue;
    if (facts.settled === undefined) {
      inEscrow += getJobEscrow(facts);
      inBonds += facts.terms.bond * BigInt(lockedPlaces(facts));
    } else paidForJobs += getJobCost(facts);
  }
  for (const { quote, end } of questions.values()) {
    if (quote.token.toLowerCase() !== key) continue;
    if (end === undefined) {
      inEscrow += quote.price;
      inBonds += quote.bond;
    } else if (end.kind === "answered") paidForAnswers += quote.price;
  }
  return { paidForJobs, paidForAnswers, inEscrow, inBonds };
}

/** The places whose bonds an open job still locks. Declining frees a bond at once, except with set votes. */
function lockedPlaces({ terms, declined }: JobFacts): number {
  const keepsDeclined = (terms.flags & Flag.SetVotes) !== 0;
  return keepsDeclined ? terms.places.length : terms.places.length - declined.length;
}

/** A span of time that a chart counts in. */
export type Bucket = {
  /** Seconds. */
  readonly size: number;
  /** One of them, in words. */
  readonly title: string;
};

const buckets: readonly Bucket[] = [
  { size: 60, title: "minute" },
  { size: 300, title: "5 minutes" },
  { size: 900, title: "15 minutes" },
  { size: 3_600, title: "hour" },
  { size: 21_600, title: "6 hours" },
  { size: 86_400, title: "day" },
  { size: 604_800, title: "week" },
  { size: 2_592_000, title: "30 days" },
];
const MAX_BUCKETS = 36;

/** The finest bucket that divides the span of some events into few enough bars. */
export function chooseBucket(events: readonly { readonly at: number }[]): Bucket {
  const from = events.reduce((first, { at }) => Math.min(first, at), Number.POSITIVE_INFINITY);
  const span = events.reduce((longest, { at }) => Math.max(longest, at - from), 0);
  return buckets.find(({ size }) => span / size <= MAX_BUCKETS) ?? (buckets.at(-1) as Bucket);
}

/** One bar's piece of a chart over time. */
export type Counted<Series extends string> = {
  /** Start of the bucket, unix s. */
  readonly at: number;
  readonly series: Series;
  readonly value: number;
};

/**
 * Adds up events by bucket and series; empty buckets are left out.
 *
 * @param size - Seconds per bucket.
 */
export function countBy<Series extends string>(
  events: readonly { readonly at: number; readonly series: Series; readonly value: number }[],
  size: number,
): readonly Counted<Series>[] {
  const sums = new Map<string, Counted<Series>>();
  for (const { at, series, value } of events) {
    const start = Math.floor(at / size) * size;
    const key = `${start}/${series}`;
    sums.set(key, { at: start, series, value: (sums.get(key)?.value ?? 0) + value });
  }
  return [...sums.values()].sort((a, b) => a.at - b.at);
}

/** A job's outcome, as charts group it. */
export type OutcomeSeries = "accepted" | "inconclusive" | "open";

/** Jobs by the time of their opening and how they came out. */
export function jobOutcomes({
  jobs,
}: Pick<MarketModel, "jobs">): { at: number; series: OutcomeSeries; value: number }[] {
  return [...jobs.values()].map(({ facts }) => ({ at: facts.openedAt, series: getOutcome(facts), value: 1 }));
}

/** Where a job stands for figures and filters: `inconclusive` is every job that ended without a result. */
export function getOutcome({ settled }: JobFacts): OutcomeSeries {
  if (settled === undefined) return "open";
  return getJobOutcome(settled) === "result" ? "accepted" : "inconclusive";
}

/** Payments in one token, in display units: charts draw numbers. */
export function payments(
  { jobs, questions }: Pick<MarketModel, "jobs" | "questions">,
  token: Address,
  decimals: number,
): { at: number; series: "jobs" | "answers"; value: number }[] {
  const key = token.toLowerCase();
  const unit = 10 ** decimals;
  const forJobs = [...jobs.values()].flatMap(({ facts }) =>
    facts.settled === undefined || facts.terms.token.toLowerCase() !== key
      ? []
      : [{ at: facts.settled.settledAt, series: "jobs" as const, value: Number(getJobCost(facts)) / unit }],
  );
  const forAnswers = [...questions.values()].flatMap(({ quote, end }) =>
    end?.kind !== "answered" || quote.token.toLowerCase() !== key
      ? []
      : [{ at: end.at, series: "answers" as const, value: Number(quote.price) / unit }],
  );
  return [...forJobs, ...forAnswers];
}
