// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "../support/AttackTest.sol";
import {BlocklistToken} from "../support/WeirdTokens.sol";
import {IJobMarket} from "../../../contracts/interfaces/IJobMarket.sol";
import {
    SET_VOTES,
    CommitmentFault,
    JobStatus,
    Opening,
    PlacedCommitment,
    Request,
    SetSignature
} from "../../../contracts/types/Job.sol";
import {TestToken} from "../tokens/TestToken.sol";

/// @notice Attacks on set votes, whose openings are public before the set lands.
contract SetsAttacks is AttackTest {
    /// @dev The set of three seats of which the last one guessed.
    function guessedSet(Case memory job) private returns (bytes32[] memory set) {
        set = setOf(job, list(0, 1), ANSWER);
        set[2] = voteFor(job, 2, 1, OTHER);
    }

    /// @dev Brings a set by anybody, with signatures as they are given.
    function bring(
        Case memory job,
        bytes32[] memory closed,
        uint8[] memory opened_,
        SetSignature[] memory signatures
    ) private {
        Opening[] memory openings = openingsOf(job, opened_);
        vm.prank(attacker);
        market.revealSet(job.id, job.terms, placed[job.id], closed, openings, signatures);
    }

    function without(bytes32[] memory set, uint8[] memory places) private pure returns (bytes32[] memory rest) {
        rest = new bytes32[](set.length);
        for (uint256 i; i < set.length; ++i) rest[i] = set[i];
        for (uint256 i; i < places.length; ++i) rest[places[i]] = 0;
    }

    /// Attack: A seat signs a guess, reads the openings, and commits a copy on chain.
    /// Market: A member with two commitments can open neither, and loses its bond.
    function test_attack_SetEquivocation() public {
        Case memory job = openedForSets(3, 2, 0, 0);
        bytes32[] memory set = guessedSet(job);
        Opening memory guess = votes[job.id][2];
        commit(job, 2, 1, ANSWER);
        bytes32[] memory closed = without(set, list(0, 1));
        bring(job, closed, list(0, 1), setSignatures(job, set));
        same(market.jobState(job.id).opened, 3, "the others are open");
        notePlaced(job, set, 0);
        for (uint256 i; i < 2; ++i) opensNothing(job, i == 0 ? guess : votes[job.id][2]);
        skip(REVEAL);
        settle(job);
        same(wealth(provider(2)), FUNDS - BOND, "its bond is burnt");
        same(market.standingOf(provider(2)).late, 1, "it is late");
        same(wealth(provider(0)), FUNDS + PRICE, "the others are paid");
    }

    /// Attack: A member signs a guess, and declines when the openings prove it wrong.
    /// Market: A member that declined is late.
    function test_attack_DeclineAfterSigningTheSet() public {
        Case memory job = openedForSets(3, 2, 0, 0);
        bytes32[] memory set = guessedSet(job);
        SetSignature[] memory signatures = setSignatures(job, set);
        decline(job, 2);
        same(lockedOf(provider(2)), BOND, "where sets may come, the bond of a decliner stays");
        bring(job, without(set, list(0, 1)), list(0, 1), signatures);
        sameStatus(status(job), JobStatus.Accepted, "nobody waits for it");
        same(wealth(provider(2)), FUNDS - BOND, "a wrong guess costs the bond");
        same(market.standingOf(provider(2)).late, 1, "it is late");
    }

    /// Attack: A seat that declined without signing never gets its bond back.
    /// Market: Settlement releases the bond without penalty.
    function test_attack_DeclinerLosesItsBond() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        decline(job, 0);
        goTo(START + WINDOW + REVEAL);
        settle(job);
        same(freeOf(provider(0)), FUNDS, "the bond is back");
        same(market.standingOf(provider(0)).late, 0, "no mark");
    }

    /// Attack: A nonmember shadow copies the openings and commits ahead of the set.
    /// Market: Shadows must commit in the first quarter, and openings wait for them.
    function test_attack_SetCopiedByShadow() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        skip(WINDOW / 4);
        refusesCommitment(job, 2, CommitmentFault.Late);
        bring(job, without(set, list(0, 1)), list(0, 1), signatures);
        sameStatus(status(job), JobStatus.Accepted, "the seats have decided");
        same(wealth(provider(2)), FUNDS, "the copier is not paid");
    }

    /// Attack: The seats immediately submit a set that omits a working shadow.
    /// Market: Such a set must wait for the first quarter to end.
    function test_attack_ShadowCutOutInSecondZero() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        uint40 earliest = START + WINDOW / 4;
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetTooEarly.selector, job.id, 4, earliest));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: The seats submit a set that omits a shadow's timely commitment.
    /// Market: Earlier on-chain commitments still count.
    function test_attack_ShadowCutOutByASet() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        commit(job, 2, 1, ANSWER);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        bring(job, without(set, list(0, 1)), list(0, 1), setSignatures(job, set));
        check(hasCommitted(job, 2), "it stands");
        notePlaced(job, set, 0);
        reveal(job, list(2));
        same(wealth(provider(2)), FUNDS + PRICE + 2, "and is paid");
    }

    /// Attack: After delivery, a Sybil requester submits an old set without a quorum.
    /// Market: A set must precede the first opening.
    function test_attack_QuorumUndoneByASet() public {
        Case memory job = openedForSets(3, 2, 1, 0);
        bytes32[] memory set = setOf(job, list(0), ANSWER);
        set[1] = voteFor(job, 1, 3, 0);
        set[2] = voteFor(job, 2, 1, OTHER);
        SetSignature[] memory signatures = setSignatures(job, set);
        decline(job, 2);
        promote(job);
        commit(job, 0, 1, ANSWER);
        commit(job, 3, 1, ANSWER);
        commit(job, 1, 3, 0);
        reveal(job, list(0, 3));
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetAfterOpening.selector, job.id));
        this.bringsAll(job, set, signatures);
        reveal(job, list(1));
        same(wealth(provider(0)), FUNDS + PRICE, "the honest seat is paid");
        same(wealth(provider(3)), FUNDS + PRICE + 3, "and the honest spare");
    }

    /// Attack: A Sybil signs and declines, then uses the set to demote the spare that did its work.
    /// Market: A promoted spare that committed keeps the seat, and the Sybil is late.
    function test_attack_PromotedSpareSentBack() public {
        Case memory job = openedForSets(3, 2, 1, 0);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        decline(job, 2);
        promote(job);
        commit(job, 3, 1, ANSWER);
        bring(job, without(set, list(0, 1)), list(0, 1), signatures);
        notePlaced(job, set, 4);
        check(hasCommitted(job, 3), "the spare stands");
        reveal(job, list(3));
        same(wealth(provider(3)), FUNDS + PRICE + 3, "the spare is paid in full");
        same(wealth(provider(2)), FUNDS - BOND, "the puppet lost its bond");
    }

    /// Attack: A seat reads the openings, revokes its agent to void the set, and commits a copy.
    /// Market: An agent that was authorized when the job opened can sign its set.
    function test_attack_AgentRevokedAfterSigningTheSet() public {
        authorize(2, BOND, 0, type(uint40).max);
        skip(1);
        Case memory job = openedForSets(3, 2, 0, 0);
        skip(1);
        bytes32[] memory set = guessedSet(job);
        SetSignature[] memory signatures = setSignatures(job, set);
        signatures[2] = setSignature(AGENT, setDigest(job.id, set));
        authorize(2, 0, 0, 0);
        commit(job, 2, 1, ANSWER);
        bytes32[] memory closed = without(set, list(0, 1));
        bool success = this.brings(job, closed, list(0, 1), signatures);
        check(success, "the set stands");
        skip(REVEAL);
        settle(job);
        same(wealth(provider(2)), FUNDS - BOND, "the copier's bond is burnt");
    }

    function brings(
        Case memory job,
        bytes32[] memory closed,
        uint8[] memory opened_,
        SetSignature[] memory signatures
    ) external returns (bool success) {
        Opening[] memory openings = openingsOf(job, opened_);
        (success, ) = address(market).call(
            abi.encodeCall(market.revealSet, (job.id, job.terms, placed[job.id], closed, openings, signatures))
        );
    }

    /// Attack: A caller submits a set with a forged vote.
    /// Market: Every member must sign for its own place.
    function test_attack_SetWithoutASignature() public {
        Case memory job = openedForSets(3, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        signatures[2] = signatures[1];
        bytes32 digest = setDigest(job.id, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotSigned.selector, job.id, 2, digest));
        this.bringsAll(job, set, signatures);
    }

    function bringsAll(Case memory job, bytes32[] memory closed, SetSignature[] memory signatures) external {
        market.revealSet(job.id, job.terms, placed[job.id], closed, new Opening[](0), signatures);
    }

    /// Attack: A set omits a seat to make it look absent.
    /// Market: A set must include every seat.
    function test_attack_SetWithoutASeat() public {
        Case memory job = openedForSets(3, 2, 0, 0);
        commit(job, 2, 1, ANSWER);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.BadSet.selector, job.id, 2));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: A spare signs the set to get a vote.
    /// Market: Spares can't be members.
    function test_attack_SetWithASpare() public {
        Case memory job = openedForSets(2, 2, 1, 0);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.BadSet.selector, job.id, 2));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: The members sign a new set after seeing the openings.
    /// Market: Only one set can be placed.
    function test_attack_SecondSet() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        this.bringsAll(job, set, setSignatures(job, set));
        bytes32[] memory other = setOf(job, list(0, 1), OTHER);
        SetSignature[] memory signatures = setSignatures(job, other);
        delete placed[job.id];
        for (uint8 i; i < 2; ++i) note(job, i, set[i]);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetAlreadyPlaced.selector, job.id));
        this.bringsAll(job, other, signatures);
    }

    /// Attack: A late set restores a seat that missed its deadline.
    /// Market: A set is valid only in the first commit window.
    function test_attack_LateSet() public {
        Case memory job = openedForSets(2, 2, 1, 0);
        commit(job, 0, 1, ANSWER);
        goTo(START + WINDOW);
        promote(job);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetTooLate.selector, job.id, START + WINDOW));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: A member reads the openings, declines, and has its own spare commit a copy.
    /// Market: The member's bond is burned, so a bond of the maximum price removes the profit.
    function test_attack_PromotedCopyist() public {
        Request memory request = requestFor(3, 3, 1, 0);
        (request.flags, request.bond) = (SET_VOTES, request.priceCeiling);
        Case memory job = caseOf(request);
        open(job);
        uint256 before = wealth(provider(2)) + wealth(provider(3));
        bytes32[] memory set = guessedSet(job);
        SetSignature[] memory signatures = setSignatures(job, set);
        decline(job, 2);
        promote(job);
        commit(job, 3, 1, ANSWER);
        bring(job, without(set, list(0, 1)), list(0, 1), signatures);
        notePlaced(job, set, 4);
        reveal(job, list(3));
        check(wealth(provider(2)) + wealth(provider(3)) < before, "the two lose more than they earn");
    }

    /// Attack: A set restarts the reveal window to admit late openings.
    /// Market: A window that has started never moves.
    function test_attack_SetMovesRevealing() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        commit(job, 0, 1, ANSWER);
        commit(job, 1, 1, ANSWER);
        uint40 began = revealAt(job);
        skip(REVEAL - 1);
        this.bringsAll(job, set, setSignatures(job, set));
        same(revealAt(job), began, "as before");
        skip(1);
        sameStatus(status(job), JobStatus.Settleable, "the reveal window is over");
    }

    /// Attack: A seat or shadow commits after seeing the set's openings.
    /// Market: Nothing can be committed after a set.
    function test_attack_CommitmentAfterTheSet() public {
        Case memory job = openedForSets(2, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        skip(WINDOW / 4);
        bring(job, without(set, list(0)), list(0), setSignatures(job, set));
        refusesCommitment(job, 1, CommitmentFault.AlreadyCommitted);
        refusesCommitment(job, 2, CommitmentFault.Late);
    }

    /// Attack: A set is replayed in another job.
    /// Market: Signatures cover the job ID.
    function test_attack_SetReplayedOnAnotherJob() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory universal = new SetSignature[](2);
        for (uint256 i; i < 2; ++i) universal[i] = setSignature(keyOf(i), setDigest(0, set));
        bytes32 digest = setDigest(job.id, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotSigned.selector, job.id, 0, digest));
        this.bringsAll(job, set, universal);
    }

    /// Attack: After a reorg, a set is replayed with a panel of Sybils.
    /// Market: Signatures cover the terms, and so the panel.
    function test_attack_SetCarriedToAnotherPanel() public {
        uint256 fork = vm.snapshotState();
        Case memory job = openedForSets(3, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature memory signed = setSignatures(job, set)[2];
        vm.revertToState(fork);
        for (uint256 i; i < 2; ++i) job.offers[i] = offerBy(job.id, 10 + i, PRICE);
        fillTerms(job);
        open(job);
        bytes32 digest = setDigest(job.id, set);
        SetSignature[] memory signatures = setSignatures(job, set);
        signatures[2] = signed;
        panels[job.id] = 0;
        SetSignature[] memory universal = setSignatures(job, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotSigned.selector, job.id, 0, digest));
        this.bringsAll(job, set, universal);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotSigned.selector, job.id, 2, digest));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: A caller submits a set to a job that doesn't allow them.
    /// Market: The request must have `SET_VOTES`.
    function test_attack_SetThatWasNotAsked() public {
        Case memory job = opened(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotAllowed.selector, job.id));
        this.bringsAll(job, set, signatures);
    }

    /// Attack: A caller omits on-chain commitments to hide equivocation.
    /// Market: Those places stay closed until a call passes the full list.
    function test_attack_SetHidesEquivocation() public {
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        Opening memory signed = votes[job.id][1];
        commit(job, 1, 1, OTHER);
        PlacedCommitment memory hidden = placed[job.id][0];
        delete placed[job.id];
        Opening[] memory openings = new Opening[](1);
        openings[0] = signed;
        market.revealSet(job.id, job.terms, placed[job.id], without(set, list(1)), openings, signatures);
        check(!hasOpened(job, 1), "it stays closed");
        placed[job.id].push(hidden);
        notePlaced(job, set, 0);
        opensNothing(job, signed);
        opensNothing(job, votes[job.id][1]);
    }

    /// Attack: A commitment front-runs the set to make its list stale.
    /// Market: The set is still placed, and the next call opens the rest.
    function test_attack_SetStoppedByOneCommitment() public {
        Case memory job = openedForSets(3, 2, 0, 1);
        bytes32[] memory set = setOf(job, list(0, 1, 2), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        vm.prank(provider(3));
        market.commit(job.id, job.terms, 3, keccak256("rubbish"));
        check(this.brings(job, without(set, list(0, 1, 2)), list(0, 1, 2), signatures), "it is placed");
        same(market.jobState(job.id).opened, 7, "and its votes are open");
    }

    /// Attack: The token blocks one member, to make the set's transaction revert.
    /// Market: Settlement only updates the ledger.
    function test_attack_SetWithABlockedMember() public {
        BlocklistToken blocklist = new BlocklistToken();
        token = TestToken(address(blocklist));
        fund(requester, FUNDS);
        for (uint256 i; i < 2; ++i) fund(provider(i), FUNDS);
        Case memory job = openedForSets(2, 2, 0, 0);
        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        blocklist.setBlocked(provider(1), true);
        check(this.brings(job, without(set, list(0, 1)), list(0, 1), signatures), "it settles");
        sameStatus(status(job), JobStatus.Accepted, "accepted");
        same(wealth(provider(0)), FUNDS + PRICE, "the other member is paid");
        same(wealth(provider(1)), FUNDS + PRICE + 1, "and the blocked one, in the ledger");
    }
}
