// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "../support/AttackTest.sol";
import {IJobMarket} from "../../../contracts/interfaces/IJobMarket.sol";
import {CarriedCommitment, CommitmentFault, JobStatus} from "../../../contracts/types/Job.sol";

/// @notice Races, and attacks at the boundaries of deadlines.
contract TimeAttacks is AttackTest {
    function promoted(Case memory job) external {
        market.promote(job.id, job.terms);
    }

    function declined(Case memory job, uint8 place) external {
        vm.prank(job.terms.places[place].provider);
        market.decline(job.id, job.terms, place);
    }

    /// Attack: A seat commits exactly at its deadline.
    /// Market: The deadline's own second is late.
    function test_attack_CommitAtTheDeadline() public {
        Case memory job = opened(3, 2, 1, 0);
        goTo(START + WINDOW - 1);
        commit(job, 0, 1, ANSWER);
        goTo(START + WINDOW);
        refusesCommitment(job, 1, CommitmentFault.Late);
        goTo(START + WINDOW + 1);
        refusesCommitment(job, 2, CommitmentFault.Late);
    }

    /// Attack: A seat stalls the panel, then declines.
    /// Market: Declining ends with the first quarter.
    function test_attack_DeclineAfterTheQuarter() public {
        Case memory job = opened(3, 2, 0, 0);
        goTo(START + WINDOW / 4 - 1);
        decline(job, 0);
        for (uint8 place = 1; place < 3; ++place) {
            goTo(START + WINDOW / 4 + place - 1);
            vm.expectRevert(
                abi.encodeWithSelector(IJobMarket.TooLateToDecline.selector, job.id, place, START + WINDOW / 4)
            );
            this.declined(job, place);
        }
    }

    /// Attack: A promoted spare declines late in its window.
    /// Market: It has one quarter from its promotion.
    function test_attack_PromotedSpareDeclinesLate() public {
        Case memory job = opened(2, 2, 1, 0);
        decline(job, 0);
        skip(100);
        promote(job);
        uint256 end = clock + WINDOW / 4;
        goTo(end);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.TooLateToDecline.selector, job.id, 2, end));
        this.declined(job, 2);
        goTo(end - 1);
        decline(job, 2);
    }

    /// Attack: A spare takes a seat whose occupant still has time.
    /// Market: A seat becomes vacant at its deadline.
    function test_attack_SeatTakenBeforeItsDeadline() public {
        Case memory job = opened(2, 2, 1, 0);
        goTo(START + WINDOW - 1);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.NothingToPromote.selector, job.id, 0, 4));
        this.promoted(job);
        commit(job, 0, 1, ANSWER);
        goTo(START + WINDOW);
        promote(job);
        same(market.promotionOf(job.id, 2).seat, 1, "the late seat's");
    }

    /// Attack: A spare is promoted during the reveal phase, and copies an opening.
    /// Market: Promotions end when the reveal phase starts.
    function test_attack_PromotionDuringRevealing() public {
        Case memory job = opened(3, 2, 1, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        goTo(START + WINDOW + WINDOW / 2);
        reveal(job, list(0));
        needsStatus(job, JobStatus.Revealing, JobStatus.Committing);
        this.promoted(job);
    }

    /// Attack: A spare is promoted at the last second to burn its bond.
    /// Market: It gets a full window from its promotion.
    function test_attack_SpareWithoutTime() public {
        Case memory job = opened(2, 2, 1, 0);
        commit(job, 0, 1, ANSWER);
        goTo(START + WINDOW + WINDOW / 2 - 1);
        promote(job);
        uint256 at = clock;
        sameStatus(status(job), JobStatus.Committing, "its window runs");
        goTo(at + WINDOW - 1);
        commit(job, 2, 1, ANSWER);
        revealAll(job);
        same(wealth(provider(2)), FUNDS + PRICE + 2, "it is paid");
    }

    /// Attack: Two callers promote two spares to one seat.
    /// Market: A seat isn't vacant while its spare has time.
    function test_attack_PromotionRace() public {
        Case memory job = opened(2, 2, 2, 0);
        decline(job, 1);
        promote(job);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.NothingToPromote.selector, job.id, 0, 8));
        this.promoted(job);
        same(market.jobState(job.id).used, 4, "one spare is used");
    }

    /// Attack: A replaced occupant commits too, giving the seat two votes.
    /// Market: A replaced occupant can't commit.
    function test_attack_TwoVotesOfOneSeat() public {
        Case memory job = opened(3, 2, 1, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        goTo(START + WINDOW);
        promote(job);
        skip(1);
        refusesCommitment(job, 2, CommitmentFault.Late);
        commit(job, 3, 1, ANSWER);
        revealAll(job);
        same(wealth(requester), FUNDS - (3 * PRICE + 0 + 1 + 3) - FEE, "three prices are paid");
    }

    /// Attack: A shadow stays silent to stall a job.
    /// Market: The reveal phase waits only for the first quarter.
    function test_attack_ShadowDelaysRevealing() public {
        Case memory job = opened(2, 2, 0, 2);
        decline(job, 0);
        commit(job, 1, 1, ANSWER);
        same(revealAt(job), START + WINDOW / 4, "the end of the quarter");
        commit(job, 2, 1, ANSWER);
        skip(10);
        decline(job, 3);
        same(revealAt(job), clock, "the last one has decided");
        sameStatus(status(job), JobStatus.Revealing, "revealing runs");
    }

    /// Attack: The requester submits the seats' commitments early to shut out a shadow.
    /// Market: A shadow always gets the first quarter.
    function test_attack_ShadowCutOutByTheCarrier() public {
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        skip(WINDOW / 4 - 1);
        check(status(job) == JobStatus.Committing, "there is time");
        commit(job, 2, 1, ANSWER);
        revealAll(job);
        same(wealth(provider(2)), FUNDS + PRICE + 2, "the shadow is paid");
    }

    /// Attack: A caller orders a batch so that a shadow follows the last seat, and is late.
    /// Market: All items are judged as of the start of the call.
    function test_attack_ShadowCutOutByTheOrder() public {
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 0, 1, ANSWER);
        skip(WINDOW / 2);
        CarriedCommitment[] memory items = new CarriedCommitment[](2);
        for (uint8 i; i < 2; ++i) {
            bytes32 commitment = voteFor(job, i + 1, 1, ANSWER);
            bytes memory signed = signedCommitment(keyOf(i + 1), job.id, provider(i + 1), commitment);
            items[i] = CarriedCommitment({place: i + 1, commitment: commitment, signature: signed});
        }
        market.commitBySig(job.id, job.terms, items);
        check(hasCommitted(job, 2), "the shadow is in time");
    }

    /// Attack: All seats decline, locking the escrow for a whole reveal window.
    /// Market: A job without commitments can be settled immediately.
    function test_attack_DeadJobKeepsTheMoney() public {
        Case memory job = opened(2, 2, 0, 0);
        decline(job, 0);
        decline(job, 1);
        check(status(job) == JobStatus.Settleable, "it can be settled");
        settle(job);
        same(wealth(requester), FUNDS - FEE, "the escrow is back");
    }

    /// Attack: A shadow copies an opening to work off its probation.
    /// Market: Shadows can't commit during the reveal phase.
    function test_attack_ShadowCommitsDuringRevealing() public {
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        skip(WINDOW / 4);
        reveal(job, list(0));
        refusesCommitment(job, 2, CommitmentFault.Late);
    }

    /// Attack: An expired request is opened with outdated offers.
    /// Market: Requests expire.
    function test_attack_ExpiredRequest() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        for (uint256 i; i < 2; ++i) {
            job.offers[i].expiry = type(uint40).max;
            signOffer(job, i, keyOf(i));
        }
        for (uint256 late; late < 2; ++late) {
            goTo(job.request.expiry + late);
            vm.prank(requester);
            vm.expectRevert(abi.encodeWithSelector(IJobMarket.RequestExpired.selector, job.id, job.request.expiry));
            market.open(job.request, 0, job.offers);
        }
        goTo(job.request.expiry - 1);
        open(job);
    }

    /// Attack: All parties go offline, freezing the funds.
    /// Market: Anyone can settle after the deadlines.
    function test_attack_EverybodyGoesOffline() public {
        Case memory job = opened(3, 2, 2, 1);
        commit(job, 0, 1, ANSWER);
        goTo(START + WINDOW + WINDOW / 2 + REVEAL);
        vm.prank(attacker);
        (bool success, ) = address(market).call(abi.encodeCall(market.settle, (job.id, job.terms)));
        check(success, "a stranger settles");
        same(freeOf(attacker), FEE, "and earns the fee");
        for (uint256 i; i < 6; ++i) same(lockedOf(provider(i)), 0, "no bond is locked");
        uint256 owned = wealth(requester) + FEE;
        for (uint256 i; i < 16; ++i) owned += wealth(provider(i));
        same(owned, market.held(address(token)), "no escrow is left");
    }
}
