// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title A market's window limits
/// @notice Every commit, reveal and answer window must be within two limits that are fixed at deployment.
interface IWindows {
    /// @notice A window is shorter than {minWindow} or longer than {maxWindow}. All values are in seconds.
    error WindowOutOfRange(uint32 window, uint32 minimum, uint32 maximum);
    /// @notice The window limits passed to the constructor are out of range. All values are in seconds.
    /// @param minimum the requested {minWindow}
    /// @param maximum the requested {maxWindow}
    /// @param lowest the lowest allowed `minimum`
    /// @param highest the highest allowed `maximum`
    error MarketWindowsOutOfRange(uint32 minimum, uint32 maximum, uint32 lowest, uint32 highest);

    /// @notice Returns the shortest allowed window, in seconds.
    function minWindow() external view returns (uint32);

    /// @notice Returns the longest allowed window, in seconds.
    function maxWindow() external view returns (uint32);
}
