// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Registry of random draws
/// @notice Records an organizer's commitment to a draw before its random seed exists. Each account can commit only once
/// per announced name, so it can't retry for a better result. The registry has no owner, holds no funds, and is
/// independent of the markets.
/// @dev Clients expect the same address on every chain, which CREATE2 derives from this contract's creation code. Any
/// change to the code would create a second registry, and so a second try for every name. See
/// docs/decisions/contracts.md (0080).
contract DrawRegistry {
    /// @notice An account's commitment to a draw, or zeros if there is none.
    /// @param digest hash of the list, the program, its settings and the source of the seed
    /// @param committedAt when the commitment was mined, in Unix seconds
    /// @param seedTime the first beacon round or block at or after this time provides the seed, in Unix seconds
    /// @param number 1 for the account's first draw, 2 for its second, and so on
    struct Commitment {
        bytes32 digest;
        uint64 committedAt;
        uint64 seedTime;
        uint64 number;
    }

    /// @notice How many draws an account has committed to. In storage, because RPC endpoints forget logs.
    mapping(address account => uint64 count) public drawCount;

    /// @notice Each account's commitments, by the hash of the announced name.
    mapping(address account => mapping(bytes32 nameKey => Commitment commitment)) public commitments;

    /// @notice An account committed to a draw.
    /// @param name as the account wrote it, for display. Only `nameKey` identifies the draw
    event DrawCommitted(
        address indexed account,
        bytes32 indexed nameKey,
        string name,
        bytes32 digest,
        uint64 seedTime,
        uint64 number
    );

    /// @notice The account has committed under this name before.
    error AlreadyCommitted(address account, bytes32 nameKey);

    /// @notice Commits the caller to a draw whose seed comes `delay` seconds after this block.
    /// @dev The seed time is relative to this block, so it can't be in the past, however long the transaction was
    /// pending. Clients must derive `nameKey` from the name that they show, and reject a delay that is too short for
    /// the seed's source.
    /// Requirements:
    /// - The caller has no commitment under `nameKey`.
    /// @param nameKey hash of the announced name, the same for names that look alike
    /// @param name only emitted
    /// @param digest see {Commitment}
    /// @param delay in seconds
    function commit(bytes32 nameKey, string calldata name, bytes32 digest, uint32 delay) external {
        // Check: one commitment per name.
        if (commitments[msg.sender][nameKey].number != 0) revert AlreadyCommitted(msg.sender, nameKey);

        // Effect: timestamps fit in 64 bits.
        uint64 committedAt = uint64(block.timestamp);
        uint64 seedTime = committedAt + delay;
        uint64 number = ++drawCount[msg.sender];
        commitments[msg.sender][nameKey] = Commitment({
            digest: digest,
            committedAt: committedAt,
            seedTime: seedTime,
            number: number
        });
        emit DrawCommitted(msg.sender, nameKey, name, digest, seedTime, number);
    }
}
