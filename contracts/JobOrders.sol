// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IJobCallback} from "./interfaces/IJobCallback.sol";
import {IJobMarket} from "./interfaces/IJobMarket.sol";
import {IJobOrders} from "./interfaces/IJobOrders.sol";
import {IJobOrdersV2} from "./interfaces/IJobOrdersV2.sol";
import {IOrderConsumer} from "./interfaces/IOrderConsumer.sol";
import {IWindows} from "./interfaces/IWindows.sol";
import {Balances} from "./orders/Balances.sol";
import {ConsumerCalls} from "./orders/ConsumerCalls.sol";
import {ContentHash} from "./orders/ContentHash.sol";
import {Programs} from "./orders/Programs.sol";
import {Escrow} from "./types/Escrow.sol";
import {JobStatus, OUTCOME_FAILED, OUTCOME_OK, Request, SET_VOTES, SignedOffer} from "./types/Job.sol";
import {JobState} from "./types/JobState.sol";
import {
    FailureReason,
    MAX_ORDER_BYTES,
    ORDER_CALLOUT_BPS,
    ORDER_SETTLEMENT_GAS,
    ORDER_STANDBY_BPS,
    Order,
    OrderState,
    OrderStatus,
    OrderTerms
} from "./types/Order.sol";
import {OrderTermsLib} from "./types/OrderTermsLib.sol";

/// @title Job orders for smart contracts
/// @notice Lets a contract (the consumer) buy a job's result, although it can't collect offers off chain. A keeper does
/// that for a fee:
/// 1. `placeOrder` fixes the program, input and terms, and locks the consumer's budget.
/// 2. Keepers take turns to `open` a job for the order in the market, and stake its escrow. The request must match the
///    terms, and its content hash is recomputed here, so a keeper can't change what was ordered.
/// 3. The market reports the settlement to `onJobSettled`. If the job computed an outcome, the budget repays the
///    keeper. Otherwise the keeper bears the cost, and the order waits for another job.
/// 4. `deliver` or `fail` ends the order, pays the fees earned, refunds the rest, and calls the consumer.
///
/// {IJobOrders} documents each function, and docs/protocol/orders.md has the rules.
/// @dev Funds are in {Balances}, programs in {Programs}, and the consumer's callback in {ConsumerCalls}. There is no
/// reentrancy lock: a consumer may order, withdraw or settle other jobs from its callback, which runs after all
/// payments.
contract JobOrders is IJobOrdersV2, Balances, Programs, ConsumerCalls {
    using OrderTermsLib for OrderTerms;

    /// @dev The shortest commit window with set votes. See docs/decisions/contracts.md (0004).
    uint256 private constant MIN_SET_COMMIT_WINDOW = 5 minutes;

    /// @inheritdoc IWindows
    uint32 public immutable minWindow;
    /// @inheritdoc IWindows
    uint32 public immutable maxWindow;
    mapping(bytes32 jobId => bytes32 orderId) private _orderOf;
    /// @dev A recovered job moves here, because the market may still retry its callback.
    mapping(bytes32 jobId => bytes32 orderId) private _recoveredOrderOf;
    /// @dev After a computed job, `stake` holds what the budget has paid for it.
    mapping(bytes32 orderId => OrderState state) private _states;

    /// @param market_ the job market that runs the jobs and holds the tokens
    constructor(IJobMarket market_) Balances(market_) {
        (minWindow, maxWindow) = (market_.minWindow(), market_.maxWindow());
    }

    /// @inheritdoc IJobOrders
    function placeOrder(
        bytes32 programId,
        bytes calldata input,
        OrderTerms memory terms
    ) external returns (bytes32 orderId) {
        // Check:
        if (publishedAt[programId] == 0) revert UnknownProgram(programId);
        _requireSizeLimit(input);
        terms.validate(minWindow, maxWindow);

        // Effect:
        Account storage account = _debit(terms.token, msg.sender, terms.budget());
        Order memory order = Order({
            consumer: msg.sender,
            nonce: account.orders++,
            programId: programId,
            inputHash: sha256(input),
            terms: terms
        });
        orderId = _hash(order);
        OrderState storage state = _states[orderId];
        (state.status, state.orderedAt) = (OrderStatus.Waiting, uint40(block.timestamp));
        emit OrderPlaced(orderId, msg.sender, order, uint40(_deadline(state, terms)), input);
    }

    /// @inheritdoc IJobOrders
    function announce(Order memory order, address provider, Request memory request) external returns (bytes32 jobId) {
        // Check:
        (bytes32 orderId, ) = _requireOpenable(order, provider, request);
        _requireBalance(request.token, msg.sender, order.terms.maxEscrow());

        // Interaction:
        jobId = _market.jobIdOf(request);
        emit OrderAnnounced({orderId: orderId, jobId: jobId, consumer: order.consumer, keeper: msg.sender});
        _market.announce(request);
    }

    /// @inheritdoc IJobOrders
    function open(
        Order memory order,
        address provider,
        bytes[] calldata parts,
        Request memory request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external returns (bytes32 jobId) {
        // Check:
        (bytes32 orderId, uint16 rankBit) = _requireOpenable(order, provider, request);
        _requireContent(order, parts, request);
        uint256 escrow = _requirePanel(orderId, order.terms, request.seats, offers);

        // Effect:
        _stake(request.token, msg.sender, escrow);
        OrderState storage state = _states[orderId];
        (state.status, state.usedRanks, state.keeper) = (OrderStatus.Running, state.usedRanks | rankBit, msg.sender);
        (state.token, state.stake) = (request.token, uint96(escrow)); // fits: it came from a 96-bit balance

        // Interaction: the market makes only static calls here, so nothing can settle the job yet.
        jobId = _market.open(request, spares, offers);

        // Effect:
        _orderOf[jobId] = orderId;
        emit OrderOpened(orderId, jobId, order.consumer, msg.sender, uint96(escrow));
    }

    /// @inheritdoc IJobCallback
    function onJobSettled(bytes32 jobId, JobStatus, uint8 outcome, bytes27) external {
        // Check: anyone can name this contract as a job's callback, so unknown jobs are ignored.
        if (msg.sender != address(_market)) revert NotMarket(msg.sender);
        bytes32 orderId = _orderOf[jobId];
        if (orderId == 0) return;

        // Effect:
        _recordSettlement(orderId, jobId, outcome);
    }

    /// @inheritdoc IJobOrdersV2
    function recoverSettlement(bytes32 jobId) external {
        // Check:
        bytes32 orderId = _orderOf[jobId];
        JobState memory job = _market.jobState(jobId);
        if (orderId == 0 || !job.callbackPending) revert NothingToRecover(jobId);

        // Effect:
        delete _orderOf[jobId];
        _recoveredOrderOf[jobId] = orderId;
        _recordSettlement(orderId, jobId, job.outcome);
    }

    /// @inheritdoc IJobOrders
    function deliver(Order memory order, bytes32 jobId, bytes32 resultKey, bytes calldata result) external {
        // Check:
        bytes32 orderId = _hash(order);
        OrderState storage state = _states[orderId];
        if (state.status != OrderStatus.JobOk) revert WrongOrderStatus(orderId, state.status);
        _requireSizeLimit(result);
        if (orderOf(jobId) != orderId || !_market.verifyResult(jobId, resultKey, result)) {
            revert ResultMismatch(orderId);
        }

        // Effect:
        uint96 refunded = _end(order, state, OrderStatus.Delivered);
        emit OrderDelivered(orderId, jobId, order.consumer, refunded, result);

        // Interaction:
        _callConsumer(orderId, order, abi.encodeCall(IOrderConsumer.receiveResult, (orderId, result)));
    }

    /// @inheritdoc IJobOrders
    function fail(Order memory order) external {
        // Check:
        bytes32 orderId = _hash(order);
        OrderState storage state = _states[orderId];
        OrderStatus ending = _requireFailed(orderId, state, order.terms);

        // Effect:
        uint96 refunded = _end(order, state, ending);
        emit OrderFailed(orderId, order.consumer, refunded, _toReason(ending));

        // Interaction:
        _callConsumer(orderId, order, abi.encodeCall(IOrderConsumer.receiveFailure, (orderId, _toReason(ending))));
    }

    /// @inheritdoc IJobOrders
    function retryCallback(Order memory order, bytes calldata result) external {
        bytes32 orderId = _hash(order);
        if (!isCallbackPending(orderId)) revert NothingToRetry(orderId);
        OrderStatus status = _states[orderId].status;
        bytes memory data =
            status == OrderStatus.Delivered
                ? abi.encodeCall(IOrderConsumer.receiveResult, (orderId, result))
                : abi.encodeCall(IOrderConsumer.receiveFailure, (orderId, _toReason(status)));
        _retryConsumer(orderId, order, data);
    }

    /// @inheritdoc IJobOrders
    function stateOf(bytes32 orderId) external view returns (OrderState memory) {
        OrderState memory state = _states[orderId];
        if (state.status != OrderStatus.Running) state.stake = 0;
        return state;
    }

    /// @inheritdoc IJobOrders
    function turnOf(Order memory order, address provider) external view returns (uint256 earliest, uint256 latest) {
        (earliest, latest, ) = _findTurn(_hash(order), order.terms, provider);
    }

    /// @inheritdoc IJobOrders
    function budgetOf(OrderTerms memory terms) external pure returns (uint256) {
        return terms.budget();
    }

    /// @inheritdoc IJobOrders
    function stakeOf(OrderTerms memory terms) external pure returns (uint256) {
        return terms.maxEscrow();
    }

    /// @inheritdoc IJobOrders
    function minTimeoutOf(OrderTerms memory terms) external pure returns (uint256) {
        return terms.minTimeout();
    }

    /// @inheritdoc IJobOrdersV2
    function version() external pure returns (uint256) {
        return 2;
    }

    /// @inheritdoc IJobOrders
    function orderOf(bytes32 jobId) public view returns (bytes32 orderId) {
        orderId = _orderOf[jobId];
        if (orderId == 0) orderId = _recoveredOrderOf[jobId];
    }

    /// @inheritdoc IJobOrders
    function noncePrefixOf(bytes32 orderId, address keeper) public pure returns (uint128) {
        return uint128(bytes16(keccak256(abi.encode(orderId, keeper))));
    }

    // Opening

    /// @dev Reverts unless the caller may open this request now. `rankBit` is the rank that it would use, if any.
    function _requireOpenable(
        Order memory order,
        address provider,
        Request memory request
    ) private view returns (bytes32 orderId, uint16 rankBit) {
        orderId = _hash(order);
        (uint256 earliest, uint256 latest, uint16 bit) = _findTurn(orderId, order.terms, provider);
        if (bit != 0 && msg.sender != provider) {
            (, , uint40 validUntil) = _market.authorizationOf(provider, msg.sender, order.terms.token);
            if (block.timestamp >= validUntil) revert NotAgent(msg.sender, provider);
        }
        if (block.timestamp < earliest) revert NotInTurn(orderId, earliest);
        if (block.timestamp > latest) revert TooLateToOpen(orderId, latest);
        if (!_matchesTerms(request, order.terms) || request.expiry > _deadline(_states[orderId], order.terms)) {
            revert RequestMismatch(orderId);
        }
        // Anyone can read a public job's offers, but only this keeper can use them.
        uint128 prefix = noncePrefixOf(orderId, msg.sender);
        if (request.nonce >> 128 != prefix) revert ForeignNonce(request.nonce, prefix);
        return (orderId, bit);
    }

    /// @dev Returns when a keeper for `provider` may open a job for a Waiting order. `rankBit` is the provider's bit in
    /// `usedRanks`, or zero if it's unlisted or has used its rank.
    function _findTurn(
        bytes32 orderId,
        OrderTerms memory terms,
        address provider
    ) private view returns (uint256 earliest, uint256 latest, uint16 rankBit) {
        OrderState storage state = _states[orderId];
        if (state.status != OrderStatus.Waiting) revert WrongOrderStatus(orderId, state.status);
        latest = _deadline(state, terms) - terms.jobDuration();
        (uint256 index, uint256 count) = (terms.indexOf(provider), terms.providers.length);
        // The list is rotated so that the provider at `orderId % count` is first.
        uint256 rank = (index + count - (uint256(orderId) % count)) % count;
        if (index < count) rankBit = uint16(1 << rank) & ~state.usedRanks; // fits: at most 16 providers
        // Unranked keepers come after all ranks. They also wait one turn after a settlement, so that ranked keepers can
        // go first.
        uint256 wait = rankBit != 0 ? rank * terms.turn : Math.max(count * terms.turn, state.settledAfter + terms.turn);
        earliest = state.orderedAt + wait;
    }

    /// @dev Whether a request matches the order's terms. It may have fewer seats, but the market rejects fewer than the
    /// quorum.
    function _matchesTerms(Request memory request, OrderTerms memory terms) private view returns (bool) {
        bool areSetVotesSafe =
            (terms.spares == 0 || terms.bond >= terms.maxPrice) && terms.commitWindow >= MIN_SET_COMMIT_WINDOW;
        return
            request.requester == address(this) &&
            request.token == terms.token &&
            request.priceCeiling == terms.maxPrice &&
            request.bond == terms.bond &&
            request.carrierFee == terms.carrierFee() &&
            request.seats <= terms.seats &&
            request.quorum == terms.quorum &&
            request.spares == terms.spares &&
            request.shadows == 0 &&
            request.calloutBps == ORDER_CALLOUT_BPS &&
            request.standbyBps == ORDER_STANDBY_BPS &&
            request.commitWindow == terms.commitWindow &&
            request.revealWindow == terms.revealWindow &&
            (request.flags == 0 || (request.flags == SET_VOTES && areSetVotesSafe)) &&
            request.callback == address(this) &&
            request.callbackGas == ORDER_SETTLEMENT_GAS;
    }

    /// @dev Reverts unless the request commits to the ordered program and input.
    function _requireContent(Order memory order, bytes[] calldata parts, Request memory request) private view {
        bytes32 programId = keccak256(abi.encode(parts));
        if (programId != order.programId) revert ProgramMismatch(programId, order.programId);
        bytes32 contentHash = ContentHash.compute(parts, order.inputHash, request.nonce, address(_market));
        if (request.contentHash != contentHash) revert ContentMismatch(request.contentHash, contentHash);
    }

    /// @dev Reverts unless all providers are listed. Returns the escrow that the market will take for them.
    function _requirePanel(
        bytes32 orderId,
        OrderTerms memory terms,
        uint256 seats,
        SignedOffer[] calldata offers
    ) private pure returns (uint256) {
        Escrow memory escrow;
        for (uint256 i; i < offers.length; ++i) {
            address provider = offers[i].provider;
            if (terms.indexOf(provider) == terms.providers.length) revert ProviderNotListed(orderId, provider);
            escrow.add(i, seats, offers.length, offers[i].price, ORDER_STANDBY_BPS);
        }
        return escrow.total(seats, terms.carrierFee());
    }

    // Ending

    /// @dev Returns the job's unspent escrow to its keeper. If the outcome is Ok or Failed, the budget repays the rest
    /// of the stake at once, so that nobody can freeze it by withholding the result.
    function _recordSettlement(bytes32 orderId, bytes32 jobId, uint8 outcome) private {
        OrderState storage state = _states[orderId];
        (address token, address keeper, uint96 stake) = (state.token, state.keeper, state.stake);
        uint96 refund = uint96(_collectRefund(token, stake)); // at most the stake
        uint96 cost = stake - refund;

        OrderStatus status = OrderStatus.Waiting;
        if (outcome == OUTCOME_OK) status = OrderStatus.JobOk;
        else if (outcome == OUTCOME_FAILED) status = OrderStatus.JobFailed;
        (state.status, state.settledAfter) = (status, uint32(block.timestamp - state.orderedAt)); // fits for 136 years

        if (status == OrderStatus.Waiting) {
            (state.token, state.stake) = (address(0), 0);
            _credit(token, keeper, refund);
        } else {
            state.stake = cost;
            _credit(token, keeper, stake);
        }
        emit OrderJobSettled({orderId: orderId, jobId: jobId, status: status, cost: cost});
    }

    /// @dev Reverts unless the order can end without a result now. Returns its final status.
    function _requireFailed(
        bytes32 orderId,
        OrderState storage state,
        OrderTerms memory terms
    ) private view returns (OrderStatus ending) {
        if (state.status == OrderStatus.JobFailed) return OrderStatus.ProgramFailed;
        uint256 earliest = _deadline(state, terms);
        if (state.status == OrderStatus.Waiting) {
            ending = OrderStatus.Expired;
        } else if (state.status == OrderStatus.JobOk) {
            ending = OrderStatus.Undelivered;
            earliest = Math.max(earliest, _settledAt(state) + terms.turn + terms.revealWindow);
        } else {
            revert WrongOrderStatus(orderId, state.status);
        }
        if (block.timestamp < earliest) revert TooEarlyToFail(orderId, earliest);
    }

    /// @dev Ends an order, pays the fees earned for opening and ending it, and refunds the rest. Returns the refund.
    function _end(Order memory order, OrderState storage state, OrderStatus ending) private returns (uint96) {
        OrderTerms memory terms = order.terms;
        bool isComputed = ending != OrderStatus.Expired;
        uint256 half = terms.keeperFee / 2;
        uint256 forOpening = isComputed ? half : 0;
        // Withholding a result earns no fee, and neither does front-running the keeper's delivery.
        uint256 forEnding = ending == OrderStatus.Undelivered ? 0 : terms.keeperFee - half;
        bool isKeepersTurn = isComputed && block.timestamp < _settledAt(state) + terms.turn;
        uint256 refund = terms.budget() - state.stake - forOpening - forEnding;

        (state.status, state.token, state.stake) = (ending, address(0), 0);
        if (isKeepersTurn) {
            _credit(terms.token, state.keeper, forOpening + forEnding);
        } else {
            _credit(terms.token, state.keeper, forOpening);
            _credit(terms.token, msg.sender, forEnding);
        }
        _credit(terms.token, order.consumer, refund);
        return uint96(refund); // fits: it came from a 96-bit balance
    }

    function _deadline(OrderState storage state, OrderTerms memory terms) private view returns (uint256) {
        return uint256(state.orderedAt) + terms.timeout;
    }

    function _settledAt(OrderState storage state) private view returns (uint256) {
        return uint256(state.orderedAt) + state.settledAfter;
    }

    /// @dev Relies on the last three statuses being in the order of {FailureReason}.
    function _toReason(OrderStatus ending) private pure returns (FailureReason) {
        return FailureReason(uint8(ending) - uint8(OrderStatus.Expired));
    }

    function _requireSizeLimit(bytes calldata data) private pure {
        if (data.length > MAX_ORDER_BYTES) revert TooManyBytes(data.length, MAX_ORDER_BYTES);
    }

    function _hash(Order memory order) private pure returns (bytes32) {
        return keccak256(abi.encode(order));
    }
}
