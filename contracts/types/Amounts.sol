// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @notice Two amounts below 2^96, packed as `lower + upper * 2^96`, so that one storage write changes both.
type Amounts is uint256;

using AmountsLib for Amounts global;

/// @title Arithmetic on packed amounts
/// @notice Reads and updates {Amounts}. Updates return the new value, for the caller to store.
/// @dev It uses multiplication, division and remainders, which the proofs in test/contracts/formal can follow, and the
/// optimizer turns into shifts and masks. Callers must keep both amounts below 2^96.
library AmountsLib {
    uint256 private constant UPPER = 2 ** 96;

    /// @notice Returns the lower amount.
    function lower(Amounts self) internal pure returns (uint256) {
        return Amounts.unwrap(self) % UPPER;
    }

    /// @notice Returns the upper amount.
    function upper(Amounts self) internal pure returns (uint256) {
        return Amounts.unwrap(self) / UPPER;
    }

    /// @notice Adds to the lower amount.
    function addLower(Amounts self, uint256 amount) internal pure returns (Amounts) {
        unchecked {
            return Amounts.wrap(Amounts.unwrap(self) + amount); // an amount is below 2^96
        }
    }

    /// @notice Subtracts from the lower amount.
    /// @dev The caller must ensure `amount <= lower`. Otherwise this silently borrows from the upper amount.
    function subLower(Amounts self, uint256 amount) internal pure returns (Amounts) {
        return Amounts.wrap(Amounts.unwrap(self) - amount);
    }

    /// @notice Adds to the upper amount.
    function addUpper(Amounts self, uint256 amount) internal pure returns (Amounts) {
        unchecked {
            return Amounts.wrap(Amounts.unwrap(self) + _raised(amount)); // both upper amounts are below 2^96
        }
    }

    /// @notice Subtracts from the upper amount, and reverts on underflow.
    function subUpper(Amounts self, uint256 amount) internal pure returns (Amounts) {
        return Amounts.wrap(Amounts.unwrap(self) - _raised(amount));
    }

    /// @dev Shifts an amount into the upper position.
    function _raised(uint256 amount) private pure returns (uint256) {
        unchecked {
            return amount * UPPER; // an amount is below 2^96
        }
    }
}
