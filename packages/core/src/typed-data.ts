import type { Address } from "viem";

/** Where signatures of the market count: one contract on one chain. */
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

/**
 * EIP-712 domain of a market.
 *
 * @param domain Chain and contract.
 * @returns Domain for viem's and ethers' typed data functions.
 */
export function typedDomain(domain: MarketDomain): TypedDomain {
  return { name: "Quorate", version: "1", chainId: domain.chainId, verifyingContract: domain.market };
}

/** EIP-712 types of a request, in the order of the Solidity struct. */
export const requestTypes = {
  Request: [
    { name: "requester", type: "address" }, // pays and opens
    { name: "token", type: "address" }, // ERC-20 of every amount of the job
    { name: "packageHash", type: "bytes32" }, // SHA-256 digest inside the root CID of the package
    { name: "contentHash", type: "bytes32" }, // `keccak256(contentKey ‖ package)`
    { name: "requirementsHash", type: "bytes32" }, // `keccak256` of the canonical requirements document
    { name: "encryptionKey", type: "bytes32" }, // X25519: offers and results are sealed to it
    { name: "priceCeiling", type: "uint96" }, // highest price of any place, base units
    { name: "bond", type: "uint96" }, // what each provider locks per place, base units
    { name: "carrierFee", type: "uint96" }, // earned by the account whose call settles, base units
    { name: "seats", type: "uint8" }, // n
    { name: "quorum", type: "uint8" }, // q: equal openings that decide
    { name: "spares", type: "uint8" }, // most that may be opened
    { name: "shadows", type: "uint8" }, // most that may be opened
    { name: "calloutBps", type: "uint16" }, // call-out fee as a share of the price, ten thousandths
    { name: "standbyBps", type: "uint16" }, // fee of an unused spare as a share of its price, ten thousandths
    { name: "commitWindow", type: "uint32" }, // seconds
    { name: "revealWindow", type: "uint32" }, // seconds
    { name: "flags", type: "uint32" }, // bits of `Flag`
    { name: "callback", type: "address" }, // contract that is told of the settlement, zero for nobody
    { name: "callbackGas", type: "uint32" }, // gas that it gets
    { name: "expiry", type: "uint40" }, // unix s before which `open` must come
    { name: "nonce", type: "uint256" }, // chosen by the requester
  ],
} as const;

/** Members of a request that the market doesn't keep once the job is open. */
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
 * Members of the Solidity struct `Terms`: what is kept of the request, and the panel. `spares` are those that were
 * opened.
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
    { name: "price", type: "uint96" }, // compensation of an aligned answer, base units
    { name: "encryptionKey", type: "bytes32" }, // X25519, for this job alone
    { name: "roles", type: "uint8" }, // bits of `Role`
    { name: "expiry", type: "uint40" }, // unix s; counts at `open` only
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
 * EIP-712 types of a signature that lets anybody carry a commitment. `termsHash` names the panel: after a
 * reorganisation the same request can be opened with another one, where the provider promised nothing.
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
 * EIP-712 types of what every member of a set of commitments signs; `commitments` by place, zero for places that take
 * no part.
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

/** EIP-712 types of a domain provider's quote, in the order of the Solidity struct. */
export const quoteTypes = {
  Quote: [
    { name: "asker", type: "address" }, // may ask, and pays
    { name: "provider", type: "address" },
    { name: "query", type: "uint256" }, // commitment to asker, subject, statement and answer key, below the field modulus
    { name: "dataset", type: "bytes32" },
    { name: "root", type: "uint256" }, // of the tree that the answer is proved from
    { name: "verifier", type: "address" },
    { name: "verifierCodeHash", type: "bytes32" }, // `EXTCODEHASH` of the verifier
    { name: "token", type: "address" },
    { name: "price", type: "uint96" }, // base units
    { name: "bond", type: "uint96" }, // base units
    { name: "window", type: "uint32" }, // seconds from asking to the deadline of the answer
    { name: "expiry", type: "uint40" }, // unix s until which the quote can be asked
  ],
} as const;

/** EIP-712 types of a domain provider's one-time key. */
export const questionKeyTypes = {
  QuestionKey: [
    { name: "provider", type: "address" },
    { name: "asker", type: "address" }, // zero for a subject
    { name: "dataset", type: "bytes32" },
    { name: "encryptionKey", type: "bytes32" }, // X25519
    { name: "expiry", type: "uint40" }, // unix s
  ],
} as const;

/** EIP-712 types by which an asker vouches for a sealed question. */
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
