/** The explanation of one of the contract's custom errors. */
export type ContractErrorRow = {
  /** A stable, machine-readable code. */
  readonly code: string;
  /** What happened and why, without a final period. */
  readonly reason: string;
  /** What to do. */
  readonly advice: string;
  /** Whether the same call might succeed later. */
  readonly retry: boolean;
  /** Page under `docs/`. */
  readonly docsPath?: string;
};

const ACTIONS = "protocol/lifecycle.md#actions";
const STATUS = "protocol/lifecycle.md#status";

/**
 * The code, reason and advice for each custom error of the job market, by its Solidity name. A test compares the names
 * with the ABI.
 */
export const contractErrors: Readonly<Record<string, ContractErrorRow>> = {
  AlreadyCommitted: {
    code: "ALREADY_COMMITTED",
    reason: "This provider has already committed, so it can't decline any more",
    advice: "Reveal the vote once the reveal phase starts.",
    retry: false,
    docsPath: ACTIONS,
  },
  AlreadyDeclined: {
    code: "ALREADY_DECLINED",
    reason: "This provider has already declined",
    advice: "There's nothing left to do. Its bond is available again.",
    retry: false,
    docsPath: ACTIONS,
  },
  BadCallbackGas: {
    code: "BAD_CALLBACK_GAS",
    reason: "The callback's gas is above the maximum, or gas is set without a callback",
    advice: "Give a callback at most 1000000 gas, and none without a callback.",
    retry: false,
  },
  BadOffers: {
    code: "BAD_OFFERS",
    reason: "Some offers cannot be opened now",
    advice: "Leave out the listed offers and select again. You haven't paid.",
    retry: false,
    docsPath: ACTIONS,
  },
  BadPanelSize: {
    code: "BAD_PANEL_SIZE",
    reason: "The number of offers doesn't match the request's seats, spares and shadows",
    advice: "Pass one offer for every seat, then spares and shadows up to the request's numbers.",
    retry: false,
    docsPath: ACTIONS,
  },
  BadQuorum: {
    code: "BAD_QUORUM",
    reason: "The quorum isn't a majority of the seats, or it's below 2",
    advice: "Use a quorum of at least 2, more than half of the seats, and no more than the seats.",
    retry: false,
  },
  BadSet: {
    code: "BAD_SET",
    reason: "The set of commitments is missing a seat, lists a place twice, or lists one that can't take part",
    advice: "Pass one commitment for each seat, none for spares, at most one for a shadow.",
    retry: false,
    docsPath: ACTIONS,
  },
  BalanceBelowHeld: {
    code: "TOKEN_BALANCE_SHRANK",
    reason: "The market has less of the token than it owes, because the token shrinks balances",
    advice: "Do not use this token. Withdraw what you can.",
    retry: false,
  },
  CallbackFailed: {
    code: "CALLBACK_FAILED",
    reason: "The job's callback failed again",
    advice: "Fix the contract it calls, then try again. The job's money was already paid out.",
    retry: true,
  },
  CallbackNeedsGas: {
    code: "CALLBACK_NEEDS_GAS",
    reason: "The call has too little gas left for the job's callback",
    advice: "Raise the gas limit by the amount in the error, and call again.",
    retry: true,
  },
  CallbackWithoutCode: {
    code: "CALLBACK_WITHOUT_CODE",
    reason: "There's no contract at the request's callback address",
    advice: "Deploy the contract first, or request without a callback. You haven't paid.",
    retry: true,
  },
  CommitmentRefused: {
    code: "COMMITMENT_REFUSED",
    reason: "The commitment cannot be placed",
    advice: "Check the job. The provider has no seat, has already declined or committed, or missed its deadline.",
    retry: false,
    docsPath: ACTIONS,
  },
  CommitmentsMismatch: {
    code: "COMMITMENTS_MISMATCH",
    reason: "The list doesn't have all of the job's commitments in the order they arrived",
    advice: "Rebuild the list from the CommitmentPlaced events of the canonical chain, then try again.",
    retry: true,
    docsPath: ACTIONS,
  },
  HeldAboveMaximum: {
    code: "MARKET_FULL_FOR_TOKEN",
    reason: "The market can't hold that much of one token",
    advice: "Deposit less.",
    retry: false,
  },
  InsufficientFree: {
    code: "INSUFFICIENT_FREE_BALANCE",
    reason: "The account's available balance in the market is too low",
    advice: "Deposit the difference, or wait until open jobs release what is locked.",
    retry: true,
  },
  JobAlreadyOpened: {
    code: "JOB_ALREADY_OPENED",
    reason: "This request was opened before, and a job ID can only be used once",
    advice: "Follow the existing job. For another job, make a request with a new nonce.",
    retry: false,
    docsPath: ACTIONS,
  },
  JobNotOpen: {
    code: "JOB_NOT_OPEN",
    reason: "The job was never opened, or is settled",
    advice: "Check the job's status. If it's settled, its result is final.",
    retry: false,
    docsPath: STATUS,
  },
  MarketWindowsOutOfRange: {
    code: "MARKET_WINDOWS_OUT_OF_RANGE",
    reason: "The market's own windows are out of range on this chain",
    advice: "Deploy with windows from 5 minutes to 7 days. Shorter ones are for local chains only.",
    retry: false,
  },
  NoCallbackPending: {
    code: "NO_CALLBACK_PENDING",
    reason: "The job isn't settled, or its callback hasn't failed",
    advice: "There's nothing left to do.",
    retry: false,
  },
  NoSuchPlace: {
    code: "NO_SUCH_PLACE",
    reason: "The panel has no such place",
    advice: "Take the place from the job's JobOpened event.",
    retry: false,
  },
  NotClaimable: {
    code: "QUARANTINE_NOT_CLAIMABLE",
    reason: "No bond is quarantined under this number, or its probation isn't over",
    advice: "Wait until the probation ends. That takes three accepted results in a row, or 180 days without a fault.",
    retry: true,
    docsPath: "protocol/lifecycle.md#standing",
  },
  NotProvider: {
    code: "NOT_PROVIDER",
    reason: "The caller isn't this place's provider or one of its authorized agents",
    advice: "Use the provider's or its agent's key, and check that the agent's authorization hasn't expired.",
    retry: false,
    docsPath: ACTIONS,
  },
  NotRequester: {
    code: "NOT_REQUESTER",
    reason: "Only the requester can do this",
    advice: "Use the requester's wallet.",
    retry: false,
    docsPath: ACTIONS,
  },
  NothingToPromote: {
    code: "NOTHING_TO_PROMOTE",
    reason: "No seat is vacant, or no spare is left",
    advice: "Check the job again. Someone may have already called in a spare.",
    retry: true,
    docsPath: ACTIONS,
  },
  RequestExpired: {
    code: "REQUEST_EXPIRED",
    reason: "The request has expired, so it can no longer be opened",
    advice: "Request again with a later expiry. You haven't paid.",
    retry: false,
    docsPath: ACTIONS,
  },
  SetAfterOpening: {
    code: "SET_AFTER_OPENING",
    reason: "A vote was already revealed, so the job's votes can't change any more",
    advice: "Reveal what was committed on chain.",
    retry: false,
    docsPath: ACTIONS,
  },
  SetAlreadyPlaced: {
    code: "SET_ALREADY_PLACED",
    reason: "The job has a set of commitments",
    advice: "Use reveal for the remaining commitments.",
    retry: false,
    docsPath: ACTIONS,
  },
  SetNotAllowed: {
    code: "SET_NOT_ALLOWED",
    reason: "The request doesn't allow set votes",
    advice: "Commit and reveal one by one.",
    retry: false,
    docsPath: ACTIONS,
  },
  SetNotSigned: {
    code: "SET_NOT_SIGNED",
    reason: "A member did not sign this set of commitments",
    advice: "Collect the signatures again, one per member in the order of places, over exactly these commitments.",
    retry: false,
    docsPath: ACTIONS,
  },
  SetTooEarly: {
    code: "SET_TOO_EARLY",
    reason: "The set leaves out non-voting providers that may still commit",
    advice: "Send it again after the time in the error, or with their commitments.",
    retry: true,
    docsPath: ACTIONS,
  },
  SetTooLate: {
    code: "SET_TOO_LATE",
    reason: "The time for a set ended with the first commit window",
    advice: "Reveal what was committed on chain.",
    retry: false,
    docsPath: ACTIONS,
  },
  ShareAboveMaximum: {
    code: "SHARE_ABOVE_MAXIMUM",
    reason: "A share in basis points is above its maximum",
    advice: "Use at most 5000 for the no-result fee and 10000 for the standby fee.",
    retry: false,
  },
  TermsMismatch: {
    code: "TERMS_MISMATCH",
    reason: "These aren't the job's terms",
    advice: "Rebuild the terms from the job's JobOpened event.",
    retry: false,
  },
  TooLateToDecline: {
    code: "TOO_LATE_TO_DECLINE",
    reason: "The first quarter of the window is over, so it's too late to decline",
    advice: "Commit before the deadline, even if only to report a problem.",
    retry: false,
    docsPath: ACTIONS,
  },
  TooManyPlaces: {
    code: "TOO_MANY_PLACES",
    reason: "A job has at most 16 places",
    advice: "Ask for fewer seats, spares or shadows.",
    retry: false,
  },
  TooManySpares: {
    code: "TOO_MANY_SPARES",
    reason: "There are more spares than the request allows",
    advice: "Leave some out.",
    retry: false,
  },
  SignatureNeedsGas: {
    code: "SIGNATURE_NEEDS_GAS",
    reason: "A contract account had too little gas to check a signature",
    advice: "Send the transaction with more gas. Each contract account may use 500,000.",
    retry: true,
  },
  UnexpectedTransfer: {
    code: "TOKEN_TAKES_FEES",
    reason: "The token moved a different amount than requested",
    advice: "Use another token. The market doesn't accept tokens with a transfer fee.",
    retry: false,
  },
  UnknownFlags: {
    code: "UNKNOWN_FLAGS",
    reason: "The request has flags that the market does not know",
    advice: "Use AcceptProbation, SetVotes, both or none.",
    retry: false,
  },
  UselessAddress: {
    code: "USELESS_ADDRESS",
    reason: "Money sent to this address would be lost",
    advice: "Use an account other than the zero address or the market.",
    retry: false,
  },
  WindowOutOfRange: {
    code: "WINDOW_OUT_OF_RANGE",
    reason: "A window is shorter or longer than this market allows",
    advice: "Choose windows within the market's minWindow and maxWindow.",
    retry: false,
  },
  WrongStatus: {
    code: "WRONG_STATUS",
    reason: "The job isn't at the right stage for this call",
    advice: "Check the job. It's too early or too late for this.",
    retry: true,
    docsPath: STATUS,
  },
  ZeroEncryptionKey: {
    code: "ZERO_ENCRYPTION_KEY",
    reason: "The request has no key to encrypt offers and results with",
    advice: "Make a key pair and request again.",
    retry: false,
  },

  // Inherited from OpenZeppelin.
  AddressEmptyCode: {
    code: "TOKEN_NOT_A_CONTRACT",
    reason: "The address has no code",
    advice: "Check the token's address and the chain.",
    retry: false,
  },
  FailedCall: {
    code: "CALL_FAILED",
    reason: "A call inside the transaction failed without saying why",
    advice: "Check the token's address and the account's balance.",
    retry: false,
  },
  InvalidShortString: {
    code: "CONTRACT_STRING_INVALID",
    reason: "A short string of the contract is malformed",
    advice: "The deployment is damaged. Check the market's address.",
    retry: false,
  },
  ReentrancyGuardReentrantCall: {
    code: "REENTRANT_CALL",
    reason: "The market was called from inside its own call",
    advice: "Use another token. This one calls back during a transfer.",
    retry: false,
  },
  SafeERC20FailedOperation: {
    code: "TOKEN_TRANSFER_FAILED",
    reason: "The token refused the transfer",
    advice: "Check the payer's token balance and its allowance for the market.",
    retry: true,
  },
  StringTooLong: {
    code: "CONTRACT_STRING_INVALID",
    reason: "A string of the contract is too long",
    advice: "The deployment is damaged. Check the market's address.",
    retry: false,
  },
};

/** ERC-6093 token errors, which the market bubbles up (https://eips.ethereum.org/EIPS/eip-6093). */
export const tokenErrors: Readonly<Record<string, ContractErrorRow>> = {
  ERC20InsufficientAllowance: {
    code: "TOKEN_ALLOWANCE_TOO_LOW",
    reason: "The market isn't approved to take that many tokens",
    advice: "Approve the market for the amount, or deposit with a permit.",
    retry: true,
  },
  ERC20InsufficientBalance: {
    code: "TOKEN_BALANCE_TOO_LOW",
    reason: "The payer holds too few tokens",
    advice: "Get more tokens, or deposit less.",
    retry: true,
  },
  ERC20InvalidReceiver: {
    code: "TOKEN_RECEIVER_INVALID",
    reason: "The token refuses this receiver",
    advice: "Use another account.",
    retry: false,
  },
  Error: {
    code: "TOKEN_REFUSED",
    reason: "The token refused",
    advice: "Its issuer may have paused it, or blocked an account. No tokens were moved.",
    retry: false,
  },
};
