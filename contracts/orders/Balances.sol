// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {IJobOrders} from "../interfaces/IJobOrders.sol";

/// @title Balances of consumers and keepers
/// @notice Tracks the deposits that pay for budgets and stakes. The tokens themselves are pooled in this contract's
/// account in the market, so the market's checks on nonstandard tokens apply.
/// @dev Every amount is part of what the market holds, which fits in 96 bits.
abstract contract Balances is IJobOrders {
    using SafeERC20 for IERC20;

    struct Account {
        uint96 balance;
        uint64 orders; // the next order's nonce, in the slot that placing an order writes anyway
        bool hasStaked; // keeps the slot nonzero, so that a keeper can't make the settlement callback pay for a new one
    }

    IJobMarket internal immutable _market;
    mapping(address token => mapping(address owner => Account account)) private _accounts;
    /// @dev The sum of all balances and budgets. Anything more in the market account is a refund or a donation. A
    /// token's hook can settle a job, so this must be exact at every external call.
    mapping(address token => uint256 amount) private _owed;

    /// @param market_ the job market
    constructor(IJobMarket market_) {
        _market = market_;
    }

    /// @inheritdoc IJobOrders
    function deposit(address token, address account, uint96 amount) external {
        // Check:
        _requireRecipient(account);

        // Interaction: before the effects, because the market also credits the deposit only after its transfer. It
        // reverts unless the full amount arrives.
        IERC20(token).safeTransferFrom(msg.sender, address(this), amount);
        IERC20(token).forceApprove(address(_market), amount);
        _market.deposit(token, address(this), amount);

        // Effect:
        _credit(token, account, amount);
        _owed[token] += amount;
        emit Deposited({token: token, account: account, payer: msg.sender, amount: amount});
    }

    /// @inheritdoc IJobOrders
    function withdraw(address token, address to, uint96 amount) external {
        // Check:
        _requireRecipient(to);

        // Effect:
        _debitOutflow(token, msg.sender, amount);
        emit Withdrawn({token: token, account: msg.sender, to: to, amount: amount});

        // Interaction:
        _market.withdraw(token, to, amount);
    }

    /// @inheritdoc IJobOrders
    function market() external view returns (address) {
        return address(_market);
    }

    /// @inheritdoc IJobOrders
    function balanceOf(address token, address account) external view returns (uint96) {
        return _accounts[token][account].balance;
    }

    /// @dev Measures a job's refund, which the market doesn't report, as the market account's excess over `_owed`, up
    /// to `escrow`. The caller must credit it.
    function _collectRefund(address token, uint256 escrow) internal returns (uint256 refund) {
        (uint96 free, ) = _market.accountOf(token, address(this));
        refund = Math.min(free - _owed[token], escrow);
        _owed[token] += refund;
    }

    /// @dev Takes a job's escrow from a keeper's balance.
    function _stake(address token, address keeper, uint256 amount) internal {
        Account storage account = _debitOutflow(token, keeper, amount);
        account.hasStaked = true;
    }

    /// @dev Subtracts from a balance. `_owed` is unchanged, as it must be when the funds become a budget.
    function _debit(address token, address owner, uint256 amount) internal returns (Account storage) {
        Account storage account = _requireBalance(token, owner, amount);
        account.balance -= uint96(amount);
        return account;
    }

    /// @dev Adds funds from a budget, a refund or a deposit to a balance.
    function _credit(address token, address owner, uint256 amount) internal {
        _accounts[token][owner].balance += uint96(amount);
    }

    function _requireBalance(address token, address owner, uint256 amount) internal view returns (Account storage) {
        Account storage account = _accounts[token][owner];
        if (account.balance < amount) revert InsufficientBalance(token, owner, account.balance, amount);
        return account;
    }

    /// @dev Subtracts from a balance and from `_owed`, for funds that leave the market account.
    function _debitOutflow(address token, address owner, uint256 amount) private returns (Account storage) {
        Account storage account = _debit(token, owner, amount);
        _owed[token] -= amount;
        return account;
    }

    /// @dev Rejects the zero address and this contract, where funds would be lost.
    function _requireRecipient(address account) private view {
        if (account == address(0) || account == address(this)) revert UselessAddress(account);
    }
}
