// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "./interfaces/IJobOrders.sol";
import {IOrderConsumer} from "./interfaces/IOrderConsumer.sol";
import {FailureReason, OrderTerms} from "./types/Order.sol";
import {OrderTermsLib} from "./types/OrderTermsLib.sol";

/// @title Base for contracts that order jobs
/// @notice Call {order}, and override {onResult} and {onFailure}. Anyone can fund the orders with
/// `jobOrders.deposit(token, consumer, amount)`, and {orderFunder} can take back what is unused.
/// @dev Warning: every order spends this contract's balance, so restrict or charge whoever can trigger one.
abstract contract OrderConsumer is IOrderConsumer {
    using OrderTermsLib for OrderTerms;

    /// @notice The contract that takes the orders. Only it can call back.
    IJobOrders public immutable jobOrders;
    /// @notice The account that may call {withdrawOrderFunds}. Name it in your constructor: `orderFunder = funder;`.
    /// @dev Warning: the default is `msg.sender`. With a salt or a factory, that is a contract that can't withdraw.
    address public immutable orderFunder;

    address private immutable _token;
    uint8 private immutable _quorum;
    uint96 private immutable _maxPrice;
    uint32 private immutable _window;
    uint32 private immutable _turn;
    address[] private _providers;

    /// @notice Only {jobOrders} can call back.
    error NotJobOrders(address caller);
    /// @notice Only {orderFunder} can withdraw.
    error NotOrderFunder(address caller);

    /// @param jobOrders_ the network's `JobOrders`
    /// @param token the ERC-20 token that pays for orders
    /// @param providers the 2 to 16 providers that may compute results
    /// @param quorum how many of them must agree, at least 2. That many can collude to forge a result
    /// @param maxPrice the most that one provider may charge for an order, in base units
    constructor(IJobOrders jobOrders_, address token, address[] memory providers, uint8 quorum, uint96 maxPrice) {
        (jobOrders, orderFunder) = (jobOrders_, msg.sender);
        (_token, _providers, _quorum, _maxPrice) = (token, providers, quorum, maxPrice);
        (uint32 minWindow, uint32 maxWindow) = (jobOrders_.minWindow(), jobOrders_.maxWindow());
        _window = _clamp(1 hours, minWindow, maxWindow);
        _turn = _clamp(5 minutes, minWindow, maxWindow);
        _fillTimeout(OrderConsumer.orderTerms()).validate(minWindow, maxWindow);
    }

    /// @inheritdoc IOrderConsumer
    function receiveResult(bytes32 orderId, bytes calldata result) external {
        if (msg.sender != address(jobOrders)) revert NotJobOrders(msg.sender);
        onResult(orderId, result);
    }

    /// @inheritdoc IOrderConsumer
    function receiveFailure(bytes32 orderId, FailureReason reason) external {
        if (msg.sender != address(jobOrders)) revert NotJobOrders(msg.sender);
        onFailure(orderId, reason);
    }

    /// @notice Withdraws from {orderBalance}. Override it to change who may, and when.
    /// @param to the recipient of the tokens
    /// @param amount in base units
    function withdrawOrderFunds(address to, uint96 amount) external virtual {
        if (msg.sender != orderFunder) revert NotOrderFunder(msg.sender);
        jobOrders.withdraw(orderTerms().token, to, amount);
    }

    /// @notice Returns what is left to pay for orders, in base units.
    function orderBalance() public view returns (uint96) {
        return jobOrders.balanceOf(orderTerms().token, address(this));
    }

    /// @notice Returns what an order locks, in base units. The unspent part returns when it ends.
    function orderBudget() public view returns (uint256) {
        return orderTerms().budget();
    }

    /// @notice Returns the terms of the next order. To change one, override this and edit `super.orderTerms()`.
    /// @return terms with a `timeout` of zero for the shortest that the other terms allow
    function orderTerms() public view virtual returns (OrderTerms memory terms) {
        terms.token = _token;
        terms.providers = _providers;
        terms.quorum = _quorum;
        // The largest panel in which the quorum is a majority, and a spare if the list has one.
        uint256 count = terms.providers.length;
        terms.seats = _quorum;
        while (terms.seats < count && (terms.seats + 1) / 2 < _quorum) ++terms.seats;
        terms.spares = count > terms.seats ? 1 : 0;
        // The keeper's fee equals a provider's price, because a keeper runs the program too.
        (terms.maxPrice, terms.bond, terms.keeperFee) = (_maxPrice, _maxPrice, _maxPrice);
        (terms.commitWindow, terms.revealWindow, terms.turn) = (_window, _window, _turn);
        terms.callbackGas = 500_000;
    }

    /// @notice Orders a job, and locks {orderBudget} from {orderBalance}.
    /// @param programId of a published program
    /// @param input the program's standard input, usually from `abi.encode`. At most 65,536 bytes
    /// @return orderId what {onResult} or {onFailure} will be called with
    function order(bytes32 programId, bytes memory input) internal returns (bytes32 orderId) {
        return jobOrders.placeOrder(programId, input, _fillTimeout(orderTerms()));
    }

    /// @notice Handles an order's result. If it fails, anyone can retry it, but only with the same `callbackGas`.
    /// @param orderId as returned by {order}
    /// @param result the program's output
    function onResult(bytes32 orderId, bytes calldata result) internal virtual;

    /// @notice Handles an order that ended without a result. Its unspent budget is back in {orderBalance}.
    /// @param orderId as returned by {order}
    /// @param reason why there is no result
    function onFailure(bytes32 orderId, FailureReason reason) internal virtual;

    function _fillTimeout(OrderTerms memory terms) private pure returns (OrderTerms memory) {
        if (terms.timeout == 0) terms.timeout = uint32(terms.minTimeout()); // fits, or other terms are invalid
        return terms;
    }

    function _clamp(uint32 value, uint32 minimum, uint32 maximum) private pure returns (uint32) {
        if (value < minimum) return minimum;
        return value > maximum ? maximum : value;
    }
}
