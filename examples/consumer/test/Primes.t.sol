// SPDX-License-Identifier: MIT
pragma solidity ^0.8.24;

import {OrderConsumer} from "quorate/contracts/OrderConsumer.sol";
import {IJobOrders} from "quorate/contracts/interfaces/IJobOrders.sol";
import {MockJobOrders} from "quorate/contracts/testing/MockJobOrders.sol";
import {FailureReason} from "quorate/contracts/types/Order.sol";
import {Primes} from "../contracts/Primes.sol";

contract PrimesTest {
    MockJobOrders private mock;
    Primes private primes;
    address[] private providers = [address(1), address(2)];

    function setUp() public {
        mock = new MockJobOrders();
        primes = deploy(address(this));
    }

    function test_StoresTheResultWithinTheCallbackGas() public {
        bytes32 orderId = primes.countBelow(100);
        assert(abi.decode(mock.inputOf(orderId), (uint256)) == 100);

        mock.deliver(orderId, abi.encode(25));
        assert(primes.statusOf(orderId) == Primes.Status.Done);
        assert(primes.countOf(orderId) == 25);
    }

    function test_RecordsAFailure() public {
        bytes32 orderId = primes.countBelow(100);

        mock.fail(orderId, FailureReason.Expired);
        assert(primes.statusOf(orderId) == Primes.Status.Failed);
    }

    function test_OnlyTheFunderOrders() public {
        Primes foreign = deploy(address(3));

        try foreign.countBelow(100) {
            assert(false);
        } catch (bytes memory reason) {
            assert(bytes4(reason) == OrderConsumer.NotOrderFunder.selector);
        }
    }

    function deploy(address funder) private returns (Primes) {
        return
            new Primes({
                orders: IJobOrders(address(mock)),
                token: address(9),
                providers: providers,
                maxPrice: 150e6,
                programId_: 0,
                funder: funder
            });
    }
}
