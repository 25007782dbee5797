// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {OrderConsumer} from "../../../contracts/OrderConsumer.sol";
import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {FailureReason, OrderTerms} from "../../../contracts/types/Order.sol";

/// @notice A consumer as users write one. Like all of `support/`, it's compiled without IR and optimizer.
contract TestConsumer is OrderConsumer {
    uint32 private _timeout;

    event Result(bytes32 orderId, bytes result);
    event Failure(bytes32 orderId, FailureReason reason);

    constructor(
        IJobOrders jobOrders_,
        address token,
        address[] memory providers,
        uint8 quorum,
        uint96 maxPrice
    ) OrderConsumer(jobOrders_, token, providers, quorum, maxPrice) {}

    function ask(bytes32 programId, bytes calldata input) external returns (bytes32) {
        return order(programId, input);
    }

    function setTimeout(uint32 timeout) external {
        _timeout = timeout;
    }

    function orderTerms() public view override returns (OrderTerms memory terms) {
        terms = super.orderTerms();
        if (_timeout != 0) terms.timeout = _timeout;
    }

    function onResult(bytes32 orderId, bytes calldata result) internal override {
        emit Result(orderId, result);
    }

    function onFailure(bytes32 orderId, FailureReason reason) internal override {
        emit Failure(orderId, reason);
    }
}

/// @notice A consumer that names its funder, as one that a factory deploys must.
contract FundedConsumer is TestConsumer {
    constructor(
        IJobOrders jobOrders_,
        address token,
        address[] memory providers,
        address funder
    ) TestConsumer(jobOrders_, token, providers, 2, 1) {
        orderFunder = funder;
    }
}
