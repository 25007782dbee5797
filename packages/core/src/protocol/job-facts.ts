import type { Address, Hex } from "viem";
import type { JobStatus, PlacedCommitment, PlaceResult, Request, Terms } from "./job.ts";

/** Everything that determines an open job's status and payouts. */
export type JobFacts = {
  readonly jobId: Hex;
  readonly request: Request;
  readonly terms: Terms;
  /** By place. */
  readonly keyWraps: readonly Hex[];
  /** Unix seconds. */
  readonly openedAt: number;
  /**
   * The list that `reveal` takes: in on-chain order, and within a set by place. A place that committed before a set has
   * two entries, and {@link commitmentAt} says which one counts.
   */
  readonly commitments: readonly PlacedCommitment[];
  /** Places that committed, in on-chain order. For a set, it includes those that declined. */
  readonly committed: readonly number[];
  /** Places that declined, in on-chain order. */
  readonly declined: readonly number[];
  /** In the order of promotion. */
  readonly promotions: readonly Promotion[];
  /** Time of the latest commitment or shadow's decline, in Unix seconds. Zero before the first. */
  readonly lastCommitAt: number;
  /** Time of the latest decline by a seat or spare, in Unix seconds. Zero before the first. */
  readonly lastDeclineAt: number;
  /** In on-chain order. */
  readonly openings: readonly RevealedOpening[];
  /** A signed set was submitted, so there are no more commitments or promotions. */
  readonly bySet: boolean;
  /** Absent while the job is open. */
  readonly settled?: SettledFacts;
};

/** A spare that took a seat. */
export type Promotion = {
  /** Place of the spare. */
  readonly spare: number;
  /** Seat that it took. */
  readonly seat: number;
  /** Unix seconds. */
  readonly promotedAt: number;
};

/** An opening as the contract classified it. */
export type RevealedOpening = {
  readonly place: number;
  readonly outcome: number;
  readonly resultHash: Hex;
};

/** How a job was settled. */
export type SettledFacts = {
  readonly status: JobStatus;
  /** Accepted outcome, zero if inconclusive. */
  readonly outcome: number;
  /** Accepted result hash, zero if there is none. */
  readonly resultHash: Hex;
  /** The account that settled the job. */
  readonly carrier: Address;
  /** Returned to the requester, base units. */
  readonly refunded: bigint;
  /** Base units. */
  readonly burnt: bigint;
  /** By place. */
  readonly results: readonly PlaceResult[];
  /** Unix seconds. */
  readonly settledAt: number;
  /** Whether the request's callback succeeded on its last call. Absent if there is no callback. */
  readonly callbackSucceeded?: boolean;
};
