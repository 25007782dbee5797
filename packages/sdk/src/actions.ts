// Contract calls.

export { approveToken, encodeApproveToken } from "./actions/approve-token.ts";
export { deposit, encodeDeposit } from "./actions/deposit.ts";
export { depositTokens } from "./actions/deposit-tokens.ts";
export { finishTransaction } from "./actions/finish-transaction.ts";
export { fundAccount } from "./actions/fund-account.ts";
export { getAccount } from "./actions/get-account.ts";
export { getFunds } from "./actions/get-funds.ts";
export { getJob } from "./actions/get-job.ts";
export { getStanding } from "./actions/get-standing.ts";
export { getToken } from "./actions/get-token.ts";
export { openJob } from "./actions/open-job.ts";
export { readAnswerTo } from "./actions/read-answer-to.ts";
export { retryCallback } from "./actions/retry-callback.ts";
export { revokeRoot } from "./actions/revoke-root.ts";
export { createSafeBatch, type SafeBatch } from "./actions/safe-batch.ts";
export { sendCall } from "./actions/send-call.ts";
export { setPublisher } from "./actions/set-publisher.ts";
export { settleJob } from "./actions/settle-job.ts";
export { verifyResult } from "./actions/verify-result.ts";
export { withdraw } from "./actions/withdraw.ts";
export { limitFees } from "./internal/sending/fee-limit.ts";
export type { EncodedCall, SignedTransaction, WriteResult } from "./internal/sending/types.ts";
