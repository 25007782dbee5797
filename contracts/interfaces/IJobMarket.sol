// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {
    Request,
    SignedOffer,
    Terms,
    CarriedCommitment,
    PlacedCommitment,
    Opening,
    PlaceResult,
    SetSignature,
    BadOffer,
    JobStatus,
    Place,
    CommitmentFault,
    OpeningFault
} from "../types/Job.sol";
import {JobState, Phase, Promotion} from "../types/JobState.sol";
import {ILedger} from "./ILedger.sol";
import {IStandings} from "./IStandings.sol";
import {IAgents} from "./IAgents.sol";
import {IWindows} from "./IWindows.sol";

/// @title Market for replicated jobs
/// @notice A requester escrows payment for a panel of providers. They vote on the result by commit-reveal, and the
/// result that reaches the quorum is accepted and paid. No step depends on a coordinator. A panel has up to 16 places
/// (seats, then spares, then shadows), and `place` is an index into it. A reveal is an `Opening`, and a job's ID is its
/// request's EIP-712 digest. IDs such as A1 and M1 refer to docs/protocol/lifecycle.md.
/// @dev The market has no owner, upgrades, pause or protocol fee. It stores only the hash of a job's `Terms`, so calls
/// after `open` pass them as calldata. Anyone can rebuild them from {JobOpened}.
interface IJobMarket is ILedger, IStandings, IAgents, IWindows {
    /// @notice A requester is asking for offers.
    /// @param jobId EIP-712 digest of the request
    /// @param requester the account that pays for the job
    /// @param request the full job request
    event JobAnnounced(bytes32 indexed jobId, address indexed requester, Request request);
    /// @notice A job was opened. `places` lists the seats, then the spares, then the shadows.
    /// @param jobId EIP-712 digest of the request
    /// @param requester the account that pays for the job
    /// @param request the full job request
    /// @param spares number of spares in the panel
    /// @param places each provider and its price, in base units
    /// @param keyWraps the package key, encrypted to each provider, in panel order. The contract doesn't read them
    event JobOpened(
        bytes32 indexed jobId,
        address indexed requester,
        Request request,
        uint8 spares,
        Place[] places,
        bytes[] keyWraps
    );
    /// @notice A commitment was recorded. These events are emitted in the order of the job's commitment hash chain.
    /// @param jobId the request's EIP-712 digest
    /// @param place the provider's panel index
    /// @param commitment EIP-712 digest of `Commitment(jobId, provider, outcome, resultHash, salt)`
    event CommitmentPlaced(bytes32 indexed jobId, uint8 place, bytes32 commitment);
    /// @notice `commitBySig` skipped an item.
    /// @param jobId the request's EIP-712 digest
    /// @param place the provider's panel index
    /// @param cause the first check that failed
    event CommitmentSkipped(bytes32 indexed jobId, uint8 place, CommitmentFault cause);
    /// @notice A provider declined its place in time. Its bond is released immediately, or at settlement if the job has
    /// {SET_VOTES}.
    /// @param jobId the request's EIP-712 digest
    /// @param provider the provider's account
    /// @param place panel index of the seat, spare or shadow
    event SeatDeclined(bytes32 indexed jobId, address indexed provider, uint8 place);
    /// @notice A spare took over a vacant seat and must now commit.
    /// @param jobId the request's EIP-712 digest
    /// @param provider the provider's account
    /// @param spare the spare's panel index, which it still uses to commit
    /// @param seat panel index of the seat
    /// @param deadline the commitment must be mined before this time, in Unix seconds
    event SparePromoted(bytes32 indexed jobId, address indexed provider, uint8 spare, uint8 seat, uint40 deadline);
    /// @notice A vote was revealed.
    /// @param jobId the request's EIP-712 digest
    /// @param place the provider's panel index
    /// @param outcome 1 Ok, 2 Failed or 3 Report. Any other value is malformed and doesn't count
    /// @param resultHash `keccak256(resultKey ‖ result)` for a computed vote, zero for a report
    /// @param salt the salt that hid the vote in the commitment
    event CommitmentOpened(bytes32 indexed jobId, uint8 place, uint8 outcome, bytes32 resultHash, bytes32 salt);
    /// @notice `reveal` skipped an item.
    /// @param jobId the request's EIP-712 digest
    /// @param place the provider's panel index
    /// @param cause the first check that failed
    event OpeningSkipped(bytes32 indexed jobId, uint8 place, OpeningFault cause);
    /// @notice A commitment set signed by every seat was recorded. Its nonzero commitments are appended to those
    /// already on chain, in panel order. No further commitments or promotions are accepted. A provider whose two
    /// commitments differ can't reveal either.
    /// @param jobId the request's EIP-712 digest
    /// @param commitments by panel index, with zero for nonmembers and for members in `voided`
    /// @param voided bitmap of members that had declined (bit `i` is place `i`). The set binds them, but they can't
    /// reveal
    event CommitmentSetPlaced(bytes32 indexed jobId, bytes32[] commitments, uint16 voided);
    /// @notice A settled job's callback was called.
    /// @param jobId the request's EIP-712 digest
    /// @param callback the contract named in the request
    /// @param success false if the call failed. {retryCallback} retries it
    event CallbackCalled(bytes32 indexed jobId, address indexed callback, bool success);
    /// @notice The job was settled, and all payments were credited to balances in the market.
    /// @param jobId the request's EIP-712 digest
    /// @param status Accepted or Inconclusive
    /// @param outcome the accepted outcome, or zero if inconclusive
    /// @param resultHash the accepted result hash, or zero for reports and if inconclusive
    /// @param carrier the account that settled the job and earned the settlement fee (`carrierFee`)
    /// @param refunded escrow returned to the requester, in base units
    /// @param burnt bonds burned for lateness, in base units
    /// @param results each provider's verdict and payment (in base units), in panel order
    event JobSettled(
        bytes32 indexed jobId,
        JobStatus status,
        uint8 outcome,
        bytes32 resultHash,
        address carrier,
        uint96 refunded,
        uint96 burnt,
        PlaceResult[] results
    );

    /// @notice Only the request's requester can make this call.
    error NotRequester(address caller, address requester);
    /// @notice The caller is neither the provider at this place nor its currently authorized agent.
    error NotProvider(bytes32 jobId, uint8 place, address caller, address provider);
    /// @notice The quorum must satisfy `2 <= quorum <= seats` and `quorum > seats / 2`.
    error BadQuorum(uint8 seats, uint8 quorum);
    /// @notice The panel would exceed the maximum size.
    /// @param places total of the request's seats, spares and shadows
    error TooManyPlaces(uint256 places, uint256 maximum);
    /// @notice The no-result fee (`calloutBps`) or the standby fee (`standbyBps`) exceeds its maximum. Both values are
    /// in basis points.
    error ShareAboveMaximum(uint16 bps, uint16 maximum);
    /// @notice The request has flags that the market doesn't support.
    /// @param known bitmask of all supported flags
    error UnknownFlags(uint32 flags, uint32 known);
    /// @notice `callbackGas` exceeds the maximum, or is nonzero without a callback.
    /// @param maximum the limit for a request that has a callback
    error BadCallbackGas(address callback, uint32 callbackGas, uint32 maximum);
    /// @notice The callback address has no code.
    error CallbackWithoutCode(address callback);
    /// @notice Too little gas is left to give the callback its `callbackGas`. Retry with a higher gas limit.
    /// @param found gas left
    /// @param required gas that must be left
    error CallbackNeedsGas(bytes32 jobId, uint256 found, uint256 required);
    /// @notice The callback failed again.
    error CallbackFailed(bytes32 jobId, address callback);
    /// @notice The job isn't settled, or has no failed callback to retry.
    error NoCallbackPending(bytes32 jobId);
    /// @notice The request doesn't have the {SET_VOTES} flag.
    error SetNotAllowed(bytes32 jobId);
    /// @notice The job already has a commitment set.
    error SetAlreadyPlaced(bytes32 jobId);
    /// @notice A commitment set is only accepted during the first commit window.
    /// @param deadline the set had to be mined before this time, in Unix seconds
    error SetTooLate(bytes32 jobId, uint40 deadline);
    /// @notice A vote was already revealed, so the job's votes can no longer change.
    error SetAfterOpening(bytes32 jobId);
    /// @notice The set omits shadows that can still commit. It's accepted from `earliest` on.
    /// @param shadows bitmap of the omitted shadows (bit `i` is place `i`)
    /// @param earliest end of the commit window's first quarter, in Unix seconds
    error SetTooEarly(bytes32 jobId, uint16 shadows, uint40 earliest);
    /// @notice The set omits this seat, lists this place twice, or includes a place that can't be a member.
    /// @param place the first offending panel index
    error BadSet(bytes32 jobId, uint8 place);
    /// @notice A member didn't sign this set.
    /// @param digest EIP-712 digest of the submitted `CommitmentSet(jobId, termsHash, commitments)`
    error SetNotSigned(bytes32 jobId, uint8 place, bytes32 digest);
    /// @notice The request has no key to encrypt offers and results to.
    error ZeroEncryptionKey();
    /// @notice The request has expired.
    /// @param expiry `open` had to be mined before this time, in Unix seconds
    error RequestExpired(bytes32 jobId, uint40 expiry);
    /// @notice A job ID can only be opened once.
    error JobAlreadyOpened(bytes32 jobId);
    /// @notice The number of offers doesn't fit the request's seats, spares and shadows.
    /// @param minimum seats plus spares
    /// @param maximum seats plus spares plus shadows
    error BadPanelSize(uint256 offers, uint256 minimum, uint256 maximum);
    /// @notice The call has more spares than the request allows.
    error TooManySpares(uint8 spares, uint8 maximum);
    /// @notice Some offers are invalid.
    /// @param offers each invalid offer's panel index and first failed check, in panel order
    error BadOffers(BadOffer[] offers);
    /// @notice The job was never opened, or is already settled.
    /// @param phase None, Accepted or Inconclusive
    error JobNotOpen(bytes32 jobId, Phase phase);
    /// @notice The submitted terms aren't the job's terms.
    /// @param found `keccak256(abi.encode(terms))` of the submitted terms, or zero if they exceed the maximum panel
    /// size
    error TermsMismatch(bytes32 jobId, bytes32 found);
    /// @notice The job's status is `found`, but the call needs `required`.
    error WrongStatus(bytes32 jobId, JobStatus found, JobStatus required);
    /// @notice The panel index is out of range.
    /// @param places the panel's size
    error NoSuchPlace(bytes32 jobId, uint8 place, uint256 places);
    /// @notice The commitment was rejected.
    /// @param cause the first check that failed
    error CommitmentRefused(bytes32 jobId, uint8 place, CommitmentFault cause);
    /// @notice The provider has already declined.
    error AlreadyDeclined(bytes32 jobId, uint8 place);
    /// @notice The provider has already committed, so it can't decline.
    error AlreadyCommitted(bytes32 jobId, uint8 place);
    /// @notice The time to decline has passed.
    /// @param deadline `decline` had to be mined before this time, in Unix seconds
    error TooLateToDecline(bytes32 jobId, uint8 place, uint40 deadline);
    /// @notice No seat is vacant, or no spare is left. In both bitmaps, bit `i` is place `i`.
    error NothingToPromote(bytes32 jobId, uint16 vacantSeats, uint16 sparesLeft);
    /// @notice The submitted commitments aren't the job's commitments in their on-chain order.
    /// @param found hash chain of the submitted commitments
    /// @param required the job's hash chain, see {commitmentChainOf}
    error CommitmentsMismatch(bytes32 jobId, bytes32 found, bytes32 required);

    /// @notice Publishes a request on chain (A1). Providers send their offers off chain.
    /// @dev Requirements:
    /// - the caller is `request.requester`;
    /// - `2 <= quorum <= seats` and `quorum > seats / 2`;
    /// - seats, spares and shadows total at most 16;
    /// - `calloutBps <= 5000` and `standbyBps <= 10000`;
    /// - both windows are between {minWindow} and {maxWindow};
    /// - no flags are set other than {ACCEPT_PROBATION} and {SET_VOTES};
    /// - `callbackGas` is at most {MAX_CALLBACK_GAS}, and zero without a callback;
    /// - the encryption key is nonzero.
    ///
    /// It doesn't check the expiry or the requester's balance, and stores nothing.
    /// @param request the full job request
    function announce(Request calldata request) external;

    /// @notice Opens a job (A2): escrows the payment from the requester's available balance, and locks each provider's
    /// bond.
    /// @dev Requirements:
    /// - the caller is `request.requester`, and the time is before `request.expiry`;
    /// - the request passes the checks of {announce};
    /// - the job ID has never been opened;
    /// - the callback, if any, is a contract;
    /// - `offers` lists `request.seats` seats, then `spares <= request.spares` spares, then at most `request.shadows`
    ///   shadows;
    /// - every offer is valid (see {OfferFault}), or else {BadOffers} lists all that aren't;
    /// - the requester's available balance covers the escrow: `seats` times the highest price among seats and spares,
    ///   plus the shadows' prices, the spares' standby fees and the settlement fee (`carrierFee`).
    ///
    /// Warning: an open job can't be canceled, so check the engine requirements, windows and panel first. Key wraps
    /// aren't validated: a provider that can't decrypt its key wrap may earn the no-result fee (`calloutBps`) for
    /// reporting that.
    /// @param request the full job request
    /// @param spares how many of the offers are spares
    /// @param offers signed offers with their key wraps
    /// @return jobId EIP-712 digest of the request
    function open(
        Request calldata request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external returns (bytes32 jobId);

    /// @notice Lists the offers that {open} would reject right now. It doesn't check the escrow.
    /// @dev Requirements: the same as {open} for the request and the number of offers, except that anyone can call.
    /// @param request the full job request
    /// @param spares how many of the offers are spares
    /// @param offers signed offers. Their key wraps are ignored
    /// @return each invalid offer's panel index and first failed check, in panel order. Empty if all are valid
    function checkOffers(
        Request calldata request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external view returns (BadOffer[] memory);

    /// @notice Commits to a vote, as a provider or its agent (A3).
    /// @dev Requirements:
    /// - the job is open, and `terms` are its terms;
    /// - the caller is the provider at `place`, or its currently authorized agent for the job's token;
    /// - a seat or promoted spare commits before its deadline;
    /// - a shadow commits while the job is Committing, and with {SET_VOTES} only in the commit window's first quarter;
    /// - the provider has neither committed nor declined, and the commitment is nonzero.
    ///
    /// Warning: a commitment is final, and the bond is lost unless someone reveals it while the job is Revealing. Store
    /// the outcome, result hash and salt. If a computed vote contradicts matching computed votes from more than half of
    /// the seats, its bond is quarantined.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @param place the provider's panel index
    /// @param commitment EIP-712 digest of `Commitment(jobId, provider, outcome, resultHash, salt)`
    function commit(bytes32 jobId, Terms calldata terms, uint8 place, bytes32 commitment) external;

    /// @notice Submits commitments that providers signed (A4). Invalid, late or duplicate items are skipped with
    /// {CommitmentSkipped}, so an item never reverts the call.
    /// @dev Requirements: the job is open, and `terms` are its terms. Each signature is a 65-byte ECDSA signature by
    /// the provider or a currently authorized agent. All items are checked as of the start of the call, so their order
    /// doesn't affect which are late.
    ///
    /// Warning: the call can succeed without recording anything. A provider must watch for {CommitmentPlaced}, and
    /// otherwise call {commit} before its deadline, or it loses its bond.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @param commitments each item's panel index, commitment and signature of
    /// `SignedCommitment(jobId, termsHash, provider, commitment)`, where `termsHash` is `keccak256(abi.encode(terms))`
    function commitBySig(bytes32 jobId, Terms calldata terms, CarriedCommitment[] calldata commitments) external;

    /// @notice Gives up a place without penalty (A5). The bond is released immediately, or at settlement if the job has
    /// {SET_VOTES}.
    /// @dev Requirements:
    /// - the job is open, and `terms` are its terms;
    /// - the caller is the provider at `place`, or its currently authorized agent for the job's token;
    /// - the provider has neither committed nor declined;
    /// - less than a quarter of the commit window has passed since `open`, or since a promoted spare's promotion.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @param place the provider's panel index
    function decline(bytes32 jobId, Terms calldata terms, uint8 place) external;

    /// @notice Fills each vacant seat, lowest index first, with the lowest remaining spare (A6). Anyone can call.
    /// @dev Requirements:
    /// - the job is open, and `terms` are its terms;
    /// - the job is Committing;
    /// - a seat is vacant (its provider declined or missed its deadline), and a spare is left.
    ///
    /// Warning: a promoted spare loses its bond unless it declines or commits in time. Spares must watch for
    /// {SparePromoted}.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    function promote(bytes32 jobId, Terms calldata terms) external;

    /// @notice Reveals votes, and settles the job after the last one (A7). Invalid reveals are skipped with
    /// {OpeningSkipped}, so an item never reverts the call.
    /// @dev Requirements:
    /// - the job is open, and `terms` are its terms;
    /// - the job is Revealing;
    /// - `commitments` lists all of the job's commitments in their on-chain order, with a set's in panel order.
    ///
    /// The call that reveals the last vote settles the job (see {settle}), and its caller earns the settlement fee
    /// (`carrierFee`). It doesn't wait for a set member that declined. If any other commitment stays unrevealed, or was
    /// voided by a conflicting one, the job waits for {settle}.
    ///
    /// Warning: the call can succeed without revealing anything, and an unrevealed commitment costs its bond, so watch
    /// for {CommitmentOpened}. A reveal that is sent before the job is Revealing reverts, but it's still public and
    /// others can copy the vote.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @param commitments panel index and commitment from each {CommitmentPlaced} and {CommitmentSetPlaced}, in event
    /// order
    /// @param openings the votes to reveal, in any order
    function reveal(
        bytes32 jobId,
        Terms calldata terms,
        PlacedCommitment[] calldata commitments,
        Opening[] calldata openings
    ) external;

    /// @notice Submits a job's votes in one call (A11): a commitment set that every seat signed, along with reveals.
    /// Anyone can call.
    /// @dev Requirements:
    /// - the job is open, `terms` are its terms, and it has the {SET_VOTES} flag;
    /// - the job is Committing or Revealing, within the first commit window, with no earlier reveal or set;
    /// - `closed` and `openings` together form the set: one commitment per seat, none for spares, and at most one per
    ///   shadow;
    /// - each member has an ECDSA signature of `CommitmentSet(jobId, termsHash, commitments)`, where `commitments` is
    ///   in panel order with zero for nonmembers;
    /// - each signer is the provider, or an agent whose authorization ends after the job was opened;
    /// - the set includes every shadow that has neither committed nor declined, unless the commit window's first
    ///   quarter is over.
    ///
    /// On-chain commitments remain valid alongside the set, so promoted spares and shadows outside the set still count.
    /// A promoted spare that hasn't committed returns to standby. A member that declined, or committed to something
    /// else on chain, has no vote and counts as late. The job moves to Revealing if it wasn't there already, and the
    /// call settles it if it reveals the last vote (see {reveal}).
    ///
    /// If `landed` is out of date because another commitment was mined first, the set is still recorded. Votes that
    /// were committed on chain must then be revealed with {reveal}.
    ///
    /// Warning: signing a set binds you until the job is settled or the first commit window ends, even if you never see
    /// the fully signed set. Sign only one set per job, and never commit to anything else on chain. Share your reveal
    /// only once you hold the set with all signatures and have time left to submit it.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @param landed panel index and commitment from each {CommitmentPlaced} so far, in event order
    /// @param closed by panel index, the commitments of members that this call doesn't reveal, and zero elsewhere.
    /// Trailing zeros can be omitted
    /// @param openings the reveals of all other members
    /// @param signatures one per member, in panel order. Extra signatures are ignored
    function revealSet(
        bytes32 jobId,
        Terms calldata terms,
        PlacedCommitment[] calldata landed,
        bytes32[] calldata closed,
        Opening[] calldata openings,
        SetSignature[] calldata signatures
    ) external;

    /// @notice Retries a settled job's failed callback (A12). Anyone can call.
    /// @dev Requirements:
    /// - the job is settled, and its callback failed and hasn't succeeded since;
    /// - enough gas is left to give the callback its `callbackGas`;
    /// - the callback succeeds this time.
    /// @param request the full job request
    function retryCallback(Request calldata request) external;

    /// @notice Settles a job after its reveal window (A8). Anyone can call, and the caller earns the settlement fee
    /// (`carrierFee`).
    /// @dev Requirements:
    /// - the job is open, and `terms` are its terms;
    /// - the job is Settleable.
    ///
    /// Payments, returned bonds and unspent escrow are credited to available balances. Late providers' bonds are
    /// burned, and bonds of faults are quarantined: see M1 to M12 in docs/protocol/lifecycle.md. If nobody revealed,
    /// late bonds are returned instead. Finally, the request's callback, if any, is called. The job is settled whatever
    /// the callback does.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    function settle(bytes32 jobId, Terms calldata terms) external;

    /// @notice Returns a job's status and its reveal phase as currently scheduled.
    /// @dev While the job is open, `terms` must match. Otherwise they're ignored, and both times are zero.
    /// @param jobId the request's EIP-712 digest
    /// @param terms the job's terms, rebuilt from {JobOpened}
    /// @return status the current status
    /// @return revealAt when the job becomes Revealing, in Unix seconds. It can still change while the job is
    /// Committing
    /// @return revealDeadline when the job becomes Settleable, in Unix seconds: `revealAt` plus the reveal window, or
    /// `revealAt` itself while nobody has committed
    function statusOf(
        bytes32 jobId,
        Terms calldata terms
    ) external view returns (JobStatus status, uint40 revealAt, uint40 revealDeadline);

    /// @notice Returns a job's stored state.
    /// @param jobId the request's EIP-712 digest
    /// @return the phase and the fields stored in that phase. The other fields are zero
    function jobState(bytes32 jobId) external view returns (JobState memory);

    /// @notice Returns the hash chain of an open job's commitments in their on-chain order:
    /// `keccak256(abi.encode(previous, place, commitment))`, starting from the job ID.
    /// @param jobId the request's EIP-712 digest
    /// @param termsHash `keccak256(abi.encode(terms))`
    /// @return the latest hash, or the job ID if nobody has committed. Zero if the job isn't open or has different
    /// terms
    function commitmentChainOf(bytes32 jobId, bytes32 termsHash) external view returns (bytes32);

    /// @notice Returns the seat that a spare took over and when, or zeros if it wasn't promoted.
    /// @dev Zero is a valid seat index, so check `promotedAt` to see whether it was promoted. The record remains after
    /// settlement.
    /// @param jobId the request's EIP-712 digest
    /// @param spare the spare's panel index
    /// @return the seat's panel index, and the time of the promotion in Unix seconds
    function promotionOf(bytes32 jobId, uint8 spare) external view returns (Promotion memory);

    /// @notice Returns how a job ended.
    /// @param jobId the request's EIP-712 digest
    /// @return status Accepted or Inconclusive, or None if the job isn't settled
    /// @return outcome the accepted outcome, or zero
    /// @return resultHash first 27 bytes of the accepted result hash, or zero for reports and if nothing was accepted.
    /// {JobSettled} has the full hash
    function resultOf(bytes32 jobId) external view returns (JobStatus status, uint8 outcome, bytes27 resultHash);

    /// @notice Checks that `result` is the accepted result of a job whose function returned successfully (outcome Ok).
    /// @dev Returns false if the accepted outcome is Failed, so that a contract can't mistake failure codes for a
    /// result.
    ///
    /// Warning: a result is only what a quorum of the panel agreed on, and the requester chose the request, panel and
    /// quorum. A contract that pays out on a result must get the job ID from a source that it trusts.
    /// @param jobId the request's EIP-712 digest
    /// @param resultKey a 32-byte key known to the job's parties
    /// @param result the bytes that the function returned
    /// @return whether the first 27 bytes of `keccak256(resultKey ‖ result)` match the accepted hash
    function verifyResult(bytes32 jobId, bytes32 resultKey, bytes calldata result) external view returns (bool);

    /// @notice Computes a request's job ID for this market.
    /// @dev It doesn't validate the request.
    /// @param request the full job request
    /// @return EIP-712 digest of the request
    function jobIdOf(Request calldata request) external view returns (bytes32);
}
