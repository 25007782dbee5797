// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {IJobOrders} from "../interfaces/IJobOrders.sol";

/// @title Balances of consumers and keepers
/// @notice The tokens are in the market, in this contract's account, so the market's rules for odd tokens apply.
/// @dev Every amount is part of what the market holds, which fits in 96 bits.
abstract contract Balances is IJobOrders {
    using SafeERC20 for IERC20;

    struct Account {
        uint96 balance;
        uint64 orders; // placed so far. It shares the slot that an order writes anyway
        bool hasStaked; // keeps the slot in use, so that a keeper can't make the settlement callback pay for a new one
    }

    IJobMarket internal immutable _market;
    mapping(address token => mapping(address owner => Account account)) private _accounts;
    /// @dev All balances and budgets. Whatever the market account has beyond it is a refund or a donation. A token's
    /// hook can settle a job, so this must be exact at every external call.
    mapping(address token => uint256 amount) private _owed;

    /// @param market_ the job market
    constructor(IJobMarket market_) {
        _market = market_;
    }

    /// @inheritdoc IJobOrders
    function deposit(address token, address account, uint96 amount) external {
        // Check:
        _requireUseful(account);
        // Interaction: first, since the market credits the amount last. It reverts unless all of it arrives.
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
        _requireUseful(to);
        // Effect:
        _leave(token, msg.sender, amount);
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

    /// @dev Counts a job's refund as owed, for the caller to credit. The market doesn't report it, so it's measured.
    function _collectRefund(address token, uint256 escrow) internal returns (uint256 refund) {
        (uint96 free, ) = _market.accountOf(token, address(this));
        refund = Math.min(free - _owed[token], escrow);
        _owed[token] += refund;
    }

    /// @dev From a keeper's balance into a job's escrow.
    function _stake(address token, address keeper, uint256 amount) internal {
        Account storage account = _leave(token, keeper, amount);
        account.hasStaked = true;
    }

    /// @dev From a balance into a budget.
    function _debit(address token, address owner, uint256 amount) internal returns (Account storage) {
        Account storage account = _requireBalance(token, owner, amount);
        account.balance -= uint96(amount);
        return account;
    }

    /// @dev From a budget, a refund or a deposit into a balance.
    function _credit(address token, address owner, uint256 amount) internal {
        _accounts[token][owner].balance += uint96(amount);
    }

    function _requireBalance(address token, address owner, uint256 amount) internal view returns (Account storage) {
        Account storage account = _accounts[token][owner];
        if (account.balance < amount) revert InsufficientBalance(token, owner, account.balance, amount);
        return account;
    }

    /// @dev From a balance out of the market account.
    function _leave(address token, address owner, uint256 amount) private returns (Account storage) {
        Account storage account = _debit(token, owner, amount);
        _owed[token] -= amount;
        return account;
    }

    function _requireUseful(address account) private view {
        if (account == address(0) || account == address(this)) revert UselessAddress(account);
    }
}
