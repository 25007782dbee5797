// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IWindows} from "../interfaces/IWindows.sol";

/// @title Limits on commit, reveal and answer windows
/// @notice Fixes the shortest and longest window at deployment. The minimum gives providers time on a chain that is
/// congested or halts for minutes. The maximum bounds how long a job can lock funds: {Jobs} allows up to one and a half
/// commit windows per spare, plus one commit window and the reveal window.
abstract contract Windows is IWindows {
    uint32 private constant LOWEST_WINDOW = 5 minutes;
    uint32 private constant HIGHEST_WINDOW = 7 days;

    /// @inheritdoc IWindows
    uint32 public immutable minWindow;
    /// @inheritdoc IWindows
    uint32 public immutable maxWindow;

    /// @param minWindow_ in seconds. At least 5 minutes, except on the local chains 31337 and 1337
    /// @param maxWindow_ in seconds. At most 7 days
    constructor(uint32 minWindow_, uint32 maxWindow_) {
        uint32 lowest = block.chainid == 31_337 || block.chainid == 1337 ? 1 : LOWEST_WINDOW;
        if (minWindow_ < lowest || maxWindow_ < minWindow_ || maxWindow_ > HIGHEST_WINDOW) {
            revert MarketWindowsOutOfRange(minWindow_, maxWindow_, lowest, HIGHEST_WINDOW);
        }
        (minWindow, maxWindow) = (minWindow_, maxWindow_);
    }

    function _requireWindow(uint32 window) internal view {
        if (window < minWindow || window > maxWindow) revert WindowOutOfRange(window, minWindow, maxWindow);
    }
}
