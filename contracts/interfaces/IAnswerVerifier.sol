// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Verifier of answers' zero-knowledge proofs
/// @notice Verifies proofs for one circuit and verification key. The market calls the verifier that a quote names and
/// trusts its result, so a new kind of question needs only a new verifier.
/// @dev The public signals are `[cipher, nullifier, root, query]`, each an element of the BN254 scalar field. A proof
/// is the points A, B and C in EIP-197 order: `a0 a1 b00 b01 b10 b11 c0 c1`. In B, the first word of each pair is the
/// imaginary part.
///
/// Warning: a verifier that accepts everything lets its provider get paid without answering. Askers and subjects must
/// compare its code hash with one that they know.
interface IAnswerVerifier {
    /// @notice Verifies a proof against its public signals.
    /// @dev The market treats any return value other than a single word of 0 or 1 as a verifier failure.
    /// @param a a point in G1
    /// @param b a point in G2
    /// @param c a point in G1
    /// @param signals cipher, nullifier, root and query
    /// @return whether the proof is valid
    function verifyProof(
        uint256[2] calldata a,
        uint256[2][2] calldata b,
        uint256[2] calldata c,
        uint256[4] calldata signals
    ) external view returns (bool);

    /// @notice Verifies a batch of proofs against their public signals.
    /// @dev Returns false if the batch is empty, or if the arrays differ in length.
    /// @param proofs each proof's points A, B and C
    /// @param signals each proof's cipher, nullifier, root and query
    /// @return whether every proof is valid
    function verifyProofs(uint256[8][] calldata proofs, uint256[4][] calldata signals) external view returns (bool);
}
