// SPDX-License-Identifier: MIT
pragma solidity 0.8.37;

/// @title A market's balances
/// @notice Deposits, withdrawals and balances of ERC-20 tokens. For each token, an account has an available balance
/// (`free`), which it can withdraw at any time, and a locked balance, which holds its bonds. All amounts are in the
/// token's base units.
/// @dev Invariant for every token: `held == Σ free + Σ locked + Σ escrow + Σ quarantine + burnt <= balanceOf(market)`.
/// Burned tokens stay in the contract permanently, and count toward `held`.
///
/// Warning: tokens that are transferred to the market directly, without {deposit}, aren't credited to any account and
/// are lost.
interface ILedger {
    /// @notice `payer` deposited `amount` into the available balance of `account`.
    /// @param token the ERC-20 token
    /// @param account the account whose balance changes
    /// @param payer the account that sent the tokens
    /// @param amount in base units
    event Deposited(address indexed token, address indexed account, address payer, uint96 amount);
    /// @notice `account` withdrew `amount` from its available balance to `to`.
    /// @param token the ERC-20 token
    /// @param account the account whose balance changes
    /// @param to the recipient of the tokens
    /// @param amount in base units
    event Withdrawn(address indexed token, address indexed account, address to, uint96 amount);

    /// @notice The account's available balance (`free`) is less than `required`. Both are in base units.
    error InsufficientFree(address token, address account, uint96 free, uint256 required);
    /// @notice The token transferred a different amount than requested, for example because it charges a transfer fee.
    /// @param received the increase in the market's balance (zero if it fell), or the decrease in the payer's balance
    /// if that exceeded `expected`, in base units
    /// @param expected the deposit amount, in base units
    error UnexpectedTransfer(address token, uint256 received, uint256 expected);
    /// @notice The market's token balance is less than it owes, because the token reduces balances or charges a fee for
    /// this withdrawal.
    /// @param balance the market's token balance after the transfer, in base units
    /// @param held what it would owe after this deposit or withdrawal, in base units
    error BalanceBelowHeld(address token, uint256 balance, uint256 held);
    /// @notice The deposit would exceed the most that the market can hold of one token.
    /// @param held the total including this deposit, in base units
    /// @param maximum in base units
    error HeldAboveMaximum(address token, uint256 held, uint256 maximum);
    /// @notice Tokens sent to this address would be lost.
    /// @param account the zero address or the market itself
    error UselessAddress(address account);

    /// @notice Transfers tokens from the caller into the available balance of `account`.
    /// @dev Requirements:
    /// - the caller has approved the market for `amount`;
    /// - `account` is neither the zero address nor the market;
    /// - exactly `amount` arrives, the caller pays no more than that, and the market's token balance then covers
    ///   {held};
    /// - the market holds at most `2^96 - 1` base units of the token.
    ///
    /// Warning: only `account` can withdraw the deposit. The market doesn't control the token: if the token later
    /// reduces balances or freezes the market, withdrawals fail.
    /// @param token the ERC-20 token
    /// @param account the account whose balance changes
    /// @param amount in base units
    function deposit(address token, address account, uint96 amount) external;

    /// @notice Like {deposit}, but approves the market with the caller's ERC-2612 permit in the same transaction.
    /// @dev Requirements: the same as {deposit}, with the permit as the approval.
    ///
    /// A failed permit is ignored, because anyone could have front-run it. In that case the allowance already exists.
    /// Without an allowance, the transfer reverts.
    ///
    /// Warning: as with {deposit}, only `account` can withdraw the deposit.
    /// @param token the ERC-20 token
    /// @param account the account whose balance changes
    /// @param amount in base units. It's also the permit's value
    /// @param deadline the permit's deadline, in Unix seconds
    /// @param v with `r` and `s`, the permit's signature
    /// @param r the permit signature's first word
    /// @param s the permit signature's second word
    function depositWithPermit(
        address token,
        address account,
        uint96 amount,
        uint256 deadline,
        uint8 v,
        bytes32 r,
        bytes32 s
    ) external;

    /// @notice Transfers tokens from the caller's available balance to `to`.
    /// @dev Requirements:
    /// - the caller's available balance is at least `amount`;
    /// - `to` is neither the zero address nor the market;
    /// - the market's token balance falls by at most `amount`, or still covers {held}.
    ///
    /// Warning: `to` isn't checked any further. Tokens sent to a contract that can't transfer them are lost.
    /// @param token the ERC-20 token
    /// @param to the recipient of the tokens
    /// @param amount in base units
    function withdraw(address token, address to, uint96 amount) external;

    /// @notice Returns an account's balances.
    /// @param token the ERC-20 token
    /// @param owner the account to look up
    /// @return free the available balance, which the owner can withdraw, in base units
    /// @return locked the owner's bonds in open jobs or pending questions, in base units
    function accountOf(address token, address owner) external view returns (uint96 free, uint96 locked);

    /// @notice Returns the market's total of a token: balances, escrow, quarantined bonds and burned bonds.
    /// @param token the ERC-20 token
    /// @return all deposits minus all withdrawals, in base units
    function held(address token) external view returns (uint96);

    /// @notice Returns the total amount of a token that was burned.
    /// @param token the ERC-20 token
    /// @return bonds burned for lateness or from quarantine, in base units. They're included in {held}
    function burnt(address token) external view returns (uint96);
}
