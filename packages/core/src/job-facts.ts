import type { Address, Hex } from "viem";
import type { JobStatus, PlacedCommitment, PlaceResult, Request, Terms } from "./job.ts";

/** Everything that decides status and money of an open job. */
export type JobFacts = {
  readonly jobId: Hex;
  readonly request: Request;
  readonly terms: Terms;
  /** By place. */
  readonly keyWraps: readonly Hex[];
  /** Unix s. */
  readonly openedAt: number;
  /**
   * In the order of landing, those of a set in the order of places; the list that `reveal` brings. A place that
   * committed before a set has two: {@link commitmentAt} tells which one counts.
   */
  readonly commitments: readonly PlacedCommitment[];
  /** Places with a commitment, in the order of landing; of a set also those that declined. */
  readonly committed: readonly number[];
  /** Places that declined, in the order of declining. */
  readonly declined: readonly number[];
  /** In the order of promotion. */
  readonly promotions: readonly Promotion[];
  /** Latest commitment, or decline of a shadow, unix s; zero before the first. */
  readonly lastCommitAt: number;
  /** Latest decline of a seat or spare, unix s; zero before the first. */
  readonly lastDeclineAt: number;
  /** In the order of opening. */
  readonly openings: readonly RevealedOpening[];
  /** A signed set was placed: nobody commits and no spare is promoted any more. */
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
  /** Unix s. */
  readonly promotedAt: number;
};

/** An opening as the contract classed it. */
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
  /** Account whose call settled. */
  readonly carrier: Address;
  /** Returned to the requester, base units. */
  readonly refunded: bigint;
  /** Base units. */
  readonly burnt: bigint;
  /** By place. */
  readonly results: readonly PlaceResult[];
  /** Unix s. */
  readonly settledAt: number;
  /** Whether the callback of the request succeeded when it was last called; absent if there is none. */
  readonly callbackSucceeded?: boolean;
};
