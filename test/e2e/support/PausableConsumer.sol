// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {OrderConsumer} from "../../../contracts/OrderConsumer.sol";
import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {FailureReason} from "../../../contracts/types/Order.sol";

/// @notice Orders jobs on the default terms with a quorum of two, and stores their results.
contract PausableConsumer is OrderConsumer {
    mapping(bytes32 orderId => bytes) public results;
    bytes32 public lastOrderId;
    bool private _paused;

    error Paused();

    constructor(
        IJobOrders jobOrders_,
        address token,
        address[] memory providers,
        uint96 maxPrice,
        address funder
    ) OrderConsumer(jobOrders_, token, providers, 2, maxPrice) {
        orderFunder = funder;
    }

    function place(bytes32 programId, bytes calldata input) external returns (bytes32) {
        lastOrderId = order(programId, input);
        return lastOrderId;
    }

    function setPaused(bool paused) external {
        _paused = paused;
    }

    function onResult(bytes32 orderId, bytes calldata result) internal override {
        if (_paused) revert Paused();
        results[orderId] = result;
    }

    function onFailure(bytes32, FailureReason) internal override {}
}
