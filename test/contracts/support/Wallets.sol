// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC1271} from "@openzeppelin/contracts/interfaces/IERC1271.sol";

/// @notice An ERC-1271 account that accepts, rejects or misbehaves on demand.
contract Wallet is IERC1271 {
    enum Mood {
        Accept,
        AcceptLong, // the magic value in 64 bytes
        WrongMagic,
        DirtyMagic, // the magic value, with nonzero padding
        Short, // 4 bytes
        Revert,
        Burn, // all gas
        Bomb // 128 KiB of return data
    }

    Mood public mood;

    function set(Mood mood_) external {
        mood = mood_;
    }

    /// @notice Makes any call as this account.
    function run(address target, bytes calldata data) external {
        (bool success, ) = target.call(data);
        require(success, "call failed");
    }

    function isValidSignature(bytes32, bytes calldata) external view returns (bytes4) {
        Mood mood_ = mood;
        bytes32 magic = bytes32(IERC1271.isValidSignature.selector);
        if (mood_ == Mood.WrongMagic) magic = bytes32(bytes4(0xffffffff));
        if (mood_ == Mood.DirtyMagic) magic |= bytes32(uint256(1));
        if (mood_ == Mood.Revert) revert("no");
        if (mood_ == Mood.Burn) while (true) {}
        uint256 size = 32;
        if (mood_ == Mood.AcceptLong) size = 64;
        if (mood_ == Mood.Short) size = 4;
        if (mood_ == Mood.Bomb) size = 1 << 17;
        assembly {
            mstore(0, magic)
            return(0, size)
        }
    }
}

/// @notice An account whose signatures are valid but expensive to check, like a passkey's without a precompile.
contract DearWallet is IERC1271 {
    uint256 public cost = 300_000;

    function setCost(uint256 cost_) external {
        cost = cost_;
    }

    function isValidSignature(bytes32, bytes calldata) external view returns (bytes4) {
        uint256 cost_ = cost;
        uint256 begun = gasleft();
        while (begun - gasleft() < cost_) {}
        return IERC1271.isValidSignature.selector;
    }
}

/// @notice An account that tries to reenter during a signature check, and then accepts the signature.
/// @dev It doesn't implement `IERC1271`, whose function is a view. Only the market's static call stops it.
contract ReentrantWallet {
    address private _target;
    bytes private _payload;

    /// @notice Sets the reentrant call.
    function prepare(address target, bytes calldata data) external {
        (_target, _payload) = (target, data);
    }

    function isValidSignature(bytes32, bytes calldata) external returns (bytes4) {
        // Accept the signature whether or not the call succeeds.
        (bool success, ) = _target.call(_payload);
        success;
        return IERC1271.isValidSignature.selector;
    }
}
