// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {JobStatus, OUTCOME_OK, OUTCOME_REPORT, Request} from "../../../contracts/types/Job.sol";
import {OrderStatus, OrderTerms} from "../../../contracts/types/Order.sol";
import {CallingToken, MoodyConsumer} from "../support/OrderActors.sol";
import {OrdersTest} from "../support/OrdersTest.sol";

/// @notice Attacks on `JobOrders` by keepers, providers, consumers and tokens.
contract OrdersAttacks is OrdersTest {
    function cannotOpen(address caller, address provider_, Placed memory order, Case memory job, bytes4 why) private {
        vm.expectPartialRevert(why);
        openAs(caller, provider_, order, job);
    }

    function cannotOpen(Placed memory order, Request memory request, bytes4 why) private {
        cannotOpen(keeper, rankOf(order, 0), order, caseOf(request), why);
    }

    /// @dev Delivers to a consumer in this mood, and returns the gas that it took.
    function deliverTo(MoodyConsumer.Mood mood) private returns (uint256 spent) {
        Placed memory order = place();
        bytes memory data = encodeDeliver(order, computed(order));
        moody.set(mood);
        spent = gasleft();
        (bool success, ) = address(orders).call{gas: 10_000_000}(data);
        spent -= gasleft();
        check(success, "the order ends");
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    function requireExpired(bytes32 orderId) external view {
        check(orders.stateOf(orderId).status == OrderStatus.Expired, "ended");
    }

    /// Attack: A consumer's own providers agree on a secret result, with the deadline a century away.
    /// Market: The budget repays the keeper's stake at settlement.
    function test_attack_ConsumerFreezesTheStake() public {
        OrderTerms memory terms = defaultTerms();
        terms.timeout = type(uint32).max;
        computed(place(terms));
        same(balanceOf(keeper), FUNDS, "the keeper has its stake");
    }

    /// Attack: A keeper runs the program on another input.
    /// Market: The contract recomputes the content hash.
    function test_attack_KeeperSwapsTheInput() public {
        Placed memory order = place();
        Request memory request = requestOf(order, keeper);
        request.contentHash = contentHashOf(sha256("another input"), request.nonce);
        cannotOpen(order, request, IJobOrders.ContentMismatch.selector);
    }

    /// Attack: A keeper runs another published program.
    /// Market: The parts must hash to the ordered program ID.
    function test_attack_KeeperSwapsTheProgram() public {
        Placed memory order = place();
        useProgram(filesOf(4));
        cannotOpen(order, requestOf(order, keeper), IJobOrders.ProgramMismatch.selector);
    }

    /// Attack: A keeper puts a friend on the panel.
    /// Market: Every provider must be listed.
    function test_attack_KeeperSeatsItsFriend() public {
        Placed memory order = place();
        Case memory job = caseOf(requestOf(order, keeper));
        job.offers[3] = offerBy(job.id, 4, PRICE);
        cannotOpen(keeper, rankOf(order, 0), order, job, IJobOrders.ProviderNotListed.selector);
    }

    /// Attack: A keeper lowers the quorum to the number of its accomplices.
    /// Market: The request must have the order's quorum.
    function test_attack_KeeperLowersTheQuorum() public {
        OrderTerms memory terms = defaultTerms();
        terms.quorum = 3;
        Placed memory order = place(terms);
        Request memory request = requestOf(order, keeper);
        request.quorum = 2;
        cannotOpen(order, request, IJobOrders.RequestMismatch.selector);
    }

    /// Attack: Providers and their keeper agree on prices above the consumer's maximum.
    /// Market: The request must have the order's maximum price.
    function test_attack_ProvidersOvercharge() public {
        OrderTerms memory terms = defaultTerms();
        terms.maxPrice = PRICE - 1;
        Placed memory order = place(terms);
        Request memory request = requestOf(order, keeper);
        request.priceCeiling = 2 * PRICE;
        cannotOpen(order, request, IJobOrders.RequestMismatch.selector);
    }

    /// Attack: Providers report on purpose, to collect no-result fees from the consumer.
    /// Market: The keeper pays for a job without a computed result.
    function test_attack_ConsumerBilledForADeadJob() public {
        Placed memory order = place();
        finish(start(order), OUTCOME_REPORT);
        skip(TIMEOUT);
        failAs(stranger, order);
        hasBalances(FUNDS - ENDING_FEE, FUNDS - REPORT_COST, FUNDS + ENDING_FEE);
    }

    /// Attack: A keeper opens another keeper's request with the offers that it collected.
    /// Market: The nonce names the keeper.
    function test_attack_KeeperStealsOffers() public {
        Placed memory order = place();
        skip(4 * TURN);
        cannotOpen(stranger, address(0), order, caseOf(requestOf(order, keeper)), IJobOrders.ForeignNonce.selector);
    }

    /// Attack: The first keeper opens one dead job after another until the order expires.
    /// Market: A rank is used once.
    function test_attack_KeeperHogsTheOrder() public {
        Placed memory order = place();
        finish(start(order), OUTCOME_REPORT);
        cannotOpen(order, requestOf(order, keeper), IJobOrders.NotInTurn.selector);
    }

    /// Attack: Strangers open a new dead job in the block that settles the last one.
    /// Market: Listed keepers get a turn after each settlement.
    function test_attack_StrangersHogTheOrder() public {
        Placed memory order = place();
        skip(4 * TURN);
        Case memory job = caseOf(requestOf(order, stranger));
        openAs(stranger, address(0), order, job);
        finish(job, OUTCOME_REPORT);
        cannotOpen(stranger, address(0), order, caseOf(requestOf(order, stranger)), IJobOrders.NotInTurn.selector);
    }

    /// Attack: A stranger uses up an honest provider's rank.
    /// Market: Only the provider and its agents can use it.
    function test_attack_StrangerSpendsARank() public {
        Placed memory order = place();
        Case memory job = caseOf(requestOf(order, stranger));
        cannotOpen(stranger, rankOf(order, 0), order, job, IJobOrders.NotAgent.selector);
    }

    /// Attack: Someone delivers bytes of their own.
    /// Market: They must hash to the accepted result.
    function test_attack_ForgedDelivery() public {
        Placed memory order = place();
        Case memory job = computed(order);
        expectError(IJobOrders.ResultMismatch.selector, abi.encode(order.id));
        orders.deliver(order.order, job.id, KEY, "43");
    }

    /// Attack: Someone delivers the accepted result of another job.
    /// Market: The job must have been opened for this order.
    function test_attack_DeliveryOfAnotherJob() public {
        (Placed memory order, Case memory other) = (place(), start(place()));
        computed(order);
        commitAll(other, OUTCOME_OK, "43");
        revealAll(other);
        expectError(IJobOrders.ResultMismatch.selector, abi.encode(order.id));
        orders.deliver(order.order, other.id, KEY, "43");
    }

    /// Attack: Someone copies a pending delivery to take its fee.
    /// Market: For one turn, the fee is the keeper's whoever calls.
    function test_attack_DeliveryFrontRun() public {
        Placed memory order = place();
        deliverAs(stranger, order, computed(order));
        hasBalances(FUNDS - COST - 101, FUNDS + 101, FUNDS);
    }

    /// Attack: Someone who dislikes a result settles its job after the deadline, and fails the order in the same block.
    /// Market: A result gets time to be delivered after its settlement.
    function test_attack_ResultSuppressedAtTheDeadline() public {
        Placed memory order = place();
        Case memory job = start(order);
        commitAll(job, OUTCOME_OK, RESULT);
        reveal(job, list(0, 1));
        skip(TIMEOUT);
        settle(job);
        vm.expectPartialRevert(IJobOrders.TooEarlyToFail.selector);
        failAs(stranger, order);
    }

    /// Attack: A keeper reports its own job as settled, to get its stake back or to fail the order.
    /// Market: Only the market can report a settlement.
    function test_attack_ForgedSettlement() public {
        Case memory job = start(place());
        expectError(IJobOrders.NotMarket.selector, abi.encode(this));
        orders.onJobSettled(job.id, JobStatus.Accepted, OUTCOME_OK, 0);
    }

    /// Attack: A donation makes a refund look larger than the escrow, so that recording the settlement fails for good.
    /// Market: A refund counts up to the escrow.
    function test_attack_DonationJamsTheSettlement() public {
        Placed memory order = place();
        donate(FUNDS);
        computed(order);
        hasStatus(order, OrderStatus.JobOk);
    }

    /// Attack: A token's hook settles a job in the middle of a deposit, while the accounting is inconsistent.
    /// Market: The accounting is exact at every external call.
    function test_attack_HookSettlesDuringADeposit() public {
        CallingToken calling = new CallingToken();
        useToken(address(calling));
        Case memory job = start(place());
        commitAll(job, OUTCOME_REPORT, "");
        approve(1000);
        calling.arm(2, address(market), encodeReveal(job));
        orders.deposit(address(token), stranger, 1000);
        same(balanceOf(keeper), FUNDS - REPORT_COST, "the keeper gets the whole refund");
    }

    /// Attack: A keeper delivers with so little gas that the consumer's callback fails.
    /// Market: The call reverts unless the consumer gets its gas.
    function test_attack_ConsumerStarved() public {
        Placed memory order = place();
        bytes memory data = encodeDeliver(order, computed(order));
        (bool success, ) = address(orders).call{gas: GAS}(data);
        check(!success, "the delivery reverts");
    }

    /// Attack: A consumer reverts, so that the keeper is never repaid.
    /// Market: The order ends and pays anyway.
    function test_attack_ConsumerReverts() public {
        deliverTo(MoodyConsumer.Mood.Reverts);
    }

    /// Attack: A consumer burns the keeper's gas.
    /// Market: It gets only the gas in its terms.
    function test_attack_ConsumerBurnsGas() public {
        check(deliverTo(MoodyConsumer.Mood.BurnsGas) < GAS + 150_000, "it burns only its own gas");
    }

    /// Attack: A consumer returns 320 kB for the keeper to pay for.
    /// Market: None of it is copied.
    function test_attack_ConsumerReturnBomb() public {
        check(deliverTo(MoodyConsumer.Mood.ReturnsBomb) < GAS + 150_000, "it burns only its own gas");
    }

    /// Attack: A consumer ends its order again from the callback, to be refunded twice.
    /// Market: The order has ended before the call.
    function test_attack_ConsumerRefundedTwice() public {
        Placed memory order = place();
        skip(TIMEOUT);
        // An inner `fail` would also lack the gas for its own callback, so look at what it would find.
        moody.reenter(address(this), abi.encodeCall(this.requireExpired, (order.id)));
        failAs(stranger, order);
        check(moody.didReenter(), "the callback finds the order ended");
        expectStatus(order, OrderStatus.Expired);
        failAs(consumer, order);
    }

    /// Attack: Someone retries a failed callback with other bytes.
    /// Market: Only the call that failed can be repeated.
    function test_attack_RetryWithOtherBytes() public {
        Placed memory order = place();
        Case memory job = computed(order);
        moody.set(MoodyConsumer.Mood.Reverts);
        deliverAs(keeper, order, job);
        moody.set(MoodyConsumer.Mood.Accepts);
        expectError(IJobOrders.ResultMismatch.selector, abi.encode(order.id));
        orders.retryCallback(order.order, "43");
    }
}
