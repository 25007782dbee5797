import {
  encodeAbiParameters,
  type Hex,
  hashTypedData,
  keccak256,
  parseSignature,
  signatureToCompactSignature,
} from "viem";
import {
  commitmentSetTypes,
  commitmentTypes,
  type MarketDomain,
  offerTypes,
  signedCommitmentTypes,
  typedDomain,
} from "../crypto/typed-data.ts";
import { typedDigest } from "../crypto/typed-digest.ts";
import type { Offer, Opening, PlacedCommitment } from "./job.ts";

/** One provider's vote in a job, with the salt that hides it. */
export type Vote = {
  readonly jobId: Hex;
  readonly provider: Offer["provider"];
  readonly outcome: number;
  readonly resultHash: Hex;
  /** 32 bytes. Persist it before signing anything. */
  readonly salt: Hex;
};

/** What a provider signs so that anyone can submit its commitment. */
export type SignedCommitment = {
  readonly jobId: Hex;
  /** The job's `hashTerms`, which binds the commitment to this panel. */
  readonly termsHash: Hex;
  readonly provider: Offer["provider"];
  readonly commitment: Hex;
};

/**
 * Computes a vote's commitment, its EIP-712 digest. It's bound to the provider, so a provider that copies it can't
 * reveal it.
 */
export function commitmentOf(vote: Vote, domain: MarketDomain): Hex {
  return typedDigest("Commitment", commitmentTypes.Commitment, vote, domain);
}

/** Computes the digest that a provider or its agent signs for `commitBySig`. */
export function signedCommitmentDigest(message: SignedCommitment, domain: MarketDomain): Hex {
  return typedDigest("SignedCommitment", signedCommitmentTypes.SignedCommitment, message, domain);
}

/** The commitments of a job's seats and participating shadows, voted on as one set. */
export type CommitmentSet = {
  readonly jobId: Hex;
  /** The job's `hashTerms`, which binds the set to this panel. */
  readonly termsHash: Hex;
  /** Indexed by place, with {@link ZERO_HASH} for places outside the set. */
  readonly commitments: readonly Hex[];
};

/** Computes the digest that each member of a set, or its agent, signs for `revealSet`. */
export function commitmentSetDigest(set: CommitmentSet, domain: MarketDomain): Hex {
  return hashTypedData({
    domain: typedDomain(domain),
    types: commitmentSetTypes,
    primaryType: "CommitmentSet",
    message: set,
  });
}

/** A signature over a set, as `revealSet` takes it. */
export type SetSignature = {
  readonly r: Hex;
  /** Parity of v in the highest bit, s below (EIP-2098). */
  readonly vs: Hex;
};

/** Packs a 65-byte signature into the compact form that `revealSet` takes. */
export function packSetSignature(signature: Hex): SetSignature {
  const { r, yParityAndS } = signatureToCompactSignature(parseSignature(signature));
  return { r, vs: yParityAndS };
}

/** Computes the digest that a provider or its agent signs to make an offer. */
export function offerDigest(offer: Offer, domain: MarketDomain): Hex {
  return typedDigest("Offer", offerTypes.Offer, offer, domain);
}

/**
 * Folds commitments into the hash chain that the contract stores: `keccak256(abi.encode(previous, place, commitment))`,
 * starting from the job ID.
 *
 * @param commitments In on-chain order.
 */
export function chainCommitments(jobId: Hex, commitments: readonly PlacedCommitment[]): Hex {
  return commitments.reduce<Hex>(
    (previous, { place, commitment }) =>
      keccak256(
        encodeAbiParameters(
          [{ type: "bytes32" }, { type: "uint8" }, { type: "bytes32" }],
          [previous, place, commitment],
        ),
      ),
    jobId,
  );
}

/**
 * Builds the opening that reveals a committed vote.
 *
 * @param place The provider's index in the panel.
 */
export function openingOf(place: number, vote: Vote): Opening {
  return { place, outcome: vote.outcome, resultHash: vote.resultHash, salt: vote.salt };
}
