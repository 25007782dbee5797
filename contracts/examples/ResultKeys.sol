// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Result keys from package keys
/// @notice Derives a job's result key by HKDF-SHA256, with the job ID as the salt. See docs/protocol/keys.md. A
/// contract can require the package key instead of the result key. Whoever submits a result then also publishes the key
/// that decrypts the program and its data.
library ResultKeys {
    bytes32 private constant INNER = 0x3636363636363636363636363636363636363636363636363636363636363636;
    bytes32 private constant OUTER = 0x5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c5c;

    /// @notice Returns a job's result key, for {IJobMarket-verifyResult}.
    /// @param packageKey the key that encrypts the job's package
    /// @param jobId the request's EIP-712 digest
    /// @return the result key
    function resultKeyOf(bytes32 packageKey, bytes32 jobId) internal pure returns (bytes32) {
        return _hmac(_hmac(jobId, bytes.concat(packageKey)), "quorate/result-key/v1\x01");
    }

    /// @dev HMAC-SHA256 with a 32-byte key, which is padded with zeros to the 64-byte block.
    function _hmac(bytes32 key, bytes memory message) private pure returns (bytes32) {
        return sha256(bytes.concat(key ^ OUTER, OUTER, sha256(bytes.concat(key ^ INNER, INNER, message))));
    }
}
