// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IJobOrders} from "../../../contracts/interfaces/IJobOrders.sol";
import {IOrderConsumer} from "../../../contracts/interfaces/IOrderConsumer.sol";
import {OUTCOME_FAILED, OUTCOME_OK, Terms} from "../../../contracts/types/Job.sol";
import {FailureReason, OrderStatus} from "../../../contracts/types/Order.sol";
import {MoodyConsumer} from "../support/OrderActors.sol";
import {OrdersTest} from "../support/OrdersTest.sol";

/// @notice Makes random calls to `JobOrders`, and keeps a model that follows the spec, docs/protocol/orders.md. Each
/// call is made whether or not the spec allows it.
abstract contract OrderActions is OrdersTest {
    /// @dev An order's state in the model.
    struct Entry {
        bytes order; // an encoded `Placed`
        bytes32 id;
        OrderStatus status;
        uint256 usedRanks;
        address keeper;
        bytes32 jobId;
        bytes terms; // the job's, encoded
        uint256 openedAt;
        uint256 settledAt;
        uint256 cost;
        bytes32 callHash; // of the callback that is due
        bool isPending;
    }

    /// @dev The latest orders. One that has ended makes room for the next.
    Entry[3] internal entries;
    mapping(address account => uint256 amount) internal expected;
    /// @dev Donations that no job has used up.
    uint256 internal surplus;
    /// @dev Calls that succeeded or reverted contrary to the spec.
    uint256 internal wrongCalls;
    bool private isConsumerFailing;

    function setUp() public override {
        super.setUp();
        (expected[consumer], expected[keeper], expected[stranger]) = (FUNDS, FUNDS, FUNDS);
    }

    /// @dev Moves one order ahead, with whichever call is likely to work.
    function advance(uint8 slot, uint256 seed) external {
        OrderStatus status_ = entries[slot % 3].status;
        if (status_ == OrderStatus.Waiting) openOne(slot, seed);
        else if (status_ == OrderStatus.Running) settleOne(slot, seed);
        else if (status_ == OrderStatus.JobOk) deliverOne(slot, seed);
        else if (status_ == OrderStatus.JobFailed) failOne(slot, seed);
        else placeOne(slot);
    }

    function placeOne(uint8 slot) public {
        if (isLive(entries[slot % 3]) || expected[consumer] < BUDGET) return;
        vm.warp(clock);
        Placed memory order = place();
        delete entries[slot % 3];
        Entry storage entry = entries[slot % 3];
        (entry.order, entry.id, entry.status) = (abi.encode(order), order.id, OrderStatus.Waiting);
        expected[consumer] -= BUDGET;
    }

    function openOne(uint8 slot, uint256 seed) public {
        (Entry storage entry, Placed memory order) = pick(slot);
        if (entry.id == 0) return;
        // Rank 4 stands for an unranked keeper.
        (address caller, uint256 rank) = (seed % 4 == 0 ? stranger : keeper, (seed / 4) % 5);
        Case memory job = caseOf(requestOf(order, caller));
        bytes memory data = encodeOpen(order, rank == 4 ? address(0) : rankOf(order, rank), job);
        if (!attempt(caller, data, mayOpen(entry, order.time, caller, rank))) return;
        (entry.status, entry.keeper, entry.openedAt) = (OrderStatus.Running, caller, clock);
        (entry.jobId, entry.terms) = (job.id, abi.encode(job.terms));
        entry.usedRanks |= 1 << rank;
        expected[caller] -= ESCROW;
    }

    function settleOne(uint8 slot, uint256 seed) public {
        (Entry storage entry, ) = pick(slot);
        if (entry.status != OrderStatus.Running) return;
        (Case memory job, uint8 outcome) = (jobOf(entry), uint8(seed % 4));
        uint256 before = earnings();
        bool isVoted = outcome != 0 && clock < entry.openedAt + WINDOW;
        if (isVoted && seed % 3 == 0) {
            finishUnrecorded(job, outcome);
            recover(job);
        } else if (isVoted) {
            finish(job, outcome);
        } else {
            outcome = 0;
            if (clock < entry.openedAt + DURATION) goTo(entry.openedAt + DURATION);
            settle(job);
        }
        // What the job cost is what others earned.
        uint256 cost = earnings() - before;
        uint256 covered = cost < surplus ? cost : surplus;
        surplus -= covered;
        (entry.cost, entry.settledAt) = (cost - covered, clock);
        if (outcome == OUTCOME_OK) entry.status = OrderStatus.JobOk;
        else entry.status = outcome == OUTCOME_FAILED ? OrderStatus.JobFailed : OrderStatus.Waiting;
        expected[entry.keeper] += entry.status == OrderStatus.Waiting ? ESCROW - entry.cost : ESCROW;
    }

    function deliverOne(uint8 slot, uint256 seed) public {
        (Entry storage entry, Placed memory order) = pick(slot);
        (address caller, bool isHonest) = (seed % 2 == 0 ? stranger : keeper, seed % 5 != 0);
        bytes memory data = abi.encodeCall(orders.deliver, (order.order, entry.jobId, KEY, isHonest ? RESULT : INPUT));
        if (!attempt(caller, data, isHonest && entry.status == OrderStatus.JobOk)) return;
        end(entry, OrderStatus.Delivered, caller, abi.encodeCall(IOrderConsumer.receiveResult, (entry.id, RESULT)));
    }

    function failOne(uint8 slot, uint256 seed) public {
        (Entry storage entry, Placed memory order) = pick(slot);
        (bool isAllowed, OrderStatus ending, FailureReason reason) = findFailure(entry, order.time + TIMEOUT);
        address caller = seed % 2 == 0 ? stranger : keeper;
        if (!attempt(caller, abi.encodeCall(orders.fail, (order.order)), isAllowed)) return;
        end(entry, ending, caller, abi.encodeCall(IOrderConsumer.receiveFailure, (entry.id, reason)));
    }

    function retryOne(uint8 slot) external {
        (Entry storage entry, Placed memory order) = pick(slot);
        bytes memory data = abi.encodeCall(orders.retryCallback, (order.order, RESULT));
        if (attempt(stranger, data, entry.isPending && !isConsumerFailing)) entry.isPending = false;
    }

    function moveMoney(uint8 who, uint16 amount, uint8 how) external {
        address account = [consumer, keeper, stranger][who % 3];
        if (how % 4 == 0) {
            donate(amount % 1000);
            surplus += amount % 1000;
        } else if (how % 4 == 1) {
            deposit(account, amount);
            expected[account] += amount;
        } else {
            uint96 taken = uint96(amount) * 16;
            bytes memory data = abi.encodeCall(orders.withdraw, (address(token), account, taken));
            if (attempt(account, data, taken <= expected[account])) expected[account] -= taken;
        }
    }

    function setMood(uint8 mood) external {
        isConsumerFailing = mood % 3 == 0;
        moody.set(isConsumerFailing ? MoodyConsumer.Mood.Reverts : MoodyConsumer.Mood.Accepts);
    }

    function passTime(uint8 step) external {
        skip([1, TURN - 1, TURN, TURN, TURN, 4 * TURN, DURATION, TIMEOUT - DURATION][step % 8]);
    }

    function isLive(Entry storage entry) internal view returns (bool) {
        return entry.status != OrderStatus.None && entry.status < OrderStatus.Delivered;
    }

    function pick(uint8 slot) internal returns (Entry storage entry, Placed memory order) {
        vm.warp(clock);
        entry = entries[slot % 3];
        if (entry.id != 0) order = abi.decode(entry.order, (Placed));
    }

    function jobOf(Entry storage entry) internal view returns (Case memory job) {
        (job.id, job.terms) = (entry.jobId, abi.decode(entry.terms, (Terms)));
    }

    function encodeOpen(Placed memory order, address provider_, Case memory job) private view returns (bytes memory) {
        return abi.encodeCall(IJobOrders.open, (order.order, provider_, parts, job.request, 1, job.offers));
    }

    function mayOpen(Entry storage entry, uint256 orderedAt, address caller, uint256 rank) private view returns (bool) {
        if (entry.status != OrderStatus.Waiting || expected[caller] < ESCROW) return false;
        if (clock + DURATION > orderedAt + TIMEOUT) return false;
        if (rank < 4 && (entry.usedRanks >> rank) & 1 == 0) return caller == keeper && clock >= orderedAt + rank * TURN;
        return clock >= orderedAt + 4 * TURN && clock >= entry.settledAt + TURN;
    }

    function findFailure(
        Entry storage entry,
        uint256 deadline
    ) private view returns (bool, OrderStatus, FailureReason) {
        if (entry.status == OrderStatus.JobFailed)
            return (true, OrderStatus.ProgramFailed, FailureReason.ProgramFailed);
        if (entry.status == OrderStatus.Waiting) return (clock >= deadline, OrderStatus.Expired, FailureReason.Expired);
        bool isOver =
            entry.status == OrderStatus.JobOk && clock >= deadline && clock >= entry.settledAt + TURN + REVEAL;
        return (isOver, OrderStatus.Undelivered, FailureReason.Undelivered);
    }

    function end(Entry storage entry, OrderStatus ending, address caller, bytes memory call_) private {
        uint256 rest = BUDGET;
        if (ending != OrderStatus.Expired) {
            expected[entry.keeper] += OPENING_FEE;
            rest -= entry.cost + OPENING_FEE;
            if (clock < entry.settledAt + TURN) caller = entry.keeper;
        }
        if (ending != OrderStatus.Undelivered) {
            expected[caller] += ENDING_FEE;
            rest -= ENDING_FEE;
        }
        expected[consumer] += rest;
        (entry.status, entry.callHash, entry.isPending) = (ending, keccak256(call_), isConsumerFailing);
    }

    /// @dev Makes a call. Returns whether the model should apply it.
    function attempt(address caller, bytes memory data, bool isAllowed) private returns (bool) {
        vm.prank(caller);
        (bool success, ) = address(orders).call(data);
        if (success != isAllowed) ++wrongCalls;
        return success && isAllowed;
    }

    /// @dev The total balance of the providers and the settler. No bond is lost here, because the seats all agree, or
    /// none votes.
    function earnings() private view returns (uint256 sum) {
        sum = freeOf(carrier);
        for (uint256 i; i < 4; ++i) sum += freeOf(provider(i)) + lockedOf(provider(i));
    }
}
