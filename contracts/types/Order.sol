// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @dev Maximum size of an order's input and of its result, in bytes.
uint256 constant MAX_ORDER_BYTES = 65_536;
/// @dev Maximum number of a program's parts, counting the manifest and the input.
uint256 constant MAX_PROGRAM_PARTS = 16;
/// @dev Maximum `callbackGas` of an order.
uint32 constant MAX_ORDER_CALLBACK_GAS = 5_000_000;

/// @dev The no-result fee of an order's job, in basis points of the price.
uint16 constant ORDER_CALLOUT_BPS = 1000;
/// @dev The standby fee of an order's job, in basis points of the price.
uint16 constant ORDER_STANDBY_BPS = 500;
/// @dev The settlement fee of an order's job, in basis points of `maxPrice`.
uint16 constant ORDER_CARRIER_BPS = 500;
/// @dev The `callbackGas` of an order's job, with which the market reports the settlement.
uint32 constant ORDER_SETTLEMENT_GAS = 200_000;

/// @notice A part of a program's package.
struct ProgramFile {
    string name; // empty for the manifest
    bytes content; // empty for `input`
}

/// @notice Who may compute an order, for how much and by when.
struct OrderTerms {
    address token; // ERC-20 token; all of the order's amounts are in its base units
    address[] providers; // 2 to 16 distinct accounts. Only they can be on the panel
    uint8 seats; // the most providers whose votes count. A job may have as few as `quorum`
    uint8 quorum; // the matching votes needed: at least 2, and more than half of the seats
    uint8 spares; // maximum number of spares
    uint96 maxPrice; // per provider
    uint96 bond; // locked by each provider
    uint96 keeperFee; // half for opening the job, half for ending the order
    uint32 commitWindow; // time to commit, in seconds
    uint32 revealWindow; // time to reveal, in seconds
    uint32 turn; // seconds until the next keeper may act
    uint32 timeout; // seconds until the order's deadline
    uint32 callbackGas; // the gas limit of the consumer's callback
}

/// @notice An order. Its ID is `keccak256(abi.encode(order))`, and later calls pass it as calldata.
struct Order {
    address consumer; // pays for the order and is called back
    uint64 nonce; // how many orders the consumer placed in this token before
    bytes32 programId;
    bytes32 inputHash; // SHA-256 of the input
    OrderTerms terms;
}

/// @notice What is stored about an order.
struct OrderState {
    OrderStatus status;
    uint16 usedRanks; // bitmap of the ranks that have opened a job (bit `i` is rank `i`)
    uint40 orderedAt; // in Unix seconds
    uint32 settledAfter; // seconds from `orderedAt` to the latest settlement
    address keeper; // opened the latest job, or zero if there was none
    address token; // while the status is Running, JobOk or JobFailed
    uint96 stake; // what the keeper has locked: the escrow while Running
}

enum OrderStatus {
    None,
    Waiting, // for a keeper to open a job
    Running, // a job is open
    JobOk, // the job has a result, which waits for `deliver`
    JobFailed, // the program failed, and the order waits for `fail`
    Delivered,
    Expired, // this and the following: ended with the FailureReason of the same name
    ProgramFailed,
    Undelivered
}

/// @notice Why an order ended without a result.
enum FailureReason {
    Expired, // no job computed anything by the deadline
    ProgramFailed, // the providers agreed that the program fails on this input
    Undelivered // a result was accepted, but nobody brought its bytes
}
