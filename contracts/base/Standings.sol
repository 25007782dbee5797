// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Verdict} from "../types/Job.sol";
import {Standing, QuarantineState} from "../types/Standing.sol";
import {IStandings} from "../interfaces/IStandings.sol";
import {Books} from "./Books.sol";

/// @title Providers' track records
/// @notice Counts each provider's verdicts, and punishes faults. A fault starts a probation and quarantines the bond. A
/// fault in a job opened during the probation also burns earlier quarantined funds. Once the probation ends,
/// {claimQuarantine} returns the rest. See T1 to T7 in docs/protocol/lifecycle.md.
abstract contract Standings is Books, IStandings {
    /// @dev A probation ends after this long without a fault.
    uint40 internal constant PROBATION_TIME = 180 days;
    /// @dev A probation also ends after this many consecutive Aligned verdicts.
    uint8 internal constant PROBATION_ALIGNMENTS = 3;

    mapping(address provider => Standing standing) private _standings;
    mapping(address provider => mapping(address token => mapping(uint32 probation => uint96 amount)))
        private _quarantine;

    /// @inheritdoc IStandings
    function claimQuarantine(address provider, address token, uint32 probation) external {
        // Check:
        (uint96 amount, QuarantineState state) = quarantineOf(provider, token, probation);
        if (state != QuarantineState.Returnable) revert NotClaimable(provider, token, probation, state);

        // Effect:
        delete _quarantine[provider][token][probation];
        _credit(token, provider, amount);
        emit QuarantineClaimed({provider: provider, token: token, probation: probation, amount: amount, burnt: false});
    }

    /// @inheritdoc IStandings
    function standingOf(address provider) external view returns (Standing memory) {
        return _standings[provider];
    }

    /// @inheritdoc IStandings
    function onProbation(address provider) public view returns (bool) {
        return _isOnProbation(_standings[provider]);
    }

    /// @inheritdoc IStandings
    function quarantineOf(
        address provider,
        address token,
        uint32 probation
    ) public view returns (uint96 amount, QuarantineState state) {
        amount = _quarantine[provider][token][probation];
        if (amount == 0) return (0, QuarantineState.None);
        if (probation == _standings[provider].probation && onProbation(provider)) return (amount, QuarantineState.Held);
        return (amount, QuarantineState.Returnable);
    }

    /// @dev Records a provider's verdict. For a fault, the caller must have seized `bond`, which is quarantined here.
    /// @param openedAt when the job was opened. A job only counts toward a probation that began before then
    function _recordVerdict(
        address provider,
        Verdict verdict,
        bytes32 jobId,
        uint256 openedAt,
        address token,
        uint256 bond
    ) internal {
        Standing storage standing = _standings[provider];
        unchecked {
            // Read before a counter is written, so that the slot is loaded only once.
            bool wasOnProbation = _isOnProbation(standing);
            // The counters saturate at their maximum.
            if (verdict == Verdict.Aligned) {
                if (standing.aligned != type(uint24).max) ++standing.aligned;
            } else if (verdict == Verdict.Late) {
                if (standing.late != type(uint24).max) ++standing.late;
            } else if (verdict == Verdict.Fault) {
                if (standing.faults != type(uint16).max) ++standing.faults;
            } else {
                if (verdict == Verdict.Reported) {
                    if (standing.reported != type(uint24).max) ++standing.reported;
                } else if (verdict == Verdict.Undecided) {
                    if (standing.undecided != type(uint24).max) ++standing.undecided;
                } else if (verdict == Verdict.Declined) {
                    if (standing.declined != type(uint24).max) ++standing.declined;
                }
                return; // T3, T4
            }

            bool jobCounts = wasOnProbation && openedAt > standing.probationSince;
            if (verdict == Verdict.Fault) {
                if (!wasOnProbation || jobCounts) {
                    // T5 starts a probation, and T7 restarts it. Overflowing its number would take 2^32 settled jobs.
                    if (!wasOnProbation) ++standing.probation;
                    standing.probationSince = uint40(block.timestamp);
                    standing.alignedInRow = 0;
                }
                standing.lastFaultAt = uint40(block.timestamp); // T5, T6, T7
                _quarantineBond(provider, jobId, token, bond, standing.probation, wasOnProbation, jobCounts);
            } else if (!jobCounts) {
                return;
            } else if (verdict == Verdict.Late) {
                standing.alignedInRow = 0; // T2
            } else if (++standing.alignedInRow == PROBATION_ALIGNMENTS) {
                standing.probationSince = 0; // T1
                emit ProbationEnded({provider: provider, probation: standing.probation, well: true});
            }
        }
    }

    /// @dev Quarantines a bond. If the job counts toward an ongoing probation (T7), it also burns earlier quarantine in
    /// the same token, up to this bond. So a fault never costs more than was at stake in its job.
    function _quarantineBond(
        address provider,
        bytes32 jobId,
        address token,
        uint256 bond,
        uint32 probation,
        bool wasOnProbation,
        bool jobCounts
    ) private {
        if (!wasOnProbation) emit ProbationBegan({provider: provider, probation: probation, jobId: jobId});
        emit BondQuarantined(provider, token, probation, jobId, uint96(bond)); // part of `held`, fits
        uint256 entry = _quarantine[provider][token][probation];
        uint256 burns = jobCounts ? Math.min(entry, bond) : 0;
        _quarantine[provider][token][probation] = uint96(entry + bond - burns); // part of `held`, fits
        if (burns == 0) return;
        _burn(token, burns);
        emit QuarantineClaimed(provider, token, probation, uint96(burns), true); // at most the bond
    }

    /// @dev Whether a probation is ongoing. Aligned verdicts end it by clearing `probationSince`. Its timeout is never
    /// stored, only computed here.
    function _isOnProbation(Standing storage standing) private view returns (bool) {
        return standing.probationSince != 0 && block.timestamp < standing.lastFaultAt + PROBATION_TIME;
    }
}
