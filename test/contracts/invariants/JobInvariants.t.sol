// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {InvariantSuite} from "./InvariantSuite.sol";
import {JobChecks} from "./JobChecks.sol";
import {JobWorld} from "./JobWorld.sol";

/// @notice The fuzzer's target. It makes random calls, updates the model, and never reverts.
contract JobHandler is JobChecks {}

/// @notice The invariants, which must hold after any call sequence. ../README.md describes each by its number.
contract JobInvariantsTest is InvariantSuite {
    JobHandler private handler;

    function setUp() public {
        handler = JobHandler(deploy("JobInvariants.t.sol:JobHandler"));
        handler.setUp();
    }

    /// @notice The functions that the fuzzer calls. Repeating one increases its weight.
    function targetSelectors() external view returns (FuzzSelector[] memory) {
        bytes4[34] memory selectors = [
            handler.playJob.selector,
            handler.playJob.selector,
            handler.playJob.selector,
            handler.playJob.selector,
            handler.voteBySet.selector,
            handler.voteBySet.selector,
            handler.openJob.selector,
            handler.openJob.selector,
            handler.commitOne.selector,
            handler.commitOne.selector,
            handler.commitSome.selector,
            handler.carryCommitments.selector,
            handler.declineOne.selector,
            handler.declineOne.selector,
            handler.declineOne.selector,
            handler.promoteSpares.selector,
            handler.promoteSpares.selector,
            handler.promoteSpares.selector,
            handler.revealSome.selector,
            handler.settleJob.selector,
            handler.setMood.selector,
            handler.retryCallback.selector,
            handler.bringOtherTerms.selector,
            handler.withdrawSome.selector,
            handler.depositSome.selector,
            handler.feed.selector,
            handler.claim.selector,
            handler.authorizeAgent.selector,
            handler.passTime.selector,
            handler.passTime.selector,
            handler.actAtAnEdge.selector,
            handler.actAtAnEdge.selector,
            handler.actAtAnEdge.selector,
            handler.actAtAnEdge.selector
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
        invariant_1_FundsAreConserved();
        invariant_2_TokenBalanceCoversHeld();
        invariant_3_HeldIsDepositsMinusWithdrawals();
        invariant_4_FreeBalancesMatchModel();
        invariant_5_LockedEqualsOpenBonds();
        invariant_6_BurnedTotalMatchesModel();
        invariant_7_BurnedTotalNeverDecreases();
        invariant_8_PenaltiesEnrichNobody();
        invariant_9_OnlyTheOwnerSpends();
        invariant_10_DepositFollowsSpec();
        invariant_11_WithdrawFollowsSpec();
        invariant_12_OpenFollowsSpec();
        invariant_13_JobOpensOnlyOnce();
        invariant_14_AgentsStayWithinLimits();
        invariant_15_AgentLimitsMatchModel();
        invariant_16_ProbationAllowsOnlyShadows();
        invariant_17_CommitFollowsSpec();
        invariant_18_CommitBySigFollowsSpec();
        invariant_19_DeclineFollowsSpec();
        invariant_20_PromoteFollowsSpec();
        invariant_21_RevealFollowsSpec();
        invariant_22_SettleFollowsSpec();
        invariant_23_ClaimQuarantineFollowsSpec();
        invariant_24_WrongTermsAreRejected();
        invariant_25_WrongCommitmentListIsRejected();
        invariant_26_StatusMatchesModel();
        invariant_27_StatusNeverRegresses();
        invariant_28_RevealTimeIsFinalOncePassed();
        invariant_29_NoCommitAfterRevealStarts();
        invariant_30_NoPromotionAfterRevealStarts();
        invariant_31_JobStateMatchesModel();
        invariant_32_PlaceStatesAreConsistent();
        invariant_33_SeatHasAtMostOneVote();
        invariant_34_PromotionsMatchModel();
        invariant_35_CommitmentChainMatchesModel();
        invariant_36_ResultsMatchModel();
        invariant_37_SettledJobsNeverChange();
        invariant_38_AcceptedResultHasQuorum();
        invariant_39_RevealSetFollowsSpec();
        invariant_40_AtMostOneSetPerJob();
        invariant_41_SetsRequireTheFlag();
        invariant_42_NoSetIsLate();
        invariant_43_EquivocatorsNeverGain();
        invariant_44_CallbacksSucceedOnce();
        invariant_45_CallbacksSeeFinalState();
        invariant_46_NoCallbackBeforeSettlement();
        invariant_47_RetryMovesNoFunds();
        invariant_48_CallbacksGetTheirGas();
        invariant_49_RetryCallbackFollowsSpec();
        invariant_50_VerdictCountersMatchModel();
        invariant_51_ProbationsMatchModel();
        invariant_52_ProbationsAreBounded();
        invariant_53_QuarantineMatchesModel();
        // The liveness invariants change state, so each starts from the same snapshot.
        uint256 id = vm.snapshotState();
        invariant_54_AnyoneCanSettleEveryJob();
        _undo(id);
        invariant_55_SettlingFreesBondsAndEscrow();
        _undo(id);
        invariant_56_EndedProbationsPayOut();
        _undo(id);
        invariant_57_FreeBalancesCanBeWithdrawn();
        _undo(id);
        invariant_58_TimeEndsEveryProbation();
        _undo(id);
        invariant_59_AlignedVerdictsEndEveryProbation();
        _undo(id);
    }

    function invariant_1_FundsAreConserved() public view {
        handler.checkConservation();
    }

    function invariant_2_TokenBalanceCoversHeld() public view {
        handler.checkOwned();
    }

    function invariant_3_HeldIsDepositsMinusWithdrawals() public view {
        handler.checkHeld();
    }

    function invariant_4_FreeBalancesMatchModel() public view {
        handler.checkFree();
    }

    function invariant_5_LockedEqualsOpenBonds() public view {
        handler.checkLocked();
    }

    function invariant_6_BurnedTotalMatchesModel() public view {
        handler.checkBurnt();
    }

    function invariant_7_BurnedTotalNeverDecreases() public view {
        handler.checkBreach(JobWorld.Breach.BurntFell, "BurnedTotalNeverDecreases");
    }

    function invariant_8_PenaltiesEnrichNobody() public view {
        handler.checkBreach(JobWorld.Breach.PenaltyEnriched, "PenaltiesEnrichNobody");
    }

    function invariant_9_OnlyTheOwnerSpends() public view {
        handler.checkBreach(JobWorld.Breach.StrangersMoney, "OnlyTheOwnerSpends");
    }

    function invariant_10_DepositFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Deposit, "DepositFollowsSpec");
    }

    function invariant_11_WithdrawFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Withdraw, "WithdrawFollowsSpec");
    }

    function invariant_12_OpenFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Open, "OpenFollowsSpec");
    }

    function invariant_13_JobOpensOnlyOnce() public view {
        handler.checkBreach(JobWorld.Breach.SecondOpening, "JobOpensOnlyOnce");
    }

    function invariant_14_AgentsStayWithinLimits() public view {
        handler.checkBreach(JobWorld.Breach.AgentBeyondLimits, "AgentsStayWithinLimits");
    }

    function invariant_15_AgentLimitsMatchModel() public view {
        handler.checkLimits();
    }

    function invariant_16_ProbationAllowsOnlyShadows() public view {
        handler.checkBreach(JobWorld.Breach.ProbationSeated, "ProbationAllowsOnlyShadows");
    }

    function invariant_17_CommitFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Commit, "CommitFollowsSpec");
    }

    function invariant_18_CommitBySigFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.CarriedCommit, "CommitBySigFollowsSpec");
    }

    function invariant_19_DeclineFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Decline, "DeclineFollowsSpec");
    }

    function invariant_20_PromoteFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Promote, "PromoteFollowsSpec");
    }

    function invariant_21_RevealFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Reveal, "RevealFollowsSpec");
    }

    function invariant_22_SettleFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Settle, "SettleFollowsSpec");
    }

    function invariant_23_ClaimQuarantineFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.Claim, "ClaimQuarantineFollowsSpec");
    }

    function invariant_24_WrongTermsAreRejected() public view {
        handler.checkBreach(JobWorld.Breach.OtherTerms, "WrongTermsAreRejected");
    }

    function invariant_25_WrongCommitmentListIsRejected() public view {
        handler.checkBreach(JobWorld.Breach.OtherCommitments, "WrongCommitmentListIsRejected");
    }

    function invariant_26_StatusMatchesModel() public view {
        handler.checkStatus();
    }

    function invariant_27_StatusNeverRegresses() public view {
        handler.checkBreach(JobWorld.Breach.StatusWentBack, "StatusNeverRegresses");
    }

    function invariant_28_RevealTimeIsFinalOncePassed() public view {
        handler.checkBreach(JobWorld.Breach.RevealMoved, "RevealTimeIsFinalOncePassed");
    }

    function invariant_29_NoCommitAfterRevealStarts() public view {
        handler.checkBreach(JobWorld.Breach.CommitAfterReveal, "NoCommitAfterRevealStarts");
    }

    function invariant_30_NoPromotionAfterRevealStarts() public view {
        handler.checkBreach(JobWorld.Breach.PromotionAfterReveal, "NoPromotionAfterRevealStarts");
    }

    function invariant_31_JobStateMatchesModel() public view {
        handler.checkFacts();
    }

    function invariant_32_PlaceStatesAreConsistent() public view {
        handler.checkFates();
    }

    function invariant_33_SeatHasAtMostOneVote() public view {
        handler.checkOneCommitmentASeat();
    }

    function invariant_34_PromotionsMatchModel() public view {
        handler.checkPromotions();
    }

    function invariant_35_CommitmentChainMatchesModel() public view {
        handler.checkChains();
    }

    function invariant_36_ResultsMatchModel() public view {
        handler.checkLastResult();
    }

    function invariant_37_SettledJobsNeverChange() public view {
        handler.checkOldResult();
    }

    function invariant_38_AcceptedResultHasQuorum() public view {
        handler.checkQuorums();
    }

    function invariant_39_RevealSetFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.RevealSet, "RevealSetFollowsSpec");
    }

    function invariant_40_AtMostOneSetPerJob() public view {
        handler.checkBreach(JobWorld.Breach.SecondSet, "AtMostOneSetPerJob");
    }

    function invariant_41_SetsRequireTheFlag() public view {
        handler.checkBreach(JobWorld.Breach.SetUnasked, "SetsRequireTheFlag");
    }

    function invariant_42_NoSetIsLate() public view {
        handler.checkBreach(JobWorld.Breach.LateSet, "NoSetIsLate");
    }

    function invariant_43_EquivocatorsNeverGain() public view {
        handler.checkBreach(JobWorld.Breach.EquivocatorGained, "EquivocatorsNeverGain");
    }

    function invariant_44_CallbacksSucceedOnce() public view {
        handler.checkCallbacks();
    }

    function invariant_45_CallbacksSeeFinalState() public view {
        handler.checkWitness();
    }

    function invariant_46_NoCallbackBeforeSettlement() public view {
        handler.checkSilence();
    }

    function invariant_47_RetryMovesNoFunds() public view {
        handler.checkBreach(JobWorld.Breach.CallbackMovedMoney, "RetryMovesNoFunds");
    }

    function invariant_48_CallbacksGetTheirGas() public view {
        handler.checkBreach(JobWorld.Breach.CallbackStarved, "CallbacksGetTheirGas");
    }

    function invariant_49_RetryCallbackFollowsSpec() public view {
        handler.checkBreach(JobWorld.Breach.RetryCallback, "RetryCallbackFollowsSpec");
    }

    function invariant_50_VerdictCountersMatchModel() public view {
        handler.checkCounters();
    }

    function invariant_51_ProbationsMatchModel() public view {
        handler.checkProbations();
    }

    function invariant_52_ProbationsAreBounded() public view {
        handler.checkCauses();
    }

    function invariant_53_QuarantineMatchesModel() public view {
        handler.checkQuarantine();
    }

    function invariant_54_AnyoneCanSettleEveryJob() public {
        handler.finishAll();
    }

    function invariant_55_SettlingFreesBondsAndEscrow() public {
        handler.finishAllAndCount();
    }

    function invariant_56_EndedProbationsPayOut() public {
        handler.claimAll();
    }

    function invariant_57_FreeBalancesCanBeWithdrawn() public {
        handler.emptyAccount();
    }

    function invariant_58_TimeEndsEveryProbation() public {
        handler.waitAndReturn();
    }

    function invariant_59_AlignedVerdictsEndEveryProbation() public {
        handler.alignAndReturn();
    }
}
