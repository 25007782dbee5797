// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "./IJobOrders.sol";

/// @title What version 2 adds to {IJobOrders}
/// @notice Only keepers need it. docs/protocol/orders.md lists how version 1 differs.
interface IJobOrdersV2 is IJobOrders {
    /// @notice The job isn't an order's, isn't settled, or its settlement is already recorded.
    error NothingToRecover(bytes32 jobId);

    /// @notice Records a settlement whose callback from the market failed (O9). Anyone can call, with any gas limit.
    /// @dev Requirements: this contract opened the job, its callback is pending, and it wasn't recovered before.
    ///
    /// Warning: call it at once. Until then, another job's settlement can count this job's refund as its own.
    /// @param jobId from {OrderOpened}
    function recoverSettlement(bytes32 jobId) external;

    /// @notice Returns 2. Version 1 has no such function, and reverts.
    function version() external pure returns (uint256);
}
