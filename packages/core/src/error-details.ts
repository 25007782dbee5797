type Hex = `0x${string}`;

/** Base units as a decimal string, because details have to survive JSON. */
type Amount = string;

type OfJob = { readonly jobId: Hex };
type OfQuery = { readonly queryId: Hex };

/** A token's own revert has its arguments instead. */
type TokenShortfall = { readonly token?: Hex; readonly found?: Amount; readonly required?: Amount };

/** The details of the errors that programs act on. With `| undefined`, some errors of that code have none. */
export type ErrorDetailsByCode = {
  BATCH_CHANGED: Partial<OfJob> | undefined;
  /** The indexes of the first and the last task that this job has left. */
  BATCH_OUTDATED: { readonly first: number; readonly last: number } | undefined;
  BUDGET_EXCEEDED: { readonly needed?: Amount; readonly available?: Amount } | undefined;
  BUDGET_TOO_LOW: { readonly needed?: Amount; readonly maxTotal?: Amount } | undefined;
  FEE_ABOVE_LIMIT: { readonly maxFeePerGas: Amount; readonly limit: Amount; readonly gas: string };
  FUNDS_MISSING: Partial<OfJob> & { readonly needed: Amount; readonly available: Amount };
  INVALID_OPTIONS: { readonly option?: string } | undefined;
  JOB_ALREADY_PAID: OfJob;
  JOB_CANCELED: Partial<OfJob> | undefined;
  JOB_FAILED: { readonly cause?: string; readonly exitCode?: number } | undefined;
  JOB_OF_OTHER_MARKET: OfJob;
  JOB_PAYMENT_PENDING: OfJob;
  JOB_REPORTED: { readonly reasons?: string } | undefined;
  ORDER_FUNDS_MISSING: { readonly token: Hex; readonly balance: Amount; readonly required: Amount } | undefined;
  /** Set for a birth date that nobody alive can have. */
  PAPERS_INVALID: { readonly field?: "birthDate" } | undefined;
  PREVIEW_FAILED: { readonly cause?: string; readonly exitCode?: number } | undefined;
  PREVIEW_WRONG: { readonly cause: string };
  PRICE_TOO_HIGH: { readonly price: Amount; readonly allowed: Amount } | undefined;
  QUERY_DECLINED: OfQuery;
  QUERY_OF_OTHER_MARKET: OfQuery;
  RESULT_DISPUTED: Partial<OfJob> | undefined;
  RESULT_WRONG: Partial<OfJob> | undefined;
  RUN_DECLINED: Partial<OfJob> | undefined;
  RUN_ID_REUSED: OfJob;
  TOKEN_ALLOWANCE_TOO_LOW: TokenShortfall;
  TOKEN_BALANCE_TOO_LOW: TokenShortfall;
  TOKEN_NOT_OFFERED: { readonly token: Hex; readonly price: Amount };
  TOO_FEW_OFFERS: OfJob & { readonly seats: number };
  TRANSACTION_REJECTED: { readonly hash?: Hex } | undefined;
  TRANSACTION_REPLACED: { readonly hash?: Hex; readonly replacement?: Hex } | undefined;
  TRANSACTION_REVERTED: { readonly hash?: Hex } | undefined;
  VERIFICATION_KEY_MISSING: Partial<OfQuery> & { readonly verifier: Hex };
  WRONG_CHAIN: { readonly found?: number; readonly required?: number } | undefined;
};
