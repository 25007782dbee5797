// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC1271} from "@openzeppelin/contracts/interfaces/IERC1271.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";
import {SignerFault} from "../types/Agent.sol";
import {IAgents} from "../interfaces/IAgents.sol";
import {Books} from "./Books.sol";

/// @title Provider signatures and agents
/// @notice Defines a market's EIP-712 domain, and decides who can sign or act for a provider. A signature counts if
/// it's from the provider's own key, from an agent (a hot key) within its limits, or if the provider's contract accepts
/// it through ERC-1271.
abstract contract Agents is Books, IAgents, EIP712 {
    /// @dev An agent's limits for one provider and token, in one storage slot.
    struct Authorization {
        uint96 maxBondPerSeat;
        uint32 minCommitWindow;
        uint40 validUntil;
        uint88 reserve;
    }

    /// @dev The gas limit of an ERC-1271 check: enough for a Safe with dozens of owners, or for a passkey on a chain
    /// without the precompile for its curve. If 16 accounts burn it all, `open` still fits in a transaction.
    uint256 private constant ERC1271_GAS = 500_000;
    /// @dev The gas that must be left to forward that much: a call gets at most 63/64 (EIP-150), and has its own cost.
    uint256 private constant ERC1271_NEEDS = ERC1271_GAS + ERC1271_GAS / 63 + 1000;

    mapping(address provider => mapping(address agent => mapping(address token => Authorization)))
        private _authorizations;

    constructor() EIP712("Quorate", "1") {}

    /// @inheritdoc IAgents
    function authorize(
        address agent,
        address token,
        uint96 maxBondPerSeat,
        uint32 minCommitWindow,
        uint40 validUntil
    ) external {
        Authorization storage authorization = _authorizations[msg.sender][agent][token];

        // Check: a revocation can't be backdated, or it would void the agent's signatures on sets for open jobs. An
        // active authorization ends now, and an expired one keeps its end time.
        if (validUntil <= block.timestamp) validUntil = uint40(Math.min(authorization.validUntil, block.timestamp)); // timestamps fit in 40 bits

        // Effect: keep the reserve, so that renewing an authorization doesn't expose it to the agent.
        (authorization.maxBondPerSeat, authorization.minCommitWindow) = (maxBondPerSeat, minCommitWindow);
        authorization.validUntil = validUntil;
        emit AgentAuthorized({
            provider: msg.sender,
            agent: agent,
            token: token,
            maxBondPerSeat: maxBondPerSeat,
            minCommitWindow: minCommitWindow,
            validUntil: validUntil
        });
    }

    /// @inheritdoc IAgents
    function setReserve(address agent, address token, uint88 reserve) external {
        // Effect:
        _authorizations[msg.sender][agent][token].reserve = reserve;
        emit ReserveSet({provider: msg.sender, agent: agent, token: token, reserve: reserve});
    }

    /// @inheritdoc IAgents
    function reserveOf(address provider, address agent, address token) external view returns (uint88) {
        return _authorizations[provider][agent][token].reserve;
    }

    /// @inheritdoc IAgents
    function authorizationOf(
        address provider,
        address agent,
        address token
    ) external view returns (uint96 maxBondPerSeat, uint32 minCommitWindow, uint40 validUntil) {
        Authorization storage found = _authorizations[provider][agent][token];
        return (found.maxBondPerSeat, found.minCommitWindow, found.validUntil);
    }

    /// @dev Whether `account` is `provider`, or its currently authorized agent for `token`.
    function _actsFor(address account, address provider, address token) internal view returns (bool) {
        return _actsForAt(account, provider, token, block.timestamp);
    }

    /// @dev Whether `account` is `provider`, or an agent whose authorization ends after `time`. The authorization may
    /// have been granted after `time`.
    function _actsForAt(address account, address provider, address token, uint256 time) internal view returns (bool) {
        return account == provider || time < _authorizations[provider][account][token].validUntil;
    }

    /// @dev Checks that a signature is the provider's own, is from an agent within its limits, or passes ERC-1271. An
    /// account's own key always counts, even after EIP-7702 delegation. That key can withdraw everything and undo the
    /// delegation, so asking the code as well would protect nothing.
    /// @param bond the bond that the signature would lock, in base units of `token`
    /// @param window the time that the provider would have to commit or answer, in seconds
    function _validateSigner(
        address provider,
        address token,
        uint256 bond,
        uint256 window,
        bytes32 digest,
        bytes calldata signature
    ) internal view returns (bool isValid, SignerFault fault) {
        address signer = _recover(digest, signature);
        if (signer != address(0)) {
            if (signer == provider) return (true, fault);
            (isValid, fault) = _validateAgentLimits(provider, signer, token, bond, window);
            if (isValid) return (true, fault);
        }

        // Interaction: a static call, to fall back on ERC-1271.
        if (provider.code.length != 0 && _isValidErc1271(provider, digest, signature)) return (true, fault);
        return (false, fault);
    }

    /// @dev Returns the ECDSA signer, or zero if the signature is invalid. Only the 65-byte form with a low `s` is
    /// valid.
    function _recover(bytes32 digest, bytes calldata signature) internal pure returns (address signer) {
        (signer, , ) = ECDSA.tryRecoverCalldata(digest, signature);
    }

    /// @dev Checks that an agent is authorized now, and that its limits and reserve allow this bond and window.
    function _validateAgentLimits(
        address provider,
        address agent,
        address token,
        uint256 bond,
        uint256 window
    ) private view returns (bool isValid, SignerFault fault) {
        // Read all fields together, since they share a slot.
        Authorization storage limits = _authorizations[provider][agent][token];
        uint256 reserve = limits.reserve;
        uint256 validUntil = limits.validUntil;
        uint256 maxBond = limits.maxBondPerSeat;
        uint256 minWindow = limits.minCommitWindow;
        if (validUntil == 0) return (false, SignerFault.BadSignature);
        if (block.timestamp >= validUntil) return (false, SignerFault.AgentExpired);
        if (bond > maxBond) return (false, SignerFault.BondBeyondAgent);
        if (window < minWindow) return (false, SignerFault.WindowBeyondAgent);
        if (reserve != 0 && bond != 0 && _freeOf(token, provider) < reserve + bond) {
            return (false, SignerFault.BondBeyondAgent);
        }
        return (true, fault);
    }

    /// @dev Calls `isValidSignature` with capped gas, and copies one word of the result, so that burning gas or a
    /// return bomb only invalidates that signature. A rejection with less than the full gas reverts instead. Otherwise
    /// the caller could make a valid signature look invalid by supplying too little.
    function _isValidErc1271(
        address account,
        bytes32 digest,
        bytes calldata signature
    ) private view returns (bool valid) {
        bytes memory data = abi.encodeCall(IERC1271.isValidSignature, (digest, signature));
        bytes32 answer;
        uint256 found = gasleft();
        // Copy only one word, into scratch space. Solidity's `staticcall` would copy all return data.
        // solhint-disable-next-line no-inline-assembly
        assembly ("memory-safe") {
            let success := staticcall(ERC1271_GAS, account, add(data, 0x20), mload(data), 0x00, 0x20)
            if and(success, gt(returndatasize(), 0x1f)) {
                answer := mload(0x00)
            }
        }
        valid = answer == bytes32(IERC1271.isValidSignature.selector);
        if (!valid && found < ERC1271_NEEDS) revert SignatureNeedsGas(account, found, ERC1271_NEEDS);
    }
}
