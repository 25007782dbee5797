// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "../support/AttackTest.sol";
import {IJobMarket} from "../../../contracts/interfaces/IJobMarket.sol";
import {IWindows} from "../../../contracts/interfaces/IWindows.sol";
import {JobStatus, OfferFault, Opening, Request, SignedOffer} from "../../../contracts/types/Job.sol";

/// @notice Attacks through panel selection and collusion.
contract PanelAttacks is AttackTest {
    /// Attack: A requester with two Sybils frames a third provider for its bond.
    /// Market: The bond is quarantined, and returned after three aligned jobs.
    function test_attack_PuppetRequesterFramesThird() public {
        Case memory job = opened(3, 2, 0, 0);
        uint256 before = wealth(requester) + wealth(provider(0)) + wealth(provider(1)) + escrowOf(job.terms);
        for (uint8 i; i < 3; ++i) commit(job, i, 1, i == 2 ? ANSWER : OTHER);
        reveal(job, list(0, 1));
        this.revealedBy(requester, job, 2);
        uint256 gained = wealth(requester) + wealth(provider(0)) + wealth(provider(1));
        same(gained, before, "the coalition has what it had");
        same(quarantined(provider(2), 1), BOND, "the bond is kept");
        skip(1);
        for (uint256 i; i < 3; ++i) playWithShadow(opened(2, 2, 0, 1), ANSWER);
        claim(provider(2), 1);
        check(freeOf(provider(2)) >= FUNDS, "and comes back");
    }

    function revealedBy(address by, Case memory job, uint8 place) external {
        Opening[] memory openings = new Opening[](1);
        openings[0] = votes[job.id][place];
        vm.prank(by);
        market.reveal(job.id, job.terms, placed[job.id], openings);
    }

    /// Attack: A requester gives only one provider a valid key, so that reports outvote it.
    /// Market: Reports never convict a computed vote.
    function test_attack_GarbageKeysFrameTheHonest() public {
        Case memory job = opened(3, 2, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 3, 0);
        commit(job, 2, 3, 0);
        revealAll(job);
        same(wealth(provider(0)), FUNDS + PRICE / 10, "bond and call-out fee");
        same(market.standingOf(provider(0)).faults, 0, "no mark");
    }

    /// Attack: Sybils block the quorum, so that the requester gets the work for free.
    /// Market: Computed votes earn the no-result fee, and no result is accepted.
    function test_attack_PuppetsForceInconclusive() public {
        Case memory job = opened(3, 2, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 3, 0);
        commit(job, 2, 1, OTHER);
        revealAll(job);
        sameStatus(status(job), JobStatus.Inconclusive, "blocked");
        same(wealth(provider(0)), FUNDS + PRICE / 10, "the honest seat has its call-out fee");
        check(wealth(requester) <= FUNDS - PRICE / 10, "the requester paid it");
    }

    /// Attack: A Sybil blocks a supermajority quorum with a wrong vote.
    /// Market: Voting against a majority is a fault, even without a quorum.
    function test_attack_BlockingPuppetRisksNothing() public {
        Case memory job = opened(3, 3, 0, 0);
        play(job, answers(ANSWER, ANSWER, OTHER));
        sameStatus(status(job), JobStatus.Inconclusive, "blocked");
        same(wealth(provider(2)), FUNDS - BOND, "at the price of a bond");
        same(quarantined(provider(2), 1), BOND, "in quarantine");
    }

    /// Attack: One provider takes two seats through two agents.
    /// Market: A provider gets one place per job.
    function test_attack_DuplicateProviderThroughTwoAgents() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        authorize(0, BOND, WINDOW, type(uint40).max);
        vm.prank(provider(0));
        market.authorize(vm.addr(0xA9E8), address(token), BOND, WINDOW, type(uint40).max);
        job.offers[1].provider = provider(0);
        signOffer(job, 0, AGENT);
        signOffer(job, 1, 0xA9E8);
        namesBadOffer(job, 1, OfferFault.DuplicateProvider);
    }

    /// Attack: The requester joins its own panel.
    /// Market: Its offer is rejected.
    function test_attack_RequesterOnItsOwnPanel() public {
        Request memory request = requestFor(2, 2, 0, 0);
        request.requester = provider(0);
        namesBadOffer(caseOf(request), 0, OfferFault.ProviderIsRequester);
    }

    /// Attack: A shadow casts the deciding vote.
    /// Market: Shadows have no weight.
    function test_attack_ShadowOutvotesSeats() public {
        Case memory job = opened(2, 2, 0, 1);
        commit(job, 2, 1, ANSWER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, OTHER);
        revealAll(job);
        sameStatus(status(job), JobStatus.Inconclusive, "one weighted vote each");
        same(market.standingOf(provider(1)).faults, 0, "nobody is convicted by a shadow");
    }

    /// Attack: Two of five seats convict a third while the others are censored.
    /// Market: A majority is counted over all seats.
    function test_attack_MinorityConvicts() public {
        Case memory job = opened(5, 3, 0, 0);
        commit(job, 0, 1, OTHER);
        commit(job, 1, 1, OTHER);
        commit(job, 2, 1, ANSWER);
        goTo(START + WINDOW);
        revealAll(job);
        sameStatus(status(job), JobStatus.Inconclusive, "two of five decide nothing");
        same(market.standingOf(provider(2)).faults, 0, "and convict nobody");
        same(wealth(provider(2)), FUNDS + (PRICE + 2) / 10, "bond and call-out fee");
    }

    /// Attack: A bare majority is accepted despite a higher quorum.
    /// Market: Nothing is accepted below the quorum.
    function test_attack_MajorityBelowQuorum() public {
        Case memory job = opened(3, 3, 0, 0);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        commit(job, 2, 3, 0);
        revealAll(job);
        sameStatus(status(job), JobStatus.Inconclusive, "two of the three that are needed");
    }

    /// Attack: A request sets a quorum of one, or of half the seats.
    /// Market: A quorum must be a majority of at least two.
    function test_attack_QuorumOfAMinority() public {
        Case memory job = caseOf(requestFor(4, 2, 0, 0));
        vm.prank(requester);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.BadQuorum.selector, 4, 2));
        market.open(job.request, 0, job.offers);
    }

    /// Attack: A requester seats a provider that only offered to be a shadow.
    /// Market: Offers sign their roles.
    function test_attack_RoleForcedOnProvider() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        job.offers[1].roles = 4;
        signOffer(job, 1, keyOf(1));
        namesBadOffer(job, 1, OfferFault.RoleNotAccepted);
    }

    /// Attack: Someone opens a job with another account's funds.
    /// Market: Only the requester can open.
    function test_attack_StrangerOpensWithMyMoney() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        vm.prank(attacker);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.NotRequester.selector, attacker, requester));
        market.open(job.request, 0, job.offers);
    }

    /// Attack: A requester replays a settled job's offers to lock their bonds again.
    /// Market: A job ID can be opened only once.
    function test_attack_JobOpenedAgain() public {
        Case memory job = opened(2, 2, 0, 0);
        play(job, answers(ANSWER, ANSWER));
        vm.prank(requester);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.JobAlreadyOpened.selector, job.id));
        market.open(job.request, 0, job.offers);
    }

    /// Attack: Dirty high bits give a request a second job ID.
    /// Market: Such calldata is rejected.
    function test_attack_DirtyRequestWords() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        bytes memory words = abi.encode(job.request);
        // `seats` is the tenth of the words.
        words[9 * 32] = 0x01;
        bytes32 second = requestDigest(words);
        SignedOffer[] memory offers = new SignedOffer[](2);
        for (uint256 i; i < 2; ++i) offers[i] = offerBy(second, i, PRICE);
        bytes memory data = abi.encodeCall(market.open, (job.request, 0, offers));
        data[4 + 9 * 32] = 0x01;
        vm.prank(requester);
        (bool success, ) = address(market).call(data);
        check(!success, "dirty calldata is refused");
        open(job);
    }

    /// Attack: A requester sets windows so short that honest seats are late.
    /// Market: Windows have a minimum length.
    function test_attack_TinyWindows() public {
        Request memory request = requestFor(2, 2, 0, 0);
        request.commitWindow = 299;
        Case memory job = caseOf(request);
        vm.prank(requester);
        vm.expectRevert(abi.encodeWithSelector(IWindows.WindowOutOfRange.selector, 299, 300, 7 days));
        market.open(job.request, 0, job.offers);
    }

    /// Attack: A panel is too large to settle in a block, which freezes its funds.
    /// Market: Panels have at most 16 places.
    function test_attack_PanelTooLargeToSettle() public {
        Request memory request = requestFor(9, 5, 4, 4);
        Case memory job;
        job.request = request;
        job.id = requestDigest(request);
        job.offers = new SignedOffer[](17);
        for (uint256 i; i < 17; ++i) job.offers[i] = offerBy(job.id, i, PRICE);
        fund(provider(16), FUNDS);
        vm.prank(requester);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.TooManyPlaces.selector, 17, 16));
        market.open(job.request, 4, job.offers);
    }

    /// Attack: A provider on probation takes a seat.
    /// Market: It can only be a shadow, unless the request accepts probation.
    function test_attack_ProbationerTakesASeat() public {
        fault();
        skip(1);
        namesBadOffer(caseOf(requestFor(3, 2, 0, 0)), 2, OfferFault.OnProbation);
    }

    /// Attack: A caller settles with forged terms.
    /// Market: Terms must match the stored hash.
    function test_attack_ForeignTerms() public {
        Case memory job = opened(2, 2, 0, 0);
        // The terms of a job are on record in one place until somebody commits, and in another from then on.
        Case memory committed = opened(2, 2, 0, 0);
        commit(committed, 0, 1, ANSWER);
        goTo(START + WINDOW + REVEAL);
        refusesForeign(job);
        refusesForeign(committed);
    }

    function refusesForeign(Case memory job) private {
        job.terms.requester = attacker;
        vm.expectRevert(
            abi.encodeWithSelector(IJobMarket.TermsMismatch.selector, job.id, keccak256(abi.encode(job.terms)))
        );
        this.settled(job);
    }

    function settled(Case memory job) external {
        market.settle(job.id, job.terms);
    }
}
