// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "./support/AttackTest.sol";
import {MoodyCallback} from "./support/Callbacks.sol";
import {IJobMarket} from "../../contracts/interfaces/IJobMarket.sol";
import {
    CommitmentFault,
    JobStatus,
    Opening,
    PlacedCommitment,
    Request,
    SetSignature
} from "../../contracts/types/Job.sol";

/// @notice Griefing that the market doesn't prevent, and its cost as stated in docs/security/threat-model.md.
/// Branches: Costs.tree.
contract CostsTest is AttackTest {
    uint256 private constant TERM = 180 days;

    function test_PuppetsKeepABondInQuarantine() public {
        uint256 rival = wealth(provider(10)) + wealth(provider(11)) + wealth(requester);
        faultAmongPuppets(BOND);
        skip(TERM - 1);
        faultAmongPuppets(1);
        skip(TERM - 1);
        check(market.onProbation(provider(2)), "the 180 days began again");
        same(quarantined(provider(2), 1), BOND, "the bond is held, one unit is burnt");
        same(wealth(provider(10)) + wealth(provider(11)) + wealth(requester), rival, "the rival paid gas only");
    }

    function test_ReportInAPairShowsTheOthersHash() public {
        Case memory job = opened(2, 2, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 3, 0);
        revealAll(job);
        same(wealth(provider(0)), FUNDS + PRICE / 10, "the call-out fee for the whole work");
        same(wealth(provider(1)), FUNDS, "the puppet risks nothing");
    }

    function test_WithoutAMajorityRubbishEarnsTheCalloutFee() public {
        play(opened(2, 2, 0, 0), answers(ANSWER, OTHER));
        same(wealth(provider(1)), FUNDS + (PRICE + 1) / 10, "in a pair");
        uint256 before = wealth(provider(1)) + wealth(provider(2));
        play(opened(3, 2, 0, 0), answers(ANSWER, OTHER, keccak256("third")));
        same(
            wealth(provider(1)) + wealth(provider(2)) - before,
            2 * (PRICE / 10),
            "two of three with different answers"
        );
    }

    function test_LatenessSavesTheRequesterAPrice() public {
        Case memory job = opened(3, 2, 0, 0);
        for (uint8 i; i < 3; ++i) commit(job, i, 1, ANSWER);
        reveal(job, list(0, 1));
        skip(REVEAL);
        settle(job);
        sameStatus(status(job), JobStatus.Accepted, "it has its answer");
        same(wealth(requester), FUNDS - (2 * PRICE + 1) - FEE, "for two prices");
        same(wealth(provider(2)), FUNDS - BOND, "the late one did its work");
        same(market.burnt(address(token)), BOND, "its bond is nobody's");
    }

    function test_WhoeverSettlesPaysForTheCallback() public {
        MoodyCallback callback = new MoodyCallback();
        callback.set(MoodyCallback.Mood.BurnsGas);
        Case memory job = openedWithCallback(address(callback), 1_000_000);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        Opening[] memory openings = openingsOf(job, list(0, 1));
        uint256 gas = gasleft();
        market.reveal(job.id, job.terms, placed[job.id], openings);
        gas -= gasleft();
        check(gas > 1_000_000 && gas < 1_150_000, "about 1.1 million");
    }

    function test_CheapSeatMakesRoomForADearSpare() public {
        Case memory job = caseOf(requestFor(2, 2, 1, 0));
        job.offers[0] = offerBy(job.id, 0, 1);
        job.offers[2] = offerBy(job.id, 2, 2 * PRICE);
        fillTerms(job);
        open(job);
        decline(job, 0);
        promote(job);
        commit(job, 2, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        revealAll(job);
        same(wealth(provider(0)) + wealth(provider(2)), 2 * uint256(FUNDS) + 2 * PRICE, "the ceiling, and no loss");
    }

    function test_DeclineCanDoomAJob() public {
        Case memory job = opened(3, 3, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        decline(job, 2);
        revealAll(job);
        sameStatus(status(job), JobStatus.Inconclusive, "no answer");
        same(wealth(provider(2)), FUNDS, "it costs the decliner nothing");
        same(wealth(requester), FUNDS - PRICE / 10 - (PRICE + 1) / 10 - FEE, "the requester pays call-out fees");
    }

    function test_CarrierFeeGoesToTheCopy() public {
        Case memory job = opened(2, 2, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        Opening[] memory openings = openingsOf(job, list(0, 1));
        bytes memory call_ = abi.encodeCall(market.reveal, (job.id, job.terms, placed[job.id], openings));
        vm.prank(attacker);
        (bool copied, ) = address(market).call(call_);
        vm.prank(carrier);
        (bool success, ) = address(market).call(call_);
        check(copied && !success, "the first to land settles");
        same(wealth(attacker), FEE, "and has the fee");
    }

    /// @dev How many days another seat and 14 spares that never commit can keep seat 1's bond locked.
    /// @param loss what each of them loses
    /// @param idle seconds before each promotion
    function lockedDays(bool silent, uint256 loss, uint256 idle) private returns (uint256) {
        Request memory request = requestFor(2, 2, 14, 0);
        (request.commitWindow, request.revealWindow) = (7 days, 7 days);
        Case memory job = caseOf(request);
        open(job);
        commit(job, 1, 1, ANSWER);
        uint256 begun = clock;
        for (uint8 place; place < 16; ++place) {
            if (place == 1) continue;
            if (place != 0) promote(job);
            if (!silent) skip(7 days / 4 - 1);
            if (!silent) decline(job, place);
            if (place != 15) skip(idle);
        }
        skip((silent ? 14 days : 7 days) - 1);
        reveal(job, list(1));
        for (uint256 i = 2; i < 16; ++i) same(wealth(provider(i)), FUNDS - loss, "what it costs a spare");
        return (clock - begun) / 1 days;
    }

    function test_SparesLockTheBondsOfOthers() public {
        uint256 state = vm.snapshotState();
        same(lockedDays(true, BOND, 7 days + 7 days / 2 - 1), 160, "by silence");
        vm.revertToState(state);
        goTo(START);
        same(lockedDays(false, 0, 0), 33, "by declining, if somebody promotes at once");
    }

    function test_CheapTokenCanBeFull() public {
        uint96 rest = fillWith(attacker, requester);
        vm.prank(requester);
        (bool success, ) = address(market).call(abi.encodeCall(market.deposit, (address(token), requester, 1)));
        check(!success, "no deposit fits");
        play(opened(2, 2, 0, 0), answers(ANSWER, ANSWER));
        vm.prank(provider(0));
        market.withdraw(address(token), provider(0), FUNDS + PRICE);
        vm.prank(attacker);
        market.withdraw(address(token), attacker, rest);
    }

    function test_SetSendsASpareAtWorkBack() public {
        Case memory job = openedForSets(3, 2, 1, 0);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        decline(job, 2);
        promote(job);
        bringClosed(job, set, signatures);
        notePlaced(job, set, 4);
        refusesCommitment(job, 3, CommitmentFault.NotSeated);
        reveal(job, list(0, 1));
        same(wealth(provider(3)), FUNDS + ((PRICE + 3) * 250) / 10_000, "the standby fee");
        same(wealth(provider(2)), FUNDS - BOND, "the member that declined loses its bond");
    }

    function test_SetKeptOutPaysForACopy() public {
        Case memory job = openedForSets(3, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        set[2] = voteFor(job, 2, 1, OTHER); // a guess
        SetSignature[] memory signatures = setSignatures(job, set);
        skip(WINDOW / 2);
        for (uint8 i; i < 3; ++i) commit(job, i, 1, ANSWER);
        reveal(job, list(0));
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetAfterOpening.selector, job.id));
        this.brings(job, set, signatures);
        reveal(job, list(1, 2));
        same(wealth(provider(2)), FUNDS + PRICE + 2, "the copy earns a price");
    }

    function brings(Case memory job, bytes32[] memory closed, SetSignature[] memory signatures) external {
        bringClosed(job, closed, signatures);
    }

    function test_ShadowHasNoMoreThanTheFirstQuarter() public {
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        skip(WINDOW / 4);
        refusesCommitment(job, 2, CommitmentFault.Late);
        revealAll(job);
        same(wealth(provider(2)), FUNDS, "its work is not paid");
    }

    /// @dev That's why agents sign a set as shadows only after their commitment is on chain.
    function test_LateSetBurnsTheBondOfAShadowThatSignedWithoutCommitting() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        skip(WINDOW / 4);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        skip(REVEAL - 1);
        bytes32[] memory closed = new bytes32[](3);
        closed[2] = set[2];
        market.revealSet(job.id, job.terms, placed[job.id], closed, openingsOf(job, list(0, 1)), signatures);
        skip(1);
        settle(job);
        same(wealth(provider(2)), FUNDS - BOND, "it had one second to reveal");
    }

    function test_NoSetComesAfterAShadowThatCommittedHasRevealed() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        for (uint8 place; place < 3; ++place) commit(job, place, 1, ANSWER);
        skip(REVEAL / 2);
        reveal(job, list(2));
        Opening[] memory none;
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetAfterOpening.selector, job.id));
        market.revealSet(job.id, job.terms, placed[job.id], set, none, signatures);
        reveal(job, list(0, 1));
        same(wealth(provider(2)), FUNDS + job.terms.places[2].price, "it is paid");
    }

    function test_CommitmentInFrontOfASetCostsOneMoreCall() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        Opening[] memory openings = openingsOf(job, list(0, 1));
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.prank(provider(1));
        market.commit(job.id, job.terms, 1, set[1]);
        market.revealSet(job.id, job.terms, placed[job.id], new bytes32[](0), openings, signatures);
        check(hasOpened(job, 0) && !hasOpened(job, 1), "what the call did not know stays closed");
        note(job, 1, set[1]);
        notePlaced(job, set, 0);
        reveal(job, list(1));
        sameStatus(status(job), JobStatus.Accepted, "the next call settles");
    }

    function test_SetInFrontOfOpeningsFailsOneCall() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        PlacedCommitment[] memory known = placed[job.id];
        Opening[] memory openings = openingsOf(job, list(0, 1));
        bringClosed(job, set, setSignatures(job, set));
        notePlaced(job, set, 0);
        (bool success, bytes memory why) = address(market).call(
            abi.encodeCall(market.reveal, (job.id, job.terms, known, openings))
        );
        check(!success && bytes4(why) == IJobMarket.CommitmentsMismatch.selector, "its list is stale");
        reveal(job, list(0, 1));
        sameStatus(status(job), JobStatus.Accepted, "the next call settles");
    }
}
