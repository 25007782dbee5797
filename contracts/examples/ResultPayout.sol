// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {IJobCallback} from "../interfaces/IJobCallback.sol";
import {IJobMarket} from "../interfaces/IJobMarket.sol";
import {JobStatus, OUTCOME_OK} from "../types/Job.sol";

/// @title Example: a contract that pays out on a job's result
/// @notice Escrows a prize for the winner that a job computes, such as in a contest or a draw. The job returns
/// `abi.encode(winner)`. Anyone can then submit the result and its key, and the market verifies them before the prize
/// is paid. If the job names this contract as its callback and ends without a result, sponsors can reclaim their prizes
/// at once.
/// @dev Warning: a result is only what a quorum of the job's panel agreed on. A sponsor funds one job ID, and must
/// trust its request, panel and requester. Calling {pay} permanently publishes the result and its key.
contract ResultPayout is IJobCallback {
    using SafeERC20 for IERC20;

    /// @notice One sponsor's prize for one job.
    /// @param token the prize's ERC-20 token
    /// @param amount in base units, or zero if there is no prize, or it was paid or reclaimed
    /// @param refundableAt when the sponsor can reclaim it regardless of the job's result, in Unix seconds
    struct Prize {
        IERC20 token;
        uint96 amount;
        uint40 refundableAt;
    }

    /// @notice The job market, which is the only source of results.
    IJobMarket public immutable market;
    /// @notice The prize that a sponsor put up for a job.
    mapping(bytes32 jobId => mapping(address sponsor => Prize prize)) public prizeOf;
    /// @notice Whether the market has reported that a job ended without a result.
    mapping(bytes32 jobId => bool) public isWithoutResult;
    /// @notice The sum of all prizes in a token, in base units.
    mapping(IERC20 token => uint256 amount) public held;

    /// @notice A sponsor has put up a prize.
    /// @param jobId the job that names the winner
    /// @param sponsor who pays
    /// @param token the prize's ERC-20 token
    /// @param amount in base units
    /// @param refundableAt when the sponsor can reclaim it, in Unix seconds
    event PrizePutUp(
        bytes32 indexed jobId,
        address indexed sponsor,
        address indexed token,
        uint96 amount,
        uint40 refundableAt
    );
    /// @notice A prize is paid.
    /// @param jobId the job that named the winner
    /// @param sponsor who paid
    /// @param winner the recipient
    /// @param amount in base units
    event PrizePaid(bytes32 indexed jobId, address indexed sponsor, address indexed winner, uint96 amount);
    /// @notice A sponsor has taken a prize back.
    /// @param jobId the job that the prize was for
    /// @param sponsor who put it up
    /// @param amount in base units
    event PrizeReturned(bytes32 indexed jobId, address indexed sponsor, uint96 amount);
    /// @notice A job ended without a result, so its prizes can be reclaimed.
    /// @param jobId the job
    event ResultMissing(bytes32 indexed jobId);

    /// @notice Only the market can report a settlement.
    error NotMarket(address caller);
    /// @notice A prize must be nonzero.
    error NoAmount();
    /// @notice The sponsor already has a prize for this job.
    error PrizeExists(bytes32 jobId, address sponsor);
    /// @notice The prize doesn't exist, or was already paid or reclaimed.
    error NoPrize(bytes32 jobId, address sponsor);
    /// @notice The token charges a transfer fee, which would come out of other sponsors' prizes.
    /// @param token the prize's ERC-20 token
    /// @param received base units that arrived
    /// @param sent base units that left the sender
    error UnexpectedTransfer(address token, uint256 received, uint256 sent);
    /// @notice The bytes and key don't match the job's accepted result.
    error NotTheResult(bytes32 jobId);
    /// @notice The result isn't the ABI encoding of a nonzero address.
    error NoWinner(bytes32 jobId);
    /// @notice The prize can't be reclaimed before `refundableAt`, in Unix seconds.
    error TooEarly(bytes32 jobId, uint40 refundableAt);

    /// @param market_ the job market
    constructor(IJobMarket market_) {
        market = market_;
    }

    /// @notice Escrows a prize for the job's winner. The caller must have approved this contract for `amount`.
    /// @dev Requirements: `amount` is nonzero and arrives in full, and the caller has no prize for this job yet.
    /// @param jobId the request's EIP-712 digest, which is known before the job opens
    /// @param token an ERC-20 token without transfer fees
    /// @param amount in base units
    /// @param refundableAt when it can be reclaimed regardless of the result, in Unix seconds. Leave time for the job
    /// and for {pay}
    function putUp(bytes32 jobId, IERC20 token, uint96 amount, uint40 refundableAt) external {
        // Check:
        if (amount == 0) revert NoAmount();
        if (prizeOf[jobId][msg.sender].amount != 0) revert PrizeExists(jobId, msg.sender);

        // Effect:
        prizeOf[jobId][msg.sender] = Prize({token: token, amount: amount, refundableAt: refundableAt});
        held[token] += amount;
        emit PrizePutUp(jobId, msg.sender, address(token), amount, refundableAt);

        // Interaction:
        (uint256 sponsorBefore, uint256 before) = (token.balanceOf(msg.sender), token.balanceOf(address(this)));
        token.safeTransferFrom(msg.sender, address(this), amount);
        uint256 received = token.balanceOf(address(this)) - before;
        uint256 sent = sponsorBefore - token.balanceOf(msg.sender);

        // Check: prizes are pooled, so reject tokens that charge a fee to the recipient or the sender.
        if (received != amount || sent != amount) revert UnexpectedTransfer(address(token), received, sent);
    }

    /// @notice Pays a prize to the winner that the result names. Anyone can call.
    /// @dev Requirements: the prize exists, `result` and `resultKey` match the accepted result, and it's a nonzero
    /// address.
    /// @param jobId the job
    /// @param sponsor the account that funded the prize
    /// @param resultKey the job's result key, which its parties know
    /// @param result what the function returned
    function pay(bytes32 jobId, address sponsor, bytes32 resultKey, bytes calldata result) external {
        // Check:
        Prize memory prize = _prize(jobId, sponsor);
        if (!market.verifyResult(jobId, resultKey, result)) revert NotTheResult(jobId);
        uint256 word = result.length == 32 ? uint256(bytes32(result)) : 0;
        if (word == 0 || word >> 160 != 0) revert NoWinner(jobId);
        address winner = address(uint160(word)); // fits: compared above

        // Effect:
        delete prizeOf[jobId][sponsor];
        emit PrizePaid({jobId: jobId, sponsor: sponsor, winner: winner, amount: prize.amount});

        // Interaction:
        _send(prize.token, winner, prize.amount);
    }

    /// @notice Returns the caller's prize to them.
    /// @dev Requirements: the prize exists, and the market has reported no result or `refundableAt` has come.
    /// @param jobId the job
    function takeBack(bytes32 jobId) external {
        // Check:
        Prize memory prize = _prize(jobId, msg.sender);
        if (!isWithoutResult[jobId] && block.timestamp < prize.refundableAt) {
            revert TooEarly(jobId, prize.refundableAt);
        }

        // Effect:
        delete prizeOf[jobId][msg.sender];
        emit PrizeReturned({jobId: jobId, sponsor: msg.sender, amount: prize.amount});

        // Interaction:
        _send(prize.token, msg.sender, prize.amount);
    }

    /// @inheritdoc IJobCallback
    /// @dev Needs a `callbackGas` of 60,000. A successful job changes nothing here, because {pay} asks the market.
    function onJobSettled(bytes32 jobId, JobStatus status, uint8 outcome, bytes27) external {
        if (msg.sender != address(market)) revert NotMarket(msg.sender);
        if (status == JobStatus.Accepted && outcome == OUTCOME_OK) return;
        isWithoutResult[jobId] = true;
        emit ResultMissing({jobId: jobId});
    }

    /// @dev Transfers a prize. If the token has started to charge the sender, the fee must not come out of other
    /// prizes, so someone has to send it to this contract first.
    function _send(IERC20 token, address to, uint256 amount) private {
        held[token] -= amount;
        uint256 before = token.balanceOf(address(this));
        token.safeTransfer(to, amount);
        uint256 left = token.balanceOf(address(this));
        uint256 sent = before - left;
        if (sent > amount && left < held[token]) revert UnexpectedTransfer(address(token), amount, sent);
    }

    function _prize(bytes32 jobId, address sponsor) private view returns (Prize memory prize) {
        prize = prizeOf[jobId][sponsor];
        if (prize.amount == 0) revert NoPrize(jobId, sponsor);
    }
}
