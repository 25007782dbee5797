// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {
    ACCEPT_PROBATION,
    MAX_PLACES,
    ROLE_SEAT,
    ROLE_SHADOW,
    ROLE_SPARE,
    SET_VOTES,
    BadOffer,
    OfferFault,
    Request,
    SignedOffer
} from "./types/Job.sol";
import {BPS, Escrow} from "./types/Escrow.sol";
import {JobWord, JobWords, Phase} from "./types/JobState.sol";
import {Panel, Panels} from "./types/Panel.sol";
import {IJobMarket} from "./interfaces/IJobMarket.sol";
import {Callbacks} from "./base/Callbacks.sol";
import {Windows} from "./base/Windows.sol";

/// @title Request handling for the job market
/// @notice Validates requests and offers, opens jobs and retries callbacks: A1, A2 and A12 in
/// docs/protocol/lifecycle.md. `open` checks each offer, locks the providers' bonds, escrows the payment, and stores
/// the hash of the job's terms.
/// @dev {JobMarket} deploys this contract and `delegatecall`s it, because their code together exceeds the contract size
/// limit. Both get their storage layout from {JobStore}. Calling it directly is harmless: it has no way to take tokens,
/// and the market never reads its storage.
contract JobRequests is Callbacks {
    uint16 private constant MAX_CALLOUT_BPS = 5000;

    /// @param minWindow_ the market's shortest window, in seconds
    /// @param maxWindow_ the market's longest window, in seconds
    constructor(uint32 minWindow_, uint32 maxWindow_) Windows(minWindow_, maxWindow_) {}

    /// @notice See {IJobMarket-announce}.
    function announce(Request calldata request_) external {
        // Check:
        (Request memory request, bytes32 jobId) = _decodeRequest(_domainSeparatorV4(), request_);
        _requireRequester(request);
        _requireValidRequest(request);
        emit IJobMarket.JobAnnounced({jobId: jobId, requester: msg.sender, request: request});
    }

    /// @notice See {IJobMarket-open}.
    function open(
        Request calldata request_,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external returns (bytes32 jobId) {
        // Check:
        bytes32 domain = _domainSeparatorV4();
        Request memory request;
        (request, jobId) = _decodeRequest(domain, request_);
        _requireRequester(request);
        _requireOpenable(request, jobId, spares, offers.length);
        (BadOffer[] memory bad, Panel panel) = _findBadOffers(domain, request, jobId, spares, offers);
        if (bad.length != 0) revert IJobMarket.BadOffers(bad);

        // Effect:
        Escrow memory escrow;
        uint256 shadows = uint256(request.seats) + spares;
        for (uint256 i; i < offers.length; ++i) {
            escrow.add(i, request.seats, shadows, panel.priceOf(i), request.standbyBps);
            _lock(request.token, panel.providerOf(i), request.bond);
        }
        _escrow(request.token, msg.sender, escrow.total(request.seats, request.carrierFee));
        _states[jobId] = JobWords.fresh(block.timestamp, panel.termsHash(request, spares));
        panel.emitOpened(jobId, request, spares, offers);
    }

    /// @notice See {IJobMarket-retryCallback}.
    function retryCallback(Request calldata request_) external {
        // Check:
        (Request memory request, bytes32 jobId) = _decodeRequest(_domainSeparatorV4(), request_);
        JobWord state = _states[jobId];
        if (!state.isCallbackPending()) revert IJobMarket.NoCallbackPending(jobId);

        // Effect: clear the flag first, so that the callback can't reenter and be called twice.
        _states[jobId] = state.withoutCallbackPending();
        emit IJobMarket.CallbackCalled({jobId: jobId, callback: request.callback, success: true});

        // Interaction:
        if (!_call(jobId, state, request.callback, request.callbackGas)) {
            revert IJobMarket.CallbackFailed(jobId, request.callback);
        }
    }

    /// @notice See {IJobMarket-checkOffers}.
    function checkOffers(
        Request calldata request_,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external view returns (BadOffer[] memory) {
        bytes32 domain = _domainSeparatorV4();
        (Request memory request, bytes32 jobId) = _decodeRequest(domain, request_);
        _requireOpenable(request, jobId, spares, offers.length);
        (BadOffer[] memory bad, ) = _findBadOffers(domain, request, jobId, spares, offers);
        return bad;
    }

    /// @notice See {IJobMarket-jobIdOf}.
    function jobIdOf(Request calldata request) external view returns (bytes32 jobId) {
        (, jobId) = _decodeRequest(_domainSeparatorV4(), request);
    }

    function _requireRequester(Request memory request) private view {
        if (msg.sender != request.requester) revert IJobMarket.NotRequester(msg.sender, request.requester);
    }

    /// @dev The checks on a request that don't depend on time or storage.
    function _requireValidRequest(Request memory request) private view {
        (uint8 seats, uint8 quorum) = (request.seats, request.quorum);
        if (quorum < 2 || quorum > seats || 2 * uint256(quorum) <= seats) revert IJobMarket.BadQuorum(seats, quorum);
        uint256 places = uint256(seats) + request.spares + request.shadows;
        if (places > MAX_PLACES) revert IJobMarket.TooManyPlaces(places, MAX_PLACES);
        if (request.calloutBps > MAX_CALLOUT_BPS) {
            revert IJobMarket.ShareAboveMaximum(request.calloutBps, MAX_CALLOUT_BPS);
        }
        if (request.standbyBps > BPS) revert IJobMarket.ShareAboveMaximum(request.standbyBps, BPS);
        _requireWindow(request.commitWindow);
        _requireWindow(request.revealWindow);
        uint32 known = ACCEPT_PROBATION | SET_VOTES;
        if (request.flags & ~known != 0) revert IJobMarket.UnknownFlags(request.flags, known);
        _requireCallback(request.callback, request.callbackGas);
        if (request.encryptionKey == 0) revert IJobMarket.ZeroEncryptionKey();
    }

    /// @dev Reverts unless the request can be opened now with `places` offers, of which `spares` are spares.
    function _requireOpenable(Request memory request, bytes32 jobId, uint8 spares, uint256 places) private view {
        _requireValidRequest(request);
        if (block.timestamp >= request.expiry) revert IJobMarket.RequestExpired(jobId, request.expiry);
        if (_states[jobId].phase() != Phase.None) revert IJobMarket.JobAlreadyOpened(jobId);
        address callback = request.callback;
        if (callback != address(0) && callback.code.length == 0) revert IJobMarket.CallbackWithoutCode(callback);
        if (spares > request.spares) revert IJobMarket.TooManySpares(spares, request.spares);
        uint256 minimum = uint256(request.seats) + spares;
        uint256 maximum = minimum + request.shadows;
        if (places < minimum || places > maximum) revert IJobMarket.BadPanelSize(places, minimum, maximum);
    }

    /// @dev Returns each invalid offer with its first failed check, and the panel that all the offers form.
    function _findBadOffers(
        bytes32 domain,
        Request memory request,
        bytes32 jobId,
        uint8 spares,
        SignedOffer[] calldata offers
    ) private view returns (BadOffer[] memory bad, Panel panel) {
        uint256 end = offers.length;
        panel = Panels.create(end); // at most 16 places
        uint256 found;
        for (uint256 i; i < end; ++i) {
            (bool isValid, OfferFault fault) = _validateOffer(domain, request, jobId, spares, offers[i], panel, i);
            if (isValid) continue;
            if (found == 0) bad = new BadOffer[](end);
            bad[found++] = BadOffer({place: uint8(i), fault: fault}); // fits: at most 16 places
        }
        // Truncate the array to `found` entries. If there are none, it was never allocated.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            if found {
                mstore(bad, found)
            }
        }
    }

    /// @dev Writes an offer into the panel at `place`, and validates it.
    function _validateOffer(
        bytes32 domain,
        Request memory request,
        bytes32 jobId,
        uint8 spares,
        SignedOffer calldata offer,
        Panel panel,
        uint256 place
    ) private view returns (bool isValid, OfferFault fault) {
        (address provider, uint256 price) = (offer.provider, offer.price);
        panel.set(place, provider, price);
        if (provider == request.requester) return (false, OfferFault.ProviderIsRequester);
        for (uint256 other; other < place; ++other) {
            if (panel.providerOf(other) == provider) return (false, OfferFault.DuplicateProvider);
        }
        bool isShadow = place >= uint256(request.seats) + spares;
        uint8 role =
            isShadow
                ? ROLE_SHADOW
                : place < request.seats
                    ? ROLE_SEAT
                    : ROLE_SPARE;
        if (offer.roles & role == 0) return (false, OfferFault.RoleNotAccepted);
        if (block.timestamp >= offer.expiry) return (false, OfferFault.Expired);
        if (price > request.priceCeiling) return (false, OfferFault.PriceAboveCeiling);
        if (offer.encryptionKey == 0) return (false, OfferFault.ZeroKey);
        if (_freeOf(request.token, provider) < request.bond) return (false, OfferFault.BondExceedsFree);
        if (!isShadow && request.flags & ACCEPT_PROBATION == 0 && onProbation(provider)) {
            return (false, OfferFault.OnProbation);
        }
        return _validateOfferSignature(domain, request, jobId, offer);
    }
}
