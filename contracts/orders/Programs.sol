// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../interfaces/IJobOrders.sol";
import {MAX_PROGRAM_PARTS, ProgramFile} from "../types/Order.sol";

/// @title Published programs
/// @notice Publishes a program's files in an event, so that keepers can get them without a relay. The program's ID is
/// the hash of its files' hashes and names, and only the time of publication is stored.
abstract contract Programs is IJobOrders {
    /// @inheritdoc IJobOrders
    mapping(bytes32 programId => uint40 time) public publishedAt;

    /// @inheritdoc IJobOrders
    function publish(ProgramFile[] calldata files) external returns (bytes32 programId) {
        // Check:
        bytes[] memory parts = new bytes[](files.length);
        uint256 inputs;
        for (uint256 i; i < files.length; ++i) {
            (bytes calldata name, bytes calldata content) = (bytes(files[i].name), files[i].content);
            bool isInput = keccak256(name) == keccak256("input");
            if ((name.length == 0) != (i == 0) || (isInput && content.length != 0)) revert MalformedProgram();
            if (isInput) ++inputs;
            parts[i] = bytes.concat(isInput ? bytes32(0) : sha256(content), name);
        }
        if (inputs != 1 || files.length > MAX_PROGRAM_PARTS) revert MalformedProgram();

        // Effect:
        programId = keccak256(abi.encode(parts));
        publishedAt[programId] = uint40(block.timestamp);
        emit ProgramPublished(programId, files);
    }
}
