// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {IOrderConsumer} from "../../../contracts/interfaces/IOrderConsumer.sol";
import {FailureReason, MAX_ORDER_BYTES, Order, OrderTerms} from "../../../contracts/types/Order.sol";
import {OrderTermsLib} from "../../../contracts/types/OrderTermsLib.sol";
import {MockCallbacks} from "./MockCallbacks.sol";

/// @title `JobOrders` for tests
/// @notice Takes orders and ends them as a test says, without keepers, providers or time. Pass a consumer
/// `IJobOrders(address(mock))`. It rejects the same terms and sizes as the real contract, and calls back with the same
/// gas. Programs needn't be published, and orders are free.
/// @dev Never deploy it where money is: anyone can end any order with any result.
contract MockJobOrders {
    struct Placed {
        address consumer; // zero once the order has ended
        uint32 callbackGas;
        bytes32 programId;
        bytes input;
    }

    /// @notice The shortest window, in seconds.
    uint32 public minWindow = 5 minutes;
    /// @notice The longest window, in seconds.
    uint32 public maxWindow = 7 days;
    /// @notice The ID of the latest order.
    bytes32 public lastOrderId;
    /// @notice See {IJobOrders-balanceOf}.
    mapping(address token => mapping(address account => uint96 balance)) public balanceOf;

    uint64 private _nonce;
    mapping(bytes32 orderId => Placed placed) private _orders;

    /// @notice The order was never placed, or has ended.
    error OrderNotOpen(bytes32 orderId);
    /// @notice The callback failed, which the real contract only records.
    /// @param reason what it reverted with. Empty if it ran out of `callbackGas`
    error CallbackReverted(bytes32 orderId, bytes reason);
    /// @notice The token refused a transfer.
    error TransferFailed(address token);

    /// @notice See {IJobOrders-deposit}.
    function deposit(address token, address account, uint96 amount) external {
        balanceOf[token][account] += amount;
        _send(token, abi.encodeWithSignature("transferFrom(address,address,uint256)", msg.sender, this, amount));
    }

    /// @notice See {IJobOrders-withdraw}.
    function withdraw(address token, address to, uint96 amount) external {
        uint96 balance = balanceOf[token][msg.sender];
        if (balance < amount) revert IJobOrders.InsufficientBalance(token, msg.sender, balance, amount);
        balanceOf[token][msg.sender] = balance - amount;
        _send(token, abi.encodeWithSignature("transfer(address,uint256)", to, amount));
    }

    /// @notice See {IJobOrders-placeOrder}.
    function placeOrder(
        bytes32 programId,
        bytes memory input,
        OrderTerms memory terms
    ) external returns (bytes32 orderId) {
        _requireShort(input.length);
        OrderTermsLib.validate(terms, minWindow, maxWindow);
        Order memory order = Order(msg.sender, _nonce++, programId, sha256(input), terms);
        orderId = lastOrderId = keccak256(abi.encode(order));
        _orders[orderId] = Placed(msg.sender, terms.callbackGas, programId, input);
        emit IJobOrders.OrderPlaced(orderId, msg.sender, order, uint40(block.timestamp + terms.timeout), input);
    }

    /// @notice Ends an order with a result, and calls the consumer.
    /// @param orderId of an order that hasn't ended
    /// @param result what the program is supposed to have returned
    function deliver(bytes32 orderId, bytes calldata result) external {
        _requireShort(result.length);
        _end(orderId, abi.encodeCall(IOrderConsumer.receiveResult, (orderId, result)));
    }

    /// @notice Ends an order without a result, and calls the consumer.
    /// @param orderId of an order that hasn't ended
    /// @param reason why there is no result
    function fail(bytes32 orderId, FailureReason reason) external {
        _end(orderId, abi.encodeCall(IOrderConsumer.receiveFailure, (orderId, reason)));
    }

    /// @notice Returns the program that an order names.
    function programOf(bytes32 orderId) external view returns (bytes32) {
        return _orders[orderId].programId;
    }

    /// @notice Returns an order's input.
    function inputOf(bytes32 orderId) external view returns (bytes memory) {
        return _orders[orderId].input;
    }

    function _end(bytes32 orderId, bytes memory data) private {
        Placed storage placed = _orders[orderId];
        address consumer = placed.consumer;
        if (consumer == address(0)) revert OrderNotOpen(orderId);
        delete placed.consumer;
        (bool success, bytes memory reason) = MockCallbacks.callBack(consumer, placed.callbackGas, data);
        if (!success) revert CallbackReverted(orderId, reason);
    }

    function _send(address token, bytes memory data) private {
        // solhint-disable-next-line avoid-low-level-calls
        (bool success, bytes memory answer) = token.call(data);
        bool isAccepted = answer.length == 0 ? token.code.length != 0 : bytes32(answer) != 0;
        if (!success || !isAccepted) revert TransferFailed(token);
    }

    function _requireShort(uint256 length) private pure {
        if (length > MAX_ORDER_BYTES) revert IJobOrders.TooManyBytes(length, MAX_ORDER_BYTES);
    }
}
