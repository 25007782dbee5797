import type { Address } from "viem";

/** The contract and chain that a signature is valid for. */
export type MarketDomain = {
  /** EIP-155 chain ID. */
  readonly chainId: number;
  /** Address of the market contract. */
  readonly market: Address;
};

/** EIP-712 domain of a market, as viem and ethers take it. */
export type TypedDomain = {
  name: string;
  version: string;
  chainId: number;
  verifyingContract: Address;
};

/** Builds a market's EIP-712 domain for viem or ethers. */
export function typedDomain(domain: MarketDomain): TypedDomain {
  return { name: "Quorate", version: "1", chainId: domain.chainId, verifyingContract: domain.market };
}

/** EIP-712 types of a request, in the order of the Solidity struct. */
export const requestTypes = {
  Request: [
    { name: "requester", type: "address" }, // opens the job and pays
    { name: "token", type: "address" }, // ERC-20 token for all amounts
    { name: "packageHash", type: "bytes32" }, // SHA-256 digest inside the root CID of the package
    { name: "contentHash", type: "bytes32" }, // `keccak256(contentKey ‖ package)`
    { name: "requirementsHash", type: "bytes32" }, // `keccak256` of the canonical requirements document
    { name: "encryptionKey", type: "bytes32" }, // X25519: offers and results are sealed to it
    { name: "priceCeiling", type: "uint96" }, // maximum price per provider, base units
    { name: "bond", type: "uint96" }, // what each provider locks per place, base units
    { name: "carrierFee", type: "uint96" }, // settlement fee, base units
    { name: "seats", type: "uint8" }, // n
    { name: "quorum", type: "uint8" }, // q: matching reveals needed
    { name: "spares", type: "uint8" }, // maximum
    { name: "shadows", type: "uint8" }, // maximum
    { name: "calloutBps", type: "uint16" }, // no-result fee, basis points of the price
    { name: "standbyBps", type: "uint16" }, // fee for an unused spare, basis points of its price
    { name: "commitWindow", type: "uint32" }, // seconds
    { name: "revealWindow", type: "uint32" }, // seconds
    { name: "flags", type: "uint32" }, // bits of `Flag`
    { name: "callback", type: "address" }, // contract to notify on settlement, or zero
    { name: "callbackGas", type: "uint32" }, // the callback's gas limit
    { name: "expiry", type: "uint40" }, // deadline for `open`, Unix seconds
    { name: "nonce", type: "uint256" }, // chosen by the requester
  ],
} as const;

/** Request fields that the market doesn't keep once the job is open. */
const unstoredMembers = [
  "packageHash",
  "contentHash",
  "requirementsHash",
  "encryptionKey",
  "priceCeiling",
  "shadows",
  "expiry",
  "nonce",
] as const;

const placesMember = {
  name: "places", // seats, spares, shadows
  type: "tuple[]",
  components: [
    { name: "provider", type: "address" },
    { name: "price", type: "uint96" },
  ],
} as const;

type KeptMember = Exclude<(typeof requestTypes.Request)[number], { readonly name: (typeof unstoredMembers)[number] }>;

/**
 * Fields of the Solidity struct `Terms`: the stored part of the request, and the panel. `spares` is the actual number.
 */
export const termsMembers: readonly (KeptMember | typeof placesMember)[] = [
  ...requestTypes.Request.filter(
    (member): member is KeptMember => !(unstoredMembers as readonly string[]).includes(member.name),
  ),
  placesMember,
];

/** EIP-712 types of an offer. */
export const offerTypes = {
  Offer: [
    { name: "jobId", type: "bytes32" },
    { name: "provider", type: "address" }, // locks the bond
    { name: "price", type: "uint96" }, // payment for an aligned result, base units
    { name: "encryptionKey", type: "bytes32" }, // X25519, for this job alone
    { name: "roles", type: "uint8" }, // bits of `Role`
    { name: "expiry", type: "uint40" }, // Unix seconds, checked only by `open`
  ],
} as const;

/** EIP-712 types whose digest is a commitment. */
export const commitmentTypes = {
  Commitment: [
    { name: "jobId", type: "bytes32" },
    { name: "provider", type: "address" },
    { name: "outcome", type: "uint8" },
    { name: "resultHash", type: "bytes32" },
    { name: "salt", type: "bytes32" },
  ],
} as const;

/**
 * EIP-712 types of a signature that lets anyone submit a commitment. `termsHash` binds it to the panel: after a reorg,
 * the same request could be opened with another panel that the provider never agreed to.
 */
export const signedCommitmentTypes = {
  SignedCommitment: [
    { name: "jobId", type: "bytes32" },
    { name: "termsHash", type: "bytes32" },
    { name: "provider", type: "address" },
    { name: "commitment", type: "bytes32" },
  ],
} as const;

/**
 * EIP-712 types that each member of a commitment set signs. `commitments` is indexed by place, with zero for
 * non-members.
 */
export const commitmentSetTypes = {
  CommitmentSet: [
    { name: "jobId", type: "bytes32" },
    { name: "termsHash", type: "bytes32" },
    { name: "commitments", type: "bytes32[]" },
  ],
} as const;

/** EIP-712 types of a provider's profile on relays; `bodyHash` is over canonical JSON. */
export const profileTypes = {
  Profile: [
    { name: "provider", type: "address" },
    { name: "bodyHash", type: "bytes32" },
    { name: "createdAt", type: "uint40" },
    { name: "expiry", type: "uint40" },
  ],
} as const;

/** EIP-712 types of a relay message; `bodyHash` is over canonical JSON. */
export const envelopeTypes = {
  Envelope: [
    { name: "kind", type: "string" },
    { name: "topic", type: "bytes32" },
    { name: "sender", type: "address" },
    { name: "bodyHash", type: "bytes32" },
    { name: "createdAt", type: "uint40" },
    { name: "expiry", type: "uint40" },
  ],
} as const;

/** EIP-712 types of a data provider's quote, in the order of the Solidity struct. */
export const quoteTypes = {
  Quote: [
    { name: "asker", type: "address" }, // may ask, and pays
    { name: "provider", type: "address" },
    { name: "query", type: "uint256" }, // commitment to asker, subject, statement and answer key, below the field modulus
    { name: "dataset", type: "bytes32" },
    { name: "root", type: "uint256" }, // Merkle root that the answer is proved against
    { name: "verifier", type: "address" },
    { name: "verifierCodeHash", type: "bytes32" }, // `EXTCODEHASH` of the verifier
    { name: "token", type: "address" },
    { name: "price", type: "uint96" }, // base units
    { name: "bond", type: "uint96" }, // base units
    { name: "window", type: "uint32" }, // seconds from asking to the deadline of the answer
    { name: "expiry", type: "uint40" }, // when the quote expires, Unix seconds
  ],
} as const;

/** EIP-712 types of a data provider's one-time key. */
export const questionKeyTypes = {
  QuestionKey: [
    { name: "provider", type: "address" },
    { name: "asker", type: "address" }, // zero for a subject
    { name: "dataset", type: "bytes32" },
    { name: "encryptionKey", type: "bytes32" }, // X25519
    { name: "expiry", type: "uint40" }, // Unix seconds
  ],
} as const;

/** EIP-712 types with which an asker signs a sealed question. */
export const sealedQuestionTypes = {
  SealedQuestion: [
    { name: "asker", type: "address" },
    { name: "dataset", type: "bytes32" },
    { name: "encryptionKey", type: "bytes32" }, // the one-time key that it is sealed to
    { name: "sealedHash", type: "bytes32" }, // keccak256 of the sealed bytes
  ],
} as const;

/**
 * EIP-712 domain of the message from which a subject's wallet derives its key: no market, so that the key outlives it.
 */
export const subjectKeyDomain = { name: "Quorate subject", version: "1" } as const;

/** EIP-712 types of the message from which a subject's wallet derives its key for a provider. */
export const subjectKeyTypes = {
  SubjectKey: [
    { name: "purpose", type: "string" },
    { name: "provider", type: "address" },
  ],
} as const;
