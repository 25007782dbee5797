// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Poseidon hash with one input
/// @notice The Poseidon contracts from circomlibjs, over the BN254 scalar field. Inputs are reduced modulo the field's
/// order.
interface IPoseidon1 {
    /// @notice Computes the Poseidon hash.
    /// @param input the field elements to hash
    /// @return digest a field element
    function poseidon(uint256[1] calldata input) external pure returns (uint256 digest);
}

/// @title Poseidon hash with two inputs
/// @notice See {IPoseidon1}.
interface IPoseidon2 {
    /// @notice Computes the Poseidon hash.
    /// @param input the field elements to hash
    /// @return digest a field element
    function poseidon(uint256[2] calldata input) external pure returns (uint256 digest);
}

/// @title Poseidon hash with six inputs
/// @notice See {IPoseidon1}.
interface IPoseidon6 {
    /// @notice Computes the Poseidon hash.
    /// @param input the field elements to hash
    /// @return digest a field element
    function poseidon(uint256[6] calldata input) external pure returns (uint256 digest);
}
