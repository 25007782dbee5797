// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {MarketTest} from "./support/MarketTest.sol";
import {VmLogs} from "./support/VmStorage.sol";
import {Request, BadOffer, JobStatus, OfferFault} from "../../contracts/types/Job.sol";
import {IStandings} from "../../contracts/interfaces/IStandings.sol";
import {Standing, QuarantineState} from "../../contracts/types/Standing.sol";
import {TestToken} from "./tokens/TestToken.sol";

/// @notice Probation and quarantine: rows T1 to T7 and A10. Branches: Standing.tree.
contract StandingTest is MarketTest {
    uint256 private constant TERM = 180 days;

    /// @dev A job whose provider 2 sits as a shadow, so that it may be on probation.
    function shadowJob() private returns (Case memory job) {
        return opened(2, 2, 0, 1);
    }

    /// @dev Plays a job with a shadow to its end; the shadow gives `answer`, or nothing.
    function finish(Case memory job, bytes32 answer) private {
        if (answer != 0) commit(job, 2, 1, answer);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        revealAll(job);
    }

    function fault() private {
        finish(shadowJob(), OTHER);
    }

    function align() private {
        finish(shadowJob(), ANSWER);
    }

    function standing() private view returns (Standing memory) {
        return market.standingOf(provider(2));
    }

    function entry(uint32 number, uint256 amount, QuarantineState state) private view {
        (uint96 found, QuarantineState foundState) = market.quarantineOf(provider(2), address(token), number);
        same(found, amount, "quarantined");
        same(uint256(foundState), uint256(state), "state of the entry");
    }

    function claim(uint32 number) private {
        market.claimQuarantine(provider(2), address(token), number);
    }

    function refusesClaim(uint32 number, QuarantineState state) private {
        vm.expectRevert(abi.encodeWithSelector(IStandings.NotClaimable.selector, provider(2), token, number, state));
        claim(number);
    }

    /// T5, A10: the first fault begins probation 1; the entry is held.
    function test_FaultBeginsProbation() public {
        Case memory job = shadowJob();
        commit(job, 2, 1, OTHER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        reveal(job, list(0, 1));
        // The last opening settles, so these follow its event.
        vm.expectEmit(true, true, true, true, address(market));
        emit IStandings.ProbationBegan(provider(2), 1, job.id);
        vm.expectEmit(true, true, true, true, address(market));
        emit IStandings.BondQuarantined(provider(2), address(token), 1, job.id, BOND);
        reveal(job, list(2));
        same(standing().probation, 1, "number");
        same(standing().probationSince, clock, "since");
        same(standing().lastFaultAt, clock, "last fault");
        same(standing().faults, 1, "faults");
        check(market.onProbation(provider(2)), "on probation");
        entry(1, BOND, QuarantineState.Held);
        refusesClaim(1, QuarantineState.Held);
        refusesClaim(2, QuarantineState.None);
    }

    /// T5: nothing lay in quarantine before, so nothing is burnt, and no event says so.
    function test_FirstFaultBurnsNothing() public {
        VmLogs(address(vm)).recordLogs();
        fault();
        VmLogs.Log[] memory logs = VmLogs(address(vm)).getRecordedLogs();
        for (uint256 i; i < logs.length; ++i) {
            check(logs[i].topics[0] != IStandings.QuarantineClaimed.selector, "nothing leaves quarantine");
        }
    }

    /// A2: on probation a provider is seated as a shadow only, unless the request accepts it.
    function test_ProbationClosesSeats() public {
        fault();
        Case memory job = caseOf(requestFor(3, 2, 0, 0));
        BadOffer[] memory bad = market.checkOffers(job.request, 0, job.offers);
        same(bad.length, 1, "one bad offer");
        same(uint256(bad[0].fault), uint256(OfferFault.OnProbation), "on probation");
        Request memory request = requestFor(3, 2, 0, 0);
        request.flags = 1;
        job = caseOf(request);
        open(job);
        sameStatus(status(job), JobStatus.Committing, "accepted by flag");
        shadowJob();
    }

    /// T1, A10: three alignments in a row end it well; the bond comes back to the provider.
    function test_ThreeAlignmentsEndProbation() public {
        fault();
        skip(1);
        align();
        align();
        same(standing().alignedInRow, 2, "two in a row");
        Case memory job = shadowJob();
        commit(job, 2, 1, ANSWER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        revealAll(job);
        check(!market.onProbation(provider(2)), "ended");
        same(standing().probation, 1, "the number stays");
        entry(1, BOND, QuarantineState.Returnable);
        uint96 before = freeOf(provider(2));
        vm.expectEmit(true, true, true, true, address(market));
        emit IStandings.QuarantineClaimed(provider(2), address(token), 1, BOND, false);
        claim(1);
        same(freeOf(provider(2)), before + BOND, "returned");
        refusesClaim(1, QuarantineState.None);
    }

    /// T1: a job opened in the second in which the probation began counts as before it.
    function test_JobsOpenedBeforeDoNotCount() public {
        fault();
        align();
        same(standing().aligned, 1, "counter");
        same(standing().alignedInRow, 0, "not in the row");
        skip(1);
        align();
        same(standing().alignedInRow, 1, "in the row");
    }

    /// T1: outside a probation, an Aligned verdict is counted, but doesn't start a streak.
    function test_NoStreakOutsideProbation() public {
        align();

        same(standing().aligned, 1, "aligned");
        same(standing().alignedInRow, 0, "streak");
    }

    /// T2: lateness resets the streak, except in a job from before the probation.
    function test_LatenessBreaksTheRow() public {
        Case memory old = shadowJob();
        fault();
        skip(1);
        align();
        align();
        commit(old, 2, 1, ANSWER);
        commit(old, 0, 1, ANSWER);
        commit(old, 1, 1, ANSWER);
        reveal(old, list(0, 1));
        skip(REVEAL);
        settle(old);
        same(standing().late, 1, "late");
        same(standing().alignedInRow, 2, "a job from before breaks nothing");
        Case memory job = shadowJob();
        commit(job, 2, 1, ANSWER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        reveal(job, list(0, 1));
        skip(REVEAL);
        settle(job);
        same(standing().alignedInRow, 0, "broken");
    }

    /// T3, T4: reports and a shadow's silence don't affect the streak.
    function test_OtherVerdictsLeaveTheRow() public {
        fault();
        skip(1);
        align();
        Case memory job = shadowJob();
        commit(job, 2, 3, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        revealAll(job);
        finish(shadowJob(), 0);
        same(standing().reported, 1, "reported");
        same(standing().alignedInRow, 1, "the row stands");
    }

    /// T6: a fault in a job from before adds to the entry, burns nothing, starts the term again.
    function test_OldFaultsAddUp() public {
        Case memory first = shadowJob();
        Case memory second = shadowJob();
        finish(first, OTHER);
        skip(10);
        finish(second, OTHER);
        same(standing().probation, 1, "the same number");
        same(standing().faults, 2, "two faults");
        same(standing().lastFaultAt, START + 10, "the term starts again");
        same(standing().probationSince, START, "the probation does not");
        entry(1, 2 * BOND, QuarantineState.Held);
        goTo(START + 10 + TERM - 1);
        check(market.onProbation(provider(2)), "still");
        goTo(START + 10 + TERM);
        check(!market.onProbation(provider(2)), "over after 180 days");
        entry(1, 2 * BOND, QuarantineState.Returnable);
    }

    /// @dev A fault of provider 2 as a shadow in a job with another bond.
    function faultFor(uint96 bond) private {
        Request memory request = requestFor(2, 2, 0, 1);
        request.bond = bond;
        Case memory job = caseOf(request);
        open(job);
        finish(job, OTHER);
    }

    /// T7: a fault in a job opened during a probation burns as much quarantine as its bond, and restarts the probation.
    function test_FaultDuringProbationBurns() public {
        fault();
        skip(1);
        align();
        Case memory job = shadowJob();
        commit(job, 2, 1, OTHER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        reveal(job, list(0, 1));
        uint96 held = market.held(address(token));
        vm.expectEmit(true, true, true, true, address(market));
        emit IStandings.BondQuarantined(provider(2), address(token), 1, job.id, BOND);
        vm.expectEmit(true, true, true, true, address(market));
        emit IStandings.QuarantineClaimed(provider(2), address(token), 1, BOND, true);
        reveal(job, list(2));
        same(standing().probation, 1, "the number stays");
        same(standing().probationSince, clock, "it begins again");
        same(standing().alignedInRow, 0, "a new row");
        entry(1, BOND, QuarantineState.Held);
        entry(2, 0, QuarantineState.None);
        same(market.burnt(address(token)), BOND, "burnt");
        same(market.held(address(token)), held, "and still held");
        goTo(clock + TERM);
        uint96 before = freeOf(provider(2));
        claim(1);
        same(freeOf(provider(2)), before + BOND, "one of two bonds comes back");
    }

    /// T7: what burns is never more than the bond of the job that convicts, nor more than there is in its token.
    function test_FaultBurnsInProportion() public {
        fault();
        skip(1);
        faultFor(1);
        same(market.burnt(address(token)), 1, "a job of one unit burns one");
        entry(1, BOND, QuarantineState.Held);
        skip(1);
        faultFor(3 * BOND);
        same(market.burnt(address(token)), BOND + 1, "all that there was");
        entry(1, 3 * BOND, QuarantineState.Held);
    }

    /// T7: a fault in another token burns nothing of this one, and does not end its quarantine.
    function test_FaultInAnotherTokenBurnsNothing() public {
        fault();
        skip(1);
        TestToken real = token;
        token = new TestToken("Nothing", "NIL", 0);
        for (uint256 i; i < 3; ++i) fund(provider(i), FUNDS);
        fund(requester, FUNDS);
        fault();
        entry(1, BOND, QuarantineState.Held);
        same(market.burnt(address(token)), 0, "a first one in this token");
        token = real;
        same(market.burnt(address(token)), 0, "nothing burnt");
        entry(1, BOND, QuarantineState.Held);
        refusesClaim(1, QuarantineState.Held);
        skip(1);
        fault();
        same(market.burnt(address(token)), BOND, "but by the next one in it");
    }

    /// T5 after 180 days: the earlier probation ended by its timeout, without any call.
    function test_TermEndsProbationWell() public {
        fault();
        goTo(START + TERM);
        check(!market.onProbation(provider(2)), "over");
        fault();
        same(standing().probation, 2, "a new number");
        entry(1, BOND, QuarantineState.Returnable);
        entry(2, BOND, QuarantineState.Held);
        claim(1);
        goTo(START + 2 * TERM);
        claim(2);
        same(freeOf(provider(2)), FUNDS, "every bond is back");
    }

    /// T5, T7: what a probation that ended well has left stays returnable, whatever follows.
    function test_NumbersKeepTheirEnd() public {
        fault(); // 1
        skip(1);
        fault(); // burns a bond
        skip(1);
        align();
        align();
        align(); // ends 1 well
        fault(); // 2
        skip(1);
        fault(); // burns a bond of 2
        entry(1, BOND, QuarantineState.Returnable);
        entry(2, BOND, QuarantineState.Held);
        claim(1);
        same(market.burnt(address(token)), 2 * BOND, "nothing of the first, however late it is claimed");
    }
}
