// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {JobStatus} from "../types/Job.sol";

/// @title Settlement callback
/// @notice Implement this in a contract that a request names as its `callback`. The market calls it after the job is
/// settled and all payments are credited.
interface IJobCallback {
    /// @notice Called when a job is settled.
    /// @dev The market calls it with the request's `callbackGas`. A failure doesn't affect the settlement, and anyone
    /// can retry it with {IJobMarket-retryCallback}. It's only called again after a failure.
    ///
    /// Warning: anyone can name any contract as the callback of a job with any panel. Check that the caller is the
    /// market that you expect, and only act on job IDs from a source that you trust. See {IJobMarket-verifyResult}.
    /// @param jobId the request's EIP-712 digest
    /// @param status Accepted or Inconclusive
    /// @param outcome the accepted outcome, or zero if inconclusive
    /// @param resultHash first 27 bytes of the accepted result hash, or zero for reports and if inconclusive
    function onJobSettled(bytes32 jobId, JobStatus status, uint8 outcome, bytes27 resultHash) external;
}
