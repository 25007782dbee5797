// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {OrderConsumer} from "../../contracts/OrderConsumer.sol";
import {IJobOrders} from "../../contracts/interfaces/IJobOrders.sol";
import {FailureReason, OrderTerms} from "../../contracts/types/Order.sol";
import {MockJobOrders} from "./harness/MockJobOrders.sol";
import {OrdersTest} from "./support/OrdersTest.sol";
import {TestConsumer} from "./support/TestConsumer.sol";

/// @notice The base contract, with the real `JobOrders` and with the mock.
contract OrderConsumerTest is OrdersTest {
    TestConsumer private user;

    function setUp() public override {
        super.setUp();
        user = deployConsumer(address(orders), 4, 2);
        consumer = address(user);
        deposit(consumer, FUNDS);
    }

    /// @dev External, so that a test can expect it to revert.
    function deployConsumer(address orders_, uint256 providers, uint8 quorum) public returns (TestConsumer) {
        bytes memory args = abi.encode(orders_, token, providersOf(providers), quorum, 2 * PRICE);
        return TestConsumer(create("TestConsumer.sol:TestConsumer", args));
    }

    function ask() private returns (Placed memory) {
        OrderTerms memory terms = user.orderTerms();
        if (terms.timeout == 0) terms.timeout = uint32(orders.minTimeoutOf(terms));
        return describe(user.ask(programId, INPUT), terms);
    }

    function expectUserEvent() private {
        vm.expectEmit(true, true, true, true, address(user));
    }

    function test_DefaultTermsFollowFromProvidersQuorumAndPrice() public view {
        OrderTerms memory terms = defaultTerms();
        (terms.bond, terms.keeperFee, terms.callbackGas) = (2 * PRICE, 2 * PRICE, 500_000);
        (terms.commitWindow, terms.revealWindow, terms.turn, terms.timeout) = (1 hours, 1 hours, 5 minutes, 0);
        same(keccak256(abi.encode(user.orderTerms())), keccak256(abi.encode(terms)), "the terms");
        same(user.orderBudget(), STAKE + 2 * PRICE, "the budget");
        same(user.orderBalance(), FUNDS, "the balance");
    }

    function test_ThePanelIsTheLargestWithAMajorityQuorum() public {
        // Providers, quorum, seats, spares.
        uint8[4][6] memory rows = [
            [2, 2, 2, 0],
            [3, 2, 3, 0],
            [3, 3, 3, 0],
            [4, 3, 4, 0],
            [9, 3, 5, 1],
            [16, 9, 16, 0]
        ];
        for (uint256 i; i < rows.length; ++i) {
            OrderTerms memory terms = deployConsumer(address(orders), rows[i][0], rows[i][1]).orderTerms();
            same(terms.seats, rows[i][2], "seats");
            same(terms.spares, rows[i][3], "spares");
        }
    }

    function test_DefaultWindowsStayWithinTheMarketsLimits() public {
        // The market's limits, then the windows and the turn.
        uint16[4][3] memory rows = [[1, 9000, 3600, 300], [4000, 9000, 4000, 4000], [uint16(1), 200, 200, 200]];
        for (uint256 i; i < rows.length; ++i) {
            address narrow = create("JobOrders.sol:JobOrders", abi.encode(deploy(rows[i][0], rows[i][1])));
            OrderTerms memory terms = deployConsumer(narrow, 3, 2).orderTerms();
            same(terms.commitWindow, rows[i][2], "the window");
            same(terms.turn, rows[i][3], "the turn");
        }
    }

    function test_BadTermsFailAtDeployment() public {
        expectError(IJobOrders.BadProviderCount.selector, abi.encode(2, 3, 16));
        this.deployConsumer(address(orders), 2, 3);
        expectError(IJobOrders.BadQuorum.selector, abi.encode(1, 1));
        this.deployConsumer(address(orders), 3, 1);
    }

    function test_OneCallInAndOneCallbackOut() public {
        Placed memory order = ask();
        Case memory job = computed(order);
        expectUserEvent();
        emit TestConsumer.Result(order.id, RESULT);
        deliverAs(keeper, order, job);
        same(user.orderBalance(), FUNDS - COST - 2 * PRICE, "the rest is back");
    }

    function test_AnOverriddenTimeoutIsKeptAndEndsInAFailure() public {
        user.setTimeout(2 days);
        Placed memory order = ask();
        skip(2 days);
        expectUserEvent();
        emit TestConsumer.Failure(order.id, FailureReason.Expired);
        failAs(stranger, order);
    }

    function test_OnlyJobOrdersCallsBack() public {
        expectError(OrderConsumer.NotJobOrders.selector, abi.encode(this));
        user.receiveResult(0, RESULT);
        expectError(OrderConsumer.NotJobOrders.selector, abi.encode(this));
        user.receiveFailure(0, FailureReason.Expired);
    }

    function test_ANamedFunderWithdrawsInsteadOfTheFactory() public {
        bytes memory args = abi.encode(orders, token, providersOf(3), stranger);
        TestConsumer funded = TestConsumer(create("TestConsumer.sol:FundedConsumer", args));
        deposit(address(funded), 7);

        expectError(OrderConsumer.NotOrderFunder.selector, abi.encode(this));
        funded.withdrawOrderFunds(stranger, 7);
        vm.prank(stranger);
        funded.withdrawOrderFunds(stranger, 7);
        same(token.balanceOf(stranger), 7, "withdrawn");
    }

    function test_OnlyTheDeployerTakesUnusedMoneyBack() public {
        expectError(OrderConsumer.NotOrderFunder.selector, abi.encode(stranger));
        vm.prank(stranger);
        user.withdrawOrderFunds(stranger, 1);
        user.withdrawOrderFunds(stranger, 70);
        same(token.balanceOf(stranger), 70, "paid out");
        same(user.orderBalance(), FUNDS - 70, "left");
    }

    // With the mock

    function useMock() private returns (MockJobOrders mock) {
        mock = new MockJobOrders();
        user = deployConsumer(address(mock), 3, 2);
    }

    function test_TheMockShowsOrdersAndEndsEachOnce() public {
        MockJobOrders mock = useMock();
        (bytes32 first, bytes32 second) = (user.ask(OTHER, INPUT), user.ask(OTHER, INPUT));
        same(mock.lastOrderId(), second, "the latest order");
        same(mock.programOf(first), OTHER, "its program");
        same(keccak256(mock.inputOf(first)), keccak256(INPUT), "its input");
        expectUserEvent();
        emit TestConsumer.Result(first, RESULT);
        mock.deliver(first, RESULT);
        expectUserEvent();
        emit TestConsumer.Failure(second, FailureReason.ProgramFailed);
        mock.fail(second, FailureReason.ProgramFailed);
        expectError(MockJobOrders.OrderNotOpen.selector, abi.encode(first));
        mock.deliver(first, RESULT);
    }

    function test_TheMockRefusesWhatTheRealContractRefuses() public {
        MockJobOrders mock = useMock();
        expectError(IJobOrders.TooManyBytes.selector, abi.encode(65_537, 65_536));
        user.ask(OTHER, new bytes(65_537));
        bytes32 orderId = user.ask(OTHER, INPUT);
        expectError(IJobOrders.TooManyBytes.selector, abi.encode(65_537, 65_536));
        mock.deliver(orderId, new bytes(65_537));
        // Emitting this takes more than the consumer's 500,000 gas.
        expectError(MockJobOrders.CallbackReverted.selector, abi.encode(orderId, ""));
        mock.deliver(orderId, new bytes(65_536));
        user.setTimeout(1);
        vm.expectPartialRevert(IJobOrders.TimeoutTooShort.selector);
        user.ask(OTHER, INPUT);
    }

    function test_TheMockHoldsDeposits() public {
        MockJobOrders mock = useMock();
        expectError(MockJobOrders.TransferFailed.selector, abi.encode(token));
        mock.deposit(address(token), address(user), 100);
        token.mint(address(this), 100);
        token.approve(address(mock), 100);
        mock.deposit(address(token), address(user), 100);
        user.withdrawOrderFunds(stranger, 70);
        same(token.balanceOf(stranger), 70, "paid out");
        expectError(IJobOrders.InsufficientBalance.selector, abi.encode(token, user, 30, 31));
        user.withdrawOrderFunds(stranger, 31);
    }
}
