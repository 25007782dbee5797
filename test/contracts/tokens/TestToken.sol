// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {ERC20Permit} from "@openzeppelin/contracts/token/ERC20/extensions/ERC20Permit.sol";

/// @title Test token
/// @notice An ERC-20 token with permits, which anyone can mint. Use it only on local chains and in tests.
contract TestToken is ERC20, ERC20Permit {
    uint8 private immutable _decimals;

    /// @param name the token's name, which is also the name of the permit's signing domain
    /// @param symbol ticker
    /// @param decimals_ the number of decimals
    constructor(string memory name, string memory symbol, uint8 decimals_) ERC20(name, symbol) ERC20Permit(name) {
        _decimals = decimals_;
    }

    /// @notice Mints `amount` base units for `to`.
    function mint(address to, uint256 amount) external {
        _mint(to, amount);
    }

    /// @inheritdoc ERC20
    function decimals() public view override returns (uint8) {
        return _decimals;
    }
}
