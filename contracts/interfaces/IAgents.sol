// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Providers' agents
/// @notice An agent is a hot key that signs for a provider within limits: offers and commitments in the job market, and
/// quotes in the query market. It can't withdraw or transfer funds. The same limits apply to a place in a job and to a
/// question, since each has a bond and a window.
interface IAgents {
    /// @notice A provider set an agent's limits for one token. A `validUntil` that isn't in the future revokes the
    /// agent.
    /// @param provider the provider's account
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @param maxBondPerSeat maximum bond per place or question, in base units
    /// @param minCommitWindow minimum commit window or answer window, in seconds
    /// @param validUntil the authorization is valid before this time, in Unix seconds
    event AgentAuthorized(
        address indexed provider,
        address indexed agent,
        address indexed token,
        uint96 maxBondPerSeat,
        uint32 minCommitWindow,
        uint40 validUntil
    );
    /// @notice A provider set how much of its available balance an agent can't lock as bonds.
    /// @param provider the provider's account
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @param reserve in base units, or zero for none
    event ReserveSet(address indexed provider, address indexed agent, address indexed token, uint88 reserve);

    /// @notice An ERC-1271 account rejected a signature, but had less gas than the market guarantees it. Retry with a
    /// higher gas limit.
    /// @param found gas left
    /// @param required gas that must be left for a rejection to count
    error SignatureNeedsGas(address account, uint256 found, uint256 required);

    /// @notice Authorizes `agent` to act for the caller in jobs and questions paid in `token`. It replaces any previous
    /// limits.
    /// @dev Revoking the agent (`validUntil` zero or in the past) is the only way to cancel its signatures. Revocation
    /// applies to later calls of `open` and `ask`, and to later commitments. It doesn't affect places and questions
    /// that are already open, or commitment sets for jobs that are already open. It can't be backdated: an active
    /// authorization ends now at the earliest, and one that has ended keeps its end time.
    ///
    /// The agent's reserve is unchanged.
    ///
    /// Warning: `maxBondPerSeat` limits each bond, and only {setReserve} limits their total. Without a reserve, an
    /// agent can lock the caller's entire available balance in `token`, at any price, and anyone with its key can
    /// forfeit every locked bond.
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @param maxBondPerSeat maximum bond per place or question, in base units
    /// @param minCommitWindow minimum commit window or answer window, in seconds
    /// @param validUntil the authorization is valid before this time, in Unix seconds
    function authorize(
        address agent,
        address token,
        uint96 maxBondPerSeat,
        uint32 minCommitWindow,
        uint40 validUntil
    ) external;

    /// @notice Sets how much of the caller's available balance in `token` the agent can't lock as bonds. It replaces
    /// any previous reserve. Set it before {authorize}, or together with it through `multicall`.
    /// @dev A stolen agent key can then lose at most the balance above the reserve, plus the bonds that are already
    /// locked. Only the caller's own signature can put the reserve at risk.
    ///
    /// Warning: later payments and returned bonds add to the balance above the reserve.
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @param reserve in base units, or zero for none
    function setReserve(address agent, address token, uint88 reserve) external;

    /// @notice Returns the balance that an agent can't lock as bonds. See {setReserve}.
    /// @param provider the provider's account
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @return the reserve in base units, or zero if none was set
    function reserveOf(address provider, address agent, address token) external view returns (uint88);

    /// @notice Returns an agent's limits, or zeros if none were set.
    /// @dev The limits are returned even after `validUntil`. See {authorize} for when an authorization ends.
    /// @param provider the provider's account
    /// @param agent the hot key's address
    /// @param token the ERC-20 token
    /// @return maxBondPerSeat maximum bond per place or question, in base units
    /// @return minCommitWindow minimum commit window or answer window, in seconds
    /// @return validUntil the authorization is valid before this time, in Unix seconds
    function authorizationOf(
        address provider,
        address agent,
        address token
    ) external view returns (uint96 maxBondPerSeat, uint32 minCommitWindow, uint40 validUntil);
}
