// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {MockQueryMarket} from "./harness/MockJobMarket.sol";
import {Vm} from "./support/Vm.sol";
import {IQueryMarket} from "../../contracts/interfaces/IQueryMarket.sol";
import {QuestionStatus, Quote} from "../../contracts/types/Question.sol";

/// @notice The published mock of the query market. Branches: MockQueryMarket.tree.
contract MockQueryMarketTest {
    Vm private constant vm = Vm(0x7109709ECfa91a80626fF3989D68f67F5b1DD12D);
    uint256 private constant NULLIFIER = 3;
    uint256 private constant KEY = 5;
    MockQueryMarket private mock = new MockQueryMarket();
    IQueryMarket private market = IQueryMarket(address(mock));

    function quoteOf(uint256 query) private pure returns (Quote memory quote) {
        (quote.asker, quote.provider, quote.query) = (address(0xB0B), address(0xA1), query);
    }

    function test_AnswersAsTold() external {
        mock.answerWith(quoteOf(1), NULLIFIER, KEY, true);
        mock.answerWith(quoteOf(2), NULLIFIER, KEY, false);
        require(market.answerTo(quoteOf(1), NULLIFIER, KEY), "a yes");
        require(!market.answerTo(quoteOf(2), NULLIFIER, KEY), "a no");
    }

    function test_RefusesWhatTheMarketRefuses() external {
        Quote memory quote = quoteOf(1);
        vm.expectRevert(
            abi.encodeWithSelector(IQueryMarket.NotAnswered.selector, quote.provider, 1, QuestionStatus.None)
        );
        market.answerTo(quote, NULLIFIER, KEY);
        mock.answerWith(quote, NULLIFIER, KEY, true);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.WrongKey.selector, quote.provider, 1));
        market.answerTo(quote, NULLIFIER, KEY + 1);
        quote.asker = address(0xE1);
        vm.expectRevert(abi.encodeWithSelector(IQueryMarket.QuoteMismatch.selector, keccak256(abi.encode(quote))));
        market.answerTo(quote, NULLIFIER, KEY);
    }

    function test_RootsAreGoodUntilRevoked() external {
        (, , bool isRevoked, bool isAskable) = market.rootOf(bytes32(uint256(1)), 2);
        require(isAskable && !isRevoked, "good");
        mock.revokeRoot(bytes32(uint256(1)), 2);
        (, , isRevoked, isAskable) = market.rootOf(bytes32(uint256(1)), 2);
        require(isRevoked && !isAskable, "revoked");
    }
}
