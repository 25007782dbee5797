// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {MessageHashUtils} from "@openzeppelin/contracts/utils/cryptography/MessageHashUtils.sol";
import {SignerFault} from "../types/Agent.sol";
import {Request, SetSignature, SignedOffer, OfferFault} from "../types/Job.sol";
import {Agents} from "./Agents.sol";

/// @title The job market's EIP-712 messages
/// @notice Hashes requests, offers, commitments and commitment sets, and checks the providers' signatures on them.
abstract contract SignedOffers is Agents {
    bytes32 private constant REQUEST_TYPEHASH = keccak256(
        "Request(address requester,address token,bytes32 packageHash,bytes32 contentHash,bytes32 requirementsHash,bytes32 encryptionKey,uint96 priceCeiling,uint96 bond,uint96 carrierFee,uint8 seats,uint8 quorum,uint8 spares,uint8 shadows,uint16 calloutBps,uint16 standbyBps,uint32 commitWindow,uint32 revealWindow,uint32 flags,address callback,uint32 callbackGas,uint40 expiry,uint256 nonce)"
    );
    bytes32 private constant OFFER_TYPEHASH = keccak256(
        "Offer(bytes32 jobId,address provider,uint96 price,bytes32 encryptionKey,uint8 roles,uint40 expiry)"
    );
    bytes32 private constant COMMITMENT_TYPEHASH = keccak256(
        "Commitment(bytes32 jobId,address provider,uint8 outcome,bytes32 resultHash,bytes32 salt)"
    );
    bytes32 private constant SIGNED_COMMITMENT_TYPEHASH = keccak256(
        "SignedCommitment(bytes32 jobId,bytes32 termsHash,address provider,bytes32 commitment)"
    );

    bytes32 private constant COMMITMENT_SET_TYPEHASH = keccak256(
        "CommitmentSet(bytes32 jobId,bytes32 termsHash,bytes32[] commitments)"
    );

    /// @dev Copies a request into memory, and returns it with its EIP-712 digest, the job ID.
    /// @param domain the market's EIP-712 domain separator. Callers compute it once, because {JobRequests} can't use
    /// the cached one under `delegatecall`
    function _decodeRequest(
        bytes32 domain,
        Request calldata source
    ) internal pure returns (Request memory request, bytes32 jobId) {
        bytes32 typeHash = REQUEST_TYPEHASH;
        bytes32 structHash;
        // A request has no dynamic fields, so its 22 words have the same layout in calldata, in memory and in EIP-712.
        // Solidity would check each field for dirty high bits. This checks all fields of one width together, and also
        // reverts without data. `request` is already allocated, because it's a return variable.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            calldatacopy(request, source, 0x2c0)
            function word(base, offset) -> value {
                value := mload(add(base, offset))
            }
            // requester, token, callback
            let excess := shr(160, or(or(word(request, 0x00), word(request, 0x20)), word(request, 0x240)))
            // priceCeiling, bond, carrierFee
            let widest := or(or(word(request, 0xc0), word(request, 0xe0)), word(request, 0x100))
            excess := or(excess, shr(96, widest))
            // seats, quorum, spares, shadows
            widest := or(or(word(request, 0x120), word(request, 0x140)), or(word(request, 0x160), word(request, 0x180)))
            excess := or(excess, shr(8, widest))
            // calloutBps, standbyBps
            excess := or(excess, shr(16, or(word(request, 0x1a0), word(request, 0x1c0))))
            // commitWindow, revealWindow, flags, callbackGas
            widest := or(or(word(request, 0x1e0), word(request, 0x200)), or(word(request, 0x220), word(request, 0x260)))
            excess := or(excess, shr(32, widest))
            // expiry
            if or(excess, shr(40, word(request, 0x280))) {
                revert(0x00, 0x00)
            }
            let free := mload(0x40)
            mstore(free, typeHash)
            mcopy(add(free, 0x20), request, 0x2c0)
            structHash := keccak256(free, 0x2e0)
        }
        jobId = MessageHashUtils.toTypedDataHash(domain, structHash);
    }

    /// @dev Returns the commitment to a vote. It includes the job and the provider, so a copied commitment is useless.
    function _commitmentDigest(
        bytes32 jobId,
        address provider,
        uint8 outcome,
        bytes32 resultHash,
        bytes32 salt
    ) internal view returns (bytes32) {
        return _hashTypedDataV4(keccak256(abi.encode(COMMITMENT_TYPEHASH, jobId, provider, outcome, resultHash, salt)));
    }

    /// @dev Whether the provider or a currently authorized agent signed a commitment. ERC-1271 isn't supported.
    /// @param termsHash binds the signature to the panel, since a reorg can reopen the same request with another one
    function _isCommitmentSigned(
        bytes32 domain,
        bytes32 jobId,
        bytes32 termsHash,
        address provider,
        address token,
        bytes32 commitment,
        bytes calldata signature
    ) internal view returns (bool) {
        bytes32 digest = MessageHashUtils.toTypedDataHash(
            domain,
            keccak256(abi.encode(SIGNED_COMMITMENT_TYPEHASH, jobId, termsHash, provider, commitment))
        );
        address signer = _recover(digest, signature);
        return signer != address(0) && _actsFor(signer, provider, token);
    }

    /// @dev Returns the digest that every member of a commitment set signs.
    /// @param termsHash binds the signature to the panel, as in {_isCommitmentSigned}
    /// @param set the commitments by place, with zero for nonmembers
    function _setDigest(bytes32 jobId, bytes32 termsHash, bytes32[] memory set) internal view returns (bytes32) {
        bytes32 commitments = keccak256(abi.encodePacked(set));
        return _hashTypedDataV4(keccak256(abi.encode(COMMITMENT_SET_TYPEHASH, jobId, termsHash, commitments)));
    }

    /// @dev Whether the provider signed a set, or an agent whose authorization ends after the job was opened. A later
    /// revocation doesn't void the signature, since others rely on it when they reveal. ERC-1271 isn't supported.
    function _isSetSigned(
        bytes32 digest,
        address provider,
        address token,
        uint256 openedAt,
        SetSignature calldata signature
    ) internal view returns (bool) {
        (address signer, , ) = ECDSA.tryRecover(digest, signature.r, signature.vs);
        return signer != address(0) && _actsForAt(signer, provider, token, openedAt);
    }

    /// @dev Checks an offer's signature. It hashes raw calldata, so the caller must have read each signed field, which
    /// makes Solidity reject dirty high bits.
    function _validateOfferSignature(
        bytes32 domain,
        Request memory request,
        bytes32 jobId,
        SignedOffer calldata offer
    ) internal view returns (bool isValid, OfferFault fault) {
        address provider = offer.provider;
        bytes32 typeHash = OFFER_TYPEHASH;
        bytes32 structHash;
        // The signed struct is the job ID, followed by the offer's first five words.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let free := mload(0x40)
            mstore(free, typeHash)
            mstore(add(free, 0x20), jobId)
            calldatacopy(add(free, 0x40), offer, 0xa0)
            structHash := keccak256(free, 0xe0)
        }
        bytes32 digest = MessageHashUtils.toTypedDataHash(domain, structHash);
        SignerFault found;
        (isValid, found) = _validateSigner(
            provider,
            request.token,
            request.bond,
            request.commitWindow,
            digest,
            offer.signature
        );
        if (!isValid) fault = _offerFault(found);
    }

    /// @dev Converts a {SignerFault} to an {OfferFault}. Both enums list the three agent faults in the same order.
    function _offerFault(SignerFault fault) private pure returns (OfferFault) {
        if (fault == SignerFault.BadSignature) return OfferFault.BadSignature;
        return OfferFault(uint8(OfferFault.BondBeyondAgent) + uint8(fault) - uint8(SignerFault.BondBeyondAgent));
    }
}
