// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {OrderStatus} from "../../../contracts/types/Order.sol";
import {InvariantSuite} from "./InvariantSuite.sol";
import {OrderActions} from "./OrderActions.sol";

/// @notice Compares `JobOrders` with the model.
contract OrderHandler is OrderActions {
    function checkMoney() external view {
        uint256 sum = surplus + balanceOf(consumer) + balanceOf(keeper) + balanceOf(stranger);
        for (uint256 i; i < 3; ++i) {
            Entry storage entry = entries[i];
            if (isLive(entry)) sum += entry.status < OrderStatus.JobOk ? BUDGET : BUDGET - entry.cost;
        }
        same(freeOf(address(orders)), sum, "the market account");
    }

    function checkBalances() external view {
        address[3] memory accounts = [consumer, keeper, stranger];
        for (uint256 i; i < 3; ++i) same(balanceOf(accounts[i]), expected[accounts[i]], "a balance");
    }

    function checkStatuses() external view {
        for (uint256 i; i < 3; ++i) {
            same(uint256(orders.stateOf(entries[i].id).status), uint256(entries[i].status), "a status");
        }
    }

    function checkCalls() external view {
        same(wrongCalls, 0, "calls contrary to the spec");
    }

    function checkCallbacks() external view {
        for (uint256 i; i < 3; ++i) {
            Entry storage entry = entries[i];
            bool isTold = entry.callHash != 0 && !entry.isPending;
            same(moody.calls(entry.id), isTold ? 1 : 0, "successful callbacks");
            same(moody.told(entry.id), isTold ? entry.callHash : bytes32(0), "what the consumer was told");
            check(orders.isCallbackPending(entry.id) == entry.isPending, "a failed callback is pending");
        }
    }

    function endEverything() external {
        skip(TIMEOUT);
        for (uint8 i; i < 3; ++i) {
            (Entry storage entry, Placed memory order) = pick(i);
            if (entry.status == OrderStatus.Running) settle(jobOf(entry));
            if (isLive(entry)) failAs(stranger, order);
        }
        address[3] memory accounts = [consumer, keeper, stranger];
        for (uint256 i; i < 3; ++i) {
            uint96 balance = balanceOf(accounts[i]);
            vm.prank(accounts[i]);
            orders.withdraw(address(token), accounts[i], balance);
        }
        check(freeOf(address(orders)) <= surplus, "only donations are left");
    }
}

/// @notice The invariants, which must hold after any call sequence. ../README.md describes each by its number.
contract OrderInvariantsTest is InvariantSuite {
    OrderHandler private handler;

    function setUp() public {
        handler = OrderHandler(deploy("OrderInvariants.t.sol:OrderHandler"));
        handler.setUp();
    }

    /// @notice The functions that the fuzzer calls. Repeating one increases its weight.
    function targetSelectors() external view returns (FuzzSelector[] memory) {
        bytes4[13] memory selectors = [
            handler.advance.selector,
            handler.advance.selector,
            handler.advance.selector,
            handler.advance.selector,
            handler.advance.selector,
            handler.openOne.selector,
            handler.deliverOne.selector,
            handler.failOne.selector,
            handler.retryOne.selector,
            handler.moveMoney.selector,
            handler.setMood.selector,
            handler.passTime.selector,
            handler.passTime.selector
        ];
        bytes4[] memory list = new bytes4[](selectors.length);
        for (uint256 i; i < list.length; ++i) list[i] = selectors[i];
        return only(address(handler), list);
    }

    function targetContracts() external view returns (address[] memory) {
        return only(address(handler));
    }

    /// @notice Checks every invariant, so that the long run needs only one campaign.
    function invariant_All() public {
        invariant_96_OrderFundsAreConserved();
        invariant_97_OrderBalancesMatchModel();
        invariant_98_OrderStatusesMatchModel();
        invariant_99_OrderCallsFollowSpec();
        invariant_100_ConsumersAreCalledOnce();
        invariant_101_AnyoneCanEndEveryOrder();
    }

    function invariant_96_OrderFundsAreConserved() public view {
        handler.checkMoney();
    }

    function invariant_97_OrderBalancesMatchModel() public view {
        handler.checkBalances();
    }

    function invariant_98_OrderStatusesMatchModel() public view {
        handler.checkStatuses();
    }

    function invariant_99_OrderCallsFollowSpec() public view {
        handler.checkCalls();
    }

    function invariant_100_ConsumersAreCalledOnce() public view {
        handler.checkCallbacks();
    }

    function invariant_101_AnyoneCanEndEveryOrder() public {
        uint256 snapshot = vm.snapshotState();
        handler.endEverything();
        _undo(snapshot);
    }
}
