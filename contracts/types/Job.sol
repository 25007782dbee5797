// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @dev Request flag: providers on probation can be seats and spares.
uint32 constant ACCEPT_PROBATION = 1;
/// @dev Request flag: the seats can vote with a commitment set that they all sign. See {IJobMarket-revealSet}.
uint32 constant SET_VOTES = 2;

/// @dev The roles that an offer accepts, one bit each.
uint8 constant ROLE_SEAT = 1;
uint8 constant ROLE_SPARE = 2;
uint8 constant ROLE_SHADOW = 4;

/// @dev The outcomes of a revealed vote. Any other value is malformed.
uint8 constant OUTCOME_OK = 1;
uint8 constant OUTCOME_FAILED = 2;
uint8 constant OUTCOME_REPORT = 3;

/// @dev Maximum panel size, counting seats, spares and shadows.
uint8 constant MAX_PLACES = 16;

/// @dev Maximum `callbackGas` of a request.
uint32 constant MAX_CALLBACK_GAS = 1_000_000;

/// @notice A job request. Its EIP-712 digest is the job ID.
struct Request {
    address requester; // pays for the job, and is the only account that can open it
    address token; // ERC-20 token; all of the job's amounts are in its base units
    bytes32 packageHash; // SHA-256 digest inside the package's root CID
    bytes32 contentHash; // keccak256(contentKey ‖ package), see docs/protocol/keys.md
    bytes32 requirementsHash; // keccak256 of the canonical requirements document
    bytes32 encryptionKey; // the requester's X25519 public key, which offers and results are encrypted to
    uint96 priceCeiling; // maximum price per provider
    uint96 bond; // locked by each provider
    uint96 carrierFee; // settlement fee, paid to the account whose call settles the job
    uint8 seats; // n, the number of providers whose votes count
    uint8 quorum; // q, the matching votes needed: 2 <= q <= n and q > n/2
    uint8 spares; // maximum number of spares
    uint8 shadows; // maximum number of shadows
    uint16 calloutBps; // no-result fee, in basis points of the price, at most 5000
    uint16 standbyBps; // an unused spare's standby fee, in basis points of its price, at most 10000
    uint32 commitWindow; // time to commit, in seconds
    uint32 revealWindow; // time to reveal, in seconds
    uint32 flags; // bitmask of ACCEPT_PROBATION and SET_VOTES
    address callback; // called after settlement (see IJobCallback), or zero for none
    uint32 callbackGas; // the callback's gas limit, at most MAX_CALLBACK_GAS; zero without a callback
    uint40 expiry; // `open` must be mined before this time, in Unix seconds
    uint256 nonce; // chosen by the requester to make the job ID unique
}

/// @notice An offer as passed to `open`. The typed data that the provider signs starts with `jobId`, and omits
/// `signature` and `keyWrap`.
struct SignedOffer {
    address provider;
    uint96 price;
    bytes32 encryptionKey; // the provider's X25519 public key, which the package key is encrypted to
    uint8 roles; // bitmap of accepted roles: ROLE_SEAT, ROLE_SPARE, ROLE_SHADOW
    uint40 expiry; // in Unix seconds; only checked by `open`
    bytes signature; // by the provider, by its agent, or through ERC-1271
    bytes keyWrap; // the package key, encrypted to `encryptionKey`; the contract emits it but never reads it
}

/// @notice A panel member. A panel lists its seats, then its spares, then its shadows.
struct Place {
    address provider;
    uint96 price;
}

/// @notice A job's parameters, fixed by `open`. Only their hash is stored, so later calls pass them as calldata.
struct Terms {
    address requester;
    address token;
    uint96 bond;
    uint96 carrierFee;
    uint8 seats;
    uint8 quorum;
    uint8 spares; // the actual number of spares, not the request's maximum
    uint16 calloutBps;
    uint16 standbyBps;
    uint32 commitWindow;
    uint32 revealWindow;
    uint32 flags;
    address callback;
    uint32 callbackGas;
    Place[] places; // the last `places.length - seats - spares` entries are shadows
}

/// @notice A signed commitment that anyone can submit for a provider.
struct CarriedCommitment {
    uint8 place;
    bytes32 commitment;
    bytes signature; // ECDSA signature of SignedCommitment, by the provider or its agent
}

/// @notice A commitment that is recorded on chain. Listing them in their on-chain order reproduces the job's hash
/// chain.
struct PlacedCommitment {
    uint8 place;
    bytes32 commitment;
}

/// @notice An ECDSA signature of a commitment set, in the compact form of EIP-2098.
struct SetSignature {
    bytes32 r;
    bytes32 vs; // s, with the parity of v in the highest bit
}

/// @notice A reveal: the vote and salt behind a commitment.
struct Opening {
    uint8 place;
    uint8 outcome; // 1 Ok, 2 Failed, 3 Report; anything else is malformed
    bytes32 resultHash; // zero for a report
    bytes32 salt;
}

/// @notice A panel member's verdict and payment.
struct PlaceResult {
    Verdict verdict;
    uint96 paid; // excludes the returned bond
}

/// @notice An invalid offer, and why it was rejected.
struct BadOffer {
    uint8 place;
    OfferFault fault;
}

enum JobStatus {
    None,
    Committing,
    Revealing,
    Settleable, // the reveal window is over, but nobody has settled the job yet
    Accepted,
    Inconclusive
}

enum Verdict {
    None, // an unused and unpaid spare, or a shadow that didn't commit
    Aligned, // computed a vote that matches the accepted result
    Reported, // reported that it couldn't run the job, or revealed a malformed vote
    Overruled, // computed a vote, but reports were accepted
    Undecided, // computed a vote in an inconclusive job, without a fault
    Dissent, // computed a vote against the accepted result, with no bond at stake
    Fault, // computed a vote against more than n/2 matching computed votes
    Declined,
    Late, // missed the commitment or the reveal
    Standby // unused spare
}

enum OfferFault {
    BadSignature,
    Expired,
    PriceAboveCeiling,
    RoleNotAccepted,
    DuplicateProvider,
    ProviderIsRequester,
    BondExceedsFree,
    OnProbation,
    BondBeyondAgent,
    WindowBeyondAgent,
    AgentExpired,
    ZeroKey
}

/// @notice Why `commit` rejects a commitment, or `commitBySig` skips it.
enum CommitmentFault {
    NoSuchPlace,
    NotSeated, // a spare that was never promoted
    Declined,
    AlreadyCommitted, // only the first commitment counts
    Late,
    ZeroCommitment,
    BadSignature // not signed by the provider or a currently authorized agent
}

/// @notice Why `reveal` skips a reveal (`Opening`).
enum OpeningFault {
    NoSuchPlace,
    NotCommitted,
    AlreadyOpened,
    WrongOpening // doesn't hash to the provider's commitment
}
