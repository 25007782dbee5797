// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Vm} from "./support/Vm.sol";
import {DrawRegistry} from "../../contracts/DrawRegistry.sol";

/// @notice An account can commit only once per name.
contract DrawRegistryTest {
    Vm private constant vm = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));
    address private constant ADA = address(0xADA);
    address private constant BEN = address(0xBE2);
    bytes32 private constant MAY = keccak256("May");
    bytes32 private constant JUNE = keccak256("June");
    bytes32 private constant DIGEST = keccak256("list, program, settings, source");
    uint64 private constant NOW = 1_800_000_000;
    DrawRegistry private registry;

    function setUp() public {
        bytes memory code = vm.getCode("DrawRegistry.sol:DrawRegistry");
        DrawRegistry deployed;
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
        }
        registry = deployed;
        vm.warp(NOW);
    }

    function commit(address account, bytes32 key, bytes32 digest, uint32 delay) private {
        vm.prank(account);
        registry.commit(key, "a name", digest, delay);
    }

    function requireStored(address account, bytes32 key, DrawRegistry.Commitment memory expected) private view {
        (bytes32 digest, uint64 committedAt, uint64 seedTime, uint64 number) = registry.commitments(account, key);
        require(digest == expected.digest, "digest");
        require(committedAt == expected.committedAt, "committedAt");
        require(seedTime == expected.seedTime, "seedTime");
        require(number == expected.number, "number");
    }

    function test_ACommitmentIsStoredAndEmitted() public {
        vm.expectEmit(true, true, true, true, address(registry));
        emit DrawRegistry.DrawCommitted(ADA, MAY, "a name", DIGEST, NOW + 600, 1);
        commit(ADA, MAY, DIGEST, 600);
        requireStored(ADA, MAY, DrawRegistry.Commitment(DIGEST, NOW, NOW + 600, 1));
        require(registry.drawCount(ADA) == 1, "count");
    }

    function testFuzz_TheSeedComesItsDelayAfterTheBlock(uint40 time, uint32 delay) public {
        vm.warp(time);
        commit(ADA, MAY, DIGEST, delay);
        requireStored(ADA, MAY, DrawRegistry.Commitment(DIGEST, time, uint64(time) + delay, 1));
    }

    function testFuzz_ANameIsTakenOnce(bytes32 key, bytes32 first, bytes32 second, uint32 later) public {
        commit(ADA, key, first, 600);
        vm.warp(NOW + later);
        vm.expectRevert(abi.encodeWithSelector(DrawRegistry.AlreadyCommitted.selector, ADA, key));
        commit(ADA, key, second, 900);
        requireStored(ADA, key, DrawRegistry.Commitment(first, NOW, NOW + 600, 1));
        require(registry.drawCount(ADA) == 1, "count");
    }

    function test_ACommitmentOfZerosTakesTheNameToo() public {
        vm.warp(0);
        commit(ADA, 0, 0, 0);
        vm.expectRevert(abi.encodeWithSelector(DrawRegistry.AlreadyCommitted.selector, ADA, bytes32(0)));
        commit(ADA, 0, DIGEST, 600);
    }

    function test_ALaterDrawRaisesTheCountAndLeavesTheFirst() public {
        commit(ADA, MAY, DIGEST, 600);
        vm.warp(NOW + 50);
        commit(ADA, JUNE, DIGEST, 600);
        requireStored(ADA, MAY, DrawRegistry.Commitment(DIGEST, NOW, NOW + 600, 1));
        requireStored(ADA, JUNE, DrawRegistry.Commitment(DIGEST, NOW + 50, NOW + 650, 2));
        require(registry.drawCount(ADA) == 2, "count");
    }

    function test_NobodyTakesTheNameOrRaisesTheCountOfAnother() public {
        commit(BEN, MAY, DIGEST, 600);
        requireStored(ADA, MAY, DrawRegistry.Commitment(0, 0, 0, 0));
        require(registry.drawCount(ADA) == 0, "count");
        commit(ADA, MAY, JUNE, 700);
        requireStored(ADA, MAY, DrawRegistry.Commitment(JUNE, NOW, NOW + 700, 1));
        requireStored(BEN, MAY, DrawRegistry.Commitment(DIGEST, NOW, NOW + 600, 1));
    }

    function test_MoneyIsRefused() public {
        require(address(this).balance > 0, "the test has money to send");
        (bool isTaken, ) = address(registry).call{value: 1}(abi.encodeCall(registry.commit, (MAY, "May", DIGEST, 600)));
        require(!isTaken, "with a commitment");
        (isTaken, ) = address(registry).call{value: 1}("");
        require(!isTaken, "alone");
    }
}
