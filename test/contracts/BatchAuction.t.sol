// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {MarketTest} from "./support/MarketTest.sol";
import {VmLogs} from "./support/VmStorage.sol";
import {WeirdToken} from "./support/WeirdTokens.sol";
import {OrderConsumer} from "../../contracts/OrderConsumer.sol";
import {BatchAuction} from "../../contracts/examples/BatchAuction.sol";
import {IJobOrders} from "../../contracts/interfaces/IJobOrders.sol";
import {FailureReason, ProgramFile} from "../../contracts/types/Order.sol";

/// @notice An example of a consumer. It orders from a real `JobOrders`, whose callbacks the tests make.
contract BatchAuctionTest is MarketTest {
    uint16 private constant SUPPLY = 10;
    uint64 private constant RESERVE = 5;
    IJobOrders private orders;
    WeirdToken private currency;
    BatchAuction private auction;
    bytes32 private programId;
    uint40 private endsAt;

    function setUp() public override {
        super.setUp();
        orders = IJobOrders(create("JobOrders.sol:JobOrders", abi.encode(market)));
        ProgramFile[] memory files = new ProgramFile[](2);
        files[1].name = "input";
        programId = orders.publish(files);
        currency = new WeirdToken();
        endsAt = uint40(clock + 1 days);
        auction = auctionOf(SUPPLY);
        currency.mint(address(this), 1000);
        currency.approve(address(orders), 1000);
        orders.deposit(address(currency), address(auction), 1000);
    }

    function create(string memory artifact, bytes memory arguments) private returns (address deployed) {
        bytes memory code = bytes.concat(vm.getCode(artifact), arguments);
        assembly {
            deployed := create(0, add(code, 0x20), mload(code))
            if iszero(deployed) {
                returndatacopy(0, 0, returndatasize())
                revert(0, returndatasize())
            }
        }
    }

    function auctionOf(uint16 supply) public returns (BatchAuction) {
        address[] memory providers = new address[](3);
        for (uint256 i; i < 3; ++i) providers[i] = provider(i);
        BatchAuction.Sale memory sale = BatchAuction.Sale(
            IERC20(address(currency)),
            programId,
            supply,
            RESERVE,
            endsAt
        );
        return BatchAuction(create("BatchAuction.sol:BatchAuction", abi.encode(sale, orders, providers, 2, 100)));
    }

    function bidder(uint256 index) private pure returns (address) {
        return address(uint160(0xB000 + index));
    }

    /// @dev The next call is the bidder's.
    function ready(uint256 index, uint80 amount) private {
        currency.mint(bidder(index), amount);
        vm.prank(bidder(index));
        currency.approve(address(auction), amount);
        vm.prank(bidder(index));
    }

    function bidThree() private {
        uint16[3] memory quantities = [uint16(6), 5, 5];
        for (uint256 i; i < 3; ++i) {
            ready(i, uint80(60 + i));
            auction.bid(quantities[i], uint80(60 + i));
        }
    }

    function clearWith(bytes memory result) private {
        goTo(endsAt);
        auction.close();
        vm.prank(address(orders));
        auction.receiveResult(0, result);
    }

    function expectWrongTime(BatchAuction.Phase phase) private {
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.WrongTime.selector, phase));
    }

    function checkAllRefunded() private {
        for (uint256 i; i < 3; ++i) {
            auction.claim(i);
            same(currency.balanceOf(bidder(i)), 60 + i, "refunded");
        }
        same(auction.totalSupply(), 0, "nothing sold");
    }

    function test_TheSupplyIsLimited() public {
        same(auctionOf(10_000).seller(), address(this), "the deployer sells");
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.SupplyTooLarge.selector, 10_001));
        this.auctionOf(10_001);
    }

    function test_ABidIsPaidAndRecorded() public {
        goTo(endsAt - 1);
        ready(0, 50);
        vm.expectEmit(true, true, true, true, address(auction));
        emit BatchAuction.BidPlaced(0, bidder(0), SUPPLY, 50);
        auction.bid(SUPPLY, 50);
        same(currency.balanceOf(address(auction)), 50, "paid");
        goTo(endsAt);
        expectWrongTime(BatchAuction.Phase.Bidding);
        auction.bid(1, 5);
    }

    function test_BiddingOpensOnceTheClearingCanBeOrdered() public {
        auction.withdrawOrderFunds(address(this), uint96(1001 - auction.orderBudget()));
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.CannotOrder.selector));
        auction.bid(1, 5);

        currency.approve(address(orders), 1000);
        orders.deposit(address(currency), address(auction), 1);
        bidThree();

        programId = keccak256("never published");
        auction = auctionOf(SUPPLY);
        orders.deposit(address(currency), address(auction), uint96(auction.orderBudget()));
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.CannotOrder.selector));
        auction.bid(1, 5);
    }

    function test_TheSellerCannotWithdrawWhileBidsAreOpen() public {
        ready(0, 5);
        auction.bid(1, 5);
        expectWrongTime(BatchAuction.Phase.Bidding);
        auction.withdrawOrderFunds(address(this), 1);

        clearWith(abi.encode(1));
        vm.expectRevert(abi.encodeWithSelector(OrderConsumer.NotOrderFunder.selector, bidder(0)));
        vm.prank(bidder(0));
        auction.withdrawOrderFunds(bidder(0), 7);
        auction.withdrawOrderFunds(address(this), 7);
        same(currency.balanceOf(address(this)), 7, "withdrawn");
    }

    function test_ABadBidIsRefused() public {
        uint16[3] memory quantities = [uint16(0), SUPPLY + 1, 2];
        uint80[3] memory amounts = [uint80(5), 100, 9];
        for (uint256 i; i < 3; ++i) {
            vm.expectRevert(abi.encodeWithSelector(BatchAuction.BadBid.selector, quantities[i], amounts[i]));
            auction.bid(quantities[i], amounts[i]);
        }
    }

    function test_ACurrencyThatTakesAFeeIsRefused() public {
        currency.setFee(1);
        ready(0, 50);
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.UnexpectedTransfer.selector, 49, 50));
        auction.bid(1, 50);
    }

    function test_SalesAddUp() public {
        bidThree();
        clearWith(abi.encode(7));
        auction.claim(1);
        auction.claim(2);
        same(auction.sold(), SUPPLY, "both winners count");
    }

    function test_TheLastOfAFullListCanWin() public {
        for (uint256 i; i < 256; ++i) {
            ready(i, 5);
            auction.bid(1, 5);
        }
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.TooManyBids.selector));
        auction.bid(1, 5);
        clearWith(abi.encode(1 << 255));
        auction.claim(255);
        same(auction.balanceOf(bidder(255)), 1e18, "won");
    }

    function test_ClosingOrdersOnceWithEveryBid() public {
        ready(0, 60);
        auction.bid(6, 60);
        goTo(endsAt - 1);
        expectWrongTime(BatchAuction.Phase.Bidding);
        auction.close();
        goTo(endsAt + 7 days - 1);
        BatchAuction.Bid[] memory bids = new BatchAuction.Bid[](1);
        bids[0] = BatchAuction.Bid(bidder(0), 6, 60);
        VmLogs(address(vm)).recordLogs();
        auction.close();
        bytes memory input = abi.encode(SUPPLY, bids);
        same(uint256(auction.orderBalance()), 1000 - auction.orderBudget(), "the budget is locked");
        bytes memory logged = VmLogs(address(vm)).getRecordedLogs()[0].data;
        for (uint256 i; i < input.length; ++i) {
            check(logged[logged.length - input.length + i] == input[i], "the event ends with the input");
        }
        expectWrongTime(BatchAuction.Phase.Clearing);
        auction.close();
        expectWrongTime(BatchAuction.Phase.Clearing);
        auction.claim(0);
    }

    function test_AnAuctionThatNobodyClosedRefundsAll() public {
        bidThree();
        goTo(endsAt + 7 days);
        vm.expectEmit(true, true, true, true, address(auction));
        emit BatchAuction.Cleared(0);
        auction.close();
        checkAllRefunded();
    }

    function test_WinnersPayTheSellerAndLosersAreRefundedOnce() public {
        bidThree();
        clearWith(abi.encode(6));
        for (uint256 i; i < 3; ++i) auction.claim(i);
        same(currency.balanceOf(bidder(0)), 60, "the loser's refund");
        same(auction.balanceOf(bidder(0)), 0, "the loser's tokens");
        same(auction.balanceOf(bidder(1)), 5e18, "a winner's tokens");
        same(auction.balanceOf(bidder(2)), 5e18, "the last tokens");
        auction.collect();
        auction.collect();
        same(currency.balanceOf(address(this)), 123, "the seller's proceeds");
        vm.expectRevert(abi.encodeWithSelector(BatchAuction.AlreadyClaimed.selector, 1));
        auction.claim(1);
    }

    function test_AForgedResultCannotOversell() public {
        bidThree();
        clearWith(abi.encode(type(uint256).max));
        for (uint256 i; i < 3; ++i) auction.claim(i);
        same(auction.totalSupply(), 6e18, "sold");
        same(currency.balanceOf(bidder(1)), 61, "refunded instead");
    }

    function test_AMalformedResultRefundsAll() public {
        bidThree();
        clearWith(abi.encode(6, 6));
        checkAllRefunded();
    }

    function test_AFailedOrderRefundsAll() public {
        bidThree();
        goTo(endsAt);
        auction.close();
        vm.prank(address(orders));
        auction.receiveFailure(0, FailureReason.Expired);
        checkAllRefunded();
    }
}
