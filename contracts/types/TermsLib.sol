// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Terms, MAX_PLACES, SET_VOTES} from "./Job.sol";

/// @title A job's terms in calldata
/// @notice Hashes the terms that a call passes, and reads their fields without Solidity's range and bounds checks.
/// @dev The getters are only safe once {hash} has matched the job's stored hash. That hash is over `abi.encode(terms)`,
/// so a match proves that the calldata is canonical: the places are at the expected offset, and no word has dirty high
/// bits. Any other encoding of the same terms hashes differently, and is rejected.
library TermsLib {
    /// @notice Hashes the raw calldata, which gives `keccak256(abi.encode(terms))` if it's canonically encoded. Returns
    /// zero if there are too many places.
    function hash(Terms calldata terms) internal pure returns (bytes32 digest) {
        uint256 places;
        // The layout is 14 fields, the offset of the places, their count, and then two words per place.
        // solhint-disable-next-line no-inline-assembly
        assembly {
            places := calldataload(add(terms, 0x1e0))
        }
        if (places > MAX_PLACES) return 0;
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let free := mload(0x40)
            let size := add(0x200, mul(places, 0x40))
            mstore(free, 0x20)
            calldatacopy(add(free, 0x20), terms, size)
            digest := keccak256(free, add(size, 0x20))
        }
    }

    // Getters. Each requires terms whose hash has been checked.

    /// @notice The account that pays for the job.
    function requesterOf(Terms calldata terms) internal pure returns (address) {
        return address(uint160(_word(terms, 0x00)));
    }

    /// @notice The ERC-20 token of all amounts.
    function tokenOf(Terms calldata terms) internal pure returns (address) {
        return address(uint160(_word(terms, 0x20)));
    }

    /// @notice Each provider's bond.
    function bondOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x40);
    }

    /// @notice The settlement fee, paid to the account whose call settles the job.
    function carrierFeeOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x60);
    }

    /// @notice The number of seats.
    function seatsOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x80);
    }

    /// @notice The number of matching votes that a result needs.
    function quorumOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0xa0);
    }

    /// @notice The number of spares.
    function sparesOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0xc0);
    }

    /// @notice The no-result fee, in basis points of the price.
    function calloutBpsOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0xe0);
    }

    /// @notice The standby fee, in basis points of the price.
    function standbyBpsOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x100);
    }

    /// @notice The time to commit, in seconds.
    function commitWindowOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x120);
    }

    /// @notice The time to reveal, in seconds.
    function revealWindowOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x140);
    }

    /// @notice Whether the job has the {SET_VOTES} flag.
    function hasSetVotes(Terms calldata terms) internal pure returns (bool) {
        return _word(terms, 0x160) & SET_VOTES != 0;
    }

    /// @notice The contract to call after settlement, or zero for none.
    function callbackOf(Terms calldata terms) internal pure returns (address) {
        return address(uint160(_word(terms, 0x180)));
    }

    /// @notice The callback's gas limit.
    function callbackGasOf(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x1a0);
    }

    /// @notice The panel's size.
    function count(Terms calldata terms) internal pure returns (uint256) {
        return _word(terms, 0x1e0);
    }

    /// @notice The provider at `place`.
    /// @dev Requires `place < count`.
    function providerOf(Terms calldata terms, uint256 place) internal pure returns (address) {
        return address(uint160(_placeWord(terms, place, 0x200)));
    }

    /// @notice The price at `place`.
    /// @dev Requires `place < count`.
    function priceOf(Terms calldata terms, uint256 place) internal pure returns (uint256) {
        return _placeWord(terms, place, 0x220);
    }

    function _placeWord(Terms calldata terms, uint256 place, uint256 offset) private pure returns (uint256) {
        unchecked {
            // Can't overflow: places are below 16.
            return _word(terms, offset + (place << 6));
        }
    }

    /// @dev Reads the word at a byte offset into the terms.
    function _word(Terms calldata terms, uint256 offset) private pure returns (uint256 value) {
        // solhint-disable-next-line no-inline-assembly
        assembly {
            value := calldataload(add(terms, offset))
        }
    }
}
