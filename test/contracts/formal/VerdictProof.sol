// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Each `require` is an assumption for the solver, so it needs no message.
// solhint-disable reason-string

import {Verdict} from "../../../contracts/types/Job.sol";
import {VOTE_MALFORMED, VOTE_REPORT} from "../../../contracts/types/JobState.sol";
import {Tally} from "../../../contracts/types/Tally.sol";

/// @title Proofs about verdicts
/// @notice They hold for every tally and every revealed vote. scripts/verify/formal.ts proves each `assert`.
contract VerdictProof {
    function onlyAnOpposedComputedAnswerIsAFault(
        Tally memory tally,
        uint256 class,
        bytes32 resultHash,
        bool atStake
    ) external pure {
        Verdict verdict = tally.verdictOn(class, resultHash, atStake);
        require(verdict == Verdict.Fault);
        assert(class < VOTE_REPORT);
        assert(tally.class < VOTE_REPORT);
        assert(tally.majority);
        assert(atStake);
        assert(tally.class != class || tally.resultHash != resultHash);
    }

    function onlyAgreementWithAnAcceptedComputedAnswerIsAligned(
        Tally memory tally,
        uint256 class,
        bytes32 resultHash,
        bool atStake
    ) external pure {
        Verdict verdict = tally.verdictOn(class, resultHash, atStake);
        require(verdict == Verdict.Aligned);
        assert(tally.accepted);
        assert(class < VOTE_REPORT);
        assert(tally.class == class);
        assert(tally.resultHash == resultHash);
    }

    function aReportIsNeverJudged(Tally memory tally, bytes32 resultHash, bool atStake) external pure {
        assert(tally.verdictOn(VOTE_REPORT, resultHash, atStake) == Verdict.Reported);
        assert(tally.verdictOn(VOTE_MALFORMED, resultHash, atStake) == Verdict.Reported);
    }
}
