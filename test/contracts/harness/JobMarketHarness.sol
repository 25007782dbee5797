// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {
    Opening,
    PlacedCommitment,
    Request,
    SetSignature,
    SignedOffer,
    OfferFault,
    Terms,
    Verdict
} from "../../../contracts/types/Job.sol";
import {JobState, JobWord, JobWords, Phase, Promotion} from "../../../contracts/types/JobState.sol";
import {JobMarket} from "../../../contracts/JobMarket.sol";

/// @title The job market, with its internals exposed
/// @notice Exposes internal functions, and puts a job into any state, so that tests can replay test/vectors. It
/// overrides nothing.
contract JobMarketHarness is JobMarket {
    /// @notice A promotion, with its spare's panel index.
    struct PlacedPromotion {
        uint8 spare;
        uint8 seat;
        uint40 promotedAt;
    }

    constructor() JobMarket(1, 7 days) {}

    /// @notice Stores an open job in this state, with its escrow, and the bonds of providers that haven't declined.
    function plant(
        bytes32 jobId,
        Terms calldata terms,
        uint96 escrow,
        JobState calldata state,
        PlacedPromotion[] calldata promotions,
        bytes32[] calldata hashes
    ) external {
        _credit(terms.token, terms.requester, escrow);
        _escrow(terms.token, terms.requester, escrow);
        for (uint256 place; place < terms.places.length; ++place) {
            if ((state.declined >> place) & 1 != 0) continue;
            _credit(terms.token, terms.places[place].provider, terms.bond);
            _lock(terms.token, terms.places[place].provider, terms.bond);
        }
        _states[jobId] = _pack(state);
        _chains[jobId][keccak256(abi.encode(terms))] = jobId;
        for (uint256 i; i < promotions.length; ++i) {
            PlacedPromotion calldata each = promotions[i];
            _promotions[jobId][each.spare] = Promotion({seat: each.seat, promotedAt: each.promotedAt});
        }
        for (uint256 place; place < hashes.length; ++place) _openedHashes[jobId][place] = hashes[place];
    }

    /// @notice Stores a settled job whose accepted outcome is Ok, with `resultHash`.
    function plantResult(bytes32 jobId, bytes32 resultHash) external {
        _states[jobId] = JobWords.settled({
            phase_: Phase.Accepted,
            outcome: 1,
            seats: 3,
            quorum: 2,
            agreeing: 3,
            resultHash: resultHash
        });
    }

    /// @notice Records a verdict. For a fault, it quarantines `bond` without seizing it.
    function record(address provider, Verdict verdict, uint40 openedAt, address token, uint96 bond) external {
        _recordVerdict(provider, verdict, bytes32(0), openedAt, token, bond);
    }

    /// @notice Checks that an offer is signed by its provider, or by an agent within its limits.
    function judgeSignature(
        Request calldata request,
        bytes32 jobId,
        SignedOffer calldata offer
    ) external view returns (bool good, OfferFault fault) {
        return _validateOfferSignature(_domainSeparatorV4(), request, jobId, offer);
    }

    /// @notice Whether the provider or a currently authorized agent signed a commitment.
    function isCommitmentSigned(
        bytes32 jobId,
        bytes32 termsHash,
        address provider,
        address token,
        bytes32 commitment,
        bytes calldata signature
    ) external view returns (bool) {
        return _isCommitmentSigned(_domainSeparatorV4(), jobId, termsHash, provider, token, commitment, signature);
    }

    /// @notice The digest that the members of a commitment set sign.
    function setDigest(bytes32 jobId, bytes32 termsHash, bytes32[] calldata set) external view returns (bytes32) {
        return _setDigest(jobId, termsHash, set);
    }

    /// @notice Whether the provider signed a set, or an agent whose authorization ends after `openedAt`.
    function isSetSigned(
        bytes32 digest,
        address provider,
        address token,
        uint256 openedAt,
        SetSignature calldata signature
    ) external view returns (bool) {
        return _isSetSigned(digest, provider, token, openedAt, signature);
    }

    /// @notice The commitment to a vote.
    function commitmentDigest(
        bytes32 jobId,
        address provider,
        Opening calldata opening
    ) external view returns (bytes32) {
        return _commitmentDigest(jobId, provider, opening.outcome, opening.resultHash, opening.salt);
    }

    /// @notice The hash of a job's terms.
    function hashTerms(Terms calldata terms) external pure returns (bytes32) {
        return keccak256(abi.encode(terms));
    }

    /// @notice The hash chain of these commitments.
    function chainOf(bytes32 jobId, PlacedCommitment[] calldata commitments) external pure returns (bytes32 chain) {
        chain = jobId;
        for (uint256 i; i < commitments.length; ++i) {
            chain = _extendChain(chain, commitments[i].place, commitments[i].commitment);
        }
    }

    /// @dev Packs an open job's state.
    function _pack(JobState calldata state) private pure returns (JobWord) {
        return
            JobWord.wrap(
                uint256(Phase.Open) |
                    (state.bySet ? 1 << 8 : 0) |
                    (uint256(state.committed) << 40) |
                    (uint256(state.declined) << 56) |
                    (uint256(state.opened) << 72) |
                    (uint256(state.used) << 88) |
                    (uint256(state.classes) << 104) |
                    (uint256(state.openedAt) << 136) |
                    (uint256(state.lastCommitAt) << 176) |
                    (uint256(state.lastDeclineAt) << 216)
            );
    }
}
