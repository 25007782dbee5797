// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Multicall} from "@openzeppelin/contracts/utils/Multicall.sol";
import {SignerFault} from "./types/Agent.sol";
import {
    FIELD_MODULUS,
    Answer,
    AnswerFault,
    QuestionStatus,
    QuestionWord,
    QuestionWords,
    Quote
} from "./types/Question.sol";
import {IAnswerVerifier} from "./interfaces/IAnswerVerifier.sol";
import {IPoseidon2} from "./interfaces/IPoseidon.sol";
import {IQueryMarket} from "./interfaces/IQueryMarket.sol";
import {Agents} from "./base/Agents.sol";
import {Datasets} from "./base/Datasets.sol";
import {Ledger} from "./base/Ledger.sol";
import {Windows} from "./base/Windows.sol";

/// @title Query market
/// @notice Escrows the price of a yes/no query about a data provider's private records, and pays for an encrypted
/// answer with a valid zero-knowledge proof:
/// 1. The provider registers a dataset, and publishes the Merkle root of its records.
/// 2. `ask` takes the provider's signed quote, escrows the price, and locks the provider's bond.
/// 3. `answer` has the quote's verifier check the proof. It then stores the encrypted answer, marks the nullifier as
///    used, pays the provider, and releases the bond.
/// 4. If no answer arrives in time, `expire` refunds the asker and burns the bond.
///
/// A "question" is one paid query, and `query` is the hash that hides what it asks. {IQueryMarket} documents each
/// function, and docs/protocol/queries.md has the protocol.
/// @dev The market doesn't know what a proof states: it trusts the verifier that the quote names. Balances are in
/// {Ledger}, signature checks in {Agents}, and Merkle roots in {Datasets}.
contract QueryMarket is Ledger, Agents, Datasets, Windows, Multicall {
    /// @dev Counts how a provider's questions ended. The counters saturate at their maximum.
    struct Record {
        uint32 answered;
        uint32 expired;
    }

    bytes32 private constant QUOTE_TYPEHASH = keccak256(
        "Quote(address asker,address provider,uint256 query,bytes32 dataset,uint256 root,address verifier,bytes32 verifierCodeHash,address token,uint96 price,uint96 bond,uint32 window,uint40 expiry)"
    );
    /// @dev circomlib's Poseidon hash of (1, 2), the test vector for the constructor's `poseidon2_`.
    uint256 private constant POSEIDON_OF_1_2 =
        7853200120776062878684798364095072458815029376092732009249414926327459813530;

    /// @inheritdoc IQueryMarket
    address public immutable poseidon2;

    mapping(address provider => mapping(uint256 query => QuestionWord)) private _questions;
    /// @dev Maps each used nullifier to the quote that it answered, which lets {answerTo} authenticate that quote. It's
    /// keyed by provider, so that nobody can use up another provider's nullifiers.
    mapping(address provider => mapping(uint256 nullifier => bytes32 id)) private _nullifiers;
    mapping(address provider => Record) private _records;

    /// @param minWindow_ the shortest window that a quote may set, in seconds. At least 5 minutes, except on the local
    /// chains 31337 and 1337
    /// @param maxWindow_ the longest window that a quote may set, in seconds. At most 7 days
    /// @param poseidon2_ the two-input Poseidon contract from circomlibjs
    constructor(uint32 minWindow_, uint32 maxWindow_, address poseidon2_) Windows(minWindow_, maxWindow_) {
        if (poseidon2_.code.length == 0 || _poseidon(poseidon2_, 1, 2) != POSEIDON_OF_1_2) {
            revert NotPoseidon(poseidon2_);
        }
        poseidon2 = poseidon2_;
    }

    /// @inheritdoc IQueryMarket
    function ask(Quote calldata quote, bytes calldata signature) external returns (bytes32 id) {
        // Check:
        (address asker, address provider, address token) = (quote.asker, quote.provider, quote.token);
        (uint256 query, uint256 bond, uint32 window) = (quote.query, quote.bond, quote.window);
        if (msg.sender != asker) revert NotAsker(msg.sender, asker);
        if (provider == asker) revert ProviderIsAsker(provider);
        id = quoteDigest(quote);
        if (block.timestamp >= quote.expiry) revert QuoteExpired(id, quote.expiry);
        _requireWindow(window);
        _requireAskable(quote.dataset, provider, quote.root);
        _requireVerifier(quote.verifier, quote.verifierCodeHash);
        if (query == 0 || query >= FIELD_MODULUS) revert QueryOutOfRange(query);
        QuestionStatus status = _questions[provider][query].status();
        if (status != QuestionStatus.None) revert AlreadyAsked(provider, query, status);
        (bool isValid, SignerFault fault) = _validateSigner(provider, token, bond, window, id, signature);
        if (!isValid) revert QuoteNotSigned(id, provider, fault);

        // Effect:
        _escrow(token, asker, quote.price);
        _lock(token, provider, bond);
        uint40 deadline = uint40(block.timestamp + window); // timestamps fit in 40 bits
        _questions[provider][query] = QuestionWords.pending(id, deadline);
        emit QuestionAsked({id: id, provider: provider, asker: asker, quote: quote, deadline: deadline});
    }

    /// @inheritdoc IQueryMarket
    function answer(Quote calldata quote, uint256 cipher, uint256 nullifier, uint256[8] calldata proof) external {
        // Check:
        bytes32 id = quoteDigest(quote);
        (bool isValid, AnswerFault fault) = _validateAnswer(id, quote, cipher, nullifier);
        if (!isValid) _revertWithFault(fault, id, quote, cipher, nullifier);

        // Interaction: a static call. The proof's eight words are also the ABI encoding of the verifier's `a`, `b` and
        // `c`.
        uint256[4] memory signals = [cipher, nullifier, quote.root, quote.query];
        bytes memory data = abi.encodeWithSelector(IAnswerVerifier.verifyProof.selector, proof, signals);
        _requireValidProof(quote.verifier, data);

        // Effect:
        _settle(id, quote, cipher, nullifier);
    }

    /// @inheritdoc IQueryMarket
    function answerBatch(Answer[] calldata answers) external {
        uint256[8][] memory proofs = new uint256[8][](answers.length);
        uint256[4][] memory signals = new uint256[4][](answers.length);
        address verifier;
        uint256 count;
        for (uint256 i; i < answers.length; ++i) {
            // Check:
            Quote calldata quote = answers[i].quote;
            (uint256 cipher, uint256 nullifier) = (answers[i].cipher, answers[i].nullifier);
            bytes32 id = quoteDigest(quote);
            (bool isValid, AnswerFault fault) = _validateAnswer(id, quote, cipher, nullifier);
            if (isValid && count != 0 && quote.verifier != verifier) {
                (isValid, fault) = (false, AnswerFault.OtherVerifier);
            }
            if (!isValid) {
                emit AnswerSkipped({id: id, cause: fault});
                continue;
            }
            verifier = quote.verifier;
            proofs[count] = answers[i].proof;
            signals[count] = [cipher, nullifier, quote.root, quote.query];
            ++count;

            // Effect: settle before verifying, so that a batch can't use a question or nullifier twice. This is safe,
            // because the verifier only gets a static call, and an invalid proof reverts the batch.
            _settle(id, quote, cipher, nullifier);
        }
        if (count == 0) return;
        // Truncate the arrays to the answers that weren't skipped.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            mstore(proofs, count)
            mstore(signals, count)
        }

        // Interaction: a static call.
        _requireValidProof(verifier, abi.encodeCall(IAnswerVerifier.verifyProofs, (proofs, signals)));
    }

    /// @inheritdoc IQueryMarket
    function expire(Quote calldata quote) external {
        // Check:
        bytes32 id = quoteDigest(quote);
        (address asker, address provider, address token) = (quote.asker, quote.provider, quote.token);
        (uint256 query, uint256 bond) = (quote.query, quote.bond);
        QuestionWord word = _questions[provider][query];
        if (word.status() != QuestionStatus.Pending) revert QuestionNotPending(id, word.status());
        if (!word.isAskedBy(id)) revert QuoteMismatch(id);
        uint40 deadline = word.deadline();
        bool early = block.timestamp <= deadline;
        if (early && !_actsFor(msg.sender, provider, token)) revert NotYetExpirable(id, msg.sender, deadline);

        // Effect:
        _questions[provider][query] = QuestionWords.expired();
        Record storage record = _records[provider];
        unchecked {
            if (record.expired != type(uint32).max) ++record.expired;
        }
        _seize(token, provider, bond);
        _burn(token, bond);
        _credit(token, asker, quote.price);
        emit QuestionExpired({id: id, provider: provider, asker: asker, query: query, early: early});
    }

    /// @inheritdoc IQueryMarket
    function questionOf(
        address provider,
        uint256 query
    ) external view returns (QuestionStatus status, uint40 deadline, uint256 cipher) {
        QuestionWord word = _questions[provider][query];
        status = word.status();
        if (status == QuestionStatus.Pending) deadline = word.deadline();
        else if (status == QuestionStatus.Answered) cipher = word.cipher();
    }

    /// @inheritdoc IQueryMarket
    function answerOf(address provider, uint256 query, uint256) external view returns (bool) {
        _requireCipher(provider, query);
        revert UseAnswerTo(provider, query);
    }

    /// @inheritdoc IQueryMarket
    function answerTo(Quote calldata quote, uint256 nullifier, uint256 k) external view returns (bool) {
        (address provider, uint256 query) = (quote.provider, quote.query);
        uint256 cipher = _requireCipher(provider, query);
        bytes32 id = quoteDigest(quote);
        if (_nullifiers[provider][nullifier] != id) revert QuoteMismatch(id);
        // Poseidon reduces its inputs, so `k + FIELD_MODULUS` would decrypt too. Accept only the canonical key.
        if (k >= FIELD_MODULUS) revert WrongKey(provider, query);
        uint256 falseCipher = _poseidon(poseidon2, k, query);
        if (cipher == falseCipher) return false;
        // True is encrypted as `Poseidon(k, query + 1)`, or by legacy verifiers as `Poseidon(k, query) + 1`.
        if (cipher == addmod(falseCipher, 1, FIELD_MODULUS) || cipher == _poseidon(poseidon2, k, query + 1)) {
            return true;
        }
        revert WrongKey(provider, query);
    }

    /// @inheritdoc IQueryMarket
    function isUsed(address provider, uint256 nullifier) external view returns (bool) {
        return _nullifiers[provider][nullifier] != 0;
    }

    /// @inheritdoc IQueryMarket
    function recordOf(address provider) external view returns (uint32 answered, uint32 expired) {
        Record storage record = _records[provider];
        return (record.answered, record.expired);
    }

    /// @inheritdoc IQueryMarket
    function quoteDigest(Quote calldata quote) public view returns (bytes32) {
        return _hashTypedDataV4(keccak256(abi.encode(QUOTE_TYPEHASH, quote)));
    }

    /// @dev Stores an answer, uses up its nullifier, pays the provider and releases its bond. The caller must validate
    /// the answer, and verify its proof in the same call.
    function _settle(bytes32 id, Quote calldata quote, uint256 cipher, uint256 nullifier) private {
        (address provider, uint256 query) = (quote.provider, quote.query);
        _questions[provider][query] = QuestionWords.answered(cipher);
        _nullifiers[provider][nullifier] = id;
        Record storage record = _records[provider];
        unchecked {
            if (record.answered != type(uint32).max) ++record.answered;
        }
        _release({token: quote.token, owner: provider, bond: quote.bond, pay: quote.price});
        emit QuestionAnswered({
            id: id,
            provider: provider,
            asker: quote.asker,
            query: query,
            cipher: cipher,
            nullifier: nullifier
        });
    }

    /// @dev Checks everything about an answer except its proof. The root isn't checked again, so a pending question
    /// stays answerable after its root is superseded or revoked.
    function _validateAnswer(
        bytes32 id,
        Quote calldata quote,
        uint256 cipher,
        uint256 nullifier
    ) private view returns (bool isValid, AnswerFault fault) {
        address provider = quote.provider;
        QuestionWord word = _questions[provider][quote.query];
        if (word.status() != QuestionStatus.Pending) return (false, AnswerFault.NotPending);
        if (!word.isAskedBy(id)) return (false, AnswerFault.OtherQuote);
        if (block.timestamp > word.deadline()) return (false, AnswerFault.TooLate);
        // The other two public signals are already range-checked: `query` by `ask`, and `root` by `publishRoot`.
        if (cipher >= FIELD_MODULUS) return (false, AnswerFault.CipherOutOfRange);
        if (nullifier >= FIELD_MODULUS) return (false, AnswerFault.NullifierOutOfRange);
        if (_nullifiers[provider][nullifier] != 0) return (false, AnswerFault.NullifierUsed);
        if (quote.verifier.codehash != quote.verifierCodeHash) return (false, AnswerFault.VerifierChanged);
        return (true, fault);
    }

    /// @dev Reverts with the custom error for `fault`.
    function _revertWithFault(
        AnswerFault fault,
        bytes32 id,
        Quote calldata quote,
        uint256 cipher,
        uint256 nullifier
    ) private view {
        QuestionWord word = _questions[quote.provider][quote.query];
        if (fault == AnswerFault.NotPending) revert QuestionNotPending(id, word.status());
        if (fault == AnswerFault.OtherQuote) revert QuoteMismatch(id);
        if (fault == AnswerFault.TooLate) revert AnswerTooLate(id, word.deadline());
        if (fault == AnswerFault.CipherOutOfRange) revert CipherOutOfRange(cipher);
        if (fault == AnswerFault.NullifierOutOfRange) revert NullifierOutOfRange(nullifier);
        if (fault == AnswerFault.NullifierUsed) revert NullifierUsed(quote.provider, nullifier);
        revert VerifierChanged(quote.verifier, quote.verifier.codehash, quote.verifierCodeHash);
    }

    /// @dev Returns a question's encrypted answer, or reverts if it has none.
    function _requireCipher(address provider, uint256 query) private view returns (uint256) {
        QuestionWord word = _questions[provider][query];
        if (word.status() != QuestionStatus.Answered) revert NotAnswered(provider, query, word.status());
        return word.cipher();
    }

    /// @dev Reverts unless the verifier has code with the required hash.
    function _requireVerifier(address verifier, bytes32 required) private view {
        if (verifier.code.length == 0) revert VerifierWithoutCode(verifier);
        if (verifier.codehash != required) revert VerifierChanged(verifier, verifier.codehash, required);
    }

    /// @dev Reverts unless the verifier accepts the proof by returning exactly one word, `true`.
    function _requireValidProof(address verifier, bytes memory data) private view {
        bool hasAnswered;
        uint256 word;
        // Copy only one word, into scratch space. Solidity's `staticcall` would copy a return bomb in full.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let success := staticcall(gas(), verifier, add(data, 0x20), mload(data), 0x00, 0x20)
            hasAnswered := and(success, eq(returndatasize(), 0x20))
            word := mload(0x00)
        }
        if (!hasAnswered || word > 1) revert VerifierFailed(verifier);
        if (word == 0) revert ProofRefused(verifier);
    }

    function _poseidon(address hasher, uint256 left, uint256 right) private pure returns (uint256) {
        return IPoseidon2(hasher).poseidon([left, right]);
    }
}
