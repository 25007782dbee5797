// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {IERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/IERC20Permit.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {Amounts} from "../types/Amounts.sol";
import {ILedger} from "../interfaces/ILedger.sol";
import {Books} from "./Books.sol";

/// @title Deposits and withdrawals
/// @notice The only code in a market that transfers ERC-20 tokens. Everything else moves internal balances in {Books}.
/// It measures token balances around each transfer, so that a token with fees can't spend other accounts' funds.
abstract contract Ledger is ILedger, Books, ReentrancyGuardTransient {
    using SafeERC20 for IERC20;

    /// @inheritdoc ILedger
    function deposit(address token, address account, uint96 amount) external nonReentrant {
        _deposit(token, account, amount);
    }

    /// @inheritdoc ILedger
    function depositWithPermit(
        address token,
        address account,
        uint96 amount,
        uint256 deadline,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external nonReentrant {
        // Interaction: ignore a failure, since anyone can front-run a permit. The transfer reverts without an
        // allowance.
        // solhint-disable-next-line no-empty-blocks
        try IERC20Permit(token).permit(msg.sender, address(this), amount, deadline, v, r, s) {} catch {}
        _deposit(token, account, amount);
    }

    /// @inheritdoc ILedger
    function withdraw(address token, address to, uint96 amount) external nonReentrant {
        // Check:
        _requireRecipient(to);

        // Effect:
        _recordWithdrawal(token, msg.sender, amount);
        emit Withdrawn({token: token, account: msg.sender, to: to, amount: amount});

        // Interaction:
        uint256 balanceBefore = _balanceOf(token, address(this));
        IERC20(token).safeTransfer(to, amount);

        // Check: a fee charged on top of `amount` may come out of a surplus, but not out of other accounts' funds.
        uint256 balance = _balanceOf(token, address(this));
        uint256 totalHeld = _totals[token].lower();
        if (balance < totalHeld && balanceBefore > balance + amount) revert BalanceBelowHeld(token, balance, totalHeld);
    }

    /// @inheritdoc ILedger
    function accountOf(address token, address owner) external view returns (uint96 free, uint96 locked) {
        Amounts account = _accounts[token][owner];
        return (uint96(account.lower()), uint96(account.upper())); // 96 bits each
    }

    /// @inheritdoc ILedger
    function held(address token) external view returns (uint96) {
        return uint96(_totals[token].lower()); // 96 bits
    }

    /// @inheritdoc ILedger
    function burnt(address token) external view returns (uint96) {
        return uint96(_totals[token].upper()); // 96 bits
    }

    function _deposit(address token, address account, uint96 amount) private {
        // Check:
        _requireRecipient(account);

        // Interaction: transfer first, to measure what arrives. Deposits and withdrawals can't be reentered, and
        // nothing else changes `held`.
        uint256 balanceBefore = _balanceOf(token, address(this));
        uint256 payerBefore = _balanceOf(token, msg.sender);
        IERC20(token).safeTransferFrom(msg.sender, address(this), amount);
        uint256 balance = _balanceOf(token, address(this));

        // Check:
        if (balance < balanceBefore || balance - balanceBefore != amount) {
            revert UnexpectedTransfer(token, balance < balanceBefore ? 0 : balance - balanceBefore, amount);
        }
        // A token that charges the sender on top would also charge the market for each withdrawal.
        uint256 payer = _balanceOf(token, msg.sender);
        if (payerBefore > payer + amount) revert UnexpectedTransfer(token, payerBefore - payer, amount);
        uint256 totalHeld = _totals[token].lower() + amount;
        if (totalHeld > type(uint96).max) revert HeldAboveMaximum(token, totalHeld, type(uint96).max);
        if (balance < totalHeld) revert BalanceBelowHeld(token, balance, totalHeld);

        // Effect:
        _recordDeposit(token, account, amount);
        emit Deposited({token: token, account: account, payer: msg.sender, amount: amount});
    }

    function _balanceOf(address token, address account) private view returns (uint256) {
        return IERC20(token).balanceOf(account);
    }

    /// @dev Rejects the zero address and the market itself, where funds would be lost.
    function _requireRecipient(address account) private view {
        if (account == address(0) || account == address(this)) revert UselessAddress(account);
    }
}
