// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

// Storage and log cheatcodes, with their helpers.
// solhint-disable one-contract-per-file

/// @notice Cheatcodes for raw storage, to test layouts that no view exposes, and states that calls can't reach.
interface VmStorage {
    function load(address account, bytes32 slot) external view returns (bytes32);
    function store(address account, bytes32 slot, bytes32 value) external;
}

/// @notice Cheatcodes that record events.
interface VmLogs {
    struct Log {
        bytes32[] topics;
        bytes data;
        address emitter;
    }

    function recordLogs() external;
    function getRecordedLogs() external returns (Log[] memory);
}

/// @notice Finds a mapping's entries without knowing the contract's storage layout.
library Slots {
    VmStorage private constant VM = VmStorage(0x7109709ECfa91a80626fF3989D68f67F5b1DD12D);
    uint256 private constant VARIABLES = 32;

    /// @notice Returns the slot for `key` in the first mapping where it's nonzero.
    function find(address account, bytes32 key) internal view returns (bytes32 slot) {
        for (uint256 variable; variable < VARIABLES; ++variable) {
            slot = keccak256(abi.encode(key, variable));
            if (VM.load(account, slot) != 0) return slot;
        }
        revert("nothing is stored under this key");
    }

    /// @notice Reads a slot.
    function read(address account, bytes32 slot) internal view returns (uint256) {
        return uint256(VM.load(account, slot));
    }

    /// @notice Writes a slot.
    function write(address account, bytes32 slot, uint256 value) internal {
        VM.store(account, slot, bytes32(value));
    }
}
