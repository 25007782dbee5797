// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {QueryMarketTest} from "../support/QueryMarketTest.sol";
import {MoodyVerifier} from "../harness/MoodyVerifier.sol";
import {ILedger} from "../../../contracts/interfaces/ILedger.sol";
import {IPoseidon2} from "../../../contracts/interfaces/IPoseidon.sol";
import {IQueryMarket} from "../../../contracts/interfaces/IQueryMarket.sol";
import {SignerFault} from "../../../contracts/types/Agent.sol";
import {Answer, AnswerFault, QuestionStatus, Quote} from "../../../contracts/types/Question.sol";

/// @notice Attacks on the query market, with a mock verifier.
contract QueriesAttacks is QueryMarketTest {
    function refusesAsk(Quote memory quote, bytes memory error_) private {
        bytes memory signed = signature(PROVIDER_KEY, quote);
        vm.prank(quote.asker);
        vm.expectRevert(error_);
        market.ask(quote, signed);
    }

    function refusesAnswer(Quote memory quote, uint256 cipher, uint256 nullifier, bytes memory error_) private {
        uint256[8] memory proof;
        vm.prank(stranger);
        vm.expectRevert(error_);
        market.answer(quote, cipher, nullifier, proof);
    }

    function notSigned(Quote memory quote, bytes memory signed) private {
        bytes32 id = market.quoteDigest(quote);
        vm.prank(quote.asker);
        vm.expectRevert(
            abi.encodeWithSelector(IQueryMarket.QuoteNotSigned.selector, id, provider, SignerFault.BadSignature)
        );
        market.ask(quote, signed);
    }

    function wealth(address account) private view returns (uint256) {
        return uint256(freeOf(account)) + lockedOf(account);
    }

    /// @dev A quote of the rival, for a dataset of its own.
    function rivalQuote(uint256 query) private returns (Quote memory quote) {
        quote = quoteFor(query);
        quote.provider = rival;
        vm.prank(rival);
        quote.dataset = market.registerDataset(DEFINITION, GRACE, address(0));
        vm.prank(rival);
        market.publishRoot(quote.dataset, ROOT);
    }

    // Who asks, and by which quote

    /// Attack: Someone asks with another account's quote and funds.
    /// Market: Only the quote's asker can ask.
    function test_attack_StrangerAsksWithMyMoney() public {
        Quote memory quote = quoteFor(freshQuery());
        bytes memory signed = signature(PROVIDER_KEY, quote);
        vm.prank(stranger);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.NotAsker.selector, stranger, asker));
        market.ask(quote, signed);
    }

    /// Attack: A provider asks itself to inflate its answer count.
    /// Market: The question is rejected.
    function test_attack_ProviderAsksItself() public {
        Quote memory quote = quoteFor(freshQuery());
        quote.asker = provider;
        refusesAsk(quote, abi.encodeWithSelector(IQueryMarket.ProviderIsAsker.selector, provider));
    }

    /// Attack: The asker forges a quote.
    /// Market: The provider or its agent must sign it.
    function test_attack_QuoteSignedByTheAsker() public {
        Quote memory quote = quoteFor(freshQuery());
        notSigned(quote, signature(0xB0B, quote));
    }

    /// Attack: A quote is replayed across a chain fork.
    /// Market: The signing domain uses the current chain ID.
    function test_attack_QuoteReplayedOnAnotherChain() public {
        Quote memory quote = quoteFor(freshQuery());
        bytes memory signed = signature(PROVIDER_KEY, quote);
        vm.chainId(1);
        notSigned(quote, signed);
    }

    /// Attack: A quote is replayed in another market.
    /// Market: The signing domain includes the contract.
    function test_attack_QuoteReplayedInAnotherMarket() public {
        Quote memory quote = quoteFor(freshQuery());
        IQueryMarket here = market;
        market = IQueryMarket(address(0));
        bytes memory universal = signature(PROVIDER_KEY, quote);
        market = here;
        notSigned(quote, universal);
    }

    /// Attack: An outdated quote is used.
    /// Market: Quotes expire.
    function test_attack_ExpiredQuote() public {
        Quote memory quote = quoteFor(freshQuery());
        goTo(quote.expiry);
        refusesAsk(quote, abi.encodeWithSelector(IQueryMarket.QuoteExpired.selector, digestOf(quote), quote.expiry));
        goTo(quote.expiry - 1);
        ask(quote);
    }

    /// Attack: A rival front-runs a query to block it.
    /// Market: Questions are keyed by provider and query.
    function test_attack_QuerySquatted() public {
        uint256 query = freshQuery();
        askBy(RIVAL_KEY, rivalQuote(query));
        Quote memory ours = quoteFor(query);
        bytes memory signed = signature(PROVIDER_KEY, ours);
        vm.prank(asker);
        (bool success, ) = address(market).call(abi.encodeCall(market.ask, (ours, signed)));
        check(success, "asked at its own provider");
        same(statusOf(ours), QuestionStatus.Pending, "pending");
    }

    /// Attack: An answered question is asked again to overwrite its answer.
    /// Market: A query can be asked once per provider.
    function test_attack_AnswerOverwritten() public {
        Quote memory quote = asked();
        answer(quote, 77, 1);
        Quote memory again = quoteFor(quote.query);
        again.price = 0;
        refusesAsk(
            again,
            abi.encodeWithSelector(IQueryMarket.AlreadyAsked.selector, provider, quote.query, QuestionStatus.Answered)
        );
    }

    /// Attack: The modulus is added to a query to ask it twice.
    /// Market: Queries must be below the modulus.
    function test_attack_QueryPlusModulus() public {
        Quote memory quote = asked();
        Quote memory again = quoteFor(quote.query + P);
        refusesAsk(again, abi.encodeWithSelector(IQueryMarket.QueryOutOfRange.selector, quote.query + P));
    }

    // Roots and datasets

    /// Attack: A provider quotes on another provider's dataset.
    /// Market: The dataset must belong to the quote's provider.
    function test_attack_ForeignDataset() public {
        Quote memory quote = quoteFor(freshQuery());
        quote.provider = rival;
        bytes memory signed = signature(RIVAL_KEY, quote);
        vm.prank(asker);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.NotDatasetProvider.selector, dataset, rival, provider));
        market.ask(quote, signed);
    }

    /// Attack: A third party publishes a Merkle root of fake records.
    /// Market: Only the provider and its publisher can publish.
    function test_attack_StrangerPublishesRoot() public {
        vm.prank(stranger);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.NotPublisher.selector, dataset, stranger));
        market.publishRoot(dataset, 666);
    }

    /// Attack: The thief of a publisher key makes itself the publisher.
    /// Market: Only the provider can set the publisher.
    function test_attack_PublisherNamesItself() public {
        vm.prank(publisher);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.NotDatasetProvider.selector, dataset, publisher, provider));
        market.setPublisher(dataset, stranger);
    }

    /// Attack: A question uses outdated records.
    /// Market: A superseded root expires after its grace period.
    function test_attack_StaleRoot() public {
        uint40 at = uint40(clock);
        vm.prank(provider);
        market.publishRoot(dataset, 8);
        goTo(clock + GRACE + 1);
        refusesAsk(
            quoteFor(freshQuery()),
            abi.encodeWithSelector(IQueryMarket.RootNotAskable.selector, dataset, ROOT, at, at, false)
        );
        goTo(clock - 1);
        ask(quoteFor(freshQuery()));
    }

    /// Attack: A question uses revoked records.
    /// Market: A revoked root has no grace period.
    function test_attack_RevokedRoot() public {
        uint40 at = uint40(clock);
        vm.prank(publisher);
        market.revokeRoot(dataset, ROOT);
        refusesAsk(
            quoteFor(freshQuery()),
            abi.encodeWithSelector(IQueryMarket.RootNotAskable.selector, dataset, ROOT, at, at, true)
        );
    }

    /// Attack: A revoked root is republished.
    /// Market: Revocation is permanent.
    function test_attack_RevokedRootPublishedAgain() public {
        vm.prank(publisher);
        market.revokeRoot(dataset, ROOT);
        vm.prank(publisher);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.RootIsRevoked.selector, dataset, ROOT));
        market.publishRoot(dataset, ROOT);
    }

    /// Attack: A provider answers against a different root.
    /// Market: The quote's digest pins the root.
    function test_attack_RootSwappedAfterTheQuestion() public {
        Quote memory quote = asked();
        vm.prank(provider);
        market.publishRoot(dataset, 8);
        quote.root = 8;
        refusesAnswer(quote, 1, 1, abi.encodeWithSelector(IQueryMarket.QuoteMismatch.selector, digestOf(quote)));
    }

    // Verifiers

    /// Attack: The verifier is replaced by one that accepts everything.
    /// Market: The quote pins its code hash.
    function test_attack_VerifierThatAlwaysSaysYes() public {
        MoodyVerifier strict = new MoodyVerifier();
        Quote memory quote = quoteFor(freshQuery());
        quote.verifier = address(strict);
        ask(quote);
        vm.etch(address(strict), address(new YesVerifier()).code);
        refusesAnswer(
            quote,
            1,
            1,
            abi.encodeWithSelector(
                IQueryMarket.VerifierChanged.selector,
                strict,
                address(strict).codehash,
                quote.verifierCodeHash
            )
        );
    }

    /// Attack: A quote pairs a trusted code hash with another verifier's address.
    /// Market: The code hash is checked when asking.
    function test_attack_VerifierUnderAnotherHash() public {
        address yes = address(new YesVerifier());
        Quote memory quote = quoteFor(freshQuery());
        quote.verifier = yes;
        refusesAsk(
            quote,
            abi.encodeWithSelector(IQueryMarket.VerifierChanged.selector, yes, yes.codehash, quote.verifierCodeHash)
        );
    }

    /// Attack: The verifier has no code, so calls to it always succeed.
    /// Market: A verifier must have code.
    function test_attack_VerifierWithoutCode() public {
        Quote memory quote = quoteFor(freshQuery());
        quote.verifier = stranger;
        quote.verifierCodeHash = stranger.codehash;
        refusesAsk(quote, abi.encodeWithSelector(IQueryMarket.VerifierWithoutCode.selector, stranger));
    }

    /// Attack: A verifier returns something other than true or false.
    /// Market: Only a word equal to 1 counts as true.
    function test_attack_VerifierThatSaysNothing() public {
        Quote memory quote = asked();
        for (uint256 mood = 2; mood <= uint256(type(MoodyVerifier.Mood).max); ++mood) {
            verifier.set(MoodyVerifier.Mood(mood));
            vm.expectRevert(abi.encodeWithSelector(IQueryMarket.VerifierFailed.selector, verifier));
            market.answer{gas: 2_000_000}(quote, 1, 1, noProof());
        }
        same(lockedOf(provider), BOND, "still locked");
    }

    /// Attack: A provider claims payment for an invalid proof.
    /// Market: The verifier must accept it.
    function test_attack_WrongProof() public {
        Quote memory quote = asked();
        verifier.set(MoodyVerifier.Mood.No);
        refusesAnswer(quote, 1, 1, abi.encodeWithSelector(IQueryMarket.ProofRefused.selector, verifier));
    }

    /// Attack: A batch starts with a rigged verifier, to vouch for the other items.
    /// Market: Items with a different verifier are skipped.
    function test_attack_YesManLeadsTheBatch() public {
        YesVerifier yes = new YesVerifier();
        verifier.set(MoodyVerifier.Mood.No);
        Quote memory first = quoteFor(freshQuery());
        (first.verifier, first.verifierCodeHash) = (address(yes), address(yes).codehash);
        ask(first);
        Quote memory strict = asked();
        Answer[] memory answers = new Answer[](2);
        answers[0] = answerOf(first, 1, 1);
        answers[1] = answerOf(strict, 1, 2);
        vm.expectEmit(true, true, true, true, address(market));
        emit IQueryMarket.AnswerSkipped(digestOf(strict), AnswerFault.OtherVerifier);
        market.answerBatch(answers);
        same(statusOf(strict), QuestionStatus.Pending, "not answered by the other");
    }

    /// Attack: Someone front-runs one item to make a batch revert.
    /// Market: Items that aren't pending are skipped.
    function test_attack_PoisonedBatch() public {
        Quote memory first = asked();
        Quote memory second = asked();
        answer(first, 1, 1);
        Answer[] memory answers = new Answer[](2);
        answers[0] = answerOf(first, 1, 1);
        answers[1] = answerOf(second, 1, 2);
        (bool success, ) = address(market).call(abi.encodeCall(market.answerBatch, (answers)));
        check(success, "the batch goes on");
        same(statusOf(second), QuestionStatus.Answered, "the other is answered");
    }

    /// Attack: Two answers in one batch share a nullifier.
    /// Market: Each is recorded before the next is checked.
    function test_attack_NullifierTwiceInABatch() public {
        Quote memory first = asked();
        Quote memory second = asked();
        Answer[] memory answers = new Answer[](2);
        answers[0] = answerOf(first, 1, 5);
        answers[1] = answerOf(second, 1, 5);
        market.answerBatch(answers);
        same(statusOf(first), QuestionStatus.Answered, "the first");
        same(statusOf(second), QuestionStatus.Pending, "not the second");
    }

    /// Attack: A deployer supplies a rigged hash function.
    /// Market: The constructor checks a Poseidon test vector.
    function test_attack_FakePoseidon() public {
        address fake = address(new FakeHash());
        bytes memory code = bytes.concat(
            vm.getCode("QueryMarket.sol:QueryMarket"),
            abi.encode(uint32(300), uint32(7 days), fake)
        );
        address deployed;
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
        }
        same(deployed, address(0), "not deployed");
    }

    // Nullifiers and ciphers

    /// Attack: A provider spends another provider's nullifiers on its own dataset.
    /// Market: Nullifiers are kept per provider.
    function test_attack_NullifierBurntByAStranger() public {
        Quote memory theirs = rivalQuote(freshQuery());
        askBy(RIVAL_KEY, theirs);
        answer(theirs, 1, 5);
        Quote memory ours = asked();
        (bool success, ) = address(market).call(abi.encodeCall(market.answer, (ours, 1, 5, noProof())));
        check(success, "it is not used up");
    }

    /// Attack: Two quotes are answered with one use of a record's budget.
    /// Market: A nullifier can be used once.
    function test_attack_TwoQuotesForOneUse() public {
        answer(asked(), 1, 5);
        refusesAnswer(asked(), 1, 5, abi.encodeWithSelector(IQueryMarket.NullifierUsed.selector, provider, 5));
    }

    /// Attack: The modulus is added to a nullifier to reuse it.
    /// Market: Nullifiers must be below the modulus.
    function test_attack_NullifierPlusModulus() public {
        answer(asked(), 1, 5);
        refusesAnswer(asked(), 1, 5 + P, abi.encodeWithSelector(IQueryMarket.NullifierOutOfRange.selector, 5 + P));
    }

    /// Attack: An oversized cipher corrupts the status bits or changes the answer.
    /// Market: Ciphers must be below the modulus.
    function test_attack_CipherPlusModulus() public {
        refusesAnswer(asked(), P + 1, 1, abi.encodeWithSelector(IQueryMarket.CipherOutOfRange.selector, P + 1));
    }

    /// Attack: Someone reads or flips an answer with the wrong key.
    /// Market: Any other key is rejected, including the key plus the modulus.
    function test_attack_AnswerReadWithoutTheKey() public {
        Quote memory quote = asked();
        answer(quote, 77, 1);
        for (uint256 k; k < 4; ++k) {
            vm.expectRevert(abi.encodeWithSelector(IQueryMarket.WrongKey.selector, provider, quote.query));
            market.answerTo(quote, 1, k);
        }
    }

    /// @dev What the thief of a provider's agent key can make: an answer of its choice to a query of its choice, proved to nobody.
    function forged() private returns (Quote memory quote, uint256 cipher) {
        vm.prank(provider);
        market.authorize(agent, address(token), 0, 0, type(uint40).max);
        quote = quoteFor(freshQuery());
        YesVerifier yes = new YesVerifier();
        (quote.asker, quote.verifier, quote.verifierCodeHash) = (stranger, address(yes), address(yes).codehash);
        (quote.price, quote.bond) = (0, 0);
        askBy(AGENT_KEY, quote);
        cipher = addmod(IPoseidon2(market.poseidon2()).poseidon([uint256(42), quote.query]), 1, P);
        answer(quote, cipher, 1);
    }

    /// Attack: A stolen agent key answers another asker's query with a rigged verifier.
    /// Market: Readers pass the quote, which binds the asker and verifier.
    function test_attack_AnswerOfAnotherVerifier() public {
        (Quote memory quote, ) = forged();
        check(market.answerTo(quote, 1, 42), "under its own name it is what it is");
        (quote.asker, quote.verifier, quote.verifierCodeHash) = (asker, address(verifier), address(verifier).codehash);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.QuoteMismatch.selector, digestOf(quote)));
        market.answerTo(quote, 1, 42);
    }

    /// Attack: A contract reads the same answer without a quote.
    /// Market: The call reverts.
    function test_attack_AnswerOfNobody() public {
        (Quote memory quote, ) = forged();
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.UseAnswerTo.selector, provider, quote.query));
        market.answerOf(provider, quote.query, 42);
    }

    // Time and money

    /// Attack: A provider answers after the deadline.
    /// Market: Late answers are rejected.
    function test_attack_LateAnswer() public {
        Quote memory quote = asked();
        goTo(clock + WINDOW + 1);
        uint40 deadline = uint40(clock - 1);
        refusesAnswer(
            quote,
            1,
            1,
            abi.encodeWithSelector(IQueryMarket.AnswerTooLate.selector, digestOf(quote), deadline)
        );
        goTo(deadline);
        answer(quote, 1, 1);
    }

    /// Attack: An asker expires its question early to burn the bond.
    /// Market: Only the provider can give up before the deadline has passed.
    function test_attack_AskerTakesTheBondEarly() public {
        Quote memory quote = asked();
        goTo(clock + WINDOW);
        vm.prank(asker);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.NotYetExpirable.selector, digestOf(quote), asker, clock));
        market.expire(quote);
    }

    /// Attack: An asker censors the answer to collect the bond.
    /// Market: The asker gets only a refund, and the bond is burned.
    function test_attack_LatenessPaysTheAsker() public {
        Quote memory quote = asked();
        skip(WINDOW + 1);
        vm.prank(asker);
        market.expire(quote);
        same(wealth(asker), FUNDS, "no more than before");
        same(wealth(provider), FUNDS - BOND, "the bond is gone");
        same(market.burnt(address(token)), BOND, "for everybody");
    }

    /// Attack: A verifier's author switches it off to collect providers' bonds.
    /// Market: Nobody profits from a missing answer.
    function test_attack_VerifierWithASwitch() public {
        Quote memory quote = asked();
        verifier.set(MoodyVerifier.Mood.No);
        refusesAnswer(quote, 1, 1, abi.encodeWithSelector(IQueryMarket.ProofRefused.selector, address(verifier)));
        skip(WINDOW + 1);
        market.expire(quote);
        same(wealth(asker) + wealth(provider), 2 * uint256(FUNDS) - BOND, "the bond is nobody's");
        same(wealth(asker), FUNDS, "not the asker's");
    }

    /// @dev The thief of an agent's key asks itself and gives up in the provider's name, as often as it can.
    function drain(uint96 most) private returns (uint256 rounds) {
        for (; ; ++rounds) {
            Quote memory quote = quoteFor(freshQuery());
            (quote.asker, quote.price, quote.bond) = (agent, 0, most);
            bytes memory signed = signature(AGENT_KEY, quote);
            vm.prank(agent);
            (bool success, ) = address(market).call(abi.encodeCall(market.ask, (quote, signed)));
            if (!success) return rounds;
            vm.prank(agent);
            market.expire(quote);
        }
    }

    /// Attack: The thief of an agent key repeatedly quotes to itself, asks and gives up.
    /// Market: Bonds never go to askers.
    function test_attack_StolenAgentKeyTakesTheWholeBalance() public {
        vm.prank(provider);
        market.authorize(agent, address(token), FUNDS / 4, WINDOW, type(uint40).max);
        same(drain(FUNDS / 4), 4, "questions");
        same(wealth(agent), 0, "the thief has nothing");
        same(market.burnt(address(token)), FUNDS, "it could only destroy");
    }

    /// Attack: The thief of an agent key burns bonds until the balance is gone.
    /// Market: The agent can't lock the reserve.
    function test_attack_StolenAgentKeyBurnsAll() public {
        vm.prank(provider);
        market.setReserve(agent, address(token), uint88(FUNDS / 2 + 1));
        vm.prank(provider);
        market.authorize(agent, address(token), FUNDS / 4, WINDOW, type(uint40).max);
        same(drain(FUNDS / 4), 1, "a second one would touch the reserve");
        same(drain(FUNDS / 4 - 1), 1, "down to the last unit above it");
        same(drain(1), 0, "and no further");
        same(freeOf(provider), FUNDS / 2 + 1, "the reserve is whole");
    }

    /// Attack: A question is expired repeatedly for multiple refunds.
    /// Market: Only pending questions can expire.
    function test_attack_ExpiredTwice() public {
        Quote memory quote = asked();
        asked();
        goTo(clock + WINDOW + 1);
        market.expire(quote);
        vm.expectRevert(
            abi.encodeWithSelector(IQueryMarket.QuestionNotPending.selector, digestOf(quote), QuestionStatus.Expired)
        );
        market.expire(quote);
    }

    /// Attack: A question is expired under a quote with a higher price and bond.
    /// Market: The quote must be the original one.
    function test_attack_ExpiredUnderAnotherQuote() public {
        Quote memory quote = asked();
        goTo(clock + WINDOW + 1);
        quote.price = FUNDS;
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.QuoteMismatch.selector, digestOf(quote)));
        market.expire(quote);
    }

    /// Attack: A provider backs out of an unwelcome answer, and so leaks it.
    /// Market: After `ask`, backing out costs the bond.
    function test_attack_FreeRefusal() public {
        Quote memory quote = asked();
        vm.prank(provider);
        market.expire(quote);
        same(wealth(provider), FUNDS - BOND, "the bond is lost");
        same(wealth(asker), FUNDS, "the price is back");
    }

    /// Attack: A provider backs many questions with one bond, and abandons them.
    /// Market: Each bond leaves the available balance.
    function test_attack_OneBondForManyQuestions() public {
        vm.prank(provider);
        market.withdraw(address(token), provider, FUNDS - BOND);
        asked();
        refusesAsk(
            quoteFor(freshQuery()),
            abi.encodeWithSelector(ILedger.InsufficientFree.selector, token, provider, 0, BOND)
        );
    }

    /// Attack: The asker withdraws the price before the answer arrives.
    /// Market: The price is in escrow.
    function test_attack_PriceWithdrawn() public {
        Quote memory quote = asked();
        vm.prank(asker);
        vm.expectRevert(abi.encodeWithSelector(ILedger.InsufficientFree.selector, token, asker, FUNDS - PRICE, FUNDS));
        market.withdraw(address(token), asker, FUNDS);
        answer(quote, 1, 1);
        same(wealth(provider), FUNDS + PRICE, "paid");
    }

    /// Attack: Someone front-runs an answer from the mempool for its payment.
    /// Market: The quote's provider is paid, not the sender.
    function test_attack_CopiedAnswer() public {
        Quote memory quote = asked();
        answer(quote, 1, 1);
        same(wealth(stranger), 0, "the sender has nothing");
        same(wealth(provider), FUNDS + PRICE, "the provider is paid");
    }
}

/// @notice Says yes to everything.
contract YesVerifier {
    fallback() external {
        assembly {
            mstore(0, 1)
            return(0, 32)
        }
    }
}

/// @notice Hashes everything to one.
contract FakeHash {
    function poseidon(uint256[2] calldata) external pure returns (uint256) {
        return 1;
    }
}
