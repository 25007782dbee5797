// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../interfaces/IJobOrders.sol";
import {IWindows} from "../interfaces/IWindows.sol";
import {EscrowLib} from "./Escrow.sol";
import {MAX_PLACES} from "./Job.sol";
import {MAX_ORDER_CALLBACK_GAS, ORDER_CARRIER_BPS, ORDER_STANDBY_BPS, OrderTerms} from "./Order.sol";

/// @title Validation of an order's terms
/// @notice Checks an order's terms, and derives its fees, budget and time limits from them.
library OrderTermsLib {
    /// @notice Reverts unless a market with these window limits can run a job under the terms.
    function validate(OrderTerms memory terms, uint32 minWindow, uint32 maxWindow) internal pure {
        uint256 count = terms.providers.length;
        if (count > MAX_PLACES || uint256(terms.seats) + terms.spares > count) {
            revert IJobOrders.BadProviderCount(count, uint256(terms.seats) + terms.spares, MAX_PLACES);
        }
        for (uint256 i; i < count; ++i) {
            address provider = terms.providers[i];
            if (provider == address(0) || indexOf(terms, provider) != i) revert IJobOrders.BadProvider(provider);
        }
        if (terms.quorum < 2 || terms.quorum > terms.seats || terms.quorum <= terms.seats / 2) {
            revert IJobOrders.BadQuorum(terms.seats, terms.quorum);
        }
        _requireWindow(terms.commitWindow, minWindow, maxWindow);
        _requireWindow(terms.revealWindow, minWindow, maxWindow);
        _requireWindow(terms.turn, minWindow, maxWindow);
        if (terms.timeout < minTimeout(terms)) revert IJobOrders.TimeoutTooShort(terms.timeout, minTimeout(terms));
        if (terms.callbackGas > MAX_ORDER_CALLBACK_GAS) {
            revert IJobOrders.TooMuchCallbackGas(terms.callbackGas, MAX_ORDER_CALLBACK_GAS);
        }
    }

    /// @notice A provider's index in the list, or the list's length if it isn't listed.
    function indexOf(OrderTerms memory terms, address provider) internal pure returns (uint256 index) {
        while (index < terms.providers.length && terms.providers[index] != provider) ++index;
    }

    /// @notice The job's settlement fee.
    function carrierFee(OrderTerms memory terms) internal pure returns (uint256) {
        return EscrowLib.shareOf(terms.maxPrice, ORDER_CARRIER_BPS);
    }

    /// @notice The escrow of a job with every seat and spare at the maximum price.
    function maxEscrow(OrderTerms memory terms) internal pure returns (uint256) {
        uint256 standbyFee = EscrowLib.shareOf(terms.maxPrice, ORDER_STANDBY_BPS);
        return uint256(terms.maxPrice) * terms.seats + standbyFee * terms.spares + carrierFee(terms);
    }

    /// @notice What an order locks, and the most that it can cost.
    function budget(OrderTerms memory terms) internal pure returns (uint256) {
        return maxEscrow(terms) + terms.keeperFee;
    }

    /// @notice The longest time from opening a job until it can be settled, in seconds.
    function jobDuration(OrderTerms memory terms) internal pure returns (uint256) {
        return (3 * uint256(terms.commitWindow) * (uint256(terms.spares) + 1) + 1) / 2 + terms.revealWindow;
    }

    /// @notice The shortest timeout that lets every listed keeper try, in seconds.
    function minTimeout(OrderTerms memory terms) internal pure returns (uint256) {
        return terms.providers.length * (jobDuration(terms) + 2 * uint256(terms.turn));
    }

    function _requireWindow(uint32 window, uint32 minimum, uint32 maximum) private pure {
        if (window < minimum || window > maximum) revert IWindows.WindowOutOfRange(window, minimum, maximum);
    }
}
