// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Both mock markets ship in this file.
// solhint-disable one-contract-per-file

import {IJobCallback} from "../../../contracts/interfaces/IJobCallback.sol";
import {IJobMarket} from "../../../contracts/interfaces/IJobMarket.sol";
import {IQueryMarket} from "../../../contracts/interfaces/IQueryMarket.sol";
import {JobStatus, OUTCOME_OK, Request, Terms} from "../../../contracts/types/Job.sol";
import {QuestionStatus, Quote} from "../../../contracts/types/Question.sol";
import {MockCallbacks} from "./MockCallbacks.sol";

/// @title A job market for tests
/// @notice Reports whatever results a test sets, without providers, funds or waiting. It has the views of {IJobMarket}
/// that contracts act on. Pass your contract `IJobMarket(address(mock))`.
/// @dev Never use it with real funds: anyone can settle any job with any result.
contract MockJobMarket {
    struct Job {
        JobStatus status;
        uint8 outcome;
        bytes32 resultHash;
        bytes32 termsHash;
    }

    mapping(bytes32 jobId => Job job) private _jobs;

    /// @notice The callback failed, which the real market only records.
    /// @param jobId the job
    /// @param reason what the callback reverted with
    error CallbackReverted(bytes32 jobId, bytes reason);

    /// @notice Opens a job, for contracts that inspect open jobs.
    /// @param request the job's request
    /// @param terms the job's terms
    /// @return jobId as {jobIdOf} gives it
    function openAs(Request calldata request, Terms calldata terms) external returns (bytes32 jobId) {
        jobId = jobIdOf(request);
        _jobs[jobId] = Job(JobStatus.Committing, 0, 0, keccak256(abi.encode(terms)));
    }

    /// @notice Settles a job with a result.
    /// @param jobId any ID
    /// @param resultKey any key, which {verifyResult} then requires
    /// @param result what the program returned
    function settleOk(bytes32 jobId, bytes32 resultKey, bytes calldata result) external {
        _jobs[jobId] = Job(JobStatus.Accepted, OUTCOME_OK, keccak256(bytes.concat(resultKey, result)), 0);
    }

    /// @notice Settles a job without a result.
    /// @param jobId any ID
    /// @param status Inconclusive, or Accepted when the providers agreed on a failure or a report
    /// @param outcome `OUTCOME_FAILED` or `OUTCOME_REPORT` when accepted, else zero
    function settleWithout(bytes32 jobId, JobStatus status, uint8 outcome) external {
        _jobs[jobId] = Job(status, outcome, 0, 0);
    }

    /// @notice Calls a contract's `onJobSettled`, as the market does at the end of a settlement.
    /// @param jobId a settled job
    /// @param callback the contract to call
    /// @param callbackGas the call's gas limit, as set in the request
    function callBack(bytes32 jobId, IJobCallback callback, uint32 callbackGas) external {
        Job memory job = _jobs[jobId];
        bytes memory data = abi.encodeCall(
            callback.onJobSettled,
            (jobId, job.status, job.outcome, bytes27(job.resultHash))
        );
        (bool success, bytes memory reason) = MockCallbacks.callBack(address(callback), callbackGas, data);
        if (!success || address(callback).code.length == 0) revert CallbackReverted(jobId, reason);
    }

    /// @notice See {IJobMarket-verifyResult}.
    function verifyResult(bytes32 jobId, bytes32 resultKey, bytes calldata result) external view returns (bool) {
        Job memory job = _jobs[jobId];
        return job.outcome == OUTCOME_OK && job.resultHash == keccak256(bytes.concat(resultKey, result));
    }

    /// @notice See {IJobMarket-resultOf}.
    function resultOf(bytes32 jobId) external view returns (JobStatus status, uint8 outcome, bytes27 resultHash) {
        Job memory job = _jobs[jobId];
        if (job.termsHash != 0) return (JobStatus.None, 0, 0);
        return (job.status, job.outcome, bytes27(job.resultHash));
    }

    /// @notice See {IJobMarket-statusOf}. The times are zero.
    function statusOf(
        bytes32 jobId,
        Terms calldata terms
    ) external view returns (JobStatus status, uint40 revealAt, uint40 revealDeadline) {
        Job memory job = _jobs[jobId];
        bytes32 termsHash = keccak256(abi.encode(terms));
        if (job.termsHash != 0 && job.termsHash != termsHash) revert IJobMarket.TermsMismatch(jobId, termsHash);
        return (job.status, 0, 0);
    }

    /// @notice See {IJobMarket-jobIdOf}. The IDs differ from a real market's.
    function jobIdOf(Request calldata request) public pure returns (bytes32) {
        return keccak256(abi.encode(request));
    }
}

/// @title A query market for tests
/// @notice Reports whatever answers a test sets, without a provider, proof or funds. It has the views of {IQueryMarket}
/// that contracts act on, and rejects a wrong quote, nullifier or key like the real market. Pass your contract
/// `IQueryMarket(address(mock))`.
/// @dev Never use it with real funds: anyone can answer any question.
contract MockQueryMarket {
    struct Answered {
        bytes32 quoteHash;
        uint256 nullifier;
        uint256 k;
        bool holds;
    }

    mapping(address provider => mapping(uint256 query => Answered answered)) private _answers;
    mapping(bytes32 dataset => mapping(uint256 root => bool isRevoked)) private _revoked;

    /// @notice Answers a question.
    /// @param quote the question's quote
    /// @param nullifier any number
    /// @param k the answer's decryption key, which can be any number
    /// @param holds whether the statement is true
    function answerWith(Quote calldata quote, uint256 nullifier, uint256 k, bool holds) external {
        _answers[quote.provider][quote.query] = Answered(keccak256(abi.encode(quote)), nullifier, k, holds);
    }

    /// @notice Revokes a Merkle root. Until then, every root counts as published, and accepts questions.
    /// @param dataset any dataset
    /// @param root any root
    function revokeRoot(bytes32 dataset, uint256 root) external {
        _revoked[dataset][root] = true;
    }

    /// @notice See {IQueryMarket-answerTo}.
    function answerTo(Quote calldata quote, uint256 nullifier, uint256 k) external view returns (bool) {
        Answered memory found = _answers[quote.provider][quote.query];
        if (found.quoteHash == 0) {
            revert IQueryMarket.NotAnswered(quote.provider, quote.query, QuestionStatus.None);
        }
        bytes32 quoteHash = keccak256(abi.encode(quote));
        if (found.quoteHash != quoteHash || found.nullifier != nullifier) revert IQueryMarket.QuoteMismatch(quoteHash);
        if (found.k != k) revert IQueryMarket.WrongKey(quote.provider, quote.query);
        return found.holds;
    }

    /// @notice See {IQueryMarket-rootOf}.
    function rootOf(
        bytes32 dataset,
        uint256 root
    ) external view returns (uint40 publishedAt, uint40 supersededAt, bool revoked, bool askable) {
        revoked = _revoked[dataset][root];
        return (1, 0, revoked, !revoked);
    }
}
