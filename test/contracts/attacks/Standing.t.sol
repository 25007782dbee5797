// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "../support/AttackTest.sol";
import {IStandings} from "../../../contracts/interfaces/IStandings.sol";
import {Request} from "../../../contracts/types/Job.sol";
import {QuarantineState} from "../../../contracts/types/Standing.sol";
import {TestToken} from "../tokens/TestToken.sol";

/// @notice Attacks on probation and quarantine.
contract StandingAttacks is AttackTest {
    uint256 private constant TERM = 180 days;

    function refusesClaim(uint32 number, QuarantineState state) private {
        vm.expectRevert(abi.encodeWithSelector(IStandings.NotClaimable.selector, provider(2), token, number, state));
        claim(provider(2), number);
    }

    function align() private {
        playWithShadow(opened(2, 2, 0, 1), ANSWER);
    }

    /// @dev A job of puppets alone, in a token of nothing, without prices, bonds and fees, and its settlement by them.
    function washingJob(TestToken worthless) private returns (Case memory job) {
        Request memory request = requestFor(2, 2, 0, 1);
        request.requester = attacker;
        request.token = address(worthless);
        (request.bond, request.carrierFee) = (0, 0);
        job = caseOf(request);
        // Puppets for seats, the provider on probation as the shadow.
        uint256[3] memory members = [uint256(10), 11, 2];
        for (uint256 i; i < 3; ++i) job.offers[i] = offerBy(job.id, members[i], 0);
        fillTerms(job);
        vm.prank(attacker);
        market.open(job.request, 0, job.offers);
    }

    /// Attack: A provider ends its probation with Sybil jobs.
    /// Market: This works, for the gas of three new jobs. So clients never rely on raw standing.
    function test_attack_ProbationWashedBySelfMadeJobs() public {
        fault();
        skip(1);
        TestToken worthless = new TestToken("Nothing", "NIL", 0);
        uint256 wealthBefore = wealth(provider(2)) + wealth(provider(10)) + wealth(provider(11)) + wealth(attacker);
        uint256 begun = clock;
        uint256 locked;
        uint256 fees;
        for (uint256 i; i < 3; ++i) {
            check(market.onProbation(provider(2)), "fewer than three do not end it");
            Case memory job = washingJob(worthless);
            locked += 3 * uint256(job.terms.bond) + escrowOf(job.terms);
            fees += job.terms.carrierFee;
            playWithShadow(job, ANSWER);
        }
        check(!market.onProbation(provider(2)), "three do");
        same(locked, 0, "price: bonds and escrow locked");
        same(fees, 0, "price: carrier fees");
        same(clock - begun, 0, "price: waiting");
        claim(provider(2), 1);
        uint256 wealthAfter = wealth(provider(2)) + wealth(provider(10)) + wealth(provider(11)) + wealth(attacker);
        same(wealthAfter - wealthBefore, BOND, "it has its own bond back, and nothing of anybody's");
    }

    /// Attack: A provider opens Sybil jobs before its fault, and settles them afterward.
    /// Market: Only jobs opened after the probation began count.
    function test_attack_ProbationWashedByPreparedJobs() public {
        Case[3] memory prepared;
        for (uint256 i; i < 3; ++i) prepared[i] = opened(2, 2, 0, 1);
        skip(1);
        fault();
        for (uint256 i; i < 3; ++i) playWithShadow(prepared[i], ANSWER);
        check(market.onProbation(provider(2)), "on probation");
        same(market.standingOf(provider(2)).alignedInRow, 0, "none counts");
    }

    /// Attack: One engine bug hits several open jobs, and each fault burns a bond.
    /// Market: Jobs opened up to the probation's first block burn nothing.
    function test_attack_OneBrokenEngineBurnsManyBonds() public {
        Case memory first = opened(2, 2, 0, 1);
        Case memory second = opened(2, 2, 0, 1);
        Case memory third = opened(2, 2, 0, 1);
        playWithShadow(first, OTHER);
        playWithShadow(second, OTHER);
        playWithShadow(third, OTHER);
        same(market.standingOf(provider(2)).probation, 1, "one probation");
        same(quarantined(provider(2), 1), 3 * BOND, "three bonds in its entry");
        refusesClaim(1, QuarantineState.Held);
    }

    /// Attack: A provider protects its streak by revealing only aligned votes.
    /// Market: Lateness resets the streak.
    function test_attack_RowKeptBySilence() public {
        fault();
        skip(1);
        align();
        align();
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 2, 1, OTHER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        reveal(job, list(0, 1));
        skip(REVEAL);
        settle(job);
        align();
        check(market.onProbation(provider(2)), "two and one are not three in a row");
        same(market.standingOf(provider(2)).alignedInRow, 1, "the row is broken");
    }

    /// Attack: A provider commits another fault on probation at no extra cost.
    /// Market: One bond's worth is burned, and the streak resets.
    function test_attack_SecondFaultForFree() public {
        fault();
        skip(1);
        fault();
        same(market.burnt(address(token)), BOND, "burnt");
        same(quarantined(provider(2), 1), BOND, "one bond stays in quarantine");
        refusesClaim(1, QuarantineState.Held);
    }

    /// Attack: A provider claims a burned bond after its probation.
    /// Market: Burned funds leave the entry.
    function test_attack_FailedProbationPaidBack() public {
        fault();
        skip(1);
        fault();
        skip(TERM);
        claim(provider(2), 1);
        same(wealth(provider(2)), FUNDS - BOND, "one of two bonds comes back");
        refusesClaim(1, QuarantineState.None);
    }

    /// Attack: A rival burns a whole quarantine with a one-unit Sybil job.
    /// Market: A conviction burns at most its job's bond.
    function test_attack_DustJobBurnsARealQuarantine() public {
        fault();
        skip(1);
        faultAmongPuppets(1);
        same(market.burnt(address(token)), 1, "one unit");
        same(quarantined(provider(2), 1), BOND, "the rest is safe");
        skip(TERM);
        claim(provider(2), 1);
        same(wealth(provider(2)), FUNDS - 1, "and comes back");
    }

    /// Attack: A provider convicts itself in a worthless token to release its real bonds.
    /// Market: They stay quarantined until the probation ends.
    function test_attack_QuarantineEndedByAWorthlessFault() public {
        fault();
        skip(1);
        TestToken valuable = token;
        token = new TestToken("Nothing", "NIL", 0);
        for (uint256 i; i < 3; ++i) fund(provider(i), FUNDS);
        fund(requester, FUNDS);
        fault();
        token = valuable;
        refusesClaim(1, QuarantineState.Held);
        skip(1);
        fault();
        same(market.burnt(address(token)), BOND, "the next fault finds them");
    }

    /// Attack: A provider waits out its probation despite further faults.
    /// Market: Each fault restarts the 180 days.
    function test_attack_TermNotRestarted() public {
        Case memory before = opened(2, 2, 0, 1);
        fault();
        skip(WINDOW - 1);
        playWithShadow(before, OTHER);
        uint256 last = clock;
        goTo(last + TERM - 1);
        check(market.onProbation(provider(2)), "to the last second");
        refusesClaim(1, QuarantineState.Held);
        goTo(last + TERM);
        check(!market.onProbation(provider(2)), "and no longer");
    }

    /// Attack: A bond is claimed during the probation.
    /// Market: The claim is rejected.
    function test_attack_ClaimWhileHeld() public {
        fault();
        refusesClaim(1, QuarantineState.Held);
    }

    /// Attack: An entry is claimed repeatedly.
    /// Market: A claim clears its entry.
    function test_attack_ClaimTwice() public {
        fault();
        skip(TERM);
        claim(provider(2), 1);
        refusesClaim(1, QuarantineState.None);
        same(wealth(provider(2)), FUNDS, "once");
    }

    /// Attack: Someone claims another provider's entries.
    /// Market: Anyone can call, but the provider is credited.
    function test_attack_ClaimedByAStranger() public {
        fault();
        skip(TERM);
        vm.prank(attacker);
        market.claimQuarantine(provider(2), address(token), 1);
        same(wealth(provider(2)), FUNDS, "to the provider");
        same(wealth(attacker), 0, "not to the caller");
    }

    /// Attack: A worthless bond is claimed in a valuable token.
    /// Market: Entries are kept per token.
    function test_attack_ClaimInAnotherToken() public {
        TestToken valuable = token;
        TestToken worthless = new TestToken("Nothing", "NIL", 0);
        token = worthless;
        for (uint256 i; i < 3; ++i) fund(provider(i), FUNDS);
        fund(requester, FUNDS);
        fault();
        skip(TERM);
        token = valuable;
        refusesClaim(1, QuarantineState.None);
        same(wealth(provider(2)), FUNDS, "not a unit of value");
        token = worthless;
        claim(provider(2), 1);
        same(wealth(provider(2)), FUNDS, "the own token comes back");
    }

    /// Attack: Many entries are claimed out of order to withdraw too much.
    /// Market: Each entry tracks its own amount, net of burns.
    function test_attack_ClaimsOfManyEntries() public {
        uint256 before = wealth(provider(2));
        for (uint256 i; i < 6; ++i) {
            fault();
            skip(i % 2 == 0 ? 1 : TERM);
        }
        same(before - wealth(provider(2)), 6 * BOND, "six bonds are out");
        for (uint32 number = 3; number > 0; --number) {
            claim(provider(2), number);
            refusesClaim(number, QuarantineState.None);
        }
        same(wealth(provider(2)), before - 3 * BOND, "three come back");
        same(market.burnt(address(token)), 3 * BOND, "three are burnt");
        refusesClaim(4, QuarantineState.None);
        uint256 owned = wealth(requester) + freeOf(carrier);
        for (uint256 i; i < 16; ++i) owned += wealth(provider(i));
        same(owned + market.burnt(address(token)), market.held(address(token)), "held is what is owned and burnt");
    }
}
