// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Amounts} from "../types/Amounts.sol";
import {ILedger} from "../interfaces/ILedger.sol";

/// @title A market's internal accounting
/// @notice Makes every change to balances and totals. Each token that the market holds is available (`free`), locked as
/// a bond, in escrow, in quarantine, or burned. Escrow and quarantine have no total here, so the inheriting market must
/// never credit or burn more than it moved into them.
/// @dev It has no assembly, external calls or loops, so that the SMTChecker can analyze it. docs/security/formal.md
/// lists what is proved. Every amount is part of the token's `held` total, which fits in 96 bits, so sums can't
/// overflow.
abstract contract Books {
    /// @dev The lower amount is the available balance, and the upper one the locked balance.
    mapping(address token => mapping(address owner => Amounts account)) internal _accounts;
    /// @dev The lower amount is the total held, and the upper one the total burned.
    mapping(address token => Amounts totals) internal _totals;

    /// @dev Returns an account's available balance.
    function _freeOf(address token, address owner) internal view returns (uint256) {
        return _accounts[token][owner].lower();
    }

    /// @dev Adds a deposit to the available balance and the total held. The caller must keep that total below 2^96.
    function _recordDeposit(address token, address owner, uint256 amount) internal {
        _totals[token] = _totals[token].addLower(amount);
        _accounts[token][owner] = _accounts[token][owner].addLower(amount);
    }

    /// @dev Subtracts a withdrawal from the available balance and the total held.
    function _recordWithdrawal(address token, address owner, uint256 amount) internal {
        _accounts[token][owner] = _subtractFree(token, owner, amount);
        _totals[token] = _totals[token].subLower(amount);
    }

    /// @dev Moves funds from the available balance into escrow.
    function _escrow(address token, address owner, uint256 amount) internal {
        _accounts[token][owner] = _subtractFree(token, owner, amount);
    }

    /// @dev Moves funds from escrow or quarantine into the available balance.
    function _credit(address token, address owner, uint256 amount) internal {
        _release(token, owner, 0, amount);
    }

    /// @dev Locks part of the available balance as a bond.
    function _lock(address token, address owner, uint256 amount) internal {
        if (amount != 0) _accounts[token][owner] = _subtractFree(token, owner, amount).addUpper(amount);
    }

    /// @dev Unlocks `bond`, and moves `pay` from escrow into the available balance.
    function _release(address token, address owner, uint256 bond, uint256 pay) internal {
        uint256 gain;
        unchecked {
            gain = bond + pay; // can't overflow: both are part of `held`
        }
        if (gain != 0) _accounts[token][owner] = _accounts[token][owner].addLower(gain).subUpper(bond);
    }

    /// @dev Takes a bond out of the locked balance. The caller must burn or quarantine it.
    function _seize(address token, address owner, uint256 bond) internal {
        if (bond != 0) _accounts[token][owner] = _accounts[token][owner].subUpper(bond);
    }

    /// @dev Counts seized funds as burned. The tokens stay in the contract permanently.
    function _burn(address token, uint256 amount) internal {
        if (amount != 0) _totals[token] = _totals[token].addUpper(amount);
    }

    /// @dev Returns the account with `amount` less available, for the caller to store. Reverts if it has too little.
    function _subtractFree(address token, address owner, uint256 amount) private view returns (Amounts account) {
        account = _accounts[token][owner];
        uint256 free = account.lower();
        if (free < amount) revert ILedger.InsufficientFree(token, owner, uint96(free), amount); // fits in 96 bits
        return account.subLower(amount);
    }
}
