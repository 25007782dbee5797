// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {OrderConsumer} from "../OrderConsumer.sol";
import {IJobOrders} from "../interfaces/IJobOrders.sol";
import {FailureReason} from "../types/Order.sol";

/// @title Counts primes off chain
contract Primes is OrderConsumer {
    enum Status {
        None,
        Pending,
        Done,
        Failed
    }

    /// @dev How many providers must agree.
    uint8 private constant QUORUM = 2;

    bytes32 public immutable programId;
    mapping(bytes32 orderId => Status status) public statusOf;
    mapping(bytes32 orderId => uint256 count) public countOf;

    constructor(
        IJobOrders orders,
        address token,
        address[] memory providers,
        uint96 maxPrice,
        bytes32 programId_,
        address funder
    ) OrderConsumer(orders, token, providers, QUORUM, maxPrice) {
        programId = programId_;
        orderFunder = funder;
    }

    /// @notice Orders a count. Only the funder may, since every order costs money.
    function countBelow(uint256 limit) external returns (bytes32 orderId) {
        if (msg.sender != orderFunder) revert NotOrderFunder(msg.sender);

        orderId = order(programId, abi.encode(limit));
        statusOf[orderId] = Status.Pending;
    }

    function onResult(bytes32 orderId, bytes calldata result) internal override {
        statusOf[orderId] = Status.Done;
        countOf[orderId] = abi.decode(result, (uint256));
    }

    function onFailure(bytes32 orderId, FailureReason) internal override {
        statusOf[orderId] = Status.Failed;
    }
}
