// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Standing, QuarantineState} from "../types/Standing.sol";

/// @title Providers' track records
/// @notice A provider's track record (`Standing`): verdict counters, probation and quarantined bonds. See T1 to T7 in
/// docs/protocol/lifecycle.md.
interface IStandings {
    /// @notice A fault put a provider on probation.
    /// @param provider the provider's account
    /// @param probation the probation's number, starting at 1
    /// @param jobId the job in which the fault occurred
    event ProbationBegan(address indexed provider, uint32 probation, bytes32 jobId);
    /// @notice A probation ended after three consecutive Aligned verdicts.
    /// @dev No event is emitted when a probation ends after 180 days without a fault. Another fault restarts a
    /// probation rather than ending it.
    /// @param provider the provider's account
    /// @param probation the probation's number
    /// @param well always true: bonds quarantined under this number can now be claimed
    event ProbationEnded(address indexed provider, uint32 probation, bool well);
    /// @notice A provider's bond was quarantined for a fault.
    /// @param provider the provider's account
    /// @param token the ERC-20 token
    /// @param probation number of the probation that determines what happens to the bond
    /// @param jobId the job in which the fault occurred
    /// @param amount the provider's entire bond for the job, in base units
    event BondQuarantined(
        address indexed provider,
        address indexed token,
        uint32 probation,
        bytes32 jobId,
        uint96 amount
    );
    /// @notice Quarantined funds were burned because of a later fault, or returned to the provider.
    /// @param provider the provider's account
    /// @param token the ERC-20 token
    /// @param probation the probation number that they were quarantined under
    /// @param amount in base units: the whole entry if returned, or at most the later job's bond if burned
    /// @param burnt true if burned, false if credited to the provider's available balance
    event QuarantineClaimed(
        address indexed provider,
        address indexed token,
        uint32 probation,
        uint96 amount,
        bool burnt
    );

    /// @notice There's nothing to claim, or the probation hasn't ended.
    /// @param state None or Held
    error NotClaimable(address provider, address token, uint32 probation, QuarantineState state);

    /// @notice Returns quarantined bonds to the provider's available balance (A10). Anyone can call.
    /// @dev Requirement: {quarantineOf} returns Returnable.
    /// @param provider the provider's account
    /// @param token the ERC-20 token
    /// @param probation the probation number that they were quarantined under
    function claimQuarantine(address provider, address token, uint32 probation) external;

    /// @notice Returns a provider's raw track record.
    /// @dev Only verdicts update it, so a probation that has timed out still looks active here. Use {onProbation}
    /// instead.
    /// @param provider the provider's account
    /// @return the counters and the latest probation, or zeros before the first counted verdict
    function standingOf(address provider) external view returns (Standing memory);

    /// @notice Returns whether a provider is currently on probation.
    /// @param provider the provider's account
    /// @return true if it had a fault in the last 180 days, and three consecutive Aligned verdicts haven't ended the
    /// probation
    function onProbation(address provider) external view returns (bool);

    /// @notice Returns a provider's quarantined bonds for one token and probation number.
    /// @param provider the provider's account
    /// @param token the ERC-20 token
    /// @param probation the probation's number, starting at 1
    /// @return amount in base units
    /// @return state whether {claimQuarantine} would return them now
    function quarantineOf(
        address provider,
        address token,
        uint32 probation
    ) external view returns (uint96 amount, QuarantineState state);
}
