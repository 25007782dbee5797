// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {MarketTest} from "./support/MarketTest.sol";
import {MoodyCallback} from "./support/Callbacks.sol";
import {DearWallet} from "./support/Wallets.sol";
import {
    BadOffer,
    CarriedCommitment,
    CommitmentFault,
    JobStatus,
    OfferFault,
    Opening,
    PlacedCommitment,
    Request,
    SetSignature
} from "../../contracts/types/Job.sol";
import {IAgents} from "../../contracts/interfaces/IAgents.sol";
import {IJobMarket} from "../../contracts/interfaces/IJobMarket.sol";

/// @notice Contract accounts as signers and callbacks, and signatures that recover to no address. Branches:
/// Signers.tree.
contract SignersTest is MarketTest {
    address private constant WALLET = address(0x3A11E7);
    bytes32 private constant MAGIC = bytes32(bytes4(0x1626ba7e));

    /// @dev Whether the market takes an offer that an account with this code signs.
    function isTaken(bytes memory code) private returns (bool) {
        vm.etch(WALLET, code);
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        job.offers[0].provider = WALLET;
        job.offers[0].signature = hex"00";
        BadOffer[] memory bad = market.checkOffers(job.request, 0, job.offers);
        if (bad.length != 0) same(uint256(bad[0].fault), uint256(OfferFault.BadSignature), "fault");
        return bad.length == 0;
    }

    /// @dev PUSH32 magic, PUSH0, MSTORE, then PUSH1 size, PUSH0 and the operation.
    function answers(uint8 size, bytes1 operation) private pure returns (bytes memory) {
        return abi.encodePacked(hex"7f", MAGIC, hex"5f5260", size, hex"5f", operation);
    }

    function test_WholeWordIsAnAnswer() public {
        fund(WALLET, FUNDS);
        bytes1 returns_ = 0xf3;
        check(isTaken(answers(32, returns_)), "the magic word");
        check(isTaken(answers(33, returns_)), "and more");
        check(!isTaken(answers(31, returns_)), "not less");
        check(!isTaken(answers(0, returns_)), "not nothing");
    }

    function test_RevertIsNoAnswer() public {
        fund(WALLET, FUNDS);
        bytes1 reverts = 0xfd;
        check(!isTaken(answers(32, reverts)), "whatever it says");
    }

    function test_AccountGetsExactlyItsGas() public {
        fund(WALLET, FUNDS);
        // GAS, PUSH3, EQ, PUSH1 12, JUMPI, revert; JUMPDEST and the answer. GAS costs 2 itself.
        for (uint24 left = 499_997; left < 500_000; ++left) {
            bytes memory code = abi.encodePacked(hex"5a62", left, hex"14600c575f5ffd5b", answers(32, 0xf3));
            check(isTaken(code) == (left == 499_998), "500,000");
        }
    }

    /// Real accounts fit the limit: a passkey without its precompile needs 287,335 gas, and a Safe about 8,000 per
    /// signing owner.
    function test_DearAccountsSign() public {
        DearWallet dear = new DearWallet();
        fund(address(dear), FUNDS);
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        (job.offers[0].provider, job.offers[0].signature) = (address(dear), hex"00");
        uint256[4] memory costs = [uint256(100_000), 170_000, 290_000, 480_000];
        for (uint256 i; i < costs.length; ++i) {
            dear.setCost(costs[i]);
            same(market.checkOffers(job.request, 0, job.offers).length, 0, "taken");
        }
        dear.setCost(500_000);
        BadOffer[] memory bad = market.checkOffers(job.request, 0, job.offers);
        same(bad.length, 1, "no more than that");
        same(uint256(bad[0].fault), uint256(OfferFault.BadSignature), "fault");
    }

    /// With one gas less than a rejection needs to count, the call reverts with SignatureNeedsGas.
    function test_RefusalsNeedTheirGas() public {
        fund(WALLET, FUNDS);
        vm.etch(WALLET, answers(32, 0xfd));
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        (job.offers[0].provider, job.offers[0].signature) = (WALLET, hex"00");
        bytes memory call_ = abi.encodeCall(market.checkOffers, (job.request, 0, job.offers));
        (uint256 enough, uint256 lacked) = (500_000, 0);
        while (true) {
            (bool success, bytes memory answer) = address(market).staticcall{gas: enough}(call_);
            if (success) break;
            same(bytes32(bytes4(answer)), bytes32(IAgents.SignatureNeedsGas.selector), "too little");
            (bytes32 account, uint256 found, uint256 required) = decode(answer);
            same(account, bytes32(uint256(uint160(WALLET))), "who was asked");
            same(required, 500_000 + 7936 + 1000, "63/64 of what is left, and what a call costs");
            check(found < required, "found");
            lacked = required - found;
            enough += lacked > 1 ? lacked - 1 : 1;
        }
        same(lacked, 1, "one gas less was too little");
    }

    /// The key of an account that delegated to code (EIP-7702) signs for it, whatever the code says.
    function test_KeyOfADelegatedAccountSigns() public {
        vm.etch(provider(0), abi.encodePacked(hex"ef0100", address(new DearWallet())));
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        open(job);
        sameStatus(status(job), JobStatus.Committing, "open");
    }

    /// The reserve only limits bonds: an offer without a bond needs no balance. Without a reserve, a bond above the
    /// balance isn't reported as the agent's fault.
    function test_ReserveIsKeptFromBonds() public {
        vm.prank(provider(0));
        market.authorize(vm.addr(0xA6E7), address(token), type(uint96).max, 0, type(uint40).max);
        same(agentOffersBond(FUNDS + 1), uint256(OfferFault.BondExceedsFree) + 1, "more than there is");
        vm.prank(provider(0));
        market.setReserve(vm.addr(0xA6E7), address(token), uint88(FUNDS + 1));
        same(agentOffersBond(1), uint256(OfferFault.BondBeyondAgent) + 1, "below the reserve");
        same(agentOffersBond(0), 0, "no bond");
        vm.prank(provider(0));
        market.setReserve(vm.addr(0xA6E7), address(token), 1);
        same(agentOffersBond(FUNDS), uint256(OfferFault.BondBeyondAgent) + 1, "all but one unit is free");
        same(agentOffersBond(FUNDS - 1), 0, "to the unit");
    }

    /// @dev One more than the fault of an offer that provider 0's agent signs, or 0 for none.
    function agentOffersBond(uint96 bond) private returns (uint256) {
        Request memory request = requestFor(2, 2, 0, 0);
        request.bond = bond;
        Case memory job = caseOf(request);
        job.offers[0].signature = signature(0xA6E7, offerDigest(job.id, job.offers[0]));
        BadOffer[] memory bad = market.checkOffers(job.request, 0, job.offers);
        return bad.length == 0 || bad[0].place != 0 ? 0 : uint256(bad[0].fault) + 1;
    }

    /// A provider that authorizes the zero address, by a mistake, does not sign everything from then on.
    function test_NobodySignsForNobody() public {
        vm.prank(provider(0));
        market.authorize(address(0), address(token), type(uint96).max, 0, type(uint40).max);
        Request memory request = requestFor(2, 2, 0, 0);
        request.flags = 2;
        Case memory job = caseOf(request);
        bytes memory signed = job.offers[0].signature;
        job.offers[0].signature = new bytes(65);
        BadOffer[] memory bad = market.checkOffers(job.request, 0, job.offers);
        same(bad.length, 1, "an offer");
        same(uint256(bad[0].fault), uint256(OfferFault.BadSignature), "fault");
        job.offers[0].signature = signed;
        open(job);

        CarriedCommitment[] memory items = new CarriedCommitment[](1);
        items[0] = CarriedCommitment({place: 0, commitment: ANSWER, signature: new bytes(65)});
        vm.expectEmit(true, true, true, true, address(market));
        emit IJobMarket.CommitmentSkipped(job.id, 0, CommitmentFault.BadSignature);
        market.commitBySig(job.id, job.terms, items);

        bytes32[] memory set = setOf(job, list(0, 1), ANSWER);
        SetSignature[] memory signatures = setSignatures(job, set);
        (signatures[0].r, signatures[0].vs) = (0, 0);
        vm.expectRevert(abi.encodeWithSelector(IJobMarket.SetNotSigned.selector, job.id, 0, setDigest(job.id, set)));
        market.revealSet(job.id, job.terms, new PlacedCommitment[](0), set, new Opening[](0), signatures);
    }

    /// The gas that a settlement with a callback asks for, to the unit, and what it says it found.
    function test_CallbackNeedsItsGasAndAReserve() public {
        MoodyCallback target = new MoodyCallback();
        target.set(MoodyCallback.Mood.Reverts);
        Request memory request = requestFor(2, 2, 0, 0);
        (request.callback, request.callbackGas) = (address(target), 630_000);
        Case memory job = caseOf(request);
        open(job);
        for (uint8 place; place < 2; ++place) commit(job, place, 1, ANSWER);
        revealAll(job);
        check(market.jobState(job.id).callbackPending, "failed");
        target.set(MoodyCallback.Mood.Fine);
        (uint256 enough, uint256 lacked) = (640_000, 0);
        while (true) {
            (bool success, bytes memory answer) = address(market).call{gas: enough}(
                abi.encodeCall(market.retryCallback, (request))
            );
            if (success) break;
            same(bytes32(bytes4(answer)), bytes32(IJobMarket.CallbackNeedsGas.selector), "too little");
            (bytes32 id, uint256 found, uint256 required) = decode(answer);
            same(id, job.id, "job");
            same(required, 630_000 + 10_000 + 15_000, "63/64 of what is left, and a reserve");
            check(found < required && found > 590_000, "found");
            lacked = required - found;
            enough += lacked > 1 ? lacked - 1 : 1;
        }
        same(lacked, 1, "one gas less was too little");
        check(target.gasGiven() > 629_000, "given");
        sameStatus(status(job), JobStatus.Accepted, "settled");
    }

    function decode(bytes memory answer) private pure returns (bytes32 id, uint256 found, uint256 required) {
        assembly {
            id := mload(add(answer, 0x24))
            found := mload(add(answer, 0x44))
            required := mload(add(answer, 0x64))
        }
    }
}
