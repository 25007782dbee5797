// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {MarketTest} from "./support/MarketTest.sol";
import {VmLogs} from "./support/VmStorage.sol";
import {OldToken, WeirdToken} from "./support/WeirdTokens.sol";
import {ResultKeys} from "../../contracts/examples/ResultKeys.sol";
import {RewardDistributor} from "../../contracts/examples/RewardDistributor.sol";
import {IJobMarket} from "../../contracts/interfaces/IJobMarket.sol";
import {JobStatus, Request} from "../../contracts/types/Job.sol";

/// @notice The Merkle rewards example, against a real market. Branches: RewardDistributor.tree.
contract RewardDistributorTest is MarketTest {
    bytes32 private constant KEY = keccak256("package key");
    bytes32 private constant CONTENT = keccak256("content");
    address private constant SPONSOR = address(0x5905);
    address private constant ANNA = address(0xA11A);
    address private constant BELA = address(0xBE1A);
    address private constant OBJECTOR = address(0x0B);
    uint32 private constant OBJECTION_TIME = 3 days;
    uint32 private constant DECISION_TIME = 5 days;
    uint32 private constant CLAIM_TIME = 365 days;
    uint96 private constant STAKE = 5000;
    RewardDistributor private rewards;

    function setUp() public override {
        super.setUp();
        rewards = distributorOf(address(token), 6);
        token.mint(address(rewards), 1000);
        token.mint(OBJECTOR, STAKE);
        vm.prank(OBJECTOR);
        token.approve(address(rewards), STAKE);
        agree(CONTENT);
    }

    // Builders

    /// @dev Lists the market's first providers, with a quorum of two.
    function distributorOf(address token_, uint256 count) private returns (RewardDistributor) {
        return distributorOf(token_, firstProviders(count), 2);
    }

    function firstProviders(uint256 count) private pure returns (address[] memory providers) {
        providers = new address[](count);
        for (uint256 i; i < count; ++i) providers[i] = provider(i);
    }

    /// @dev A distributor that holds 1000 of a token that misbehaves on demand. The objector has a bond and 10 more.
    function useWeirdToken() private returns (WeirdToken weird) {
        weird = new WeirdToken();
        rewards = distributorOf(address(weird), 6);
        weird.mint(address(rewards), 1000);
        weird.mint(OBJECTOR, STAKE + 10);
        vm.prank(OBJECTOR);
        weird.approve(address(rewards), STAKE);
    }

    function distributorOf(
        address token_,
        address[] memory providers,
        uint8 quorum
    ) private returns (RewardDistributor deployed) {
        RewardDistributor.Rules memory rules = RewardDistributor.Rules({
            market: market,
            token: IERC20(token_),
            sponsor: SPONSOR,
            quorum: quorum,
            objectionTime: OBJECTION_TIME,
            decisionTime: DECISION_TIME,
            claimTime: CLAIM_TIME,
            bond: STAKE
        });
        bytes memory code = vm.getCode("RewardDistributor.sol:RewardDistributor");
        code = bytes.concat(code, abi.encode(rules, providers));
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
            if iszero(deployed) {
                returndatacopy(0, 0, returndatasize())
                revert(0, returndatasize())
            }
        }
    }

    function agree(bytes32 content) private {
        vm.prank(SPONSOR);
        rewards.agreeOn(content);
    }

    /// @dev An open job of two seats, from this provider on.
    function openedBy(uint256 first) private returns (Case memory job) {
        return openedBy(first, requestFor(2, 2, 0, 0));
    }

    function openedBy(uint256 first, Request memory request) private returns (Case memory job) {
        request.contentHash = CONTENT;
        job = caseOf(request);
        for (uint256 i; i < job.offers.length; ++i) job.offers[i] = offerBy(job.id, first + i, PRICE);
        fillTerms(job);
        open(job);
    }

    function settle(Case memory job, uint8 outcome, bytes memory result) private {
        bytes32 hash = keccak256(bytes.concat(ResultKeys.resultKeyOf(KEY, job.id), result));
        for (uint8 seat; seat < job.terms.seats; ++seat) commit(job, seat, outcome, hash);
        revealAll(job);
        sameStatus(status(job), JobStatus.Accepted, "settled");
    }

    /// @dev A registered job of two providers that found this.
    function found(uint256 first, bytes memory result) private returns (Case memory job) {
        return found(first, requestFor(2, 2, 0, 0), result);
    }

    function found(uint256 first, Request memory request, bytes memory result) private returns (Case memory job) {
        job = openedBy(first, request);
        rewards.register(job.request, job.terms);
        settle(job, 1, result);
    }

    function leafOf(address account, uint256 amount) private pure returns (bytes32) {
        return keccak256(bytes.concat(keccak256(abi.encode(account, amount))));
    }

    /// @dev The result for a list of two.
    function listOf(uint256 annas, uint256 belas) private pure returns (bytes memory) {
        (bytes32 one, bytes32 other) = (leafOf(ANNA, annas), leafOf(BELA, belas));
        return abi.encode(keccak256(one < other ? abi.encode(one, other) : abi.encode(other, one)), annas + belas);
    }

    function proofBy(address other, uint256 amount) private pure returns (bytes32[] memory proof) {
        proof = new bytes32[](1);
        proof[0] = leafOf(other, amount);
    }

    /// @dev Activates a root.
    function publish(uint256 annas, uint256 belas) private {
        agree(CONTENT);
        bytes memory result = listOf(annas, belas);
        rewards.propose(found(0, result).id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
    }

    function claimBoth(uint256 annas, uint256 belas) private {
        rewards.claim(ANNA, annas, proofBy(BELA, belas));
        rewards.claim(BELA, belas, proofBy(ANNA, annas));
    }

    /// @dev A result that somebody objects to.
    function disputed(bytes memory result) private returns (Case memory job) {
        job = found(0, result);
        rewards.propose(job.id, KEY, result);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
    }

    function waits() private view returns (bool) {
        (, bytes32 root, , , , ) = rewards.proposal();
        return root != 0;
    }

    // From a job to a root

    function test_ASettledJobSetsTheRootAndEverybodyClaims() public {
        bytes memory result = listOf(300, 700);
        Case memory job = found(0, result);
        uint40 countsFrom = uint40(clock + OBJECTION_TIME);
        (bytes32 root, uint256 total) = abi.decode(result, (bytes32, uint256));
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.RootProposed(job.id, root, total, KEY, countsFrom);
        rewards.propose(job.id, KEY, result);
        same(rewards.root(), 0, "not yet");
        goTo(countsFrom - 1);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.TooEarly.selector, countsFrom));
        rewards.conclude();
        goTo(countsFrom);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.RootSet(job.id, root, total);
        rewards.conclude();
        claimBoth(300, 700);
        same(token.balanceOf(ANNA), 300, "Anna");
        same(token.balanceOf(BELA), 700, "Bela");
        same(rewards.paid(), 1000, "all of it");
        same(rewards.claimableUntil(), countsFrom + CLAIM_TIME, "claimable");
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NothingToDecide.selector, bytes32(0)));
        rewards.conclude();
    }

    function test_TheResultKeyFollowsFromThePackageKey() public pure {
        // From test/vectors/keys.json.
        same(
            ResultKeys.resultKeyOf(
                0x9b005223285161fa90f855461875d284f8d2df840c1f19d47664896b1ed30b06,
                0x027aed4237572edd8789e1eae98b8d0f9251add4fd827de00489bd9195bf9d20
            ),
            0x3a484746705659b39fc0ee14a6bcc7ea123c0d57a6149f24acb1a178d40f5a18,
            "as core derives it"
        );
    }

    function test_ProvidersAreEnoughForASecondJob() public {
        address[] memory twice = new address[](4);
        (twice[0], twice[1], twice[2], twice[3]) = (provider(0), provider(1), provider(2), provider(1));
        bytes4 selector = RewardDistributor.BadProviders.selector;
        vm.expectRevert(abi.encodeWithSelector(selector, 4, 2));
        this.deployWith(twice, 2);
        vm.expectRevert(abi.encodeWithSelector(selector, 3, 2));
        address[] memory few = new address[](3);
        for (uint256 i; i < 3; ++i) few[i] = provider(i);
        this.deployWith(few, 2);
        vm.expectRevert(abi.encodeWithSelector(selector, 4, 1));
        this.deployWith(new address[](4), 1);
        vm.expectRevert(abi.encodeWithSelector(selector, 97, 2));
        this.deployWith(new address[](97), 2);
        twice[3] = provider(3);
        this.deployWith(twice, 2);
        address[] memory most = new address[](96);
        for (uint160 i; i < 96; ++i) most[i] = address(i + 1);
        this.deployWith(most, 2);
        address[] memory tooMany = new address[](97);
        for (uint160 i; i < 97; ++i) tooMany[i] = address(i + 1);
        vm.expectRevert(abi.encodeWithSelector(selector, 97, 2));
        this.deployWith(tooMany, 2);
        vm.expectRevert(abi.encodeWithSelector(selector, 4, 1));
        this.deployWith(twice, 1);
    }

    function deployWith(address[] calldata providers, uint8 quorum) external {
        distributorOf(address(token), providers, quorum);
    }

    // Whose job it is

    function test_PuppetsSetNoRoot() public {
        // The requester picks the panel: one stranger among the seats, or among the spares, is one too many.
        Case memory job = openedBy(5);
        bytes4 selector = RewardDistributor.StrangerOnPanel.selector;
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, provider(6)));
        rewards.register(job.request, job.terms);
        job = openedBy(4, requestFor(2, 2, 1, 0));
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, provider(6)));
        rewards.register(job.request, job.terms);
        // A shadow has no vote.
        job = openedBy(4, requestFor(2, 2, 0, 1));
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.JobRegistered(job.id, CONTENT);
        rewards.register(job.request, job.terms);
        (bytes32 content, address payer, uint96 voters) = rewards.panelOf(job.id);
        same(content, CONTENT, "content");
        same(payer, requester, "requester");
        same(voters, 0x30, "providers 4 and 5");
    }

    function test_APanelIsKnownWhileItsJobIsOpen() public {
        Case memory job = openedBy(0);
        Case memory other = openedBy(2);
        vm.expectPartialRevert(IJobMarket.TermsMismatch.selector);
        rewards.register(job.request, other.terms);
        settle(job, 1, listOf(1, 2));
        bytes4 selector = RewardDistributor.JobNotOpen.selector;
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, JobStatus.Accepted));
        rewards.register(job.request, job.terms);
        job = caseOf(requestFor(2, 2, 0, 0));
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, JobStatus.None));
        rewards.register(job.request, job.terms);
        // Settleable is open, too.
        skip(WINDOW + REVEAL);
        rewards.register(other.request, other.terms);
    }

    function test_ASmallQuorumIsRefused() public {
        rewards = distributorOf(address(token), firstProviders(6), 3);
        Case memory job = openedBy(0, requestFor(3, 2, 0, 0));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.QuorumTooSmall.selector, job.id, 2, 3));
        rewards.register(job.request, job.terms);
    }

    function test_AnOrdinaryJobThatLeavesNoSecondPanelIsRefused() public {
        rewards = distributorOf(address(token), firstProviders(6), 3);
        Case memory job = openedBy(0, requestFor(3, 3, 1, 0));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.PanelTooLarge.selector, job.id, 4, 3));
        rewards.register(job.request, job.terms);
        // Without the spare three are left, and they answer an objection.
        token.mint(address(rewards), 1000);
        agree(CONTENT);
        bytes memory result = listOf(300, 700);
        job = found(0, requestFor(3, 3, 0, 0), result);
        rewards.propose(job.id, KEY, result);
        vm.prank(OBJECTOR);
        token.approve(address(rewards), STAKE);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        rewards.decide(found(3, requestFor(3, 3, 0, 0), result).id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
        claimBoth(300, 700);
    }

    function test_AStrangerCannotHoldTheProposalWithAWidePanel() public {
        rewards = distributorOf(address(token), 8);
        token.mint(address(rewards), 1000);
        agree(CONTENT);
        for (uint8 spares = 4; spares <= 6; ++spares) {
            Case memory wide = openedBy(0, requestFor(2, 2, spares, 0));
            vm.expectRevert(abi.encodeWithSelector(RewardDistributor.PanelTooLarge.selector, wide.id, 2 + spares, 5));
            rewards.register(wide.request, wide.terms);
        }
        // The widest panel leaves three. Two of them answer, and the stranger loses the bond.
        bytes memory result = listOf(300, 700);
        Case memory job = found(0, requestFor(2, 2, 3, 0), result);
        rewards.propose(job.id, KEY, result);
        vm.prank(OBJECTOR);
        token.approve(address(rewards), STAKE);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        rewards.decide(found(6, result).id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
        claimBoth(300, 700);
        same(rewards.bondOf(OBJECTOR), 0, "the bond is lost");
    }

    function test_EveryPanelLeavesMoreThanAQuorumIfThereAreEnoughProviders() public {
        uint8[5] memory allowed = [2, 2, 3, 4, 5];
        for (uint256 i; i < allowed.length; ++i) {
            same(distributorOf(address(token), 4 + i).maxVoters(), allowed[i], "seats and spares at quorum 2");
        }
    }

    // What it is about

    function test_OtherProgramsAndDataSetNoRoot() public {
        bytes memory result = listOf(300, 700);
        bytes4 selector = RewardDistributor.OtherContent.selector;
        Case memory job = openedBy(0);
        settle(job, 1, result);
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, bytes32(0), CONTENT));
        rewards.propose(job.id, KEY, result);
        job = found(0, result);
        agree(OTHER);
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, CONTENT, OTHER));
        rewards.propose(job.id, KEY, result);
        agree(0);
        vm.expectRevert(abi.encodeWithSelector(selector, bytes32(0), bytes32(0), bytes32(0)));
        rewards.propose(0, KEY, result);
        // Once it counts it cannot come back later.
        agree(CONTENT);
        rewards.propose(job.id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
        vm.expectRevert(abi.encodeWithSelector(selector, job.id, CONTENT, bytes32(0)));
        rewards.propose(job.id, KEY, result);
    }

    function test_OnlyTheAcceptedResultIsTaken() public {
        bytes memory result = listOf(300, 700);
        Case memory job = found(0, result);
        bytes memory refused = abi.encodeWithSelector(RewardDistributor.NotTheResult.selector, job.id);
        vm.expectRevert(refused);
        rewards.propose(job.id, KEY, listOf(700, 300));
        vm.expectRevert(refused);
        rewards.propose(job.id, OTHER, result);
        bytes[3] memory odd = [bytes.concat(result, hex"00"), abi.encode(ANSWER), abi.encode(0, 5)];
        for (uint256 i; i < odd.length; ++i) {
            job = found(0, odd[i]);
            vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotTheResult.selector, job.id));
            rewards.propose(job.id, KEY, odd[i]);
        }
        // An agreed failure is no result.
        job = openedBy(0);
        rewards.register(job.request, job.terms);
        settle(job, 2, result);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotTheResult.selector, job.id));
        rewards.propose(job.id, KEY, result);
    }

    function test_TheSponsorCorrectsAWrongList() public {
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotSponsor.selector, address(this)));
        rewards.agreeOn(OTHER);
        Case memory job = disputed(listOf(300, 700));
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.RootDropped(job.id);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.ContentAgreed(OTHER);
        agree(OTHER);
        check(!waits(), "dropped");
        same(rewards.agreedContent(), OTHER, "the new one");
        same(rewards.bondOf(OBJECTOR), STAKE, "the bond is returned");
        VmLogs(address(vm)).recordLogs();
        agree(CONTENT);
        same(VmLogs(address(vm)).getRecordedLogs().length, 1, "nothing waits, so nothing is dropped");
    }

    function test_APromiseNeedsItsMoney() public {
        bytes memory result = listOf(300, 701);
        Case memory job = found(0, result);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotFunded.selector, 1000, 1001));
        rewards.propose(job.id, KEY, result);
        token.mint(address(rewards), 1);
        rewards.propose(job.id, KEY, result);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.ProposalWaits.selector, job.id));
        rewards.propose(job.id, KEY, result);
    }

    // Objections

    function test_OtherProvidersConfirmAResult() public {
        bytes memory result = listOf(300, 700);
        Case memory first = disputed(result);
        skip(OBJECTION_TIME);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.TooEarly.selector, clock + 2 days));
        rewards.conclude();
        Case memory same_ = found(1, result);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.SameProviders.selector, first.id, same_.id));
        rewards.decide(same_.id, KEY, result);
        Case memory second = found(2, result);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.RootConfirmed(first.id, second.id);
        rewards.decide(second.id, KEY, result);
        same(rewards.bondOf(requester), STAKE, "who paid for the second job gets the bond");
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NothingToDecide.selector, first.id));
        rewards.decide(second.id, KEY, result);
        rewards.conclude();
        claimBoth(300, 700);
        vm.prank(requester);
        rewards.withdrawBond();
        same(token.balanceOf(requester), STAKE, "paid");
        same(token.balanceOf(address(rewards)), 0, "nothing is left");
    }

    function test_AConfirmedResultWaitsAsLongAsAnyOther() public {
        bytes memory result = listOf(300, 700);
        Case memory first = disputed(result);
        rewards.decide(found(2, result).id, KEY, result);
        (, , , uint40 countsFrom, , ) = rewards.proposal();
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.TooEarly.selector, countsFrom));
        rewards.conclude();
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NoObjection.selector, first.id, countsFrom));
        vm.prank(OBJECTOR);
        rewards.object(first.id);
    }

    function test_OtherProvidersOverthrowAResult() public {
        Case memory first = disputed(listOf(1000, 0));
        bytes memory right = listOf(300, 700);
        Case memory second = found(2, right);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.RootDropped(first.id);
        rewards.decide(second.id, KEY, right);
        for (uint256 i; i < 2; ++i) {
            vm.prank(OBJECTOR);
            rewards.withdrawBond();
            same(token.balanceOf(OBJECTOR), STAKE, "the bond is returned once");
        }
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.OtherContent.selector, first.id, bytes32(0), CONTENT));
        rewards.propose(first.id, KEY, listOf(1000, 0));
        // Theirs may count, after its own time.
        rewards.propose(second.id, KEY, right);
        skip(OBJECTION_TIME);
        rewards.conclude();
        claimBoth(300, 700);
    }

    function test_AnotherTotalOverthrowsAResult() public {
        bytes memory result = listOf(300, 700);
        disputed(result);
        bytes memory other = abi.encode(bytes32(result), 999);
        rewards.decide(found(2, other).id, KEY, other);
        check(!waits(), "dropped");
    }

    function test_ASecondJobIsAboutTheSame() public {
        bytes memory result = listOf(300, 700);
        disputed(result);
        Request memory request = requestFor(2, 2, 0, 0);
        request.contentHash = OTHER;
        Case memory job = caseOf(request);
        for (uint256 i; i < 2; ++i) job.offers[i] = offerBy(job.id, 2 + i, PRICE);
        fillTerms(job);
        open(job);
        rewards.register(job.request, job.terms);
        settle(job, 1, listOf(0, 1000));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.OtherContent.selector, job.id, OTHER, CONTENT));
        rewards.decide(job.id, KEY, listOf(0, 1000));
    }

    /// @dev The guide warns of this: an objection catches wrong computing, not a wrong list.
    function test_ObjectingToACorrectlyComputedListLosesTheBond() public {
        bytes memory result = abi.encode(leafOf(SPONSOR, 1000), 1000);
        disputed(result);
        rewards.decide(found(2, result).id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
        rewards.claim(SPONSOR, 1000, new bytes32[](0));
        same(rewards.bondOf(OBJECTOR), 0, "the bond is lost");
        same(rewards.bondOf(requester), STAKE, "to whoever paid for the second job");
    }

    function test_BondsAddUp() public {
        bytes memory result = listOf(300, 700);
        token.mint(OBJECTOR, 3 * STAKE);
        vm.prank(OBJECTOR);
        token.approve(address(rewards), 4 * STAKE);
        for (uint256 round; round < 4; ++round) {
            disputed(result);
            if (round < 2) rewards.decide(found(2, result).id, KEY, result);
            agree(CONTENT);
        }
        same(rewards.bonds(), 4 * STAKE, "all");
        same(rewards.bondOf(requester), 2 * STAKE, "won");
        same(rewards.bondOf(OBJECTOR), 2 * STAKE, "returned");
        same(rewards.bondOf(address(0)), 0, "nobody else's");
        vm.prank(OBJECTOR);
        rewards.withdrawBond();
        same(rewards.bonds(), 2 * STAKE, "the rest");
    }

    function test_AnObjectionThatNobodyAnswersStands() public {
        disputed(listOf(300, 700));
        skip(DECISION_TIME);
        rewards.conclude();
        check(!waits(), "dropped");
        same(rewards.root(), 0, "it never counted");
        same(rewards.bondOf(OBJECTOR), STAKE, "the bond is returned");
    }

    function test_ObjectionsComeInTimeAndOnce() public {
        bytes4 selector = RewardDistributor.NothingToDecide.selector;
        vm.expectRevert(abi.encodeWithSelector(selector, bytes32(0)));
        rewards.object(0);
        bytes memory result = listOf(300, 700);
        Case memory job = found(0, result);
        rewards.propose(job.id, KEY, result);
        vm.expectRevert(abi.encodeWithSelector(selector, ANSWER));
        rewards.object(ANSWER);
        uint40 countsFrom = uint40(clock + OBJECTION_TIME);
        goTo(countsFrom);
        bytes memory refused = abi.encodeWithSelector(RewardDistributor.NoObjection.selector, job.id, countsFrom);
        vm.expectRevert(refused);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        goTo(countsFrom - 1);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.Objected(job.id, OBJECTOR, uint40(clock + DECISION_TIME));
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        vm.expectRevert(refused);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
    }

    // Money

    function test_TheNextListPaysTheDifference() public {
        publish(300, 200);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.Claimed(ANNA, 300);
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NothingToClaim.selector, ANNA, 300));
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        agree(CONTENT);
        Case memory job = found(0, listOf(350, 651));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotFunded.selector, 700, 701));
        rewards.propose(job.id, KEY, listOf(350, 651));
        publish(350, 600);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotInTheList.selector, BELA, 200));
        rewards.claim(BELA, 200, proofBy(ANNA, 300));
        claimBoth(350, 600);
        same(token.balanceOf(ANNA), 350, "Anna");
        same(token.balanceOf(BELA), 600, "Bela");
        // The sum of what was ever earned cannot fall.
        agree(CONTENT);
        bytes memory less = listOf(350, 599);
        job = found(0, less);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.TotalFalls.selector, 949, 950));
        rewards.propose(job.id, KEY, less);
    }

    function test_ACorrectedListPaysAsFarAsItsTotalReaches() public {
        token.mint(address(rewards), 1_000_000);
        publish(700, 300);
        // The amounts were swapped, and Anna claims hers while the correction waits.
        agree(CONTENT);
        rewards.propose(found(0, listOf(300, 700)).id, KEY, listOf(300, 700));
        rewards.claim(ANNA, 700, proofBy(BELA, 300));
        skip(OBJECTION_TIME);
        rewards.conclude();
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.Claimed(BELA, 300);
        rewards.claim(BELA, 700, proofBy(ANNA, 300));
        same(token.balanceOf(BELA), 300, "what is left of the total");
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.TotalExceeded.selector, 0, 400));
        rewards.claim(BELA, 700, proofBy(ANNA, 300));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NothingToClaim.selector, ANNA, 700));
        rewards.claim(ANNA, 300, proofBy(BELA, 700));
        // A list that names what Anna got pays the rest.
        publish(700, 700);
        rewards.claim(BELA, 700, proofBy(ANNA, 700));
        same(token.balanceOf(BELA), 700, "all of it");
        same(rewards.paid(), 1400, "and no more");
    }

    /// @dev However two lists differ, a claim pays all that it can, and all claims together never exceed the total.
    function testFuzz_ClaimsPayUpToTheTotal(uint96 before, uint96 annas, uint96 belas) public {
        // Anna has claimed the whole first list, and the second one has at least its total.
        uint256 claimed = uint256(before) + 1;
        uint256 listed = annas + uint256(belas) > claimed ? belas : claimed + 1 - annas;
        token.mint(address(rewards), 1 << 100);
        publish(claimed, 0);
        rewards.claim(ANNA, claimed, proofBy(BELA, 0));
        publish(annas, listed);
        if (listed != 0) rewards.claim(BELA, listed, proofBy(ANNA, annas));
        uint256 overpaid = claimed > annas ? claimed - annas : 0;
        same(token.balanceOf(BELA), listed - overpaid, "Bela lacks only what Anna got too much");
        same(rewards.claimedBy(BELA), listed - overpaid, "and can claim that later");
        check(rewards.paid() <= rewards.total(), "within the total");
    }

    function test_TheSponsorTakesBackWhatNobodyIsOwed() public {
        publish(300, 200);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotSponsor.selector, address(this)));
        rewards.takeBack();
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.TakenBack(500);
        vm.prank(SPONSOR);
        rewards.takeBack();
        same(token.balanceOf(SPONSOR), 500, "beyond the total");
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        skip(CLAIM_TIME - 1);
        vm.prank(SPONSOR);
        rewards.takeBack();
        same(token.balanceOf(SPONSOR), 500, "not yet");
        skip(1);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.TakenBack(200);
        vm.prank(SPONSOR);
        rewards.takeBack();
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotInTheList.selector, BELA, 200));
        rewards.claim(BELA, 200, proofBy(ANNA, 300));
    }

    function test_WhatIsProposedAndBondsStay() public {
        publish(100, 100);
        skip(CLAIM_TIME);
        agree(CONTENT);
        disputed(listOf(300, 500));
        vm.prank(SPONSOR);
        rewards.takeBack();
        same(token.balanceOf(SPONSOR), 200, "beyond what is proposed");
        same(token.balanceOf(address(rewards)), 800 + STAKE, "the rest is here");
    }

    function test_TheSurplusPaysWhatATokenChargesTheSender() public {
        WeirdToken weird = useWeirdToken();
        weird.setTop(1);
        publish(300, 200);
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        same(weird.balanceOf(ANNA), 300, "Anna");
        // An empty withdrawal transfers nothing, so it costs no fee.
        rewards.withdrawBond();
        // Taking the whole surplus would leave the fee to Bela.
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.UnexpectedTransfer.selector, 500, 499));
        vm.prank(SPONSOR);
        rewards.takeBack();
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotSponsor.selector, address(this)));
        rewards.takeBackUpTo(498);
        vm.expectEmit(true, true, true, true, address(rewards));
        emit RewardDistributor.TakenBack(498);
        vm.prank(SPONSOR);
        rewards.takeBackUpTo(498);
        same(weird.balanceOf(address(rewards)), 200, "Bela's reward stays");
        skip(CLAIM_TIME);
        vm.prank(SPONSOR);
        rewards.takeBackUpTo(199);
        same(weird.balanceOf(SPONSOR), 697, "all but Anna's reward and three fees");
        same(weird.balanceOf(address(rewards)), 0, "nothing is locked");
    }

    function test_ATokenThatChargesTheSenderPaysNobodyAtOthersExpense() public {
        WeirdToken weird = useWeirdToken();
        publish(300, 200);
        weird.setTop(1);
        agree(CONTENT);
        disputed(listOf(300, 700));
        // The 1000 are promised by the result that waits, and the rest is a bond.
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.UnexpectedTransfer.selector, 301, 300));
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        weird.mint(address(rewards), 1);
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        agree(0);
        vm.prank(OBJECTOR);
        rewards.withdrawBond();
        same(weird.balanceOf(OBJECTOR), STAKE + 9, "the bond comes back, too");
    }

    function test_AFeeOnWhatArrivesIsTheReceiversButABondIsWhole() public {
        WeirdToken weird = useWeirdToken();
        publish(300, 200);
        weird.setFee(1);
        rewards.claim(ANNA, 300, proofBy(BELA, 200));
        same(weird.balanceOf(ANNA), 299, "less the fee");
        agree(CONTENT);
        bytes memory result = listOf(300, 700);
        Case memory job = found(0, result);
        rewards.propose(job.id, KEY, result);
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.UnexpectedTransfer.selector, STAKE - 1, STAKE));
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        // A fee must not make objections impossible.
        weird.mint(address(rewards), 1);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        same(weird.balanceOf(address(rewards)), 700 + STAKE, "rewards and bond");
    }

    function test_AShrunkenBalanceStillPaysWhatItCovers() public {
        WeirdToken weird = useWeirdToken();
        publish(300, 700);
        agree(CONTENT);
        Case memory job = found(0, listOf(300, 700));
        rewards.propose(job.id, KEY, listOf(300, 700));
        weird.shrink(address(rewards), 100);
        vm.prank(OBJECTOR);
        rewards.object(job.id);
        rewards.claim(ANNA, 300, proofBy(BELA, 700));
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.NotFunded.selector, 600, 700));
        vm.prank(SPONSOR);
        rewards.takeBack();
    }

    function test_AClaimThatMovesNothingIsRefused() public {
        bytes memory result = abi.encode(leafOf(address(rewards), 500), 500);
        rewards.propose(found(0, result).id, KEY, result);
        skip(OBJECTION_TIME);
        rewards.conclude();
        vm.expectRevert(abi.encodeWithSelector(RewardDistributor.UnexpectedTransfer.selector, 0, 500));
        rewards.claim(address(rewards), 500, new bytes32[](0));
    }

    function test_ATokenThatReturnsNothingIsPaid() public {
        OldToken old = new OldToken();
        rewards = distributorOf(address(old), 6);
        old.mint(address(rewards), 1000);
        publish(300, 700);
        claimBoth(300, 700);
        same(old.balanceOf(BELA), 700, "Bela");
    }

    /// @dev Whoever claims when, everybody has in the end what the last list says, and not a unit is lost.
    function testFuzz_EverybodyHasWhatTheLastListSays(uint96[4] memory earned, uint8 claims) public {
        uint256 annas = earned[0];
        uint256 belas = uint256(earned[1]) + 1;
        uint256 all = annas + belas + earned[2] + earned[3] + 2;
        token.mint(address(rewards), all - 1000 * (all > 1000 ? 1 : 0));
        uint256 funds = token.balanceOf(address(rewards));
        publish(annas, belas);
        if (claims & 1 != 0 && annas != 0) rewards.claim(ANNA, annas, proofBy(BELA, belas));
        if (claims & 2 != 0) rewards.claim(BELA, belas, proofBy(ANNA, annas));
        (annas, belas) = (annas + earned[2] + 1, belas + earned[3] + 1);
        publish(annas, belas);
        claimBoth(annas, belas);
        same(token.balanceOf(ANNA), annas, "Anna");
        same(token.balanceOf(BELA), belas, "Bela");
        same(token.balanceOf(address(rewards)), funds - annas - belas, "the rest");
    }
}
