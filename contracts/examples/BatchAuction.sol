// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {OrderConsumer} from "../OrderConsumer.sol";
import {IJobOrders} from "../interfaces/IJobOrders.sol";
import {FailureReason} from "../types/Order.sol";

/// @title A token sale with all-or-nothing bids
/// @notice Sells its own token to the set of bids that pays the most. Finding that set is a knapsack problem, which
/// wouldn't fit in a block, so the contract orders it from `batch-auction.py`. Winners pay what they bid. Guide:
/// docs/integrate/orders.md.
/// @dev Bidders must check {programId} and {orderTerms}: a quorum of the providers could pick other winners. They
/// couldn't oversell, or take a bid without giving its tokens. A `maxPrice` below their prices makes the order expire.
/// Warning: bids are public. Anyone can fill the list with bids at the reserve price, and the seller can bid too.
contract BatchAuction is ERC20, OrderConsumer {
    using SafeERC20 for IERC20;

    /// @param currency pays for bids and for the order
    /// @param programId of the published clearing program
    /// @param supply whole tokens for sale, at most {MAX_SUPPLY}
    /// @param reservePrice the minimum per token, in the currency's base units
    /// @param endsAt the end of bidding, in Unix seconds
    struct Sale {
        IERC20 currency;
        bytes32 programId;
        uint16 supply;
        uint64 reservePrice;
        uint40 endsAt;
    }

    /// @param bidder zero once the bid is claimed
    /// @param quantity whole tokens
    /// @param amount for all of them, in the currency's base units
    struct Bid {
        address bidder;
        uint16 quantity;
        uint80 amount;
    }

    enum Phase {
        Bidding,
        Clearing,
        Cleared
    }

    /// @notice One bit of {winners} per bid.
    uint256 public constant MAX_BIDS = 256;
    /// @notice The most that the program can clear within its default limits.
    uint256 public constant MAX_SUPPLY = 10_000;
    /// @notice If nobody closes the auction within this time after its end, all bids are refunded.
    uint256 public constant CLOSING_TIME = 7 days;

    /// @notice The deployer, who receives the winning bids.
    /// @dev To deploy with a salt or a factory, derive a contract whose constructor sets `seller` and `orderFunder`.
    address public immutable seller;
    /// @notice The terms of the sale.
    Sale public sale;
    /// @notice All bids, in the order in which they were made.
    Bid[] public bids;
    /// @notice The auction's current phase.
    Phase public phase;
    /// @notice Bit `i` is set if bid `i` won.
    uint256 public winners;
    /// @notice Whole tokens that winners have claimed.
    uint256 public sold;
    /// @notice Claimed winning bids that the seller hasn't collected, in base units.
    uint256 public proceeds;

    /// @notice A bid was made and paid.
    /// @param index its index in {bids}
    /// @param bidder who paid
    /// @param quantity whole tokens
    /// @param amount in base units
    event BidPlaced(uint256 indexed index, address indexed bidder, uint16 quantity, uint80 amount);
    /// @notice The winners are known, and bids can be claimed.
    /// @param winners bit `i` is set if bid `i` won. Zero if the auction failed
    event Cleared(uint256 winners);

    /// @notice The auction's phase or the time doesn't allow this call.
    error WrongTime(Phase phase);
    /// @notice The sale is for more than {MAX_SUPPLY}.
    error SupplyTooLarge(uint16 supply);
    /// @notice Bidding opens once the program is published, and {orderBalance} covers {orderBudget}.
    error CannotOrder();
    /// @notice There are {MAX_BIDS} already.
    error TooManyBids();
    /// @notice The bid is for nothing, for more than the supply, or below the reserve price.
    error BadBid(uint16 quantity, uint80 amount);
    /// @notice The currency transferred a different amount than requested.
    error UnexpectedTransfer(uint256 found, uint256 required);
    /// @notice The bid was claimed before.
    error AlreadyClaimed(uint256 index);

    /// @param sale_ what is sold, and until when
    /// @param jobOrders_ the network's `JobOrders`
    /// @param providers who may clear the auction
    /// @param quorum how many of them must agree
    /// @param maxPrice per provider, in the currency's base units
    constructor(
        Sale memory sale_,
        IJobOrders jobOrders_,
        address[] memory providers,
        uint8 quorum,
        uint96 maxPrice
    ) ERC20("Auctioned token", "LOT") OrderConsumer(jobOrders_, address(sale_.currency), providers, quorum, maxPrice) {
        if (sale_.supply > MAX_SUPPLY) revert SupplyTooLarge(sale_.supply);
        (sale, seller) = (sale_, msg.sender);
    }

    /// @notice Bids for exactly `quantity` tokens, and pays `amount`, which must be approved.
    /// @param quantity whole tokens
    /// @param amount for all of them, in base units
    function bid(uint16 quantity, uint80 amount) external {
        // Check:
        if (block.timestamp >= sale.endsAt) revert WrongTime(phase);
        // Otherwise the seller could decide on the clearing after seeing the bids.
        if (bids.length == 0 && !_canOrder()) revert CannotOrder();
        if (bids.length == MAX_BIDS) revert TooManyBids();
        if (quantity == 0 || quantity > sale.supply || amount < uint256(quantity) * sale.reservePrice) {
            revert BadBid(quantity, amount);
        }

        // Effect:
        emit BidPlaced({index: bids.length, bidder: msg.sender, quantity: quantity, amount: amount});
        bids.push(Bid({bidder: msg.sender, quantity: quantity, amount: amount}));

        // Interaction:
        uint256 before = sale.currency.balanceOf(address(this));
        sale.currency.safeTransferFrom(msg.sender, address(this), amount);
        uint256 received = sale.currency.balanceOf(address(this)) - before;
        if (received != amount) revert UnexpectedTransfer(received, amount);
    }

    /// @notice Orders the clearing once bidding has ended. After {CLOSING_TIME}, it cancels the auction instead. Anyone
    /// can call.
    function close() external {
        // Check:
        if (phase != Phase.Bidding || block.timestamp < sale.endsAt) revert WrongTime(phase);

        // Effect:
        if (block.timestamp >= sale.endsAt + CLOSING_TIME) return _clear(0);
        phase = Phase.Clearing;

        // Interaction:
        order(sale.programId, abi.encode(sale.supply, bids));
    }

    /// @notice Gives a winner their tokens, or refunds a loser. Anyone can call.
    /// @param index the bid's index in {bids}
    function claim(uint256 index) external {
        // Check:
        if (phase != Phase.Cleared) revert WrongTime(phase);
        Bid memory claimed = bids[index];
        if (claimed.bidder == address(0)) revert AlreadyClaimed(index);

        // Effect:
        delete bids[index].bidder;
        if ((winners >> index) & 1 == 1 && sold + claimed.quantity <= sale.supply) {
            sold += claimed.quantity;
            proceeds += claimed.amount;
            return _mint(claimed.bidder, uint256(claimed.quantity) * 1e18);
        }

        // Interaction:
        sale.currency.safeTransfer(claimed.bidder, claimed.amount);
    }

    /// @notice Pays {proceeds} to the seller. Anyone can call.
    function collect() external {
        uint256 amount = proceeds;
        delete proceeds;
        sale.currency.safeTransfer(seller, amount);
    }

    /// @notice Withdraws from {orderBalance}, except from the first bid until the auction is cleared.
    /// @param to the recipient of the tokens
    /// @param amount in base units
    function withdrawOrderFunds(address to, uint96 amount) external virtual override {
        if (msg.sender != orderFunder) revert NotOrderFunder(msg.sender);
        if (bids.length != 0 && phase != Phase.Cleared) revert WrongTime(phase);
        jobOrders.withdraw(address(sale.currency), to, amount);
    }

    /// @dev This contract orders once, so it needn't tell orders apart. A malformed result cancels the auction, because
    /// reverting would lock the bids.
    function onResult(bytes32, bytes calldata result) internal override {
        _clear(result.length == 32 ? abi.decode(result, (uint256)) : 0);
    }

    function onFailure(bytes32, FailureReason) internal override {
        _clear(0);
    }

    function _clear(uint256 winners_) private {
        (phase, winners) = (Phase.Cleared, winners_);
        emit Cleared({winners: winners_});
    }

    function _canOrder() private view returns (bool) {
        return jobOrders.publishedAt(sale.programId) != 0 && orderBalance() >= orderBudget();
    }
}
