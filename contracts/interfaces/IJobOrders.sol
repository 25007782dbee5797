// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

import {Request, SignedOffer} from "../types/Job.sol";
import {FailureReason, Order, OrderState, OrderStatus, OrderTerms, ProgramFile} from "../types/Order.sol";
import {IJobCallback} from "./IJobCallback.sol";
import {IWindows} from "./IWindows.sol";

/// @title Jobs that contracts order
/// @notice A contract (the consumer) orders a published program to be run on an input, and is called back with the
/// result or a failure. Keepers run the job in the market for a fee, and can't change what was ordered. IDs such as O1
/// refer to docs/protocol/orders.md. Amounts are in the token's base units.
/// @dev There is no owner, upgrade, pause or protocol fee. Only an order's ID is stored, so later calls pass the order
/// from {OrderPlaced}. The window limits are the market's. Warning: programs, inputs and results are public.
interface IJobOrders is IJobCallback, IWindows {
    /// @notice A program was published, or published again.
    /// @param programId `keccak256(abi.encode(parts))`
    /// @param files the program's parts, in package order
    event ProgramPublished(bytes32 indexed programId, ProgramFile[] files);
    /// @notice `payer` deposited `amount` into the balance of `account`.
    /// @param token the ERC-20 token
    /// @param account the consumer or keeper whose balance changes
    /// @param payer the account that sent the tokens
    /// @param amount in base units
    event Deposited(address indexed token, address indexed account, address payer, uint96 amount);
    /// @notice `account` withdrew `amount` from its balance to `to`.
    /// @param token the ERC-20 token
    /// @param account the consumer or keeper whose balance changes
    /// @param to the recipient of the tokens
    /// @param amount in base units
    event Withdrawn(address indexed token, address indexed account, address to, uint96 amount);
    /// @notice A consumer placed an order, and its budget is locked.
    /// @param orderId `keccak256(abi.encode(order))`
    /// @param consumer the account that pays and is called back
    /// @param order what later calls pass
    /// @param deadline when the order expires, in Unix seconds
    /// @param input the program's standard input
    event OrderPlaced(bytes32 indexed orderId, address indexed consumer, Order order, uint40 deadline, bytes input);
    /// @notice A keeper is asking for offers. The market's `JobAnnounced` follows in the same transaction.
    /// @param orderId the order's hash
    /// @param jobId the request's EIP-712 digest
    /// @param consumer the order's consumer
    /// @param keeper the caller
    event OrderAnnounced(bytes32 indexed orderId, bytes32 indexed jobId, address indexed consumer, address keeper);
    /// @notice A keeper opened a job for an order. The market's `JobOpened` precedes it in the same transaction.
    /// @param orderId the order's hash
    /// @param jobId the request's EIP-712 digest
    /// @param consumer the order's consumer
    /// @param keeper the caller
    /// @param stake the job's escrow, which was taken from the keeper's balance
    event OrderOpened(
        bytes32 indexed orderId,
        bytes32 indexed jobId,
        address indexed consumer,
        address keeper,
        uint96 stake
    );
    /// @notice An order's job was settled, and its unspent escrow returned to the keeper.
    /// @param orderId the order's hash
    /// @param jobId the request's EIP-712 digest
    /// @param status JobOk, JobFailed, or Waiting if the job computed nothing
    /// @param cost what the job cost. The budget has repaid it to the keeper, unless `status` is Waiting
    event OrderJobSettled(bytes32 indexed orderId, bytes32 indexed jobId, OrderStatus status, uint96 cost);
    /// @notice An order ended with a result.
    /// @param orderId the order's hash
    /// @param jobId the job that computed the result
    /// @param consumer the order's consumer
    /// @param refunded the part of the budget that returned to the consumer's balance
    /// @param result the program's output
    event OrderDelivered(
        bytes32 indexed orderId,
        bytes32 indexed jobId,
        address indexed consumer,
        uint96 refunded,
        bytes result
    );
    /// @notice An order ended without a result.
    /// @param orderId the order's hash
    /// @param consumer the order's consumer
    /// @param refunded the part of the budget that returned to the consumer's balance
    /// @param reason why there is no result
    event OrderFailed(bytes32 indexed orderId, address indexed consumer, uint96 refunded, FailureReason reason);
    /// @notice An ended order's consumer was called.
    /// @param orderId the order's hash
    /// @param success false if the call failed. {retryCallback} retries it
    event ConsumerCalled(bytes32 indexed orderId, bool success);

    /// @notice The account's balance is less than `required`. Deposit more first.
    error InsufficientBalance(address token, address account, uint96 balance, uint256 required);
    /// @notice Tokens sent to this address would be lost.
    /// @param account the zero address or this contract
    error UselessAddress(address account);
    /// @notice A program has 2 to 16 parts: first the manifest with an empty name, and exactly one empty `input`.
    error MalformedProgram();
    /// @notice The program was never published.
    error UnknownProgram(bytes32 programId);
    /// @notice The input or result is too long. Both values are in bytes.
    error TooManyBytes(uint256 length, uint256 maximum);
    /// @notice The terms list too few or too many providers.
    /// @param minimum seats plus spares
    error BadProviderCount(uint256 count, uint256 minimum, uint256 maximum);
    /// @notice A provider is listed twice, or is the zero address.
    error BadProvider(address provider);
    /// @notice The quorum must satisfy `2 <= quorum <= seats` and `quorum > seats / 2`.
    error BadQuorum(uint8 seats, uint8 quorum);
    /// @notice The timeout doesn't let every listed keeper try. Both values are in seconds.
    error TimeoutTooShort(uint32 timeout, uint256 minimum);
    /// @notice The terms' `callbackGas` exceeds the maximum.
    error TooMuchCallbackGas(uint32 callbackGas, uint32 maximum);
    /// @notice The order's status doesn't allow this call. None means that this order was never placed.
    error WrongOrderStatus(bytes32 orderId, OrderStatus found);
    /// @notice The caller is neither this provider nor its currently authorized agent for the order's token.
    error NotAgent(address caller, address provider);
    /// @notice The caller's turn hasn't come.
    /// @param earliest in Unix seconds
    error NotInTurn(bytes32 orderId, uint256 earliest);
    /// @notice A job that is opened now might not finish by the order's deadline.
    /// @param latest the last time to announce or open a job, in Unix seconds
    error TooLateToOpen(bytes32 orderId, uint256 latest);
    /// @notice The request's parties, amounts, panel, windows, flags, callback or expiry aren't the order's.
    error RequestMismatch(bytes32 orderId);
    /// @notice The request's nonce is for another order or keeper.
    /// @param prefix the required upper half
    error ForeignNonce(uint256 nonce, uint128 prefix);
    /// @notice The submitted parts aren't those of the order's program.
    error ProgramMismatch(bytes32 found, bytes32 programId);
    /// @notice The request's content hash isn't that of the program and the input under the public keys.
    error ContentMismatch(bytes32 found, bytes32 required);
    /// @notice An offer is from a provider that the order doesn't list.
    error ProviderNotListed(bytes32 orderId, address provider);
    /// @notice Only the market can make this call.
    error NotMarket(address caller);
    /// @notice The job isn't this order's, or the bytes aren't its accepted result.
    error ResultMismatch(bytes32 orderId);
    /// @notice The order can still get a result.
    /// @param earliest when {fail} is allowed, in Unix seconds
    error TooEarlyToFail(bytes32 orderId, uint256 earliest);
    /// @notice Too little gas is left to give the consumer its `callbackGas`. Retry with a higher gas limit.
    /// @param found gas left
    /// @param required gas that must be left
    error ConsumerNeedsGas(bytes32 orderId, uint256 found, uint256 required);
    /// @notice The order hasn't ended, or has no failed callback to retry.
    error NothingToRetry(bytes32 orderId);
    /// @notice The consumer's callback failed again.
    error ConsumerFailed(bytes32 orderId);

    /// @notice Publishes a program in an event, so that orders can name it. Anyone can publish it again.
    /// @dev Requirements: there are 2 to 16 files, the first has an empty name, and exactly one is an empty `input`.
    ///
    /// Warning: nothing else is checked. Keepers ignore orders for an invalid package, so those expire.
    /// @param files all parts in package order: the manifest, then the files by name
    /// @return programId `keccak256(abi.encode(parts))`, where `parts` is a `bytes[]` of `sha256(content) ‖ name`, with
    /// zeros as the hash of `input`
    function publish(ProgramFile[] calldata files) external returns (bytes32 programId);

    /// @notice Transfers tokens from the caller into the balance of a consumer or keeper (O1).
    /// @dev Requirements:
    /// - the caller has approved this contract for `amount`;
    /// - `account` is neither the zero address nor this contract;
    /// - the market accepts the token. See {ILedger-deposit}.
    ///
    /// Warning: only `account` can withdraw the deposit. Tokens that are transferred directly are lost.
    /// @param token the ERC-20 token
    /// @param account the account whose balance changes
    /// @param amount in base units
    function deposit(address token, address account, uint96 amount) external;

    /// @notice Transfers tokens from the caller's balance to `to` (O1).
    /// @dev Requirements: the balance covers `amount`, and `to` isn't the zero address, this contract or the market.
    /// @param token the ERC-20 token
    /// @param to the recipient of the tokens
    /// @param amount in base units
    function withdraw(address token, address to, uint96 amount) external;

    /// @notice Orders a job (O2), and locks its budget from the caller's balance. The caller is called back through
    /// {IOrderConsumer}.
    /// @dev Requirements:
    /// - the program is published, and the input has at most 65,536 bytes;
    /// - the terms list distinct providers: at least `seats + spares`, and at most 16;
    /// - `2 <= quorum <= seats` and `quorum > seats / 2`;
    /// - both windows and `turn` are between {minWindow} and {maxWindow};
    /// - `timeout` is at least {minTimeoutOf}, and `callbackGas` at most 5,000,000;
    /// - the caller's balance covers {budgetOf}.
    ///
    /// Warning: an order can't be canceled. Any `quorum` of the listed providers can forge its result together.
    /// @param programId as returned by {publish}
    /// @param input the program's standard input
    /// @param terms who may compute it, for how much and by when
    /// @return orderId `keccak256(abi.encode(order))`
    function placeOrder(
        bytes32 programId,
        bytes calldata input,
        OrderTerms calldata terms
    ) external returns (bytes32 orderId);

    /// @notice Announces a request for an order in the market, so that providers send offers (O3).
    /// @dev Requirements:
    /// - the order is Waiting, and a job that opens now can be settled by its deadline;
    /// - the caller acts for `provider`, if that has a rank, and {turnOf} has come;
    /// - the caller's balance covers {stakeOf};
    /// - this contract is the request's requester and callback, with 200,000 gas;
    /// - its token, price ceiling, bond, quorum, spares and windows are the order's, and it has `quorum` to `seats` seats;
    /// - its no-result fee is 10%, its standby fee 5%, and its settlement fee 5% of `maxPrice`, rounded down;
    /// - it has no shadows and no flag but {SET_VOTES}, which needs a commit window of at least 300 seconds, and no
    ///   spares or a bond of at least `maxPrice`;
    /// - it expires by the order's deadline, and its nonce's upper half is {noncePrefixOf}.
    ///
    /// It stores nothing, and leaves the content hash to {open}.
    /// @param order from {OrderPlaced}
    /// @param provider the listed provider whose rank the caller uses, or zero for none
    /// @param request the full job request
    /// @return jobId EIP-712 digest of the request
    function announce(
        Order calldata order,
        address provider,
        Request calldata request
    ) external returns (bytes32 jobId);

    /// @notice Opens a job for an order (O4). The caller's balance pays the escrow as its stake, and `provider` uses up
    /// its rank.
    /// @dev Requirements:
    /// - those of {announce}, except that the caller's balance only has to cover this job's escrow;
    /// - `parts` are the program's, and the content hash is that of program and input under the public keys;
    /// - every offer is from a listed provider, and the market accepts the job. See {IJobMarket-open}.
    ///
    /// Warning: if the job is reported or inconclusive, the caller bears its cost. Run the program first.
    /// @param order from {OrderPlaced}
    /// @param provider the listed provider whose rank the caller uses, or zero for none
    /// @param parts `sha256(content) ‖ name` of each of the program's parts, with zeros as the hash of `input`
    /// @param request the full job request
    /// @param spares how many of the offers are spares
    /// @param offers signed offers with their key wraps
    /// @return jobId EIP-712 digest of the request
    function open(
        Order calldata order,
        address provider,
        bytes[] calldata parts,
        Request calldata request,
        uint8 spares,
        SignedOffer[] calldata offers
    ) external returns (bytes32 jobId);

    /// @notice Ends an order with its result, and calls the consumer (O6). Anyone can call.
    /// @dev Requirements:
    /// - the order is JobOk, and `jobId` is its job;
    /// - `result` is the accepted result, and has at most 65,536 bytes;
    /// - enough gas is left to give the consumer its `callbackGas`.
    ///
    /// The job's keeper gets half of the fee. It also gets the other half within a `turn` of the
    /// settlement, and after that the caller does. The rest of the budget returns to the consumer's balance.
    /// @param order from {OrderPlaced}
    /// @param jobId from {OrderJobSettled}
    /// @param resultKey the job's result key, which anyone can derive from its request
    /// @param result the program's output
    function deliver(Order calldata order, bytes32 jobId, bytes32 resultKey, bytes calldata result) external;

    /// @notice Ends an order without a result, and calls the consumer (O7). Anyone can call.
    /// @dev Requirements: enough gas is left to give the consumer its `callbackGas`, and one of these holds:
    /// - the order is JobFailed. The reason is ProgramFailed, and payments are those of {deliver};
    /// - it's Waiting at its deadline. The reason is Expired, and the caller gets half of the fee;
    /// - it's JobOk at its deadline, and `turn + revealWindow` have passed since the settlement. The reason is
    ///   Undelivered, the job's keeper gets half of the fee, and the caller nothing.
    ///
    /// If the order is Running, settle its job in the market first. See also {IJobOrdersV2-recoverSettlement}.
    /// @param order from {OrderPlaced}
    function fail(Order calldata order) external;

    /// @notice Retries an ended order's failed callback (O8). Anyone can call.
    /// @dev Requirements:
    /// - the order's callback failed, and hasn't succeeded since;
    /// - enough gas is left to give the consumer its `callbackGas`, and the callback succeeds this time.
    /// @param order from {OrderPlaced}
    /// @param result from {OrderDelivered}. Ignored if the order failed
    function retryCallback(Order calldata order, bytes calldata result) external;

    /// @notice Returns the address of the {IJobMarket} that runs the jobs and holds the tokens.
    function market() external view returns (address);

    /// @notice Returns when a program was last published, which locates its {ProgramPublished}.
    /// @param programId as returned by {publish}
    /// @return in Unix seconds, or zero if it never was
    function publishedAt(bytes32 programId) external view returns (uint40);

    /// @notice Returns what an account can spend or withdraw. It excludes locked budgets and stakes.
    /// @param token the ERC-20 token
    /// @param account a consumer or keeper
    /// @return in base units
    function balanceOf(address token, address account) external view returns (uint96);

    /// @notice Returns an order's stored state. Its deadline is `orderedAt + terms.timeout`.
    /// @param orderId the order's hash
    /// @return all zeros if the order was never placed
    function stateOf(bytes32 orderId) external view returns (OrderState memory);

    /// @notice Returns the order that a job was opened for.
    /// @param jobId the request's EIP-712 digest
    /// @return orderId zero if this contract didn't open the job
    function orderOf(bytes32 jobId) external view returns (bytes32 orderId);

    /// @notice Returns whether an order's callback failed and can be retried.
    /// @param orderId the order's hash
    /// @return false before the order ends, and once the callback has succeeded
    function isCallbackPending(bytes32 orderId) external view returns (bool);

    /// @notice Returns when a keeper may announce and open a job for a Waiting order.
    /// @param order from {OrderPlaced}
    /// @param provider the provider that the keeper acts for. If it's unlisted or has used its rank, the times are
    /// those for anyone
    /// @return earliest the first time, in Unix seconds
    /// @return latest the last time, in Unix seconds
    function turnOf(Order calldata order, address provider) external view returns (uint256 earliest, uint256 latest);

    /// @notice Returns what an order locks, which is the most that it can cost: {stakeOf} plus `keeperFee`.
    /// @param terms not validated
    /// @return in base units
    function budgetOf(OrderTerms calldata terms) external pure returns (uint256);

    /// @notice Returns the balance that a keeper needs: the largest escrow that the terms allow.
    /// @param terms not validated
    /// @return in base units
    function stakeOf(OrderTerms calldata terms) external pure returns (uint256);

    /// @notice Returns the shortest `timeout` that lets every listed keeper try.
    /// @param terms not validated
    /// @return in seconds
    function minTimeoutOf(OrderTerms calldata terms) external pure returns (uint256);

    /// @notice Returns the upper half of the nonces that a keeper may use for an order.
    /// @param orderId the order's hash
    /// @param keeper the account that calls {announce} and {open}
    /// @return the first 16 bytes of `keccak256(abi.encode(orderId, keeper))`
    function noncePrefixOf(bytes32 orderId, address keeper) external pure returns (uint128);
}
