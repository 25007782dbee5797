// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Each `require` is an assumption for the solver, so it needs no message.
// solhint-disable reason-string

import {Books} from "../../../contracts/base/Books.sol";
import {Amounts} from "../../../contracts/types/Amounts.sol";

/// @title Proof about deposits
/// @notice From any starting balances, a deposit adds its amount to both the available balance and the total held.
/// scripts/verify/formal.ts proves each `assert`.
/// @dev It first writes arbitrary values to storage. Otherwise the proof could rely on storage starting at zero.
contract EnterProof is Books {
    function prove(address token, address owner, uint256 account, uint256 totals, uint96 amount) external {
        require(account < 2 ** 192);
        require(totals < 2 ** 192);
        _accounts[token][owner] = Amounts.wrap(account);
        _totals[token] = Amounts.wrap(totals);
        _recordDeposit(token, owner, amount);
        assert(Amounts.unwrap(_accounts[token][owner]) == account + amount);
        assert(Amounts.unwrap(_totals[token]) == totals + amount);
    }
}
