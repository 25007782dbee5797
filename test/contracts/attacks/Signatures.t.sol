// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {AttackTest} from "../support/AttackTest.sol";
import {DearWallet, ReentrantWallet, Wallet} from "../support/Wallets.sol";
import {IAgents} from "../../../contracts/interfaces/IAgents.sol";
import {ILedger} from "../../../contracts/interfaces/ILedger.sol";
import {BadOffer, OfferFault, Request} from "../../../contracts/types/Job.sol";

/// @notice Forged, replayed and malleable signatures, and stolen agent keys.
contract SignaturesAttacks is AttackTest {
    /// Attack: A signed commitment is replayed in another job.
    /// Market: The signature covers the job ID.
    function test_attack_CommitmentReplayedOnAnotherJob() public {
        Case memory first = opened(2, 2, 0, 0);
        Case memory second = opened(2, 2, 0, 0);
        bytes32 commitment = voteFor(first, 0, 1, ANSWER);
        bytes memory signed = signedCommitment(keyOf(0), first.id, provider(0), commitment);
        carriesNothing(second, 0, commitment, signed);
        carriesNothing(second, 0, commitment, signedCommitment(keyOf(0), 0, provider(0), commitment));
        carry(first, 0, commitment, signed);
        check(hasCommitted(first, 0), "it stands where it belongs");
    }

    /// Attack: After a reorg, an honest commitment is replayed with Sybils to convict it.
    /// Market: The signature covers the terms, and so the panel.
    function test_attack_CommitmentCarriedToAnotherPanel() public {
        uint256 fork = vm.snapshotState();
        Case memory job = caseOf(requestFor(3, 2, 0, 0));
        open(job);
        bytes32 commitment = voteFor(job, 2, 1, ANSWER);
        bytes memory signed = signedCommitment(keyOf(2), job.id, provider(2), commitment);
        panels[job.id] = 0;
        bytes memory universal = signedCommitment(keyOf(2), job.id, provider(2), commitment);
        vm.revertToState(fork);
        job.offers[0] = offerBy(job.id, 10, PRICE);
        job.offers[1] = offerBy(job.id, 11, PRICE);
        fillTerms(job);
        open(job);
        carriesNothing(job, 2, commitment, signed);
        carriesNothing(job, 2, commitment, universal);
    }

    /// Attack: A commitment is replayed across a chain fork.
    /// Market: The signing domain uses the current chain ID.
    function test_attack_CommitmentReplayedOnAnotherChain() public {
        Case memory job = opened(2, 2, 0, 0);
        bytes32 commitment = voteFor(job, 0, 1, ANSWER);
        bytes memory signed = signedCommitment(keyOf(0), job.id, provider(0), commitment);
        vm.chainId(1);
        carriesNothing(job, 0, commitment, signed);
        vm.chainId(31_337);
        carry(job, 0, commitment, signed);
        check(hasCommitted(job, 0), "it stands where it belongs");
    }

    /// Attack: A commitment is replayed in another market.
    /// Market: The signing domain includes the contract.
    function test_attack_CommitmentReplayedOnAnotherContract() public {
        Case memory job = opened(2, 2, 0, 0);
        bytes32 commitment = voteFor(job, 0, 1, ANSWER);
        bytes32 structHash = commitmentStruct(job.id, provider(0), commitment);
        address other = address(deploy(300, 7 days));
        carriesNothing(job, 0, commitment, signature(keyOf(0), digestUnder(block.chainid, other, structHash)));
        carriesNothing(job, 0, commitment, signature(keyOf(0), digestUnder(block.chainid, address(0), structHash)));
    }

    /// Attack: A commitment is submitted with someone else's signature.
    /// Market: The provider or an authorized agent must sign it.
    function test_attack_CommitmentSignedByAnother() public {
        Case memory job = opened(2, 2, 0, 0);
        bytes32 commitment = voteFor(job, 0, 1, ANSWER);
        carriesNothing(job, 0, commitment, signedCommitment(keyOf(1), job.id, provider(0), commitment));
    }

    /// Attack: An offer is replayed in another job.
    /// Market: The signature covers the job ID.
    function test_attack_OfferReplay() public {
        Case memory first = caseOf(requestFor(2, 2, 0, 0));
        Case memory second = caseOf(requestFor(2, 2, 0, 0));
        second.offers[1] = first.offers[1];
        namesBadOffer(second, 1, OfferFault.BadSignature);
        second.offers[1].signature = signature(keyOf(1), offerDigest(0, second.offers[1]));
        namesBadOffer(second, 1, OfferFault.BadSignature);
    }

    /// Attack: The requester lowers a signed offer's price.
    /// Market: The signature covers the price.
    function test_attack_OfferPriceChanged() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        job.offers[1].price = 0;
        signOffer(job, 1, keyOf(1));
        job.offers[1].price = 1;
        namesBadOffer(job, 1, OfferFault.BadSignature);
    }

    /// Attack: An outdated offer is used.
    /// Market: Offers expire.
    function test_attack_ExpiredOffer() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        job.offers[1].expiry = uint40(clock + 10);
        signOffer(job, 1, keyOf(1));
        skip(10);
        namesBadOffer(job, 1, OfferFault.Expired);
        goTo(clock - 1);
        open(job);
    }

    /// Attack: A revoked agent's offer is used.
    /// Market: The agent must still be authorized.
    function test_attack_AgentRevokedBetweenOfferAndOpen() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        authorize(0, BOND, WINDOW, type(uint40).max);
        signOffer(job, 0, AGENT);
        same(market.checkOffers(job.request, 0, job.offers).length, 0, "good before");
        authorize(0, BOND, WINDOW, 0);
        namesBadOffer(job, 0, OfferFault.AgentExpired);
    }

    /// Attack: An agent key is used after its authorization ends.
    /// Market: Its offers and commitments are rejected.
    function test_attack_ExpiredAgent() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        authorize(0, BOND, WINDOW, uint40(clock + 1));
        signOffer(job, 0, AGENT);
        skip(1);
        namesBadOffer(job, 0, OfferFault.AgentExpired);
    }

    /// Attack: A provider withdraws its bond, so that `open` fails without naming it.
    /// Market: The error names the offer, so the requester can replace it.
    function test_attack_WithdrawalBetweenOfferAndOpen() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        vm.prank(provider(1));
        market.withdraw(address(token), provider(1), FUNDS - BOND + 1);
        namesBadOffer(job, 1, OfferFault.BondExceedsFree);
    }

    /// Attack: A high-s signature gives an offer or commitment a second encoding.
    /// Market: It's rejected.
    function test_attack_MalleableSignature() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        bytes memory good = job.offers[1].signature;
        job.offers[1].signature = highS(keyOf(1), offerDigest(job.id, job.offers[1]));
        namesBadOffer(job, 1, OfferFault.BadSignature);
        job.offers[1].signature = good;
        open(job);
        bytes32 commitment = voteFor(job, 0, 1, ANSWER);
        bytes32 digest = typedDigest(commitmentStruct(job.id, provider(0), commitment));
        carriesNothing(job, 0, commitment, highS(keyOf(0), digest));
    }

    /// Attack: An EIP-2098 signature gives an offer or commitment a second encoding.
    /// Market: It's rejected.
    function test_attack_CompactSignature() public {
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        bytes memory good = job.offers[1].signature;
        job.offers[1].signature = compact(keyOf(1), offerDigest(job.id, job.offers[1]));
        namesBadOffer(job, 1, OfferFault.BadSignature);
        job.offers[1].signature = good;
        open(job);
        bytes32 commitment = voteFor(job, 0, 1, ANSWER);
        bytes32 digest = typedDigest(commitmentStruct(job.id, provider(0), commitment));
        carriesNothing(job, 0, commitment, compact(keyOf(0), digest));
    }

    // Accounts with code

    function walletCase(address wallet) private returns (Case memory job) {
        fund(wallet, FUNDS);
        job = caseOf(requestFor(2, 2, 0, 0));
        job.offers[1].provider = wallet;
        job.offers[1].signature = hex"1234";
        fillTerms(job);
    }

    /// Attack: An ERC-1271 account burns all gas, so that its panel can't be checked.
    /// Market: It gets 500,000 gas, and the error names its offer.
    function test_attack_Erc1271BurnsGas() public {
        Wallet wallet = new Wallet();
        Case memory job = walletCase(address(wallet));
        // The first to be asked: the other offer is still to be judged with what it leaves.
        (job.offers[0], job.offers[1]) = (job.offers[1], job.offers[0]);
        uint256 found = gasleft();
        market.checkOffers(job.request, 0, job.offers);
        uint256 needed = found - gasleft();
        wallet.set(Wallet.Mood.Burn);
        // What the market needs by itself and what it grants the account. All but a 64th of it would be gone.
        (bool success, bytes memory data) = address(market).call{gas: needed + 520_000}(
            abi.encodeCall(market.checkOffers, (job.request, 0, job.offers))
        );
        check(success, "there is gas left");
        BadOffer[] memory bad = abi.decode(data, (BadOffer[]));
        same(bad.length, 1, "named");
        same(bad[0].place, 0, "the burner");
    }

    /// Attack: A caller supplies too little gas, to make a valid ERC-1271 signature look invalid.
    /// Market: A rejection with too little gas reverts the call.
    function test_attack_Erc1271Starved() public {
        DearWallet wallet = new DearWallet();
        Case memory job = walletCase(address(wallet));
        bytes memory call_ = abi.encodeCall(market.checkOffers, (job.request, 0, job.offers));
        bool starved;
        for (uint256 gas = 100_000; gas < 1_000_000; gas += 20_000) {
            (bool success, bytes memory data) = address(market).staticcall{gas: gas}(call_);
            if (success) same(abi.decode(data, (BadOffer[])).length, 0, "it is never named as bad");
            else if (bytes4(data) == IAgents.SignatureNeedsGas.selector) starved = true;
        }
        check(starved, "the lack of gas is named");
        same(market.checkOffers(job.request, 0, job.offers).length, 0, "with enough it is good");
    }

    /// Attack: An ERC-1271 account reverts to fail the panel anonymously.
    /// Market: The error names its offer, and the others are still checked.
    function test_attack_Erc1271Reverts() public {
        Wallet wallet = new Wallet();
        Case memory job = walletCase(address(wallet));
        wallet.set(Wallet.Mood.Revert);
        (bool success, ) = address(market).staticcall(abi.encodeCall(market.checkOffers, (job.request, 0, job.offers)));
        check(success, "the others are judged");
        namesBadOffer(job, 1, OfferFault.BadSignature);
    }

    /// Attack: An ERC-1271 account accepts during `checkOffers`, but rejects during `open`.
    /// Market: It's checked again, and the error names its offer.
    function test_attack_Erc1271ChangesItsMind() public {
        Wallet wallet = new Wallet();
        Case memory job = walletCase(address(wallet));
        same(market.checkOffers(job.request, 0, job.offers).length, 0, "it accepts");
        wallet.set(Wallet.Mood.WrongMagic);
        namesBadOffer(job, 1, OfferFault.BadSignature);
        wallet.set(Wallet.Mood.Accept);
        open(job);
        wallet.set(Wallet.Mood.WrongMagic);
        same(lockedOf(address(wallet)), BOND, "after opening, its mind is of no use to it");
    }

    /// Attack: An ERC-1271 account accepts a commitment, and later disowns it.
    /// Market: Commitments accept only ECDSA signatures.
    function test_attack_Erc1271Commitment() public {
        Wallet wallet = new Wallet();
        Case memory job = walletCase(address(wallet));
        open(job);
        carriesNothing(job, 1, keccak256("commitment"), "anything");
    }

    /// Attack: An ERC-1271 account reenters `open` to withdraw its bond after the balance check.
    /// Market: It's checked with a static call.
    function test_attack_Erc1271Reenters() public {
        ReentrantWallet wallet = new ReentrantWallet();
        Case memory job = walletCase(address(wallet));
        wallet.prepare(address(market), abi.encodeCall(market.withdraw, (address(token), attacker, FUNDS)));
        vm.prank(requester);
        (bool success, ) = address(market).call(abi.encodeCall(market.open, (job.request, 0, job.offers)));
        check(success, "the job is open");
        same(lockedOf(address(wallet)), BOND, "the bond is locked");
        same(token.balanceOf(attacker), 0, "nothing left");
    }

    /// Attack: Sixteen accounts return huge data to push `open` over the block gas limit.
    /// Market: Only one word is read.
    function test_attack_ReturnBomb() public {
        Case memory job = caseOf(requestFor(9, 5, 4, 3));
        for (uint256 i; i < 16; ++i) {
            Wallet wallet = new Wallet();
            fund(address(wallet), BOND);
            wallet.set(Wallet.Mood.Bomb);
            job.offers[i].provider = address(wallet);
            job.offers[i].signature = "";
        }
        (bool success, ) = address(market).staticcall{gas: 5_000_000}(
            abi.encodeCall(market.checkOffers, (job.request, 4, job.offers))
        );
        check(success, "judged for little gas");
        same(market.checkOffers(job.request, 4, job.offers).length, 0, "all judged");
    }

    // A stolen key of an agent

    /// Attack: The thief of an agent key locks the whole balance as one bond.
    /// Market: Agents have a maximum bond.
    function test_attack_StolenAgentKeyLocksAll() public {
        Request memory request = requestFor(2, 2, 0, 0);
        authorize(1, BOND, WINDOW, type(uint40).max);
        request.bond = BOND + 1;
        Case memory job = caseOf(request);
        signOffer(job, 1, AGENT);
        namesBadOffer(job, 1, OfferFault.BondBeyondAgent);
    }

    /// Attack: The thief of an agent key locks bonds until no balance is left.
    /// Market: The agent can't lock the reserve.
    function test_attack_StolenAgentKeyLocksTheReserve() public {
        authorize(1, BOND, WINDOW, type(uint40).max);
        vm.prank(provider(1));
        market.setReserve(agent, address(token), uint88(FUNDS - 2 * BOND + 1));
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        signOffer(job, 1, AGENT);
        open(job);
        job = caseOf(requestFor(2, 2, 0, 0));
        signOffer(job, 1, AGENT);
        namesBadOffer(job, 1, OfferFault.BondBeyondAgent);
        same(freeOf(provider(1)), FUNDS - BOND, "one bond is locked");
    }

    /// Attack: The thief of an agent key accepts impossibly short windows.
    /// Market: Agents have a minimum window.
    function test_attack_StolenAgentKeySellsShortWindows() public {
        Request memory request = requestFor(2, 2, 0, 0);
        authorize(1, BOND, WINDOW, type(uint40).max);
        request.commitWindow = WINDOW - 1;
        Case memory job = caseOf(request);
        signOffer(job, 1, AGENT);
        namesBadOffer(job, 1, OfferFault.WindowBeyondAgent);
    }

    /// Attack: The thief of an agent key locks bonds in another token.
    /// Market: An authorization covers one token.
    function test_attack_StolenAgentKeyTakesAnotherToken() public {
        vm.prank(provider(1));
        market.authorize(agent, address(0x70CE), BOND, 0, type(uint40).max);
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        signOffer(job, 1, AGENT);
        namesBadOffer(job, 1, OfferFault.BadSignature);
    }

    /// Attack: The thief of an agent key withdraws the provider's funds.
    /// Market: Callers can withdraw only their own balance.
    function test_attack_StolenAgentKeyWithdraws() public {
        authorize(1, type(uint96).max, 0, type(uint40).max);
        vm.prank(agent);
        vm.expectRevert(abi.encodeWithSelector(ILedger.InsufficientFree.selector, address(token), agent, 0, FUNDS));
        market.withdraw(address(token), agent, FUNDS);
        same(freeOf(provider(1)), FUNDS, "untouched");
    }

    /// Attack: One provider's agent signs for another.
    /// Market: Authorizations are per provider.
    function test_attack_AgentOfAnother() public {
        authorize(0, BOND, 0, type(uint40).max);
        Case memory job = caseOf(requestFor(2, 2, 0, 0));
        signOffer(job, 1, AGENT);
        namesBadOffer(job, 1, OfferFault.BadSignature);
    }
}
