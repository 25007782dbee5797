// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @dev 100%, in basis points.
uint16 constant BPS = 10_000;

/// @notice The running totals from which a job's escrow is computed.
struct Escrow {
    uint256 highest; // highest price among seats and spares, which covers whoever ends up in a seat
    uint256 beside; // the shadows' prices plus the spares' standby fees
}

using EscrowLib for Escrow global;

/// @title A job's escrow
/// @notice The escrow isn't stored. It's computed from the panel when the job opens, and again at settlement.
library EscrowLib {
    /// @notice Adds one panel member.
    /// @param place its panel index
    /// @param seats the number of seats, which come first in the panel
    /// @param shadows the first shadow's panel index. Spares come between the seats and the shadows
    /// @param price the member's price, in base units
    /// @param standbyBps the standby fee, in basis points of the price
    function add(
        Escrow memory self,
        uint256 place,
        uint256 seats,
        uint256 shadows,
        uint256 price,
        uint256 standbyBps
    ) internal pure {
        if (place >= shadows) {
            self.beside += price;
            return;
        }
        if (price > self.highest) self.highest = price;
        if (place >= seats) self.beside += shareOf(price, standbyBps);
    }

    /// @notice Returns the escrow: every seat at the highest price, plus shadows, standby fees and the settlement fee.
    function total(Escrow memory self, uint256 seats, uint256 carrierFee) internal pure returns (uint256) {
        return seats * self.highest + self.beside + carrierFee;
    }

    /// @notice Returns `bps` basis points of `amount`, rounded down in the requester's favor. `bps` is at most 10000.
    function shareOf(uint256 amount, uint256 bps) internal pure returns (uint256) {
        unchecked {
            return (amount * bps) / BPS; // can't overflow: amounts are below 2^96
        }
    }
}
