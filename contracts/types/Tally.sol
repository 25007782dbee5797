// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Verdict} from "./Job.sol";
import {JobWord, Places, VOTE_MALFORMED, VOTE_REPORT} from "./JobState.sol";

/// @notice The result of counting a job's votes. Only seats and promoted spares count.
struct Tally {
    bool majority; // more than half of the seats cast the same vote
    bool accepted; // that majority also reached the quorum
    uint256 class; // the majority's `VOTE_` class; this and `resultHash` are meaningless without a majority
    bytes32 resultHash; // the majority's result hash, or zero for reports
    uint256 agreeing; // the size of the majority, or zero
}

using TallyLib for Tally global;

/// @title Vote counting
/// @notice Finds a job's majority vote, and derives each provider's verdict from it. IDs such as M1 refer to
/// docs/protocol/lifecycle.md.
library TallyLib {
    using Places for uint256;

    /// @notice Counts the votes of seats and promoted spares.
    /// @dev A quorum and a fault both need matching votes from more than half of the seats, so only one vote can
    /// qualify. The first pass finds that candidate by the Boyer-Moore majority algorithm, and the second counts it.
    /// @param state the job's word, which holds each vote's class
    /// @param votes bitmap of the seats and promoted spares that revealed
    /// @param hashes result hash of each vote, by place
    function count(
        JobWord state,
        uint256 votes,
        bytes32[] memory hashes,
        uint256 seats,
        uint256 quorum
    ) internal pure returns (Tally memory tally) {
        unchecked {
            // No counter exceeds the 16 places.
            uint256 lead;
            uint256 end = hashes.length;
            for (uint256 place; place < end; ++place) {
                if (!votes.has(place)) continue;
                uint256 class = state.classOf(place);
                if (class == VOTE_MALFORMED) continue;
                if (lead == 0) {
                    (tally.class, tally.resultHash, lead) = (class, hashes[place], 1);
                } else if (tally.agrees(class, hashes[place])) {
                    ++lead;
                } else {
                    --lead;
                }
            }
            if (lead == 0) return tally;
            uint256 agreeing;
            for (uint256 place; place < end; ++place) {
                if (votes.has(place) && tally.agrees(state.classOf(place), hashes[place])) ++agreeing;
            }
            if (2 * agreeing > seats) {
                tally.majority = true;
                tally.accepted = agreeing >= quorum;
                tally.agreeing = agreeing;
            }
        }
    }

    /// @notice Whether a vote matches the tally's candidate. All reports match, because their result hash is zero.
    function agrees(Tally memory tally, uint256 class, bytes32 resultHash) internal pure returns (bool) {
        return tally.class == class && tally.resultHash == resultHash;
    }

    /// @notice Whether a vote of this class is computed, that is, Ok or Failed.
    function isComputed(uint256 class) internal pure returns (bool) {
        return class < VOTE_REPORT;
    }

    /// @notice Returns the verdict for a provider that revealed.
    /// @param atStake whether the bond is nonzero. There is no fault without a bond
    function verdictOn(
        Tally memory tally,
        uint256 class,
        bytes32 resultHash,
        bool atStake
    ) internal pure returns (Verdict) {
        if (!isComputed(class)) return Verdict.Reported; // M2, M4, M8
        if (tally.majority && isComputed(tally.class)) {
            bool agreed = tally.agrees(class, resultHash);
            if (!agreed && atStake) return Verdict.Fault; // M5, also when inconclusive
            if (tally.accepted) return agreed ? Verdict.Aligned : Verdict.Dissent; // M1, M6
        } else if (tally.accepted) {
            return Verdict.Overruled; // M3
        }
        return Verdict.Undecided; // M7
    }

    /// @notice Returns the verdict for a provider that didn't reveal.
    /// @param isSeat whether the place is a seat or a promoted spare
    /// @param isSpare whether the place is a spare that was not promoted
    function verdictOnSilence(JobWord state, uint256 place, bool isSeat, bool isSpare) internal pure returns (Verdict) {
        if (state.committed().has(place)) return Verdict.Late; // M10, including a set member that declined
        if (state.declined().has(place)) return Verdict.Declined; // M9
        if (isSpare) return Verdict.Standby; // M11
        return isSeat ? Verdict.Late : Verdict.None; // M10, M12
    }
}
