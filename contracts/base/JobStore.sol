// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {JobStatus} from "../types/Job.sol";
import {JobWord, Phase, Promotion} from "../types/JobState.sol";
import {SignedOffers} from "./SignedOffers.sol";
import {Standings} from "./Standings.sol";
import {Windows} from "./Windows.sol";

/// @title The job market's storage layout
/// @notice {JobMarket} runs the code of {JobRequests} by `delegatecall`, so their storage layouts must match. Every
/// state variable is therefore declared here or in a base of this contract.
abstract contract JobStore is Standings, SignedOffers, Windows {
    mapping(bytes32 jobId => JobWord state) internal _states;
    /// @dev The hash chain of a job's commitments, starting from the job ID. An entry is nonzero only for the terms of
    /// an open job that is no longer fresh (see {JobWord}), so it also authenticates the terms in calldata.
    mapping(bytes32 jobId => mapping(bytes32 termsHash => bytes32 chain)) internal _chains;
    mapping(bytes32 jobId => mapping(uint256 spare => Promotion promotion)) internal _promotions;
    /// @dev Revealed result hashes that wait for a later call to settle their job.
    mapping(bytes32 jobId => mapping(uint256 place => bytes32 resultHash)) internal _openedHashes;

    /// @dev Unpacks how a job ended. The outcome and result hash are zero unless it was accepted.
    function _resultOf(JobWord state) internal pure returns (JobStatus status, uint8 outcome, bytes27 resultHash) {
        status = _settledStatus(state);
        if (status == JobStatus.Accepted) (outcome, resultHash) = (state.outcomeOf(), state.resultHashOf());
    }

    /// @dev Returns Accepted or Inconclusive, or None if the job isn't settled.
    function _settledStatus(JobWord state) internal pure returns (JobStatus) {
        Phase phase = state.phase();
        if (phase == Phase.Accepted) return JobStatus.Accepted;
        return phase == Phase.Inconclusive ? JobStatus.Inconclusive : JobStatus.None;
    }
}
