// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {IJobOrders} from "quorate/contracts/interfaces/IJobOrders.sol";
import {Primes} from "../contracts/Primes.sol";

/// @dev The cheatcodes that are used here. With forge-std, inherit `Script` instead.
interface Vm {
    function broadcast() external;
    function writeJson(string calldata value, string calldata path, string calldata key) external;
    function isContext(uint8 context) external view returns (bool);
    function readFile(string calldata path) external view returns (string memory);
    function parseJsonAddress(string calldata json, string calldata key) external pure returns (address);
    function parseJsonAddressArray(string calldata json, string calldata key) external pure returns (address[] memory);
    function parseJsonBytes32(string calldata json, string calldata key) external pure returns (bytes32);
    function parseJsonUint(string calldata json, string calldata key) external pure returns (uint256);
    function toString(address value) external pure returns (string memory);
}

/// @title Deploys with Foundry
contract Deploy {
    Vm private constant VM = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));
    /// @dev `ForgeContext.ScriptDryRun`
    uint8 private constant DRY_RUN = 5;

    function run() external returns (Primes primes) {
        string memory json = VM.readFile("deployment.json");

        VM.broadcast();
        primes = new Primes(
            IJobOrders(VM.parseJsonAddress(json, ".jobOrders")),
            VM.parseJsonAddress(json, ".token"),
            VM.parseJsonAddressArray(json, ".providers"),
            uint96(VM.parseJsonUint(json, ".maxPrice")),
            VM.parseJsonBytes32(json, ".programId"),
            VM.parseJsonAddress(json, ".funder")
        );

        if (VM.isContext(DRY_RUN)) return primes;
        VM.writeJson(VM.toString(address(primes)), "deployment.json", ".address");
    }
}
