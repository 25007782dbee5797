// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// The packed job state and its bitmap helpers belong together.
// solhint-disable one-contract-per-file

/// @notice What the contract has recorded about a job. The status also depends on the clock, see `statusOf`.
enum Phase {
    None, // never opened
    Open,
    Accepted,
    Inconclusive
}

/// @dev A reveal's class, stored in two bits per place. An enum would cost a range check on every read.
uint256 constant VOTE_OK = 0;
uint256 constant VOTE_FAILED = 1;
uint256 constant VOTE_REPORT = 2;
uint256 constant VOTE_MALFORMED = 3; // doesn't count as a vote

/// @notice A job's stored state, unpacked. In the bitmaps, bit `i` is place `i`.
struct JobState {
    Phase phase;
    uint8 outcome; // the accepted outcome; this and the next four fields are set at settlement
    uint8 seats;
    uint8 quorum;
    uint8 agreeing; // how many seats cast the majority's vote, or zero without a majority
    bytes27 resultHash; // first 27 bytes of the accepted result hash
    uint16 committed; // this and the fields up to `bySet` are only set while the job is open
    uint16 declined;
    uint16 opened; // places that revealed
    uint16 used; // spares that were promoted
    uint32 classes; // place i's vote class in bits 2i and 2i + 1, if it has revealed
    uint40 openedAt;
    uint40 lastCommitAt; // the latest commitment or shadow's decline; after a set, the start of the reveal phase
    uint40 lastDeclineAt; // the latest decline by a seat or spare
    bool bySet; // a commitment set was recorded
    bool callbackPending; // the settlement callback failed, and can be retried
}

/// @notice Which seat a spare took, and when.
struct Promotion {
    uint8 seat;
    uint40 promotedAt;
}

/// @notice {JobState}, packed into one storage word. A job is "fresh" from `open` until a later call stores it, such as
/// its first commitment. A fresh job uses only this word. After that, its commitments' hash chain takes a second one.
/// @dev There are three layouts, listed from the lowest bit, with sizes in bits:
/// - Fresh: code 8, openedAt 40, the first 208 bits of the terms' hash;
/// - Open: code 8, bySet 1, unused 31, committed 16, declined 16, opened 16, used 16, classes 32, openedAt 40,
///   lastCommitAt 40, lastDeclineAt 40;
/// - Settled: code 7, callbackPending 1, outcome 8, seats 8, quorum 8, agreeing 8, resultHash 216.
type JobWord is uint256;

using JobWords for JobWord global;

/// @title Packing and unpacking of job words
/// @notice Reads and updates a {JobWord}. Updates return the new word, for the caller to store.
/// @dev Timestamps fit in 40 bits for the next 34,000 years. Callers must only pass places below 16.
library JobWords {
    /// @dev A word's code is its {Phase}, except that fresh jobs, which are also Open, have this one.
    uint256 private constant FRESH = 4;
    uint256 private constant CODE = 7;
    uint256 private constant CALLBACK_PENDING = 1 << 7;
    uint256 private constant FRESH_OPENED_AT = 8;
    uint256 private constant FRESH_TERMS = 48; // the hash's first 208 bits stay in place, in bits 48 to 255
    uint256 private constant BY_SET = 1 << 8;
    uint256 private constant COMMITTED = 40;
    uint256 private constant DECLINED = 56;
    uint256 private constant OPENED = 72;
    uint256 private constant USED = 88;
    uint256 private constant CLASSES = 104;
    uint256 private constant OPENED_AT = 136;
    uint256 private constant LAST_COMMIT_AT = 176;
    uint256 private constant LAST_DECLINE_AT = 216;
    uint256 private constant TIME = type(uint40).max;

    /// @notice Packs a job that was just opened.
    function fresh(uint256 time, bytes32 termsHash) internal pure returns (JobWord) {
        uint256 terms = (uint256(termsHash) >> FRESH_TERMS) << FRESH_TERMS;
        return JobWord.wrap(terms | (time << FRESH_OPENED_AT) | FRESH);
    }

    /// @notice Whether the word has the Fresh layout.
    function isFresh(JobWord word) internal pure returns (bool) {
        return JobWord.unwrap(word) & CODE == FRESH;
    }

    /// @notice Whether a fresh job's terms have this hash.
    /// @dev It compares 208 bits, so a second preimage costs about 2^208 hashes, and a collision 2^104.
    function hasTerms(JobWord word, bytes32 termsHash) internal pure returns (bool) {
        return JobWord.unwrap(word) >> FRESH_TERMS == uint256(termsHash) >> FRESH_TERMS;
    }

    /// @notice Converts a fresh job's word to the Open layout, which drops the terms' hash.
    function expanded(JobWord word) internal pure returns (JobWord) {
        return
            JobWord.wrap((uint256(uint40(JobWord.unwrap(word) >> FRESH_OPENED_AT)) << OPENED_AT) | uint256(Phase.Open));
    }

    /// @notice Whether the job is open.
    function isOpen(JobWord word) internal pure returns (bool) {
        return word.phase() == Phase.Open;
    }

    /// @notice The recorded phase.
    function phase(JobWord word) internal pure returns (Phase) {
        return word.isFresh() ? Phase.Open : Phase(uint8(JobWord.unwrap(word) & CODE));
    }

    /// @notice Whether a commitment set was recorded.
    /// @dev This and the getters up to `lastDeclineAt` require the Open layout.
    function bySet(JobWord word) internal pure returns (bool) {
        return JobWord.unwrap(word) & BY_SET != 0;
    }

    /// @notice The bitmap of places that committed, or are members of the set.
    function committed(JobWord word) internal pure returns (uint256) {
        return uint16(JobWord.unwrap(word) >> COMMITTED);
    }

    /// @notice The bitmap of places that declined.
    function declined(JobWord word) internal pure returns (uint256) {
        return uint16(JobWord.unwrap(word) >> DECLINED);
    }

    /// @notice The bitmap of places that revealed.
    function opened(JobWord word) internal pure returns (uint256) {
        return uint16(JobWord.unwrap(word) >> OPENED);
    }

    /// @notice The bitmap of promoted spares.
    function used(JobWord word) internal pure returns (uint256) {
        return uint16(JobWord.unwrap(word) >> USED);
    }

    /// @notice The `VOTE_` class of a place that revealed.
    function classOf(JobWord word, uint256 place) internal pure returns (uint256) {
        unchecked {
            // Can't overflow: places are below 16.
            return (JobWord.unwrap(word) >> (CLASSES + 2 * place)) & 3;
        }
    }

    /// @notice When the job was opened, in Unix seconds.
    function openedAt(JobWord word) internal pure returns (uint256) {
        return uint40(JobWord.unwrap(word) >> OPENED_AT);
    }

    /// @notice The time of the latest commitment or shadow's decline, in Unix seconds. After a set, it's the start of
    /// the reveal phase.
    function lastCommitAt(JobWord word) internal pure returns (uint256) {
        return uint40(JobWord.unwrap(word) >> LAST_COMMIT_AT);
    }

    /// @notice The time of the latest decline by a seat or spare, in Unix seconds.
    function lastDeclineAt(JobWord word) internal pure returns (uint256) {
        return JobWord.unwrap(word) >> LAST_DECLINE_AT;
    }

    /// @notice Marks `place` as committed.
    function withCommitment(JobWord word, uint256 place) internal pure returns (JobWord) {
        unchecked {
            // Can't overflow: places are below 16.
            return JobWord.wrap(JobWord.unwrap(word) | (1 << (COMMITTED + place)));
        }
    }

    /// @notice Sets `lastCommitAt`.
    function withCommitTime(JobWord word, uint256 time) internal pure returns (JobWord) {
        return JobWord.wrap((JobWord.unwrap(word) & ~(TIME << LAST_COMMIT_AT)) | (time << LAST_COMMIT_AT));
    }

    /// @notice Marks `place` as declined.
    function withDecline(JobWord word, uint256 place) internal pure returns (JobWord) {
        unchecked {
            // Can't overflow: places are below 16.
            return JobWord.wrap(JobWord.unwrap(word) | (1 << (DECLINED + place)));
        }
    }

    /// @notice Sets `lastDeclineAt`.
    function withDeclineTime(JobWord word, uint256 time) internal pure returns (JobWord) {
        return JobWord.wrap((JobWord.unwrap(word) & ~(TIME << LAST_DECLINE_AT)) | (time << LAST_DECLINE_AT));
    }

    /// @notice Marks the spare at this panel index as promoted.
    function withPromotion(JobWord word, uint256 spare) internal pure returns (JobWord) {
        unchecked {
            // Can't overflow: places are below 16.
            return JobWord.wrap(JobWord.unwrap(word) | (1 << (USED + spare)));
        }
    }

    /// @notice Marks `place` as revealed, with its vote's class.
    function withOpening(JobWord word, uint256 place, uint256 class) internal pure returns (JobWord) {
        unchecked {
            // Can't overflow: places are below 16.
            return JobWord.wrap(JobWord.unwrap(word) | (1 << (OPENED + place)) | (class << (CLASSES + 2 * place)));
        }
    }

    /// @notice Records a commitment set: `members` count as committed, and the reveal phase starts at `time`. A
    /// promoted spare that hasn't committed returns to standby.
    function withSet(JobWord word, uint256 members, uint256 time) internal pure returns (JobWord) {
        uint256 idle = word.used() & ~word.committed();
        return
            JobWord.wrap((JobWord.unwrap(word) & ~(idle << USED)) | (members << COMMITTED) | BY_SET).withCommitTime(
                time
            );
    }

    /// @notice Packs a settled job.
    function settled(
        Phase phase_,
        uint256 outcome,
        uint256 seats,
        uint256 quorum,
        uint256 agreeing,
        bytes32 resultHash
    ) internal pure returns (JobWord) {
        return
            JobWord.wrap(
                uint256(phase_) |
                    (outcome << 8) |
                    (seats << 16) |
                    (quorum << 24) |
                    (agreeing << 32) |
                    uint256(bytes32(bytes27(resultHash)))
            );
    }

    /// @notice Whether the job's settlement callback failed, and can be retried.
    function isCallbackPending(JobWord word) internal pure returns (bool) {
        return JobWord.unwrap(word) & CALLBACK_PENDING != 0;
    }

    /// @notice Flags a settled job's callback as failed.
    function withCallbackPending(JobWord word) internal pure returns (JobWord) {
        return JobWord.wrap(JobWord.unwrap(word) | CALLBACK_PENDING);
    }

    /// @notice Clears the flag of a failed callback.
    function withoutCallbackPending(JobWord word) internal pure returns (JobWord) {
        return JobWord.wrap(JobWord.unwrap(word) & ~CALLBACK_PENDING);
    }

    /// @notice A settled job's accepted outcome, or zero if it was inconclusive.
    function outcomeOf(JobWord word) internal pure returns (uint8) {
        return uint8(JobWord.unwrap(word) >> 8);
    }

    /// @notice The first 27 bytes of a settled job's result hash.
    function resultHashOf(JobWord word) internal pure returns (bytes27) {
        return bytes27(bytes32(JobWord.unwrap(word)));
    }

    /// @notice Unpacks a word of any layout.
    function unpack(JobWord word) internal pure returns (JobState memory state) {
        uint256 bits = JobWord.unwrap(word);
        state.phase = word.phase();
        if (word.isFresh()) {
            state.openedAt = uint40(bits >> FRESH_OPENED_AT);
        } else if (word.isOpen()) {
            state.bySet = word.bySet();
            state.committed = uint16(word.committed());
            state.declined = uint16(word.declined());
            state.opened = uint16(word.opened());
            state.used = uint16(word.used());
            state.classes = uint32(bits >> CLASSES);
            state.openedAt = uint40(word.openedAt());
            state.lastCommitAt = uint40(word.lastCommitAt());
            state.lastDeclineAt = uint40(word.lastDeclineAt());
        } else {
            state.outcome = word.outcomeOf();
            state.seats = uint8(bits >> 16);
            state.quorum = uint8(bits >> 24);
            state.agreeing = uint8(bits >> 32);
            state.resultHash = word.resultHashOf();
            state.callbackPending = word.isCallbackPending();
        }
    }
}

/// @title Bitmaps of places
/// @notice A set of up to 16 panel indices, in which bit `i` is place `i`.
library Places {
    /// @notice Whether `place` is in `set`.
    function has(uint256 set, uint256 place) internal pure returns (bool) {
        return (set >> place) & 1 != 0;
    }

    /// @notice The places `from`, …, `to - 1`.
    /// @dev Requires `from <= to <= 16`.
    function range(uint256 from, uint256 to) internal pure returns (uint256) {
        unchecked {
            return (1 << to) - (1 << from); // no underflow: from <= to
        }
    }

    /// @notice How many places are in `set`.
    function count(uint256 set) internal pure returns (uint256 places) {
        unchecked {
            // Each iteration clears the lowest set bit.
            for (; set != 0; set &= set - 1) ++places;
        }
    }
}
