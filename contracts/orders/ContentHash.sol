// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title The content hash of a public job
/// @notice Recomputes a request's `contentHash` on chain, which ties a job to the ordered program and input. A public
/// job's keys derive from a well-known secret, so anyone can compute the salts and hash the package's parts. See
/// docs/protocol/keys.md.
library ContentHash {
    bytes32 private constant PUBLIC_SECRET = keccak256("quorate/requester/public/v1");
    bytes32 private constant LABEL = "quorate/package-parts/v1";
    bytes32 private constant INNER = 0x3636363636363636363636363636363636363636363636363636363636363636;
    bytes32 private constant OUTER = 0x5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c;

    /// @notice Computes the content hash of a program with an input.
    /// @param parts a published program's parts, so at most 16
    /// @param inputHash SHA-256 of the input
    /// @param nonce the request's nonce
    /// @param market where the job runs, on this chain
    function compute(
        bytes[] calldata parts,
        bytes32 inputHash,
        uint256 nonce,
        address market
    ) internal view returns (bytes32) {
        // HKDF is an extraction with the salt, then an expansion with the info and a counter of 1. HMAC hashes a key
        // that is longer than a block, as this salt is.
        bytes32 salt = sha256(abi.encodePacked(nonce, block.chainid, market));
        bytes32 packageKey = _hmac(_extract(salt, PUBLIC_SECRET), "quorate/requester/package-key/v1\x01");
        bytes32 contentKey = _hmac(_extract(0, packageKey), "quorate/content-key/v1\x01");
        bytes32 saltKey = _extract(0, contentKey);

        bytes32[] memory hashes = new bytes32[](parts.length > 8 ? 16 : 8);
        for (uint32 i; i < hashes.length; ++i) {
            bytes32 partSalt = _hmac(saltKey, abi.encodePacked("quorate/part-salt/v1", i, "\x01"));
            if (i >= parts.length) hashes[i] = keccak256(bytes.concat(partSalt));
            else if (bytes32(parts[i]) == 0) hashes[i] = keccak256(bytes.concat(partSalt, inputHash, "input"));
            else hashes[i] = keccak256(bytes.concat(partSalt, parts[i]));
        }
        return keccak256(abi.encodePacked(LABEL, hashes));
    }

    function _extract(bytes32 salt, bytes32 secret) private pure returns (bytes32) {
        return _hmac(salt, bytes.concat(secret));
    }

    /// @dev HMAC-SHA256 with a 32-byte key, which is padded with zeros to the 64-byte block.
    function _hmac(bytes32 key, bytes memory message) private pure returns (bytes32) {
        return sha256(bytes.concat(key ^ OUTER, OUTER, sha256(bytes.concat(key ^ INNER, INNER, message))));
    }
}
