// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Terms, JobStatus} from "../types/Job.sol";
import {JobState, JobWord, Places, Promotion} from "../types/JobState.sol";
import {TermsLib} from "../types/TermsLib.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {JobStore} from "./JobStore.sol";

/// @title Job state and status
/// @notice Loads and stores open jobs, and derives their status. Committing, Revealing and Settleable aren't stored:
/// they follow from the recorded commitments, declines and promotions, and from the clock. See S0 to S4 and R0 to R4 in
/// docs/protocol/lifecycle.md.
/// @dev Two properties avoid looking up who occupies each seat:
/// - At most one occupant of a seat has a vote, because a spare only replaces one that declined or missed its deadline.
///   So the votes that count are those of the original seats and the promoted spares.
/// - Spares are promoted in panel order. So among seats and promoted spares, the highest place has the latest deadline.
abstract contract Jobs is IJobMarket, JobStore {
    using Places for uint256;
    using TermsLib for Terms;

    /// @dev A copy of an open job in memory, from {_load} until {_store} or settlement.
    struct OpenJob {
        bytes32 id;
        bytes32 termsHash; // its key in `_chains`
        JobWord state; // always in the Open layout, never the Fresh one
        bytes32 chain; // hash chain of its commitments
        bool isFresh; // it has no entry in `_chains` yet
    }

    /// @inheritdoc IJobMarket
    function statusOf(
        bytes32 jobId,
        Terms calldata terms
    ) external view returns (JobStatus status, uint40 revealAt, uint40 revealDeadline) {
        JobWord state = _states[jobId];
        if (!state.isOpen()) return (_settledStatus(state), 0, 0);
        OpenJob memory job = _load(jobId, terms);
        uint256 start;
        (status, start) = _status(job, terms);
        return (status, uint40(start), uint40(start + _revealWindow(job, terms))); // timestamps fit in 40 bits
    }

    /// @inheritdoc IJobMarket
    function jobState(bytes32 jobId) external view returns (JobState memory) {
        return _states[jobId].unpack();
    }

    /// @inheritdoc IJobMarket
    function commitmentChainOf(bytes32 jobId, bytes32 termsHash) external view returns (bytes32) {
        JobWord state = _states[jobId];
        if (state.isFresh()) return state.hasTerms(termsHash) ? jobId : bytes32(0);
        return _chains[jobId][termsHash];
    }

    /// @inheritdoc IJobMarket
    function promotionOf(bytes32 jobId, uint8 spare) external view returns (Promotion memory) {
        return _promotions[jobId][spare];
    }

    /// @inheritdoc IJobMarket
    function resultOf(bytes32 jobId) external view returns (JobStatus status, uint8 outcome, bytes27 resultHash) {
        return _resultOf(_states[jobId]);
    }

    /// @dev Loads a job. Reverts unless it's open, and `terms` match the stored hash.
    function _load(bytes32 jobId, Terms calldata terms) internal view returns (OpenJob memory job) {
        JobWord state = _states[jobId];
        if (!state.isOpen()) revert JobNotOpen(jobId, state.phase());
        bytes32 termsHash = terms.hash();
        (job.id, job.termsHash) = (jobId, termsHash);
        if (state.isFresh()) {
            if (!state.hasTerms(termsHash)) revert TermsMismatch(jobId, termsHash);
            (job.state, job.chain, job.isFresh) = (state.expanded(), jobId, true);
        } else {
            bytes32 chain = _chains[jobId][termsHash];
            if (chain == 0) revert TermsMismatch(jobId, termsHash);
            (job.state, job.chain) = (state, chain);
        }
    }

    /// @dev Stores an open job, which is then no longer fresh. It always writes the chain, which a fresh job lacks.
    function _store(OpenJob memory job) internal {
        _states[job.id] = job.state;
        _chains[job.id][job.termsHash] = job.chain;
    }

    /// @dev Returns an open job's current status, and the start of its reveal phase.
    function _status(
        OpenJob memory job,
        Terms calldata terms
    ) internal view returns (JobStatus status, uint256 revealAt) {
        unchecked {
            // Can't overflow: timestamps are below 2^40, and windows below 2^32.
            revealAt = _revealAt(job, terms);
            if (block.timestamp < revealAt) status = JobStatus.Committing;
            else if (block.timestamp < revealAt + _revealWindow(job, terms)) status = JobStatus.Revealing;
            else status = JobStatus.Settleable;
        }
    }

    /// @dev Reverts unless an open job has the required status.
    function _requireStatus(OpenJob memory job, Terms calldata terms, JobStatus required) internal view {
        (JobStatus found, ) = _status(job, terms);
        if (found != required) revert WrongStatus(job.id, found, required);
    }

    /// @dev Returns the bitmap of spares that have neither been promoted nor declined.
    function _sparesLeft(JobWord state, uint256 seats, uint256 spares) internal pure returns (uint256) {
        return Places.range(seats, seats + spares) & ~(state.used() | state.declined());
    }

    /// @dev Returns the bitmap of shadows that have neither committed nor declined.
    function _undecidedShadows(JobWord state, Terms calldata terms) internal pure returns (uint256) {
        unchecked {
            // Can't overflow: a panel has at most 16 places.
            uint256 first = terms.seatsOf() + terms.sparesOf();
            return Places.range(first, terms.count()) & ~(state.committed() | state.declined());
        }
    }

    /// @dev Returns the end of the initial commit window's first quarter. Until then, any provider that hasn't
    /// committed can decline, and the job waits for undecided shadows.
    function _firstQuarter(OpenJob memory job, Terms calldata terms) internal pure returns (uint256) {
        unchecked {
            return job.state.openedAt() + terms.commitWindowOf() / 4; // can't overflow: 40 and 32 bits
        }
    }

    /// @dev Returns when a place's commit window starts: at its promotion for a promoted spare, and otherwise at
    /// `open`.
    function _windowStart(OpenJob memory job, uint256 place) internal view returns (uint256) {
        return job.state.used().has(place) ? _promotions[job.id][place].promotedAt : job.state.openedAt();
    }

    /// @dev Returns the length of the reveal phase, which is zero if nobody committed.
    function _revealWindow(OpenJob memory job, Terms calldata terms) private pure returns (uint256) {
        return job.state.committed() == 0 ? 0 : terms.revealWindowOf();
    }

    /// @dev Returns the start of the reveal phase (R). Once that time has passed, no later call moves it.
    function _revealAt(OpenJob memory job, Terms calldata terms) private view returns (uint256 revealAt) {
        unchecked {
            // Can't overflow: timestamps are below 2^40, and windows below 2^32.
            JobWord state = job.state;
            uint256 seats = terms.seatsOf();
            uint256 first = Places.range(0, seats);
            uint256 weighted = first | state.used();
            uint256 committed = state.committed() & weighted;
            uint256 window = terms.commitWindowOf();

            revealAt = state.lastCommitAt();
            // That is the result if every seat has a commitment (R1), or a set was placed (R0).
            if (committed != first && committed.count() != seats && !state.bySet()) {
                if (_sparesLeft(state, seats, terms.sparesOf()) != 0) {
                    // R3: a spare may still be promoted.
                    return _latestStart(job, weighted) + window + window / 2;
                }
                // R2: no spare is left, so take the last commitment, the last decline and any undecided seat's
                // deadline. A replaced occupant can't raise this maximum, because its deadline came before the
                // promotion.
                revealAt = Math.max(revealAt, state.lastDeclineAt());
                uint256 undecided = weighted & ~(state.committed() | state.declined());
                if (undecided != 0) revealAt = Math.max(revealAt, _latestStart(job, undecided) + window);
            }
            // R4: give shadows the first quarter to commit, however fast the seats are.
            if (_undecidedShadows(state, terms) != 0) revealAt = Math.max(revealAt, _firstQuarter(job, terms));
        }
    }

    /// @dev Returns the latest window start in a nonempty bitmap of seats and promoted spares: the highest place's.
    function _latestStart(OpenJob memory job, uint256 places) private view returns (uint256) {
        return _windowStart(job, Math.log2(places));
    }
}
