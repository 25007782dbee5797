// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Answer, AnswerFault, QuestionStatus, Quote} from "../types/Question.sol";
import {SignerFault} from "../types/Agent.sol";
import {ILedger} from "./ILedger.sol";
import {IAgents} from "./IAgents.sol";
import {IWindows} from "./IWindows.sol";

/// @title Market for encrypted answers with zero-knowledge proofs
/// @notice A data provider answers a yes/no question about its records with an encrypted answer and a zero-knowledge
/// proof, and is paid in the same call. The chain reveals neither the question nor the answer. A question's `id` is its
/// quote's EIP-712 digest, and `query` is the hash that hides what is asked. See docs/protocol/queries.md for the
/// protocol, and docs/protocol/circuits.md for what a proof shows.
/// @dev The market has no owner, upgrades, pause or protocol fee. It stores one word per question, keyed by provider
/// and query, so later calls pass the quote as calldata. Anyone can read it from {QuestionAsked}.
interface IQueryMarket is ILedger, IAgents, IWindows {
    /// @notice A data provider registered a dataset.
    /// @param dataset `keccak256(abi.encode(provider, definition))`
    /// @param provider the provider's account
    /// @param definition hash of the dataset's definition, which says what its records mean
    /// @param grace how long a superseded root still accepts questions, in seconds
    /// @param publisher hot key that can also publish and revoke roots, or zero for none
    event DatasetRegistered(
        bytes32 indexed dataset,
        address indexed provider,
        bytes32 definition,
        uint32 grace,
        address publisher
    );
    /// @notice The dataset's publisher changed.
    /// @param dataset the ID from {registerDataset}
    /// @param publisher hot key that can also publish and revoke roots, or zero for none
    event PublisherSet(bytes32 indexed dataset, address publisher);
    /// @notice `root` is now the Merkle root of the dataset's records, and supersedes the previous one.
    /// @param dataset the ID from {registerDataset}
    /// @param root Merkle root of the dataset's records
    event RootPublished(bytes32 indexed dataset, uint256 indexed root);
    /// @notice The Merkle root no longer accepts questions. Pending questions can still be answered.
    /// @param dataset the ID from {registerDataset}
    /// @param root Merkle root of the dataset's records
    event RootRevoked(bytes32 indexed dataset, uint256 indexed root);
    /// @notice A question was asked: its price is escrowed, and the provider's bond is locked.
    /// @param id EIP-712 digest of the quote
    /// @param provider the provider's account
    /// @param asker the account that paid for the question
    /// @param quote the full quote, which {answer} and {expire} need
    /// @param deadline the last second in which an answer is accepted, in Unix seconds
    event QuestionAsked(
        bytes32 indexed id,
        address indexed provider,
        address indexed asker,
        Quote quote,
        uint40 deadline
    );
    /// @notice An answer's proof was accepted. The provider was paid, and its bond was released.
    /// @param id EIP-712 digest of the quote
    /// @param provider the provider's account
    /// @param asker the account that paid for the question
    /// @param query the hash that hides what is asked
    /// @param cipher the encrypted answer, which the asker can decrypt
    /// @param nullifier identifies this use of the record
    event QuestionAnswered(
        bytes32 indexed id,
        address indexed provider,
        address indexed asker,
        uint256 query,
        uint256 cipher,
        uint256 nullifier
    );
    /// @notice A question ended without an answer. The asker was refunded, and the provider's bond was burned.
    /// @param id EIP-712 digest of the quote
    /// @param provider the provider's account
    /// @param asker the account that paid for the question
    /// @param query the hash that hides what is asked
    /// @param early whether the provider gave up before the deadline had passed
    event QuestionExpired(
        bytes32 indexed id,
        address indexed provider,
        address indexed asker,
        uint256 query,
        bool early
    );
    /// @notice `answerBatch` skipped an item.
    /// @param id EIP-712 digest of the item's quote
    /// @param cause the first check that failed
    event AnswerSkipped(bytes32 indexed id, AnswerFault cause);

    /// @notice The contract at `poseidon2` isn't the two-input Poseidon hash.
    error NotPoseidon(address poseidon2);
    /// @notice The provider has already registered this definition.
    error DatasetExists(bytes32 dataset);
    /// @notice The dataset isn't registered.
    error UnknownDataset(bytes32 dataset);
    /// @notice The dataset belongs to a different provider.
    /// @param found the caller, or the quote's provider
    /// @param provider the dataset's provider
    error NotDatasetProvider(bytes32 dataset, address found, address provider);
    /// @notice Only the dataset's provider or publisher can make this call.
    error NotPublisher(bytes32 dataset, address caller);
    /// @notice A Merkle root must be a nonzero field element.
    error RootOutOfRange(uint256 root);
    /// @notice The root is already the current one.
    error RootIsCurrent(bytes32 dataset, uint256 root);
    /// @notice The root was permanently revoked, so it can't be published or revoked again.
    error RootIsRevoked(bytes32 dataset, uint256 root);
    /// @notice The root was never published.
    error UnknownRoot(bytes32 dataset, uint256 root);
    /// @notice The root doesn't accept questions: it's unknown, revoked, or superseded and past the dataset's grace
    /// period.
    /// @param publishedAt in Unix seconds, or zero if the root is unknown
    /// @param supersededAt in Unix seconds, or zero if the root is current or unknown
    error RootNotAskable(bytes32 dataset, uint256 root, uint40 publishedAt, uint40 supersededAt, bool revoked);
    /// @notice Only the quote's asker can ask the question.
    error NotAsker(address caller, address asker);
    /// @notice The quote's asker and provider must be different accounts.
    error ProviderIsAsker(address provider);
    /// @notice The quote has expired.
    /// @param expiry `ask` had to be mined before this time, in Unix seconds
    error QuoteExpired(bytes32 id, uint40 expiry);
    /// @notice The quote's verifier address has no code.
    error VerifierWithoutCode(address verifier);
    /// @notice The verifier's code hash doesn't match the quote.
    /// @param found the current code hash
    /// @param required the code hash in the quote
    error VerifierChanged(address verifier, bytes32 found, bytes32 required);
    /// @notice A query must be a nonzero field element.
    error QueryOutOfRange(uint256 query);
    /// @notice A query can only be asked once per provider.
    /// @param status the earlier question's status
    error AlreadyAsked(address provider, uint256 query, QuestionStatus status);
    /// @notice The quote has no valid signature from an authorized signer.
    /// @param cause the first check that failed
    error QuoteNotSigned(bytes32 id, address provider, SignerFault cause);
    /// @notice The question was never asked, or has already ended.
    /// @param status the status stored for the quote's provider and query
    error QuestionNotPending(bytes32 id, QuestionStatus status);
    /// @notice The question was asked with a different quote, or answered with a different nullifier.
    /// @param id EIP-712 digest of the submitted quote
    error QuoteMismatch(bytes32 id);
    /// @notice The deadline for the answer has passed.
    /// @param deadline the last second in which an answer was accepted, in Unix seconds
    error AnswerTooLate(bytes32 id, uint40 deadline);
    /// @notice The encrypted answer isn't a field element.
    error CipherOutOfRange(uint256 cipher);
    /// @notice The nullifier isn't a field element.
    error NullifierOutOfRange(uint256 nullifier);
    /// @notice The provider has already used this nullifier.
    error NullifierUsed(address provider, uint256 nullifier);
    /// @notice The verifier rejected the proof.
    error ProofRefused(address verifier);
    /// @notice The verifier reverted, or returned something other than a single word of 0 or 1.
    error VerifierFailed(address verifier);
    /// @notice Until the deadline has passed, only the provider or its agents can expire a question.
    /// @param deadline the last second in which an answer is accepted, in Unix seconds
    error NotYetExpirable(bytes32 id, address caller, uint40 deadline);
    /// @notice The question has no answer.
    error NotAnswered(address provider, uint256 query, QuestionStatus status);
    /// @notice The key doesn't decrypt the answer.
    error WrongKey(address provider, uint256 query);

    /// @notice The question is answered, but this call can't authenticate the asker or the verifier. Call {answerTo}
    /// with the quote and nullifier.
    error UseAnswerTo(address provider, uint256 query);

    /// @notice Registers a dataset with the caller as its provider.
    /// @dev Requirement: the caller hasn't registered this definition before.
    ///
    /// Warning: the grace period can't be changed. A long one lets askers query records that have since been corrected.
    /// {revokeRoot} ends it early for one root.
    /// @param definition hash of the dataset's definition, which says what its records mean
    /// @param grace how long a superseded root still accepts questions, in seconds
    /// @param publisher hot key that can also publish and revoke roots, or zero for none
    /// @return dataset `keccak256(abi.encode(caller, definition))`
    function registerDataset(bytes32 definition, uint32 grace, address publisher) external returns (bytes32 dataset);

    /// @notice Sets the hot key that can publish and revoke roots in addition to the provider.
    /// @dev Requirement: the caller is the dataset's provider.
    /// @param dataset the ID from {registerDataset}
    /// @param publisher the key's address, or zero for none
    function setPublisher(bytes32 dataset, address publisher) external;

    /// @notice Makes `root` the current Merkle root of the dataset's records, and starts the previous root's grace
    /// period.
    /// @dev Requirements:
    /// - the caller is the dataset's provider or publisher;
    /// - `root` is a nonzero field element;
    /// - `root` isn't current, and has never been revoked.
    ///
    /// If the records return to an earlier state, its superseded root can be republished. That resets the root's
    /// timestamps.
    /// @param dataset the ID from {registerDataset}
    /// @param root Merkle root of the dataset's records
    function publishRoot(bytes32 dataset, uint256 root) external;

    /// @notice Permanently stops new questions about a Merkle root. Revoking the current root leaves the dataset
    /// without one until the next is published.
    /// @dev Requirements:
    /// - the caller is the dataset's provider or publisher;
    /// - the root is published and not revoked.
    ///
    /// Pending questions about the root can still be answered.
    /// @param dataset the ID from {registerDataset}
    /// @param root Merkle root of the dataset's records
    function revokeRoot(bytes32 dataset, uint256 root) external;

    /// @notice Asks a question: escrows its price from the caller's available balance, and locks the provider's bond.
    /// @dev Requirements, checked in this order:
    /// - the caller is `quote.asker`, and isn't `quote.provider`;
    /// - the time is before `quote.expiry`;
    /// - `quote.window` is between {minWindow} and {maxWindow};
    /// - `quote.provider` registered `quote.dataset`;
    /// - `quote.root` accepts questions (see {rootOf});
    /// - `quote.verifier` has code whose hash is `quote.verifierCodeHash`;
    /// - `quote.query` is a nonzero field element that this provider has never been asked;
    /// - the quote is signed by the provider, by a currently authorized agent for `quote.token` whose limits cover the
    ///   bond and window, or through the provider's ERC-1271 account;
    /// - the available balances cover the price and the bond.
    ///
    /// Warning: these checks don't guarantee a meaningful answer, because the quote's signer chose the query, root and
    /// verifier. Compute the query from inputs that you know, check the root and verifier, and only ask what you can
    /// verify.
    /// @param quote the provider's quote for the question
    /// @param signature the quote's signature: 65 bytes of ECDSA, or whatever the provider's ERC-1271 account accepts
    /// @return id EIP-712 digest of the quote
    function ask(Quote calldata quote, bytes calldata signature) external returns (bytes32 id);

    /// @notice Answers a question with a zero-knowledge proof, and pays its provider. Anyone can call.
    /// @dev Requirements, checked in this order:
    /// - the question is Pending, and was asked with this quote;
    /// - the deadline hasn't passed;
    /// - `cipher` and `nullifier` are field elements;
    /// - the provider hasn't used the nullifier;
    /// - the verifier's code hash still matches the quote, and it accepts the proof for
    ///   `[cipher, nullifier, quote.root, quote.query]`.
    ///
    /// It doesn't matter if the root has since been superseded or revoked. The proof determines who is paid, so
    /// front-running with a copy still pays the provider.
    /// @param quote the provider's quote for the question
    /// @param cipher the encrypted answer
    /// @param nullifier identifies this use of the record
    /// @param proof points A, B and C, encoded as for {IAnswerVerifier}
    function answer(Quote calldata quote, uint256 cipher, uint256 nullifier, uint256[8] calldata proof) external;

    /// @notice Answers several questions that share a verifier, for less gas than separate calls. Anyone can call.
    /// @dev An item is skipped with {AnswerSkipped} if {answer} would reject it before verifying its proof, or if its
    /// verifier differs from that of the first item that isn't skipped. The remaining proofs are verified in one call.
    ///
    /// Warning: one invalid proof reverts the whole call.
    /// @param answers each answer's quote, cipher, nullifier and proof
    function answerBatch(Answer[] calldata answers) external;

    /// @notice Ends a question without an answer: refunds the asker and burns the provider's bond.
    /// @dev Requirements:
    /// - the question is Pending, and was asked with this quote;
    /// - the deadline has passed (then anyone can call), or the caller is the provider or its currently authorized
    ///   agent for the token.
    /// @param quote the provider's quote for the question
    function expire(Quote calldata quote) external;

    /// @notice Returns a dataset's details, or zeros if it isn't registered.
    /// @param dataset the ID from {registerDataset}
    /// @return provider the account that answers questions about it
    /// @return grace how long a superseded root still accepts questions, in seconds
    /// @return publisher hot key that can also publish and revoke roots, or zero for none
    /// @return root the current Merkle root, or zero for none
    function datasetOf(
        bytes32 dataset
    ) external view returns (address provider, uint32 grace, address publisher, uint256 root);

    /// @notice Returns a Merkle root's state, or zeros if it was never published.
    /// @param dataset the ID from {registerDataset}
    /// @param root Merkle root of the dataset's records
    /// @return publishedAt in Unix seconds
    /// @return supersededAt when it stopped being current, by replacement or revocation, in Unix seconds. Zero while
    /// it's current
    /// @return revoked whether it was revoked
    /// @return askable whether `ask` accepts it now: it isn't revoked, and it's current or the time is at most
    /// `supersededAt` plus the grace period
    function rootOf(
        bytes32 dataset,
        uint256 root
    ) external view returns (uint40 publishedAt, uint40 supersededAt, bool revoked, bool askable);

    /// @notice Returns a question's state.
    /// @param provider the provider's account
    /// @param query the hash that hides what is asked
    /// @return status None if it was never asked
    /// @return deadline while Pending, the last second in which an answer is accepted, in Unix seconds. Otherwise zero
    /// @return cipher the encrypted answer if Answered, otherwise zero
    function questionOf(
        address provider,
        uint256 query
    ) external view returns (QuestionStatus status, uint40 deadline, uint256 cipher);

    /// @notice Decrypts a question's answer with its key. An off-chain call costs nothing.
    /// @dev Requirements:
    /// - the question is Answered, with this quote and this nullifier;
    /// - the key decrypts the answer.
    ///
    /// Success means that `quote.verifier`, with code hash `quote.verifierCodeHash`, accepted a proof about a record
    /// under `quote.root` in `quote.dataset`. The provider's signer chose all of these, so compare each one, and
    /// `quote.asker`, with what you expect. The answer applies to whatever `quote.query` commits to, so recompute the
    /// query from your own statement. contracts/examples/MortgageDesk.sol does both.
    ///
    /// Warning: calling this in a transaction publishes the key, and therefore the answer.
    /// @param quote the question's quote, from {QuestionAsked}
    /// @param nullifier the answer's nullifier, from {QuestionAnswered}
    /// @param k the answer key, a field element
    /// @return whether the statement is true
    function answerTo(Quote calldata quote, uint256 nullifier, uint256 k) external view returns (bool);

    /// @notice Always reverts, because it can't authenticate the asker or the verifier. Use {answerTo}.
    /// @dev Reverts with {NotAnswered} until the question is answered, and with {UseAnswerTo} afterward.
    /// @param provider the provider's account
    /// @param query the hash that hides what is asked
    /// @param k the answer key (ignored)
    function answerOf(address provider, uint256 query, uint256 k) external view returns (bool);

    /// @notice Computes the question ID for a quote.
    /// @param quote the provider's quote for the question
    /// @return EIP-712 digest of the quote for this market
    function quoteDigest(Quote calldata quote) external view returns (bytes32);

    /// @notice Returns whether one of the provider's answers has used this nullifier.
    /// @param provider the provider's account
    /// @param nullifier identifies one use of a record
    function isUsed(address provider, uint256 nullifier) external view returns (bool);

    /// @notice Counts how a provider's questions ended.
    /// @dev These are raw counts, which a provider can inflate by asking itself from another account (Sybil).
    /// @param provider the provider's account
    /// @return answered number of answered questions
    /// @return expired number of expired questions
    function recordOf(address provider) external view returns (uint32 answered, uint32 expired);

    /// @notice Returns the contract that hashes two field elements.
    /// @return address of the two-input Poseidon contract from circomlibjs
    function poseidon2() external view returns (address);
}
