// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// The markets of a test come in one file.
// solhint-disable one-contract-per-file

import {IJobCallback} from "../../../contracts/interfaces/IJobCallback.sol";
import {IJobMarket} from "../../../contracts/interfaces/IJobMarket.sol";
import {IQueryMarket} from "../../../contracts/interfaces/IQueryMarket.sol";
import {JobStatus, OUTCOME_OK, Request, Terms} from "../../../contracts/types/Job.sol";
import {QuestionStatus, Quote} from "../../../contracts/types/Question.sol";
import {MockCallbacks} from "./MockCallbacks.sol";

/// @title A job market for tests
/// @notice Says of jobs what a test wants it to say, without providers, money or time. It has the views that contracts act on, as
/// {IJobMarket} describes them: give a contract `IJobMarket(address(mock))`.
/// @dev Never deploy it where money is: everybody may settle everything.
contract MockJobMarket {
    struct Job {
        JobStatus status;
        uint8 outcome;
        bytes32 resultHash;
        bytes32 termsHash;
    }

    mapping(bytes32 jobId => Job job) private _jobs;

    /// @notice The callback failed, which a real market only notes.
    /// @param jobId the job
    /// @param reason what the callback reverted with
    error CallbackReverted(bytes32 jobId, bytes reason);

    /// @notice Opens a job, for contracts that look at open ones.
    /// @param request of the job
    /// @param terms of the job
    /// @return jobId as {jobIdOf} gives it
    function openAs(Request calldata request, Terms calldata terms) external returns (bytes32 jobId) {
        jobId = jobIdOf(request);
        _jobs[jobId] = Job(JobStatus.Committing, 0, 0, keccak256(abi.encode(terms)));
    }

    /// @notice Settles a job with a result.
    /// @param jobId any id
    /// @param resultKey any key, to show the result with
    /// @param result what the program returned
    function settleOk(bytes32 jobId, bytes32 resultKey, bytes calldata result) external {
        _jobs[jobId] = Job(JobStatus.Accepted, OUTCOME_OK, keccak256(bytes.concat(resultKey, result)), 0);
    }

    /// @notice Settles a job without a result.
    /// @param jobId any id
    /// @param status Inconclusive, or Accepted when the providers agreed on a failure or a report
    /// @param outcome `OUTCOME_FAILED` or `OUTCOME_REPORT` when accepted, else zero
    function settleWithout(bytes32 jobId, JobStatus status, uint8 outcome) external {
        _jobs[jobId] = Job(status, outcome, 0, 0);
    }

    /// @notice Tells a contract of a settlement, as the market does at its end.
    /// @param jobId a settled job
    /// @param callback that the request names
    /// @param callbackGas that the request names: the contract gets exactly this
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

    /// @notice See {IJobMarket-jobIdOf}. The ids are others than those of a real market.
    function jobIdOf(Request calldata request) public pure returns (bytes32) {
        return keccak256(abi.encode(request));
    }
}

/// @title A market of questions for tests
/// @notice Has the answers that a test wants it to have, without a provider, a proof or money. It has the views that contracts act on, as
/// {IQueryMarket} describes them, and refuses what the real one refuses: give a contract `IQueryMarket(address(mock))`.
/// @dev Never deploy it where money is: everybody may answer everything.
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
    /// @param quote that asked it: who asked whom, what, about which records
    /// @param nullifier any number
    /// @param k key of the answer, any number
    /// @param holds whether the statement is true
    function answerWith(Quote calldata quote, uint256 nullifier, uint256 k, bool holds) external {
        _answers[quote.provider][quote.query] = Answered(keccak256(abi.encode(quote)), nullifier, k, holds);
    }

    /// @notice Revokes records, which are published and askable before.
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
