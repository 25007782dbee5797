import type { Address, Hex } from "viem";
import type { StructOf } from "../crypto/struct.ts";
import type { offerTypes, requestTypes, termsMembers } from "../crypto/typed-data.ts";

export type { Address, Hex } from "viem";

/** 32 zero bytes. */
export const ZERO_HASH: Hex = `0x${"00".repeat(32)}`;

/** 20 zero bytes. */
export const ZERO_ADDRESS: Address = `0x${"00".repeat(20)}`;

/** Maximum places per job: seats, spares and shadows together. */
export const MAX_PLACES = 16;

/** Maximum gas for a request's callback. */
export const MAX_CALLBACK_GAS = 1_000_000;

/** The kinds of outcome that a provider can vote for. */
export const Outcome = { Ok: 1, Failed: 2, Report: 3 } as const;
/** Value of {@link Outcome}. */
export type Outcome = (typeof Outcome)[keyof typeof Outcome];

/** Bits of the roles that an offer accepts. */
export const Role = { Seat: 1, Spare: 2, Shadow: 4 } as const;
/** Value of {@link Role}. */
export type Role = (typeof Role)[keyof typeof Role];

/** Bits of `Request.flags`. */
export const Flag = { AcceptProbation: 1, SetVotes: 2 } as const;
/** Value of {@link Flag}. */
export type Flag = (typeof Flag)[keyof typeof Flag];

/** A job's status, in the order of the contract's enum. */
export const JobStatus = {
  None: 0,
  Committing: 1,
  Revealing: 2,
  Settleable: 3,
  Accepted: 4,
  Inconclusive: 5,
} as const;
/** Value of {@link JobStatus}. */
export type JobStatus = (typeof JobStatus)[keyof typeof JobStatus];

/** A provider's verdict in a job, in the order of the contract's enum. */
export const Verdict = {
  None: 0,
  Aligned: 1,
  Reported: 2,
  Overruled: 3,
  Undecided: 4,
  Dissent: 5,
  Fault: 6,
  Declined: 7,
  Late: 8,
  Standby: 9,
} as const;
/** Value of {@link Verdict}. */
export type Verdict = (typeof Verdict)[keyof typeof Verdict];

/** Why an offer cannot be opened, in the order of the contract's enum. */
export const OfferFault = {
  BadSignature: 0,
  Expired: 1,
  PriceAboveCeiling: 2,
  RoleNotAccepted: 3,
  DuplicateProvider: 4,
  ProviderIsRequester: 5,
  BondExceedsFree: 6,
  OnProbation: 7,
  BondBeyondAgent: 8,
  WindowBeyondAgent: 9,
  AgentExpired: 10,
  ZeroKey: 11,
} as const;
/** Value of {@link OfferFault}. */
export type OfferFault = (typeof OfferFault)[keyof typeof OfferFault];

/** Why a provider couldn't run a job. For diagnosis only: all reports count as the same vote. */
export const ReportCode = {
  /** The package couldn't be fetched in time. */
  PackageUnavailable: 1,
  /** The package doesn't decrypt with the key, or its content hash differs. */
  PackageMismatch: 2,
  /** The package needs more than the requirements that the offer was based on. */
  RequirementsExceeded: 3,
  /** The run exceeded its time limit. */
  WallTime: 4,
  /** The host failed. */
  HostFailure: 5,
  /** The engine that the requirements name is not installed. */
  EngineUnavailable: 6,
  /** The run may not be deterministic. */
  OutputUndeterminable: 7,
} as const;
/** Value of {@link ReportCode}. */
export type ReportCode = (typeof ReportCode)[keyof typeof ReportCode];

/** The deterministic cause of a `Failed` outcome. */
export const FailureCause = {
  NonZeroExit: 1,
  Trap: 2,
  FuelExhausted: 3,
  MemoryExceeded: 4,
  OutputExceeded: 5,
  ProgramInvalid: 6,
} as const;
/** Value of {@link FailureCause}. */
export type FailureCause = (typeof FailureCause)[keyof typeof FailureCause];

/** A job request. Its EIP-712 digest is the job ID, and {@link requestTypes} documents its fields. */
export type Request = StructOf<typeof requestTypes.Request>;

/** What a provider signs for one job. {@link offerTypes} documents its fields. */
export type Offer = StructOf<typeof offerTypes.Offer>;

/** An offer as `open` receives it. */
export type SignedOffer = Omit<Offer, "jobId"> & {
  /** Signed by the provider or its agent, or verified through ERC-1271. */
  readonly signature: Hex;
  /** Package key sealed to `encryptionKey`; `0x` before the requester sealed it. */
  readonly keyWrap: Hex;
};

/** The terms that `open` fixes and every later call repeats. The contract stores only their hash. */
export type Terms = StructOf<typeof termsMembers>;

/** One place of the panel: seats first, then spares, then shadows. */
export type Place = Terms["places"][number];

/** A commitment as recorded on chain. */
export type PlacedCommitment = {
  readonly place: number;
  readonly commitment: Hex;
};

/** A commitment that someone submits on a provider's behalf. */
export type CarriedCommitment = PlacedCommitment & {
  /** ECDSA over SignedCommitment by the provider or its agent. */
  readonly signature: Hex;
};

/** Reveals a commitment. `outcome` is a plain number, since a third party may reveal any value. */
export type Opening = {
  /** The provider's index in the job's panel. */
  readonly place: number;
  /** 1 Ok, 2 Failed or 3 Report. Any other value is malformed. */
  readonly outcome: number;
  /** `keccak256(resultKey ‖ result)`, or zero for a report. */
  readonly resultHash: Hex;
  /** The salt that hid the vote in the commitment. */
  readonly salt: Hex;
};

/** One place's verdict and payment. */
export type PlaceResult = {
  readonly verdict: Verdict;
  /** Payment in base units, not counting the returned bond. */
  readonly paid: bigint;
};

/** An offer that `open` would refuse. */
export type BadOffer = {
  readonly place: number;
  readonly fault: OfferFault;
};

/**
 * Returns a value's name in a constant object: `nameOf(Verdict, 1)` is `Aligned`. An unknown value is returned as a
 * string.
 */
export function nameOf(constants: Readonly<Record<string, number>>, value: number): string {
  return Object.keys(constants).find((name) => constants[name] === value) ?? String(value);
}
