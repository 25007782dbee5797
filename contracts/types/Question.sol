// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @dev Modulus of the BN254 scalar field. Every public signal is less than it.
uint256 constant FIELD_MODULUS = 21888242871839275222246405745257275088548364400416034343698204186575808495617;

/// @notice A data provider's signed offer to answer a question. Its EIP-712 digest, with the fields in this order, is
/// the question's ID.
struct Quote {
    address asker;
    address provider;
    uint256 query; // a hash that hides what is asked
    bytes32 dataset;
    uint256 root; // Merkle root of the records that the proof is about
    address verifier;
    bytes32 verifierCodeHash;
    address token; // ERC-20 token for the price and bond
    uint96 price;
    uint96 bond;
    uint32 window; // time to answer, in seconds after `ask`
    uint40 expiry; // `ask` must be mined before this time, in Unix seconds
}

/// @notice An answer as passed to {IQueryMarket-answerBatch}.
struct Answer {
    Quote quote;
    uint256 cipher;
    uint256 nullifier;
    uint256[8] proof; // points A, B and C, encoded as for IAnswerVerifier
}

/// @notice A question's on-chain state.
enum QuestionStatus {
    None,
    Pending,
    Answered,
    Expired
}

/// @notice Why `answer` rejects an answer, or `answerBatch` skips it.
enum AnswerFault {
    NotPending,
    OtherQuote, // the question was asked with a different quote
    TooLate,
    CipherOutOfRange,
    NullifierOutOfRange,
    NullifierUsed,
    VerifierChanged,
    OtherVerifier // differs from the verifier of the batch's first answer that isn't skipped
}

/// @notice A question packed into one storage word: a 2-bit status, then fields that depend on the status.
/// - Pending: the deadline (40 bits) and the first 208 bits of the quote's digest;
/// - Answered: the encrypted answer (254 bits);
/// - Expired: nothing.
type QuestionWord is uint256;

using QuestionWords for QuestionWord global;

/// @title Packing and unpacking of question words
library QuestionWords {
    uint256 private constant STATUS = 3;
    uint256 private constant DEADLINE_AT = 2;
    uint256 private constant DIGEST_AT = 48; // the digest's first 208 bits stay in place, in bits 48 to 255
    uint256 private constant CIPHER_AT = 2;

    /// @notice Packs a newly asked question.
    function pending(bytes32 id, uint40 deadline_) internal pure returns (QuestionWord) {
        uint256 digest = (uint256(id) >> DIGEST_AT) << DIGEST_AT;
        return QuestionWord.wrap(digest | (uint256(deadline_) << DEADLINE_AT) | uint256(QuestionStatus.Pending));
    }

    /// @notice Packs an answered question.
    /// @dev The cipher must be less than {FIELD_MODULUS}, so that it fits in 254 bits.
    function answered(uint256 cipher_) internal pure returns (QuestionWord) {
        return QuestionWord.wrap((cipher_ << CIPHER_AT) | uint256(QuestionStatus.Answered));
    }

    /// @notice Packs an expired question.
    function expired() internal pure returns (QuestionWord) {
        return QuestionWord.wrap(uint256(QuestionStatus.Expired));
    }

    /// @notice Unpacks the status.
    function status(QuestionWord word) internal pure returns (QuestionStatus) {
        return QuestionStatus(QuestionWord.unwrap(word) & STATUS);
    }

    /// @notice The last second in which an answer is accepted, in Unix seconds.
    /// @dev The question must be Pending.
    function deadline(QuestionWord word) internal pure returns (uint40) {
        return uint40(QuestionWord.unwrap(word) >> DEADLINE_AT); // the cast drops the digest
    }

    /// @notice Whether the question was asked with the quote that has this digest.
    /// @dev The question must be Pending.
    function isAskedBy(QuestionWord word, bytes32 id) internal pure returns (bool) {
        return QuestionWord.unwrap(word) >> DIGEST_AT == uint256(id) >> DIGEST_AT;
    }

    /// @notice The encrypted answer.
    /// @dev The question must be Answered.
    function cipher(QuestionWord word) internal pure returns (uint256) {
        return QuestionWord.unwrap(word) >> CIPHER_AT;
    }
}
