import type { Address, Hex } from "viem";
import { FatalError } from "../errors.ts";
import { JobStatus, Outcome, type Place, type PlaceResult, type Request, Verdict, ZERO_HASH } from "./job.ts";
import type { JobFacts, RevealedOpening } from "./job-facts.ts";
import { statusAt } from "./status.ts";
import { roleOfPlace, termsOf } from "./terms.ts";

type EventOf<Name extends string, Args> = {
  readonly eventName: Name;
  readonly args: Args;
  /** The block's timestamp, in Unix seconds. */
  readonly timestamp: number;
};

/** An event of an open job as viem decodes it, with the time of its block. */
export type JobEvent =
  | EventOf<
      "JobOpened",
      {
        readonly jobId: Hex;
        readonly requester: Address;
        readonly request: Request;
        readonly spares: number;
        readonly places: readonly Place[];
        readonly keyWraps: readonly Hex[];
      }
    >
  | EventOf<"CommitmentPlaced", { readonly jobId: Hex; readonly place: number; readonly commitment: Hex }>
  | EventOf<"CommitmentSkipped", { readonly jobId: Hex; readonly place: number; readonly cause: number }>
  | EventOf<"SeatDeclined", { readonly jobId: Hex; readonly provider: Address; readonly place: number }>
  | EventOf<
      "SparePromoted",
      {
        readonly jobId: Hex;
        readonly provider: Address;
        readonly spare: number;
        readonly seat: number;
        readonly deadline: number;
      }
    >
  | EventOf<
      "CommitmentOpened",
      {
        readonly jobId: Hex;
        readonly place: number;
        readonly outcome: number;
        readonly resultHash: Hex;
        readonly salt: Hex;
      }
    >
  | EventOf<
      "CommitmentSetPlaced",
      { readonly jobId: Hex; readonly commitments: readonly Hex[]; readonly voided: number }
    >
  | EventOf<"CallbackCalled", { readonly jobId: Hex; readonly callback: Address; readonly success: boolean }>
  | EventOf<"OpeningSkipped", { readonly jobId: Hex; readonly place: number; readonly cause: number }>
  | EventOf<
      "JobSettled",
      {
        readonly jobId: Hex;
        readonly status: number;
        readonly outcome: number;
        readonly resultHash: Hex;
        readonly carrier: Address;
        readonly refunded: bigint;
        readonly burnt: bigint;
        readonly results: readonly { readonly verdict: number; readonly paid: bigint }[];
      }
    >;

const names: Readonly<Record<JobEvent["eventName"], true>> = {
  JobOpened: true,
  CommitmentPlaced: true,
  CommitmentSkipped: true,
  SeatDeclined: true,
  SparePromoted: true,
  CommitmentSetPlaced: true,
  CommitmentOpened: true,
  OpeningSkipped: true,
  JobSettled: true,
  CallbackCalled: true,
};

/** Checks whether {@link foldJobEvent} handles a market event. */
export function isJobEventName(name: string): name is JobEvent["eventName"] {
  return Object.hasOwn(names, name);
}

/**
 * Applies one event to a job's facts, without mutating them. Pass each event once, in chain order.
 *
 * @param facts Undefined before `JobOpened`.
 * @throws FatalError `JOB_EVENT_OUT_OF_ORDER` if the history has a gap or a repeat.
 */
export function foldJobEvent(facts: JobFacts | undefined, event: JobEvent): JobFacts {
  if (event.eventName === "JobOpened") {
    if (facts !== undefined) return outOfOrder(event, "the job is open already");
    return {
      jobId: event.args.jobId,
      request: event.args.request,
      terms: termsOf(event.args.request, event.args.spares, event.args.places),
      keyWraps: event.args.keyWraps,
      openedAt: event.timestamp,
      commitments: [],
      committed: [],
      declined: [],
      promotions: [],
      lastCommitAt: 0,
      lastDeclineAt: 0,
      openings: [],
      bySet: false,
    };
  }

  if (facts === undefined) return outOfOrder(event, "the job has not been opened");
  if (facts.jobId !== event.args.jobId) return outOfOrder(event, "it belongs to another job");
  if (event.eventName === "CallbackCalled") {
    if (facts.settled === undefined) return outOfOrder(event, "the job is not settled");
    return { ...facts, settled: { ...facts.settled, callbackSucceeded: event.args.success } };
  }

  if (facts.settled !== undefined) return outOfOrder(event, "the job is settled");
  return foldOpenJob(facts, event);
}

/**
 * Returns the commitment that a place can reveal.
 *
 * @returns Undefined if it has none, or if it signed a set with a different commitment, which voids both.
 */
export function commitmentAt({ commitments }: Pick<JobFacts, "commitments">, place: number): Hex | undefined {
  const found = new Set(commitments.flatMap((placed) => (placed.place === place ? [placed.commitment] : [])));
  return found.size === 1 ? [...found][0] : undefined;
}

function foldOpenJob(
  facts: JobFacts,
  event: Exclude<JobEvent, { eventName: "JobOpened" | "CallbackCalled" }>,
): JobFacts {
  const { timestamp } = event;
  switch (event.eventName) {
    case "CommitmentPlaced": {
      const { place, commitment } = event.args;
      if (facts.committed.includes(place)) return outOfOrder(event, `place ${place} has committed`);
      return {
        ...facts,
        commitments: [...facts.commitments, { place, commitment }],
        committed: [...facts.committed, place],
        lastCommitAt: timestamp,
      };
    }

    case "SeatDeclined": {
      const { place } = event.args;
      if (facts.declined.includes(place)) return outOfOrder(event, `place ${place} has declined`);
      const isShadow = roleOfPlace(facts.terms, place) === "shadow";
      return {
        ...facts,
        declined: [...facts.declined, place],
        ...(isShadow ? { lastCommitAt: timestamp } : { lastDeclineAt: timestamp }),
      };
    }

    case "SparePromoted": {
      const { spare, seat } = event.args;
      if (facts.promotions.some((promotion) => promotion.spare === spare)) {
        return outOfOrder(event, `spare ${spare} was promoted`);
      }
      return { ...facts, promotions: [...facts.promotions, { spare, seat, promotedAt: timestamp }] };
    }

    case "CommitmentSetPlaced": {
      if (facts.bySet) return outOfOrder(event, "a set was placed");

      const { status, revealAt } = statusAt(facts, timestamp);
      const commitments = event.args.commitments.flatMap((commitment, place) =>
        commitment === ZERO_HASH ? [] : [{ place, commitment }],
      );
      const voided = (place: number): boolean => ((event.args.voided >> place) & 1) !== 0;
      const members = event.args.commitments.flatMap((commitment, place) =>
        commitment !== ZERO_HASH || voided(place) ? [place] : [],
      );

      return {
        ...facts,
        bySet: true,
        commitments: [...facts.commitments, ...commitments],
        committed: [...facts.committed, ...members.filter((place) => !facts.committed.includes(place))],
        // If it hasn't committed, it's a spare again.
        promotions: facts.promotions.filter(({ spare }) => facts.committed.includes(spare)),
        lastCommitAt: status === JobStatus.Committing ? timestamp : revealAt,
      };
    }

    case "CommitmentOpened": {
      const { place, outcome, resultHash } = event.args;
      if (facts.openings.some((opening) => opening.place === place)) {
        return outOfOrder(event, `place ${place} has opened`);
      }
      return { ...facts, openings: [...facts.openings, { place, outcome, resultHash }] };
    }

    case "JobSettled": {
      const { status, outcome, resultHash, carrier, refunded, burnt, results } = event.args;
      return {
        ...facts,
        openings: completeOpenings(facts.openings, event.args),
        settled: {
          status: status as JobStatus,
          outcome,
          resultHash,
          carrier,
          refunded,
          burnt,
          results: results as readonly PlaceResult[],
          settledAt: timestamp,
        },
      };
    }

    case "CommitmentSkipped":
    case "OpeningSkipped":
      return facts;
    default:
      return event satisfies never;
  }
}

/** A settlement shows who cast the accepted vote, which restores the reveals whose events were pruned. */
function completeOpenings(
  openings: readonly RevealedOpening[],
  { outcome, resultHash, results }: Extract<JobEvent, { eventName: "JobSettled" }>["args"],
): readonly RevealedOpening[] {
  const acceptedVerdict = outcome === Outcome.Report ? Verdict.Reported : Verdict.Aligned;
  const restored = results.flatMap(({ verdict }, place) => {
    const known = openings.find((opening) => opening.place === place);
    const isMissing = known === undefined || (known.resultHash === ZERO_HASH && resultHash !== ZERO_HASH);
    return verdict === acceptedVerdict && isMissing ? [{ place, outcome, resultHash }] : [];
  });

  const kept = openings.filter(({ place }) => !restored.some((opening) => opening.place === place));
  return [...kept, ...restored];
}

function outOfOrder(event: JobEvent, why: string): never {
  throw new FatalError(
    "JOB_EVENT_OUT_OF_ORDER",
    `${event.eventName} of job ${event.args.jobId} cannot follow: ${why}. ` +
      "Read the job's events again from its opening.",
    { details: { eventName: event.eventName, jobId: event.args.jobId } },
  );
}
