// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Callbacks for the mocks
/// @notice A Solidity test is one transaction, so storage that it has used is nearly free in a callback. On chain, the
/// callback pays in full. This fails one that is sure to run out of gas there.
/// @dev It uses lower bounds. For the exact gas, turn on `isolate` in Hardhat or Foundry.
library MockCallbacks {
    /// @dev As the cheatcode `stopAndReturnStateDiff` encodes it.
    struct StorageAccess {
        address account;
        bytes32 slot;
        bool isWrite;
        bytes32 previousValue;
        bytes32 newValue;
        bool reverted;
    }

    /// @dev Likewise, without the members that aren't needed.
    struct AccountAccess {
        bytes32[12] skipped;
        StorageAccess[] storageAccesses;
    }

    struct Slot {
        bytes32 key;
        bool isChanged;
    }

    address private constant VM = address(uint160(uint256(keccak256("hevm cheat code"))));
    // From EIP-2929 and EIP-2200.
    uint256 private constant COLD_GAS = 2_100;
    uint256 private constant WARM_GAS = 100;
    uint256 private constant CREATE_GAS = 20_000;
    uint256 private constant CHANGE_GAS = 2_900;

    /// @dev Calls with `gasLimit`. The reason is empty if that isn't enough.
    function callBack(
        address target,
        uint256 gasLimit,
        bytes memory data
    ) internal returns (bool success, bytes memory reason) {
        if (_isCold(target)) return target.call{gas: gasLimit}(data);

        (bool isRecording, ) = VM.call(abi.encodeWithSignature("startStateDiffRecording()"));
        uint256 used;
        (success, reason, used) = _measure(target, gasLimit, data);
        (bool hasStopped, bytes memory diff) = VM.call(abi.encodeWithSignature("stopAndReturnStateDiff()"));

        // A real chain has no cheatcodes, but there each callback has its own transaction anyway.
        bool isRecorded = isRecording && hasStopped && diff.length != 0;
        if (success && isRecorded && !_fits(abi.decode(diff, (AccountAccess[])), gasLimit, used)) return (false, "");
    }

    /// @dev Whether this transaction hasn't used a contract yet, so that a call to it has its real cost.
    function _isCold(address target) private view returns (bool) {
        uint256 before = gasleft();
        return target.code.length == 0 || before - gasleft() > COLD_GAS;
    }

    /// @dev In assembly, so that copying `data` isn't counted.
    function _measure(
        address target,
        uint256 gasLimit,
        bytes memory data
    ) private returns (bool success, bytes memory reason, uint256 used) {
        uint256 size;
        assembly ("memory-safe") {
            used := gas()
            success := call(gasLimit, target, 0, add(data, 0x20), mload(data), 0, 0)
            used := sub(used, gas())
            size := returndatasize()
        }

        reason = new bytes(size);
        assembly ("memory-safe") {
            returndatacopy(add(reason, 0x20), 0, size)
        }
    }

    function _fits(AccountAccess[] memory calls, uint256 gasLimit, uint256 used) private pure returns (bool) {
        Slot[] memory slots = new Slot[](gasLimit / COLD_GAS + 1);
        uint256 total = 0;

        for (uint256 i = 0; i < calls.length; ++i) {
            for (uint256 j = 0; j < calls[i].storageAccesses.length; ++j) {
                total += _charge(slots, calls[i].storageAccesses[j]);
                if (total > gasLimit) return false;
            }
        }

        // Recording warms each slot before its use.
        for (uint256 i = 0; slots[i].key != 0; ++i) used += COLD_GAS - WARM_GAS;
        return used <= gasLimit;
    }

    /// @dev Prices a slot's first use and its first change, and notes them in `slots`.
    function _charge(Slot[] memory slots, StorageAccess memory access) private pure returns (uint256 cost) {
        bytes32 key = keccak256(abi.encode(access.account, access.slot));
        uint256 index = 0;
        while (slots[index].key != 0 && slots[index].key != key) ++index;

        Slot memory slot = slots[index];
        if (slot.key == 0) (slot.key, cost) = (key, COLD_GAS);
        if (slot.isChanged || access.newValue == access.previousValue) return cost;

        slot.isChanged = true;
        cost += access.previousValue == 0 ? CREATE_GAS : CHANGE_GAS;
    }
}
