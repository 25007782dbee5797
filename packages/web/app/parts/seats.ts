import { type JobFacts, JobStatus, Outcome, type PlaceRole, roleOfPlace, Verdict } from "@quorate/core";
import { jobViewOf, type SeatState } from "@quorate/sdk";
import { type BondFate, getBondFate } from "@quorate/sdk/jobs";
import type { Address } from "viem";
import type { MarketJob, MarketModel } from "../market/index.ts";

/** One place that a provider had, or has, in a job. */
export type ProviderSeat = {
  readonly job: MarketJob;
  readonly place: number;
  readonly role: PlaceRole;
};

/** What the chain shows of one provider. */
export type ProviderRecord = {
  readonly provider: Address;
  /** In the order of opening. */
  readonly seats: readonly ProviderSeat[];
  /** Places of jobs that are not settled. */
  readonly open: number;
  readonly aligned: number;
  readonly faults: number;
  readonly late: number;
  readonly declined: number;
  /** Compensation of settled jobs by token (lower case), base units. */
  readonly earned: ReadonlyMap<string, bigint>;
};

/** By the jobs of a market, which are never changed: each row of a table asks for the same. */
const known = new WeakMap<MarketModel["jobs"], ReadonlyMap<string, ProviderRecord>>();

/**
 * Everybody who ever had a place, with all places; by lower-case address. Counted once for each state of the market.
 *
 * @param model - The market.
 */
export function providersOf({ jobs }: Pick<MarketModel, "jobs">): ReadonlyMap<string, ProviderRecord> {
  const records = known.get(jobs) ?? countProviders(jobs);
  known.set(jobs, records);
  return records;
}

function countProviders(jobs: MarketModel["jobs"]): ReadonlyMap<string, ProviderRecord> {
  const places = new Map<string, { readonly provider: Address; readonly seats: ProviderSeat[] }>();
  for (const job of jobs.values()) {
    const { terms } = job.facts;
    terms.places.forEach(({ provider }, place) => {
      const key = provider.toLowerCase();
      const own = places.get(key) ?? { provider, seats: [] };
      own.seats.push({ job, place, role: roleOfPlace(terms, place) });
      places.set(key, own);
    });
  }
  return new Map([...places].map(([key, { provider, seats }]) => [key, recordOf(provider, seats)]));
}

/**
 * A provider without a place.
 *
 * @param provider - Its account.
 */
export function emptyRecord(provider: Address): ProviderRecord {
  return { provider, seats: [], open: 0, aligned: 0, faults: 0, late: 0, declined: 0, earned: new Map() };
}

function recordOf(provider: Address, seats: readonly ProviderSeat[]): ProviderRecord {
  const earned = new Map<string, bigint>();
  const results = seats.flatMap(({ job: { facts }, place }) => {
    const result = facts.settled?.results[place];
    if (result === undefined) return [];
    const token = facts.terms.token.toLowerCase();
    if (result.paid > 0n) earned.set(token, (earned.get(token) ?? 0n) + result.paid);
    return [result];
  });
  const count = (verdict: Verdict): number => results.filter((result) => result.verdict === verdict).length;
  return {
    provider,
    seats,
    earned,
    open: seats.length - results.length,
    aligned: count(Verdict.Aligned),
    faults: count(Verdict.Fault),
    late: count(Verdict.Late),
    declined: count(Verdict.Declined),
  };
}

/** What became of the bond of a place. */
export type BondEnd = "locked" | BondFate;

/** How a place ended, or stands, in words. */
export type SeatEnd = {
  readonly title: string;
  readonly tone: "good" | "bad" | "warn" | "info" | "neutral";
  /** Why it was or was not paid. */
  readonly why: string;
  readonly bond: BondEnd;
  /** Base units; zero while the job is open. */
  readonly paid: bigint;
};

const openWords: Readonly<Record<SeatState, readonly [title: string, why: string]>> = {
  waiting: ["Computing", "It has to answer before its deadline."],
  standby: ["Standing by", "A spare: it computes if somebody else drops out. Otherwise it earns the standby fee."],
  committed: ["Answered", "Its answer is locked in. Nobody sees it yet."],
  declined: ["Declined", "It said no in time and isn't paid."],
  late: ["Late", "It didn't answer before its deadline."],
  replaced: ["Replaced", "A spare took its seat."],
  opened: ["Shown", "Its answer is out. It's paid once the job is done."],
  released: ["Released", "It had no vote and computed nothing. It owes nothing."],
};

/**
 * How a place ended and why it was or was not paid, by the rows M1 to M12 of the lifecycle.
 *
 * @param facts - The job.
 * @param place - Index of the place.
 * @param now - Unix s, of the chain; for jobs that are open.
 */
export function seatEndOf(facts: JobFacts, place: number, now: number): SeatEnd {
  const { settled, openings, terms } = facts;
  const result = settled?.results[place];
  if (settled === undefined || result === undefined) {
    const state = openStateOf(facts, place, now);
    const [title, why] = openWords[state];
    const isFree = state === "declined";
    return { title, why, tone: state === "late" ? "warn" : "info", bond: isFree ? "returned" : "locked", paid: 0n };
  }
  const { verdict, paid } = result;
  const opening = openings.find((item) => item.place === place);
  const bond = terms.bond === 0n ? "returned" : getBondFate(verdict, openings.length > 0);
  const isReport = opening?.outcome === Outcome.Report;
  switch (verdict) {
    case Verdict.Aligned:
      return {
        title: "Agreed",
        tone: "good",
        why: "It gave the accepted answer, and gets its whole price.",
        bond,
        paid,
      };
    case Verdict.Reported:
      return {
        title: "Reported",
        tone: paid > 0n ? "info" : "neutral",
        why: !isReport
          ? "Its answer wasn't valid, so it isn't paid."
          : paid > 0n
            ? "It said the job can't be computed, and the others agreed. It gets the no-result fee."
            : settled.status === JobStatus.Accepted
              ? "It said the job can't be computed, but others did. It isn't paid."
              : "It said the job can't be computed, and too few agreed on anything. It isn't paid.",
        bond,
        paid,
      };
    case Verdict.Overruled:
      return {
        title: "Overruled",
        tone: "neutral",
        why: "It computed an answer, but the others agreed it can't be done. It gets the no-result fee.",
        bond,
        paid,
      };
    case Verdict.Undecided:
      return {
        title: "Undecided",
        tone: "neutral",
        why: "Too few gave the same answer. Everybody who computed gets the no-result fee.",
        bond,
        paid,
      };
    case Verdict.Dissent:
      return {
        title: "Dissent",
        tone: "warn",
        why: "Its answer wasn't the accepted one. It isn't paid. This job had no bonds.",
        bond,
        paid,
      };
    case Verdict.Fault:
      return {
        title: "Wrong answer",
        tone: "bad",
        why: "More than half gave a different answer. It isn't paid, its bond is on hold, and it's on probation.",
        bond,
        paid,
      };
    case Verdict.Declined:
      return {
        title: "Declined",
        tone: "neutral",
        why: "It said no in time, and owes nothing.",
        bond,
        paid,
      };
    case Verdict.Late: {
      const nobodyOpened = openings.length === 0;
      const hadCommitted = facts.committed.includes(place);
      const what = hadCommitted ? "It didn't show its answer in time" : "It didn't answer in time";
      return {
        title: "Late",
        tone: "bad",
        why: nobodyOpened
          ? `${what}, and neither did anybody else. It isn't paid, and keeps its bond.`
          : `${what}. It isn't paid and loses its bond, which nobody gets.`,
        bond,
        paid,
      };
    }
    case Verdict.Standby:
      return {
        title: "Stood by",
        tone: "good",
        why: "A spare that wasn't needed. It gets the standby fee.",
        bond,
        paid,
      };
    case Verdict.None:
      return { title: "No part", tone: "neutral", why: "It had no vote and computed nothing.", bond, paid };
    default:
      return verdict satisfies never;
  }
}

function openStateOf(facts: JobFacts, place: number, now: number): SeatState {
  const { panel } = jobViewOf({
    jobId: facts.jobId,
    facts,
    head: { number: 0, timestamp: now },
    messages: { offers: 0, commitments: [], openings: [], deliveries: [] },
    help: [],
  });
  return panel[place]?.state ?? "waiting";
}

/** What became of a bond, for people. */
export const bondWords: Readonly<Record<BondEnd, string>> = {
  locked: "locked",
  returned: "returned",
  quarantined: "on hold",
  burnt: "lost",
};

/**
 * Bonds that open jobs lock, by token (lower case), base units.
 *
 * @param record - The provider.
 * @param now - Unix s, of the chain.
 */
export function lockedBonds(record: ProviderRecord, now: number): ReadonlyMap<string, bigint> {
  const locked = new Map<string, bigint>();
  for (const { job, place } of record.seats) {
    if (job.facts.settled !== undefined) continue;
    if (seatEndOf(job.facts, place, now).bond !== "locked") continue;
    const token = job.facts.terms.token.toLowerCase();
    locked.set(token, (locked.get(token) ?? 0n) + job.facts.terms.bond);
  }
  return locked;
}

/** Earned for something that was settled or answered. */
export type Income = {
  /** Unix s. */
  readonly at: number;
  readonly series: "jobs" | "answers" | "carrying";
  readonly token: Address;
  /** Base units. */
  readonly amount: bigint;
};

/**
 * Everything that a provider earned: for its places, its answers, and for settlements that it or its agents carried.
 *
 * @param model - The market.
 * @param record - The provider.
 * @param agents - Accounts that act for it, by its signed profile.
 */
export function incomeOf(
  model: Pick<MarketModel, "jobs" | "questions">,
  record: ProviderRecord,
  agents: readonly Address[],
): readonly Income[] {
  const own = new Set([record.provider, ...agents].map((address) => address.toLowerCase()));
  const income: Income[] = [];
  for (const { job, place } of record.seats) {
    const { settled, terms } = job.facts;
    const paid = settled?.results[place]?.paid ?? 0n;
    if (settled !== undefined && paid > 0n)
      income.push({ at: settled.settledAt, series: "jobs", token: terms.token, amount: paid });
  }
  for (const { facts } of model.jobs.values()) {
    const { settled, terms } = facts;
    if (settled !== undefined && terms.carrierFee > 0n && own.has(settled.carrier.toLowerCase()))
      income.push({ at: settled.settledAt, series: "carrying", token: terms.token, amount: terms.carrierFee });
  }
  for (const { provider, quote, end } of model.questions.values()) {
    if (end?.kind === "answered" && own.has(provider.toLowerCase()))
      income.push({ at: end.at, series: "answers", token: quote.token, amount: quote.price });
  }
  return income.sort((a, b) => a.at - b.at);
}
