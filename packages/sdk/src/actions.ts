// Contract calls.

export { approveToken, encodeApproveToken } from "./chain/actions/approve-token.ts";
export { deposit, encodeDeposit } from "./chain/actions/deposit.ts";
export { depositTokens } from "./chain/actions/deposit-tokens.ts";
export { finishTransaction } from "./chain/actions/finish-transaction.ts";
export { fundAccount } from "./chain/actions/fund-account.ts";
export { getAccount } from "./chain/actions/get-account.ts";
export { getFunds } from "./chain/actions/get-funds.ts";
export { getJob } from "./chain/actions/get-job.ts";
export { getStanding } from "./chain/actions/get-standing.ts";
export { getToken } from "./chain/actions/get-token.ts";
export { openJob } from "./chain/actions/open-job.ts";
export { readAnswerTo } from "./chain/actions/read-answer-to.ts";
export { retryCallback } from "./chain/actions/retry-callback.ts";
export { revokeRoot } from "./chain/actions/revoke-root.ts";
export { createSafeBatch, type SafeBatch } from "./chain/actions/safe-batch.ts";
export { sendCall } from "./chain/actions/send-call.ts";
export { setPublisher } from "./chain/actions/set-publisher.ts";
export { settleJob } from "./chain/actions/settle-job.ts";
export { verifyResult } from "./chain/actions/verify-result.ts";
export { withdraw } from "./chain/actions/withdraw.ts";
export { limitFees } from "./chain/sending/fee-limit.ts";
export type { EncodedCall, SignedTransaction, WriteResult } from "./chain/sending/types.ts";
