// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Many views in one call
/// @notice Makes a list of static calls and returns their results, so that a test can read a whole state at once.
/// @dev The calldata is a 20-byte address followed by list items. If that address has code, all but its first byte is
/// prepended to the list. An item is the target (20 bytes), the calldata's length (2 bytes) and the calldata. For each
/// item, it returns success (1 byte), the return data's length (2 bytes) and the return data.
contract Observer {
    // solhint-disable-next-line no-complex-fallback, payable-fallback -- no selector to encode, nothing to pay
    fallback() external {
        // solhint-disable-next-line no-inline-assembly -- reads and writes packed lists of some kilobytes
        assembly {
            let source := shr(96, calldataload(0))
            let stored := extcodesize(source)
            if stored {
                stored := sub(stored, 1)
            }
            let more := sub(calldatasize(), 20)
            let at := 0x80
            extcodecopy(source, at, 1, stored)
            calldatacopy(add(at, stored), 20, more)
            let end := add(add(at, stored), more)
            let output := and(add(end, 0x1f), not(0x1f))
            let to := output
            for {} lt(at, end) {} {
                let target := shr(96, mload(at))
                let size := shr(240, mload(add(at, 20)))
                let success := staticcall(gas(), target, add(at, 22), size, 0, 0)
                mstore8(to, success)
                mstore(add(to, 1), shl(240, returndatasize()))
                returndatacopy(add(to, 3), 0, returndatasize())
                to := add(add(to, 3), returndatasize())
                at := add(add(at, 22), size)
            }
            return(output, sub(to, output))
        }
    }
}
