// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title Commitments to draws
/// @notice Takes one commitment for each account and announced name, for good. It has no owner, holds no money and knows no market.
/// @dev Checkers read one address on every chain, which follows from this contract's creation code (CREATE2). Changed code would be a
/// second registry, and with it a second try for every name: see docs/decisions/0080-one-draw-registry.md.
contract DrawRegistry {
    /// @notice What an account committed to. All zeros where it didn't.
    /// @param digest hash of the list, the program, its settings and the source of the seed
    /// @param committedAt time of the block that took the commitment, unix seconds
    /// @param seedTime the first beacon round or block at or after this time decides, unix seconds
    /// @param number 1 for the account's first draw, 2 for its second, and so on
    struct Commitment {
        bytes32 digest;
        uint64 committedAt;
        uint64 seedTime;
        uint64 number;
    }

    /// @notice How many draws an account has committed to. In storage, because RPC endpoints forget logs.
    mapping(address account => uint64 count) public drawCount;

    /// @notice The commitment of an account under the key of a name.
    mapping(address account => mapping(bytes32 nameKey => Commitment commitment)) public commitments;

    /// @notice An account committed to a draw.
    /// @param name as the account wrote it, for people who watch; only `nameKey` counts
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
    /// @dev The seed's time follows from this block's, so a transaction that waits long can't name a seed that is known by then.
    /// Checkers derive the key from the name that they show, and refuse a delay that is too short for the seed's source.
    /// Requirements:
    /// - The caller has no commitment under `nameKey`.
    /// @param nameKey hash of the announced name, the same for names that look alike
    /// @param name only emitted
    /// @param digest see {Commitment}
    /// @param delay seconds
    function commit(bytes32 nameKey, string calldata name, bytes32 digest, uint32 delay) external {
        // Check: one try for each name.
        if (commitments[msg.sender][nameKey].number != 0) revert AlreadyCommitted(msg.sender, nameKey);

        // Effect: 64 bits of seconds outlast any chain.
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
