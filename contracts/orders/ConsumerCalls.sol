// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../interfaces/IJobOrders.sol";
import {Order} from "../types/Order.sol";

/// @title Consumer callbacks
/// @notice Calls a consumer when its order ends, with the gas that its terms set. A failing callback can't revert the
/// delivery: the call's hash is stored, and anyone can retry exactly that call.
abstract contract ConsumerCalls is IJobOrders {
    /// @dev Gas reserved around the call, for the cold account access, recording a failure, and the event.
    uint256 private constant CALL_OVERHEAD = 35_000;

    /// @dev The hash of the calldata of each call that failed.
    mapping(bytes32 orderId => bytes32 dataHash) private _pending;

    /// @inheritdoc IJobOrders
    function isCallbackPending(bytes32 orderId) public view returns (bool) {
        return _pending[orderId] != 0;
    }

    /// @dev Calls the consumer, and records a failure. All other effects must come first.
    function _callConsumer(bytes32 orderId, Order memory order, bytes memory data) internal {
        bytes32 dataHash = keccak256(data);

        // Interaction:
        bool success = _call(orderId, order, data);

        // Effect: only after a failure, which has reverted anything that the consumer did.
        if (!success) _pending[orderId] = dataHash;
        emit ConsumerCalled(orderId, success);
    }

    /// @dev Repeats the call that failed.
    function _retryConsumer(bytes32 orderId, Order memory order, bytes memory data) internal {
        // Check:
        if (_pending[orderId] != keccak256(data)) revert ResultMismatch(orderId);

        // Effect: clear the record first, so that the consumer can't reenter and be called twice.
        delete _pending[orderId];
        emit ConsumerCalled(orderId, true);

        // Interaction:
        if (!_call(orderId, order, data)) revert ConsumerFailed(orderId);
    }

    /// @dev Calls with exactly `callbackGas`, and copies none of the return data.
    function _call(bytes32 orderId, Order memory order, bytes memory data) private returns (bool success) {
        (address consumer, uint256 callbackGas) = (order.consumer, order.terms.callbackGas);
        // A call gets at most 63/64 of what is left (EIP-150). With less, a keeper could make it fail.
        uint256 required = callbackGas + callbackGas / 63 + CALL_OVERHEAD;
        uint256 found = gasleft();
        if (found < required) revert ConsumerNeedsGas(orderId, found, required);
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            success := call(callbackGas, consumer, 0, add(data, 0x20), mload(data), 0x00, 0x00)
        }
    }
}
