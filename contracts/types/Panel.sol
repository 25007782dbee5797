// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Request, SignedOffer} from "./Job.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";

/// @notice A memory pointer to a job's panel: its length, then each member's provider and price. That is the ABI
/// encoding of a `Place[]`, so it can be copied as is into the terms' hash and the event.
type Panel is uint256;

using Panels for Panel global;

/// @title A job's panel during `open`
/// @notice Builds the panel in memory, hashes it into the job's terms, and emits it.
/// @dev It uses assembly, because Solidity would copy each word three times: into memory, the terms and the event.
library Panels {
    /// @notice Allocates a zeroed panel.
    /// @dev The caller must bound `places`.
    function create(uint256 places) internal pure returns (Panel panel) {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            panel := mload(0x40)
            let size := add(0x20, shl(6, places))
            mstore(panel, places)
            calldatacopy(add(panel, 0x20), calldatasize(), shl(6, places)) // zeros
            mstore(0x40, add(panel, size))
        }
    }

    /// @notice Sets the provider and price at `place`.
    /// @dev There is no bounds check.
    function set(Panel panel, uint256 place, address provider, uint256 price) internal pure {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let slot := add(add(panel, 0x20), shl(6, place))
            mstore(slot, shr(96, shl(96, provider)))
            mstore(add(slot, 0x20), price)
        }
    }

    /// @notice Returns the provider at `place`.
    /// @dev There is no bounds check.
    function providerOf(Panel panel, uint256 place) internal pure returns (address provider) {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            provider := mload(add(add(panel, 0x20), shl(6, place)))
        }
    }

    /// @notice Returns the price at `place`.
    /// @dev There is no bounds check.
    function priceOf(Panel panel, uint256 place) internal pure returns (uint256 price) {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            price := mload(add(add(panel, 0x40), shl(6, place)))
        }
    }

    /// @notice Returns `keccak256(abi.encode(terms))` for the job that this request and panel open.
    function termsHash(Panel panel, Request memory request, uint256 spares) internal pure returns (bytes32 digest) {
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let free := mload(0x40)
            mstore(free, 0x20)
            mcopy(add(free, 0x20), request, 0x40) // requester, token
            mcopy(add(free, 0x60), add(request, 0xe0), 0x80) // bond, carrierFee, seats, quorum
            mstore(add(free, 0xe0), spares)
            mcopy(add(free, 0x100), add(request, 0x1a0), 0xe0) // calloutBps to callbackGas
            mstore(add(free, 0x1e0), 0x1e0) // offset of the places
            let size := add(0x20, shl(6, mload(panel)))
            mcopy(add(free, 0x200), panel, size)
            digest := keccak256(free, add(0x200, size))
        }
    }

    /// @notice Emits {IJobMarket-JobOpened}, with the key wraps straight from calldata.
    /// @param offers one per place
    function emitOpened(
        Panel panel,
        bytes32 jobId,
        Request memory request,
        uint256 spares,
        SignedOffer[] calldata offers
    ) internal {
        bytes32 topic = IJobMarket.JobOpened.selector;
        uint256 data;
        uint256 wraps;
        uint256 end;
        uint256 count = offers.length;
        // The event's data is built past the free memory pointer, so nothing may allocate until it's logged.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            data := mload(0x40)
            let size := add(0x20, shl(6, count))
            mcopy(data, request, 0x2c0)
            mstore(add(data, 0x2c0), spares)
            mstore(add(data, 0x2e0), 0x320) // offset of the places
            mstore(add(data, 0x300), add(0x320, size)) // offset of the key wraps
            mcopy(add(data, 0x320), panel, size)
            mstore(add(data, add(0x320, size)), count)
            wraps := add(data, add(0x340, size))
            end := add(wraps, shl(5, count))
        }
        unchecked {
            // Can't overflow: the offers fit in calldata.
            for (uint256 i; i < count; ++i) {
                bytes calldata wrap = offers[i].keyWrap;
                // solhint-disable-next-line no-inline-assembly
                assembly ("memory-safe") {
                    let size := and(add(wrap.length, 0x1f), not(0x1f))
                    mstore(add(wraps, shl(5, i)), sub(end, wraps))
                    mstore(add(end, size), 0) // zero the last word first, as padding
                    mstore(end, wrap.length)
                    calldatacopy(add(end, 0x20), wrap.offset, wrap.length)
                    end := add(end, add(0x20, size))
                }
            }
        }
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            log3(data, sub(end, data), topic, jobId, caller())
        }
    }
}
