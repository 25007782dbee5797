// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @notice Why a signature isn't valid for a provider.
enum SignerFault {
    BadSignature, // not signed by the provider or an agent, and not accepted through ERC-1271
    BondBeyondAgent, // the bond exceeds the agent's limit, or would dip into the reserve
    WindowBeyondAgent,
    AgentExpired
}
