import { type JobFacts, Outcome, type PlaceRole, roleOfPlace, Verdict } from "@quorate/core/internal";
import { type BondFate, getBondFate } from "@quorate/sdk/internal/jobs";
import { buildJobView, type SeatState } from "@quorate/sdk/internal/steps";
import { type Address, isAddressEqual } from "viem";
import type { MarketJob, MarketModel } from "../market/index.ts";

/** One place that a provider had, or has, in a job. */
export type ProviderSeat = {
  readonly job: MarketJob;
  readonly place: number;
  readonly role: PlaceRole;
};

/** Every account that had a place in a job. */
export function listSeatedProviders({ jobs }: Pick<MarketModel, "jobs">): readonly Address[] {
  return [...new Set([...jobs.values()].flatMap(({ facts }) => facts.terms.places.map(({ provider }) => provider)))];
}

/** A provider's places, newest first. */
export function listSeats({ jobs }: Pick<MarketModel, "jobs">, provider: Address): readonly ProviderSeat[] {
  return [...jobs.values()].reverse().flatMap((job) => {
    const { terms } = job.facts;
    const place = terms.places.findIndex((each) => isAddressEqual(each.provider, provider));
    return place < 0 ? [] : { job, place, role: roleOfPlace(terms, place) };
  });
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
  opened: ["Revealed", "Its answer is waiting to be compared."],
  released: ["Released", "It had no vote and computed nothing. It owes nothing."],
};

/** How a place ended and why it was or wasn't paid (rows M1 to M12 of the lifecycle). `now` is the chain's time. */
export function describeSeat(facts: JobFacts, place: number, now: number): SeatEnd {
  const { settled, openings, terms } = facts;
  const result = settled?.results[place];
  if (settled === undefined || result === undefined) {
    const state = getOpenState(facts, place, now);
    const [title, why] = openWords[state];
    const isFree = state === "declined";
    return { title, why, tone: state === "late" ? "warn" : "info", bond: isFree ? "returned" : "locked", paid: 0n };
  }
  const { verdict, paid } = result;
  const opening = openings.find((item) => item.place === place);
  const bond = terms.bond === 0n ? "returned" : getBondFate(verdict, openings.length > 0);
  const end = (tone: SeatEnd["tone"], title: string, why: string): SeatEnd => ({ title, tone, why, bond, paid });
  switch (verdict) {
    case Verdict.Aligned:
      return end("good", "Agreed", "It gave the accepted answer, and gets its whole price.");
    case Verdict.Reported:
      if (opening?.outcome !== Outcome.Report) return end("neutral", "Invalid answer", "It isn't paid.");
      return paid > 0n
        ? end("info", "Couldn't run it", "The others agreed that the job can't run. It gets the no-result fee.")
        : end("neutral", "Couldn't run it", "It isn't paid.");
    case Verdict.Overruled:
      return end(
        "neutral",
        "Overruled",
        "It answered, but the others agreed that the job can't run. It gets the no-result fee.",
      );
    case Verdict.Undecided:
      return end("neutral", "Undecided", "Too few gave the same answer. It gets the no-result fee.");
    case Verdict.Dissent:
      return end("warn", "Gave a different answer", "Its answer wasn't the accepted one, so it isn't paid.");
    case Verdict.Fault:
      return end("bad", "Wrong answer", "Most gave another answer. It isn't paid, and it's on probation.");
    case Verdict.Declined:
      return end("neutral", "Declined", "It said no in time, and owes nothing.");
    case Verdict.Late:
      return facts.committed.includes(place)
        ? end("bad", "Late", "It didn't reveal its answer in time, so it isn't paid.")
        : end("bad", "Late", "It didn't answer in time, so it isn't paid.");
    case Verdict.Standby:
      return end("neutral", "Spare", "It wasn't needed, and gets the standby fee.");
    case Verdict.None:
      return end("neutral", "Took no part", "It had no vote and computed nothing.");
    default:
      return verdict satisfies never;
  }
}

function getOpenState(facts: JobFacts, place: number, now: number): SeatState {
  const { panel } = buildJobView({
    jobId: facts.jobId,
    facts,
    head: { number: 0, timestamp: now },
    messages: { offers: 0, commitments: [], openings: [], deliveries: [] },
    help: [],
  });
  return panel[place]?.state ?? "waiting";
}

/** What became of a bond that wasn't returned. */
export const bondWords: Readonly<Record<Exclude<BondEnd, "returned">, string>> = {
  locked: "Locked",
  quarantined: "On hold",
  burnt: "Lost",
};
