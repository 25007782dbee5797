// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {InvariantSuite} from "./InvariantSuite.sol";
import {QueryChecks} from "./QueryChecks.sol";
import {QueryActions} from "./QueryActions.sol";

/// @notice The fuzzer's target. It makes random calls, updates the model, and never reverts.
contract QueryHandler is QueryChecks {}

/// @notice The invariants, which must hold after any call sequence. ../README.md describes each by its number.
contract QueryInvariantsTest is InvariantSuite {
    QueryHandler private handler;

    function setUp() public {
        handler = QueryHandler(deploy("QueryInvariants.t.sol:QueryHandler"));
        handler.setUp();
    }

    /// @notice The functions that the fuzzer calls. Repeating one increases its weight.
    function targetSelectors() external view returns (FuzzSelector[] memory) {
        bytes4[16] memory selectors = [
            handler.askOne.selector,
            handler.askOne.selector,
            handler.askOne.selector,
            handler.answerOne.selector,
            handler.answerOne.selector,
            handler.answerMany.selector,
            handler.expireOne.selector,
            handler.bringOtherQuote.selector,
            handler.registerOne.selector,
            handler.changePublisher.selector,
            handler.publishOne.selector,
            handler.revokeOne.selector,
            handler.depositSome.selector,
            handler.withdrawSome.selector,
            handler.authorizeAgent.selector,
            handler.passTime.selector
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
        invariant_60_QueryFundsAreConserved();
        invariant_61_QueryHeldIsDepositsMinusWithdrawals();
        invariant_62_QueryFreeBalancesMatchModel();
        invariant_63_LockedEqualsPendingBonds();
        invariant_64_OnlyExpiredBondsAreBurned();
        invariant_65_OnlyTheOwnerSpendsOnQueries();
        invariant_66_QueryDepositFollowsSpec();
        invariant_67_QueryWithdrawFollowsSpec();
        invariant_68_QueryAgentLimitsMatchModel();
        invariant_69_QuoteAgentsStayWithinLimits();
        invariant_70_AskFollowsSpec();
        invariant_71_QueryIsAskedOnlyOnce();
        invariant_72_RevokedRootsAreNotAsked();
        invariant_73_AnswerFollowsSpec();
        invariant_74_AnswerBatchFollowsSpec();
        invariant_75_NoAnswerWithoutValidProof();
        invariant_76_NoAnswerIsLate();
        invariant_77_ExpireFollowsSpec();
        invariant_78_OnlyTheProviderExpiresEarly();
        invariant_79_WrongQuotesAreRejected();
        invariant_80_QuestionsMatchModel();
        invariant_81_UnaskedQueriesHaveNoState();
        invariant_82_NullifierIsUsedOnlyOnce();
        invariant_83_OnlyAnswersUseNullifiers();
        invariant_84_ProviderCountersMatchModel();
        invariant_85_ReadingNeedsAnswerAndQuote();
        invariant_86_RegisterDatasetFollowsSpec();
        invariant_87_OnlyTheProviderSetsThePublisher();
        invariant_88_PublishRootFollowsSpec();
        invariant_89_RevokeRootFollowsSpec();
        invariant_90_DatasetsMatchModel();
        invariant_91_RootsMatchModel();
        invariant_92_CurrentRootsAcceptQuestions();
        // The liveness invariants change state, so each starts from the same snapshot.
        uint256 id = vm.snapshotState();
        invariant_93_PendingQuestionsStayAnswerable();
        _undo(id);
        invariant_94_AnyoneCanExpireEveryQuestion();
        _undo(id);
        invariant_95_QueryFreeBalancesCanBeWithdrawn();
        _undo(id);
    }

    function invariant_60_QueryFundsAreConserved() public view {
        handler.checkConservation();
    }

    function invariant_61_QueryHeldIsDepositsMinusWithdrawals() public view {
        handler.checkHeld();
    }

    function invariant_62_QueryFreeBalancesMatchModel() public view {
        handler.checkFree();
    }

    function invariant_63_LockedEqualsPendingBonds() public view {
        handler.checkLocked();
    }

    function invariant_64_OnlyExpiredBondsAreBurned() public view {
        handler.checkBurnt();
    }

    function invariant_65_OnlyTheOwnerSpendsOnQueries() public view {
        handler.checkBreach(QueryActions.Breach.StrangersMoney, "OnlyTheOwnerSpendsOnQueries");
    }

    function invariant_66_QueryDepositFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Deposit, "QueryDepositFollowsSpec");
    }

    function invariant_67_QueryWithdrawFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Withdraw, "QueryWithdrawFollowsSpec");
    }

    function invariant_68_QueryAgentLimitsMatchModel() public view {
        handler.checkLimits();
    }

    function invariant_69_QuoteAgentsStayWithinLimits() public view {
        handler.checkBreach(QueryActions.Breach.AgentBeyondLimits, "QuoteAgentsStayWithinLimits");
    }

    function invariant_70_AskFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Ask, "AskFollowsSpec");
    }

    function invariant_71_QueryIsAskedOnlyOnce() public view {
        handler.checkBreach(QueryActions.Breach.AskedTwice, "QueryIsAskedOnlyOnce");
    }

    function invariant_72_RevokedRootsAreNotAsked() public view {
        handler.checkBreach(QueryActions.Breach.RevokedAsked, "RevokedRootsAreNotAsked");
    }

    function invariant_73_AnswerFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Answer, "AnswerFollowsSpec");
    }

    function invariant_74_AnswerBatchFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Batch, "AnswerBatchFollowsSpec");
    }

    function invariant_75_NoAnswerWithoutValidProof() public view {
        handler.checkBreach(QueryActions.Breach.PaidWithoutYes, "NoAnswerWithoutValidProof");
    }

    function invariant_76_NoAnswerIsLate() public view {
        handler.checkBreach(QueryActions.Breach.LateAnswer, "NoAnswerIsLate");
    }

    function invariant_77_ExpireFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Expire, "ExpireFollowsSpec");
    }

    function invariant_78_OnlyTheProviderExpiresEarly() public view {
        handler.checkBreach(QueryActions.Breach.EarlyExpiry, "OnlyTheProviderExpiresEarly");
    }

    function invariant_79_WrongQuotesAreRejected() public view {
        handler.checkBreach(QueryActions.Breach.OtherQuote, "WrongQuotesAreRejected");
    }

    function invariant_80_QuestionsMatchModel() public view {
        handler.checkQuestions();
    }

    function invariant_81_UnaskedQueriesHaveNoState() public view {
        handler.checkUnasked();
    }

    function invariant_82_NullifierIsUsedOnlyOnce() public view {
        handler.checkNullifiers();
    }

    function invariant_83_OnlyAnswersUseNullifiers() public view {
        handler.checkUnusedNullifiers();
    }

    function invariant_84_ProviderCountersMatchModel() public view {
        handler.checkRecords();
    }

    function invariant_85_ReadingNeedsAnswerAndQuote() public view {
        handler.openAnswers();
    }

    function invariant_86_RegisterDatasetFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Register, "RegisterDatasetFollowsSpec");
    }

    function invariant_87_OnlyTheProviderSetsThePublisher() public view {
        handler.checkBreach(QueryActions.Breach.SetPublisher, "OnlyTheProviderSetsThePublisher");
    }

    function invariant_88_PublishRootFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Publish, "PublishRootFollowsSpec");
    }

    function invariant_89_RevokeRootFollowsSpec() public view {
        handler.checkBreach(QueryActions.Breach.Revoke, "RevokeRootFollowsSpec");
    }

    function invariant_90_DatasetsMatchModel() public view {
        handler.checkDatasets();
    }

    function invariant_91_RootsMatchModel() public view {
        handler.checkRoots();
    }

    function invariant_92_CurrentRootsAcceptQuestions() public view {
        handler.checkCurrentRoots();
    }

    function invariant_93_PendingQuestionsStayAnswerable() public {
        handler.answerPending();
    }

    function invariant_94_AnyoneCanExpireEveryQuestion() public {
        handler.expireAll();
    }

    function invariant_95_QueryFreeBalancesCanBeWithdrawn() public {
        handler.emptyAccount();
    }
}
