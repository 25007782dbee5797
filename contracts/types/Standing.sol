// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @notice A provider's track record, packed into one storage word. The counters saturate at their maximum.
/// @dev These are raw counts, which a provider can inflate with its own jobs (Sybil). Don't rely on them alone.
struct Standing {
    uint32 probation; // number of the latest probation, or zero if there was none
    uint40 probationSince; // zero if Aligned verdicts ended the latest probation
    uint40 lastFaultAt;
    uint8 alignedInRow; // consecutive Aligned verdicts during the probation
    uint24 aligned;
    uint24 late;
    uint24 reported;
    uint24 undecided;
    uint24 declined;
    uint16 faults;
}

/// @notice The state of a quarantined bond.
enum QuarantineState {
    None, // nothing is quarantined under this probation number
    Held, // the probation hasn't ended
    Returnable, // the probation has ended, so `claimQuarantine` credits the provider
    Burnable // unused: a later fault burns quarantined bonds when its job is settled
}
