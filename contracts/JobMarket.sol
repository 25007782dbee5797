// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Multicall} from "@openzeppelin/contracts/utils/Multicall.sol";
import {
    OUTCOME_FAILED,
    OUTCOME_OK,
    OUTCOME_REPORT,
    BadOffer,
    CarriedCommitment,
    CommitmentFault,
    JobStatus,
    Opening,
    OpeningFault,
    PlaceResult,
    PlacedCommitment,
    Request,
    SetSignature,
    SignedOffer,
    Terms,
    Verdict
} from "./types/Job.sol";
import {Escrow, EscrowLib} from "./types/Escrow.sol";
import {
    JobWord,
    JobWords,
    Phase,
    Places,
    Promotion,
    VOTE_FAILED,
    VOTE_MALFORMED,
    VOTE_OK,
    VOTE_REPORT
} from "./types/JobState.sol";
import {Tally, TallyLib} from "./types/Tally.sol";
import {TermsLib} from "./types/TermsLib.sol";
import {IJobMarket} from "./interfaces/IJobMarket.sol";
import {Callbacks} from "./base/Callbacks.sol";
import {Jobs} from "./base/Jobs.sol";
import {JobStore} from "./base/JobStore.sol";
import {Ledger} from "./base/Ledger.sol";
import {Windows} from "./base/Windows.sol";
import {JobRequests} from "./JobRequests.sol";

/// @title Job market
/// @notice Escrows the payment for a job that several providers run independently, and pays those whose result reaches
/// the quorum:
/// 1. `open` escrows the requester's payment, and locks a bond from each provider on the panel.
/// 2. Each provider commits to a salted hash of its vote, or declines. `promote` gives a vacant seat to a spare.
/// 3. `reveal` checks the votes against their commitments. With {SET_VOTES}, `revealSet` can do steps 2 and 3 at once.
/// 4. The last reveal, or `settle` after the reveal window, counts the votes and credits the payments. Each bond is
///    returned, burned for lateness, or quarantined for a fault.
///
/// {IJobMarket} documents each function and the terms. IDs such as R4 refer to docs/protocol/lifecycle.md.
/// @dev The code exceeds the size limit of one contract. So `announce`, `open`, `checkOffers`, `retryCallback` and
/// `jobIdOf` `delegatecall` {JobRequests}, which the constructor deploys and nobody can replace.
///
/// Balances are in {Ledger}, track records in {Standings}, signature checks in {SignedOffers}, a job's status in
/// {Jobs}, vote counting in {TallyLib}, and the settlement callback in {Callbacks}.
contract JobMarket is JobStore, Ledger, Jobs, Callbacks, Multicall {
    using Places for uint256;
    using TermsLib for Terms;

    /// @dev Running totals of a settlement, over the panel.
    struct Sums {
        Escrow escrow;
        uint256 paid;
        uint256 late; // late providers' bonds, to be burned
    }

    /// @dev Stands in for a commitment that this call can't reveal, because it's unknown or conflicts with another. No
    /// reveal hashes to this value.
    bytes32 private constant UNREVEALABLE = bytes32(uint256(1));
    /// @dev The {JobRequests} contract, whose code runs on this contract's storage.
    address private immutable _jobRequests;

    /// @param minWindow_ the shortest window that a request may set, in seconds. At least 5 minutes, except on the
    /// local chains 31337 and 1337
    /// @param maxWindow_ the longest window that a request may set, in seconds. At most 7 days
    constructor(uint32 minWindow_, uint32 maxWindow_) Windows(minWindow_, maxWindow_) {
        _jobRequests = address(new JobRequests(minWindow_, maxWindow_));
    }

    /// @inheritdoc IJobMarket
    function announce(Request calldata request) external {
        (request); // silences the warning about unused parameters: the delegatecall forwards the calldata
        _delegateToRequests();
    }

    /// @inheritdoc IJobMarket
    function open(
        Request calldata request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external returns (bytes32 jobId) {
        (request, spares, offers, jobId); // unused here, as in `announce`
        _delegateToRequests();
    }

    /// @inheritdoc IJobMarket
    function commit(bytes32 jobId, Terms calldata terms, uint8 place, bytes32 commitment) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        _requireActsFor(jobId, terms, place);
        bool tooLate = _isTooLateForShadows(job, terms);
        (bool isValid, CommitmentFault fault) = _validateCommitment(job, terms, tooLate, place, commitment);
        if (!isValid) revert CommitmentRefused(jobId, place, fault);

        // Effect:
        _commit(job, place, commitment);
        _store(job);
    }

    /// @inheritdoc IJobMarket
    function commitBySig(bytes32 jobId, Terms calldata terms, CarriedCommitment[] calldata commitments) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        bytes32 domain = _domainSeparatorV4();
        // Evaluated once, up front. Otherwise the last seat's commitment could lock out a shadow later in the list.
        bool tooLate = _isTooLateForShadows(job, terms);

        // Effect:
        for (uint256 i; i < commitments.length; ++i) {
            CarriedCommitment calldata item = commitments[i];
            (uint8 place, bytes32 commitment) = (item.place, item.commitment);
            (bool isValid, CommitmentFault fault) = _validateCommitment(job, terms, tooLate, place, commitment);
            if (isValid) {
                isValid = _isCommitmentSigned({
                    domain: domain,
                    jobId: jobId,
                    termsHash: job.termsHash,
                    provider: terms.providerOf(place),
                    token: terms.tokenOf(),
                    commitment: commitment,
                    signature: item.signature
                });
                fault = CommitmentFault.BadSignature; // only read if the signature is invalid
            }
            if (isValid) _commit(job, place, commitment);
            else emit CommitmentSkipped({jobId: jobId, place: place, cause: fault});
        }
        _store(job);
    }

    /// @inheritdoc IJobMarket
    function decline(bytes32 jobId, Terms calldata terms, uint8 place) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        address provider = _requireActsFor(jobId, terms, place);
        if (job.state.committed().has(place)) revert AlreadyCommitted(jobId, place);
        if (job.state.declined().has(place)) revert AlreadyDeclined(jobId, place);
        uint256 deadline = _windowStart(job, place) + terms.commitWindowOf() / 4;
        if (block.timestamp >= deadline) revert TooLateToDecline(jobId, place, uint40(deadline));

        // Effect:
        JobWord state = job.state.withDecline(place);
        // A shadow's decline is timed like a commitment. Otherwise a reveal phase that waited for it (R4) would start
        // in the past.
        job.state =
            _isShadow(terms, place) ? state.withCommitTime(block.timestamp) : state.withDeclineTime(block.timestamp);
        _store(job);
        // With set votes, the bond stays locked until settlement, because the provider may have signed a set.
        if (!terms.hasSetVotes()) _release({token: terms.tokenOf(), owner: provider, bond: terms.bondOf(), pay: 0});
        emit SeatDeclined({jobId: jobId, provider: provider, place: place});
    }

    /// @inheritdoc IJobMarket
    function promote(bytes32 jobId, Terms calldata terms) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        _requireStatus(job, terms, JobStatus.Committing);
        uint256 spare = terms.seatsOf();
        uint256 left = _sparesLeft(job.state, spare, terms.sparesOf());
        uint256 vacant = _vacantSeats(job, terms);
        // The casts are safe: both are bitmaps of at most 16 places.
        if (vacant == 0 || left == 0) revert NothingToPromote(jobId, uint16(vacant), uint16(left));

        // Effect:
        for (uint8 seat; vacant >> seat != 0 && left >> spare != 0; ++seat) {
            if (!vacant.has(seat)) continue;
            while (!left.has(spare)) ++spare;
            job.state = job.state.withPromotion(spare);
            _promotions[jobId][spare] = Promotion({seat: seat, promotedAt: uint40(block.timestamp)});
            emit SparePromoted({
                jobId: jobId,
                provider: terms.providerOf(spare),
                spare: uint8(spare),
                seat: seat,
                deadline: uint40(block.timestamp + terms.commitWindowOf())
            });
            ++spare;
        }
        _store(job);
    }

    /// @inheritdoc IJobMarket
    function reveal(
        bytes32 jobId,
        Terms calldata terms,
        PlacedCommitment[] calldata commitments,
        Opening[] calldata openings
    ) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        _requireStatus(job, terms, JobStatus.Revealing);
        (bytes32[] memory byPlace, bytes32 chain) = _replayChain(jobId, terms.count(), commitments);
        if (chain != job.chain) revert CommitmentsMismatch(jobId, chain, job.chain);

        // Effect:
        _revealAll(job, terms, byPlace, openings, false);
    }

    /// @inheritdoc IJobMarket
    function revealSet(
        bytes32 jobId,
        Terms calldata terms,
        PlacedCommitment[] calldata landed,
        bytes32[] calldata closed,
        Opening[] calldata openings,
        SetSignature[] calldata signatures
    ) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        uint256 revealAt = _requireSetAllowed(job, terms);
        (bytes32[] memory set, uint256 members) = _requireSet(job, terms, closed, openings, signatures);
        (bytes32[] memory byPlace, bytes32 chain) = _replayChain(jobId, terms.count(), landed);

        // Effect:
        // If `landed` is stale, the set still counts, but places that committed on chain need a later `reveal`.
        if (chain != job.chain) byPlace = _markUnrevealable(job.state.committed(), terms.count());
        _placeSet(job, set, members, byPlace, revealAt);
        _revealAll(job, terms, byPlace, openings, true);
    }

    /// @inheritdoc IJobMarket
    function settle(bytes32 jobId, Terms calldata terms) external {
        // Check:
        OpenJob memory job = _load(jobId, terms);
        _requireStatus(job, terms, JobStatus.Settleable);

        // Effect:
        bytes32[] memory hashes = new bytes32[](terms.count());
        _loadHashes(jobId, hashes, job.state.opened());
        _settle(job, terms, hashes);
    }

    /// @inheritdoc IJobMarket
    function checkOffers(
        Request calldata request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external view returns (BadOffer[] memory bad) {
        (request, spares, offers, bad); // unused here, as in `announce`
        _asView(_delegateToRequests)();
    }

    /// @inheritdoc IJobMarket
    function retryCallback(Request calldata request) external {
        (request); // unused here, as in `announce`
        _delegateToRequests();
    }

    /// @inheritdoc IJobMarket
    function verifyResult(bytes32 jobId, bytes32 resultKey, bytes calldata result) external view returns (bool) {
        JobWord state = _states[jobId];
        return
            state.phase() == Phase.Accepted &&
            state.outcomeOf() == OUTCOME_OK &&
            state.resultHashOf() == bytes27(keccak256(bytes.concat(resultKey, result)));
    }

    /// @inheritdoc IJobMarket
    function jobIdOf(Request calldata request) external view returns (bytes32 jobId) {
        (request, jobId); // unused here, as in `announce`
        _asView(_delegateToRequests)();
    }

    // Delegation to JobRequests

    /// @dev Forwards the calldata to {JobRequests} by `delegatecall`, and ends the external call with its return or
    /// revert data. Control never returns to the Solidity caller.
    function _delegateToRequests() private {
        address code = _jobRequests;
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let free := mload(0x40)
            calldatacopy(free, 0x00, calldatasize())
            let success := delegatecall(gas(), code, free, calldatasize(), 0x00, 0x00)
            returndatacopy(free, 0x00, returndatasize())
            if success {
                return(free, returndatasize())
            }
            revert(free, returndatasize())
        }
    }

    /// @dev Solidity forbids `delegatecall` in a view, so this casts the function pointer. The target must not change
    /// state.
    function _asView(function() internal action) private pure returns (function() internal view same) {
        // solhint-disable-next-line no-inline-assembly
        assembly {
            same := action
        }
    }

    // Committing

    /// @dev Reverts unless the caller is the provider at `place` or its agent. Returns the provider.
    function _requireActsFor(bytes32 jobId, Terms calldata terms, uint8 place) private view returns (address provider) {
        if (place >= terms.count()) revert NoSuchPlace(jobId, place, terms.count());
        provider = terms.providerOf(place);
        if (!_actsFor(msg.sender, provider, terms.tokenOf())) revert NotProvider(jobId, place, msg.sender, provider);
    }

    /// @dev Checks whether `place` can commit now. A provider that lost its seat to a spare needs no check of its own:
    /// it has declined or is late.
    /// @param tooLate the result of {_isTooLateForShadows}, which only applies if `place` is a shadow
    function _validateCommitment(
        OpenJob memory job,
        Terms calldata terms,
        bool tooLate,
        uint256 place,
        bytes32 commitment
    ) private view returns (bool isValid, CommitmentFault fault) {
        if (place >= terms.count()) return (false, CommitmentFault.NoSuchPlace);
        if (job.state.committed().has(place)) return (false, CommitmentFault.AlreadyCommitted);
        if (job.state.declined().has(place)) return (false, CommitmentFault.Declined);
        if (!_isShadow(terms, place)) {
            if (place >= terms.seatsOf() && !job.state.used().has(place)) return (false, CommitmentFault.NotSeated);
            tooLate = block.timestamp >= _windowStart(job, place) + terms.commitWindowOf();
        }
        if (tooLate) return (false, CommitmentFault.Late);
        if (commitment == 0) return (false, CommitmentFault.ZeroCommitment);
        return (true, fault);
    }

    /// @dev Whether the shadows' time to commit is over. Also true if every shadow has committed or declined.
    function _isTooLateForShadows(OpenJob memory job, Terms calldata terms) private view returns (bool) {
        if (_undecidedShadows(job.state, terms) == 0) return true;
        // With set votes, reveals may be public after the first quarter, and a shadow outside the set could copy one.
        if (terms.hasSetVotes()) return block.timestamp >= _firstQuarter(job, terms);
        (JobStatus status, ) = _status(job, terms);
        return status != JobStatus.Committing;
    }

    /// @dev Records a commitment in memory. The caller must store the job.
    function _commit(OpenJob memory job, uint8 place, bytes32 commitment) private {
        job.state = job.state.withCommitment(place).withCommitTime(block.timestamp);
        job.chain = _extendChain(job.chain, place, commitment);
        emit CommitmentPlaced({jobId: job.id, place: place, commitment: commitment});
    }

    function _isShadow(Terms calldata terms, uint256 place) private pure returns (bool) {
        return place >= terms.seatsOf() + terms.sparesOf();
    }

    /// @dev Appends a commitment to a job's hash chain.
    function _extendChain(bytes32 chain, uint256 place, bytes32 commitment) internal pure returns (bytes32 folded) {
        // Equals `keccak256(abi.encode(chain, place, commitment))`, but allocates no memory.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let free := mload(0x40)
            mstore(free, chain)
            mstore(add(free, 0x20), place)
            mstore(add(free, 0x40), commitment)
            folded := keccak256(free, 0x60)
        }
    }

    /// @dev Returns the bitmap of seats whose current occupant declined or missed its commit deadline.
    function _vacantSeats(OpenJob memory job, Terms calldata terms) private view returns (uint256 vacant) {
        JobWord state = job.state;
        uint256 seats = terms.seatsOf();
        uint256[] memory occupants = new uint256[](seats);
        for (uint256 seat; seat < seats; ++seat) occupants[seat] = seat;
        for (uint256 spare = seats; state.used() >> spare != 0; ++spare) {
            // Spares are promoted in panel order, so a seat's latest occupant is written last.
            if (state.used().has(spare)) occupants[_promotions[job.id][spare].seat] = spare;
        }
        for (uint256 seat; seat < seats; ++seat) {
            uint256 occupant = occupants[seat];
            if (state.committed().has(occupant)) continue;
            if (
                state.declined().has(occupant) ||
                block.timestamp >= _windowStart(job, occupant) + terms.commitWindowOf()
            ) vacant |= 1 << seat;
        }
    }

    // Revealing

    /// @dev Indexes commitments by place, and recomputes their hash chain. The caller must compare it with the job's.
    function _replayChain(
        bytes32 jobId,
        uint256 places,
        PlacedCommitment[] calldata commitments
    ) private pure returns (bytes32[] memory byPlace, bytes32 chain) {
        byPlace = new bytes32[](places);
        chain = jobId;
        for (uint256 i; i < commitments.length; ++i) {
            PlacedCommitment calldata item = commitments[i];
            (uint8 place, bytes32 commitment) = (item.place, item.commitment);
            chain = _extendChain(chain, place, commitment);
            // An out-of-range place is never in the job's chain, so the caller's comparison will fail.
            if (place < places) _mergeCommitment(byPlace, place, commitment);
        }
    }

    /// @dev Adds a commitment to `byPlace`. A place can have two: one made on chain, and one in a set. Conflicting
    /// commitments void the vote, or else the provider could choose which one to reveal.
    function _mergeCommitment(bytes32[] memory byPlace, uint256 place, bytes32 commitment) private pure {
        bytes32 other = byPlace[place];
        byPlace[place] = other == 0 || other == commitment ? commitment : UNREVEALABLE;
    }

    /// @dev Records the valid reveals and skips the others. Settles the job once every place that committed, and didn't
    /// decline, has revealed.
    /// @param byPlace the job's commitments, by place
    /// @param isFromSet true if the set's commitments were computed from `openings`, which then needn't be hashed again
    function _revealAll(
        OpenJob memory job,
        Terms calldata terms,
        bytes32[] memory byPlace,
        Opening[] calldata openings,
        bool isFromSet
    ) private {
        bytes32 jobId = job.id;
        uint256 before = job.state.opened();
        bytes32[] memory hashes = new bytes32[](byPlace.length);
        for (uint256 i; i < openings.length; ++i) {
            Opening calldata opening = openings[i];
            (uint8 place, uint8 outcome) = (opening.place, opening.outcome);
            (bytes32 resultHash, bytes32 salt) = (opening.resultHash, opening.salt);

            OpeningFault fault;
            if (place >= byPlace.length) fault = OpeningFault.NoSuchPlace;
            else if (byPlace[place] == 0) fault = OpeningFault.NotCommitted;
            else if (job.state.opened().has(place)) fault = OpeningFault.AlreadyOpened;
            else if (
                isFromSet
                    ? byPlace[place] == UNREVEALABLE
                    : byPlace[place] != _commitmentDigest(jobId, terms.providerOf(place), outcome, resultHash, salt)
            ) fault = OpeningFault.WrongOpening;
            else {
                uint256 class = _classify(outcome, resultHash);
                job.state = job.state.withOpening(place, class);
                if (TallyLib.isComputed(class)) hashes[place] = resultHash;
                emit CommitmentOpened(jobId, place, outcome, resultHash, salt);
                continue;
            }
            emit OpeningSkipped({jobId: jobId, place: place, cause: fault});
        }
        uint256 opened = job.state.opened();
        // A set member that declined counts as committed, but can't reveal, so the job doesn't wait for it.
        if (opened != 0 && opened == job.state.committed() & ~job.state.declined()) {
            // This call's result hashes go straight to settlement, and are never stored.
            _loadHashes(jobId, hashes, before);
            _settle(job, terms, hashes);
            return;
        }
        for (uint256 place; place < hashes.length; ++place) {
            if (hashes[place] != 0) _openedHashes[jobId][place] = hashes[place];
        }
        _store(job);
    }

    // Set votes

    /// @dev Reverts unless the job accepts a commitment set now. Returns the start of the reveal phase: now, or the
    /// earlier time if it has already started.
    function _requireSetAllowed(OpenJob memory job, Terms calldata terms) private view returns (uint256) {
        if (!terms.hasSetVotes()) revert SetNotAllowed(job.id);
        if (job.state.bySet()) revert SetAlreadyPlaced(job.id);
        // Revealed votes may already be final, and their result delivered, so a set must not void them.
        if (job.state.opened() != 0) revert SetAfterOpening(job.id);
        uint256 deadline = job.state.openedAt() + terms.commitWindowOf();
        if (block.timestamp >= deadline) revert SetTooLate(job.id, uint40(deadline)); // timestamps fit in 40 bits
        (JobStatus found, uint256 revealAt) = _status(job, terms);
        if (found == JobStatus.Settleable) revert WrongStatus(job.id, found, JobStatus.Revealing);
        return found == JobStatus.Committing ? block.timestamp : revealAt;
    }

    /// @dev Rebuilds the set from `closed` and `openings`. Reverts unless it has every seat and no spare, every member
    /// signed it, and any undecided shadow that it omits has had the first quarter to commit. Returns the commitments
    /// by place, and the bitmap of members.
    function _requireSet(
        OpenJob memory job,
        Terms calldata terms,
        bytes32[] calldata closed,
        Opening[] calldata openings,
        SetSignature[] calldata signatures
    ) private view returns (bytes32[] memory set, uint256 members) {
        uint256 places = terms.count();
        set = new bytes32[](places);
        if (closed.length > places) revert BadSet(job.id, uint8(places));
        for (uint256 place; place < closed.length; ++place) set[place] = closed[place];
        for (uint256 i; i < openings.length; ++i) {
            Opening calldata opening = openings[i];
            uint8 place = opening.place;
            if (place >= places || set[place] != 0) revert BadSet(job.id, place);
            (uint8 outcome, bytes32 resultHash, bytes32 salt) = (opening.outcome, opening.resultHash, opening.salt);
            set[place] = _commitmentDigest(job.id, terms.providerOf(place), outcome, resultHash, salt);
        }
        bytes32 digest = _setDigest(job.id, job.termsHash, set);
        uint256 openedAt = job.state.openedAt();
        address token = terms.tokenOf();
        uint256 seats = terms.seatsOf();
        uint256 next;
        for (uint8 place; place < places; ++place) {
            bool isMember = set[place] != 0;
            if (place < seats ? !isMember : isMember && !_isShadow(terms, place)) revert BadSet(job.id, place);
            if (!isMember) continue;
            if (
                next == signatures.length ||
                !_isSetSigned(digest, terms.providerOf(place), token, openedAt, signatures[next])
            ) revert SetNotSigned(job.id, place, digest);
            ++next;
            members |= 1 << place;
        }
        uint256 leftOut = _undecidedShadows(job.state, terms) & ~members;
        uint256 earliest = _firstQuarter(job, terms);
        if (leftOut != 0 && block.timestamp < earliest) revert SetTooEarly(job.id, uint16(leftOut), uint40(earliest));
    }

    /// @dev Marks every committed place as unrevealable in this call, which doesn't know the commitments.
    function _markUnrevealable(uint256 committed, uint256 places) private pure returns (bytes32[] memory byPlace) {
        byPlace = new bytes32[](places);
        for (uint256 place; committed >> place != 0; ++place) if (committed.has(place)) byPlace[place] = UNREVEALABLE;
    }

    /// @dev Appends a set's commitments to the job's hash chain, and adds them to `byPlace`.
    function _placeSet(
        OpenJob memory job,
        bytes32[] memory set,
        uint256 members,
        bytes32[] memory byPlace,
        uint256 revealAt
    ) private {
        // A member that declined may have seen the others' reveals. It stays bound by the set, has no vote, and is
        // late.
        uint256 voided = members & job.state.declined();
        for (uint256 place; place < set.length; ++place) {
            if (voided.has(place)) set[place] = 0;
            bytes32 commitment = set[place];
            if (commitment == 0) continue;
            job.chain = _extendChain(job.chain, place, commitment);
            _mergeCommitment(byPlace, place, commitment);
        }
        job.state = job.state.withSet(members, revealAt);
        emit CommitmentSetPlaced({jobId: job.id, commitments: set, voided: uint16(voided)}); // a 16-bit bitmap
    }

    /// @dev Returns a reveal's `VOTE_` class. A report needs a zero result hash, and a computed vote a nonzero one.
    function _classify(uint8 outcome, bytes32 resultHash) private pure returns (uint256) {
        if (resultHash == 0) return outcome == OUTCOME_REPORT ? VOTE_REPORT : VOTE_MALFORMED;
        if (outcome == OUTCOME_OK) return VOTE_OK;
        if (outcome == OUTCOME_FAILED) return VOTE_FAILED;
        return VOTE_MALFORMED;
    }

    /// @dev Loads the result hashes that earlier calls revealed, and clears their storage.
    function _loadHashes(bytes32 jobId, bytes32[] memory hashes, uint256 opened) private {
        for (uint256 place; opened >> place != 0; ++place) {
            if (!opened.has(place)) continue;
            hashes[place] = _openedHashes[jobId][place];
            if (hashes[place] != 0) delete _openedHashes[jobId][place];
        }
    }

    // Settling

    /// @dev Counts the votes, credits all payments, updates track records and calls back. For a job that `open`
    /// accepted, it can only fail for lack of gas.
    function _settle(OpenJob memory job, Terms calldata terms, bytes32[] memory hashes) private {
        JobWord state = job.state;
        uint256 seats = terms.seatsOf();
        Tally memory tally = TallyLib.count({
            state: state,
            votes: state.opened() & (Places.range(0, seats) | state.used()),
            hashes: hashes,
            seats: seats,
            quorum: terms.quorumOf()
        });
        bytes32 resultHash = tally.accepted ? tally.resultHash : bytes32(0);

        // Effect: record the result.
        JobWord word = JobWords.settled({
            phase_: tally.accepted ? Phase.Accepted : Phase.Inconclusive,
            outcome: tally.accepted ? tally.class + OUTCOME_OK : 0,
            seats: seats,
            quorum: terms.quorumOf(),
            agreeing: tally.agreeing,
            resultHash: resultHash
        });
        _states[job.id] = word;
        if (!job.isFresh) delete _chains[job.id][job.termsHash];

        // Effect: settle each provider's payment and bond.
        Sums memory sums;
        PlaceResult[] memory results = new PlaceResult[](hashes.length);
        for (uint256 place; place < hashes.length; ++place) {
            (Verdict verdict, uint256 paid) = _settlePlace(job, terms, tally, sums, place, hashes[place]);
            (results[place].verdict, results[place].paid) = (verdict, uint96(paid)); // fits: at most the price
        }

        // Effect: burn late bonds, pay the settlement fee, and refund the rest. Payments never exceed the escrow, which
        // covers each seat at the highest price, and each seat pays at most one occupant.
        uint256 carrierFee = terms.carrierFeeOf();
        uint96 refunded = uint96(sums.escrow.total(seats, carrierFee) - sums.paid - carrierFee); // part of `held`, fits
        _burn(terms.tokenOf(), sums.late);
        _credit(terms.tokenOf(), msg.sender, carrierFee);
        _credit(terms.tokenOf(), terms.requesterOf(), refunded);
        emit JobSettled({
            jobId: job.id,
            status: _settledStatus(word),
            outcome: word.outcomeOf(),
            resultHash: resultHash,
            carrier: msg.sender,
            refunded: refunded,
            burnt: uint96(sums.late), // part of `held`, fits
            results: results
        });

        // Interaction:
        _callBack(job.id, word, terms.callbackOf(), terms.callbackGasOf());
    }

    /// @dev Decides one provider's verdict, and applies it to its payment, bond and track record (M1 to M12).
    function _settlePlace(
        OpenJob memory job,
        Terms calldata terms,
        Tally memory tally,
        Sums memory sums,
        uint256 place,
        bytes32 resultHash
    ) private returns (Verdict verdict, uint256 pay) {
        JobWord state = job.state;
        uint256 price = terms.priceOf(place);
        uint256 bond = terms.bondOf();
        uint256 seats = terms.seatsOf();
        address token = terms.tokenOf();
        bool isShadow = place >= seats + terms.sparesOf();
        bool isSeat = place < seats || state.used().has(place);
        sums.escrow.add(place, seats, seats + terms.sparesOf(), price, terms.standbyBpsOf());

        if (state.opened().has(place)) {
            uint256 class = state.classOf(place);
            verdict = tally.verdictOn(class, resultHash, bond != 0);
            if (verdict == Verdict.Aligned) {
                pay = price;
            } else if (
                verdict == Verdict.Overruled ||
                verdict == Verdict.Undecided ||
                (class == VOTE_REPORT && tally.accepted && tally.class == VOTE_REPORT)
            ) {
                pay = EscrowLib.shareOf(price, terms.calloutBpsOf());
            }
        } else {
            verdict = TallyLib.verdictOnSilence(state, place, isSeat, !isSeat && !isShadow);
            if (verdict == Verdict.Standby) pay = EscrowLib.shareOf(price, terms.standbyBpsOf());
        }
        sums.paid += pay;

        address provider = terms.providerOf(place);
        if (verdict == Verdict.Fault) {
            _seize(token, provider, bond);
        } else if (verdict == Verdict.Late && state.opened() != 0) {
            _seize(token, provider, bond);
            sums.late += bond;
        } else if (verdict != Verdict.Declined || terms.hasSetVotes()) {
            // This includes late providers if nobody revealed, since the chain may have been down. Without set votes,
            // `decline` has already released a decliner's bond.
            _release({token: token, owner: provider, bond: bond, pay: pay});
        }
        _recordVerdict(provider, verdict, job.id, state.openedAt(), token, bond);
    }
}
