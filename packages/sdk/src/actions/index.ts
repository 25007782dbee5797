// Contract calls and reads.

export { limitFees } from "../internal/sending/fee-limit.ts";
export type {
  CallOrCreation,
  Encodable,
  EncodedCall,
  ReadErrorType,
  SignedTransaction,
  WriteErrorCode,
  WriteOptions,
  WriteResult,
} from "../internal/sending/types.ts";
export {
  type AnnounceJobErrorType,
  type AnnounceJobParameters,
  type AnnounceJobReturnType,
  announceJob,
  encodeAnnounceJob,
} from "./announce-job.ts";
export {
  type AnswerErrorType,
  type AnswerParameters,
  type AnswerReturnType,
  answer,
  encodeAnswer,
  type ProofWords,
  type ProvedAnswer,
} from "./answer.ts";
export {
  type AnswerBatchErrorType,
  type AnswerBatchParameters,
  type AnswerBatchReturnType,
  answerBatch,
  encodeAnswerBatch,
} from "./answer-batch.ts";
export {
  type ApproveTokenErrorType,
  type ApproveTokenParameters,
  type ApproveTokenReturnType,
  approveToken,
  encodeApproveToken,
} from "./approve-token.ts";
export { type AskErrorType, type AskParameters, type AskReturnType, ask, encodeAsk } from "./ask.ts";
export {
  type AskWithPermitErrorType,
  type AskWithPermitParameters,
  type AskWithPermitReturnType,
  askWithPermit,
  encodeAskWithPermit,
} from "./ask-with-permit.ts";
export {
  type AuthorizeAgentErrorType,
  type AuthorizeAgentParameters,
  type AuthorizeAgentReturnType,
  authorizeAgent,
  encodeAuthorizeAgent,
} from "./authorize-agent.ts";
export {
  type CheckOffersErrorType,
  type CheckOffersParameters,
  type CheckOffersReturnType,
  checkOffers,
} from "./check-offers.ts";
export {
  type ClaimQuarantineErrorType,
  type ClaimQuarantineParameters,
  type ClaimQuarantineReturnType,
  claimQuarantine,
  encodeClaimQuarantine,
} from "./claim-quarantine.ts";
export {
  type CommitJobErrorType,
  type CommitJobParameters,
  type CommitJobReturnType,
  commitJob,
  encodeCommitJob,
} from "./commit-job.ts";
export {
  type CommitJobBySigErrorType,
  type CommitJobBySigParameters,
  type CommitJobBySigReturnType,
  commitJobBySig,
  encodeCommitJobBySig,
} from "./commit-job-by-sig.ts";
export {
  type DeclineSeatErrorType,
  type DeclineSeatParameters,
  type DeclineSeatReturnType,
  declineSeat,
  encodeDeclineSeat,
} from "./decline-seat.ts";
export {
  type DeployContractErrorType,
  type DeployContractParameters,
  type DeployContractReturnType,
  deployContract,
} from "./deploy-contract.ts";
export {
  type DepositErrorType,
  type DepositParameters,
  type DepositReturnType,
  deposit,
  encodeDeposit,
} from "./deposit.ts";
export {
  type DepositTokensErrorType,
  type DepositTokensParameters,
  type DepositTokensReturnType,
  depositTokens,
} from "./deposit-tokens.ts";
export {
  type DepositWithPermitErrorType,
  type DepositWithPermitParameters,
  type DepositWithPermitReturnType,
  depositWithPermit,
  encodeDepositWithPermit,
} from "./deposit-with-permit.ts";
export { type EmptyAccountErrorType, type EmptyAccountParameters, emptyAccount } from "./empty-account.ts";
export { type ExpireErrorType, type ExpireParameters, type ExpireReturnType, encodeExpire, expire } from "./expire.ts";
export {
  type FinishTransactionErrorType,
  type FinishTransactionParameters,
  type FinishTransactionReturnType,
  finishTransaction,
} from "./finish-transaction.ts";
export { type FundAccountErrorType, type FundAccountParameters, fundAccount } from "./fund-account.ts";
export {
  type GetAccountErrorType,
  type GetAccountParameters,
  type GetAccountReturnType,
  getAccount,
} from "./get-account.ts";
export {
  type GetAgentReserveErrorType,
  type GetAgentReserveParameters,
  type GetAgentReserveReturnType,
  getAgentReserve,
} from "./get-agent-reserve.ts";
export {
  type GetAuthorizationErrorType,
  type GetAuthorizationParameters,
  type GetAuthorizationReturnType,
  getAuthorization,
} from "./get-authorization.ts";
export { type GetDepositCallsErrorType, type GetDepositCallsParameters, getDepositCalls } from "./get-deposit-calls.ts";
export { type GetFundsErrorType, type GetFundsReturnType, getFunds } from "./get-funds.ts";
export { type GetJobErrorType, type GetJobParameters, type GetJobReturnType, getJob } from "./get-job.ts";
export {
  type GetQuarantineErrorType,
  type GetQuarantineParameters,
  type GetQuarantineReturnType,
  getQuarantine,
  type QuarantineState,
  quarantineStates,
} from "./get-quarantine.ts";
export {
  type GetStandingErrorType,
  type GetStandingParameters,
  type GetStandingReturnType,
  getStanding,
} from "./get-standing.ts";
export { type GetTokenErrorType, type GetTokenParameters, type GetTokenReturnType, getToken } from "./get-token.ts";
export {
  type ListAgentsErrorType,
  type ListAgentsParameters,
  type ListAgentsReturnType,
  listAgents,
} from "./list-agents.ts";
export {
  encodeOpenJob,
  type OpenJobErrorType,
  type OpenJobParameters,
  type OpenJobReturnType,
  openJob,
} from "./open-job.ts";
export {
  encodeOpenJobWithPermit,
  type OpenJobWithPermitErrorType,
  type OpenJobWithPermitParameters,
  type OpenJobWithPermitReturnType,
  openJobWithPermit,
} from "./open-job-with-permit.ts";
export {
  encodePromoteSpares,
  type PromoteSparesErrorType,
  type PromoteSparesParameters,
  type PromoteSparesReturnType,
  promoteSpares,
} from "./promote-spares.ts";
export {
  encodePublishRoot,
  type PublishRootErrorType,
  type PublishRootParameters,
  type PublishRootReturnType,
  publishRoot,
} from "./publish-root.ts";
export { decodeQueryMarketLog, type QueryMarketEvent } from "./query-logs.ts";
export {
  type ReadAnswerErrorType,
  type ReadAnswerParameters,
  type ReadAnswerReturnType,
  readAnswer,
} from "./read-answer.ts";
export {
  type ReadAnswerToErrorType,
  type ReadAnswerToParameters,
  type ReadAnswerToReturnType,
  readAnswerTo,
} from "./read-answer-to.ts";
export {
  type ReadDatasetErrorType,
  type ReadDatasetParameters,
  type ReadDatasetReturnType,
  readDataset,
} from "./read-dataset.ts";
export {
  type ReadQueryRecordErrorType,
  type ReadQueryRecordParameters,
  type ReadQueryRecordReturnType,
  readQueryRecord,
} from "./read-query-record.ts";
export {
  type ReadQuestionErrorType,
  type ReadQuestionParameters,
  type ReadQuestionReturnType,
  readQuestion,
} from "./read-question.ts";
export { type ReadRootErrorType, type ReadRootParameters, type ReadRootReturnType, readRoot } from "./read-root.ts";
export {
  encodeRegisterDataset,
  type RegisterDatasetErrorType,
  type RegisterDatasetParameters,
  type RegisterDatasetReturnType,
  registerDataset,
} from "./register-dataset.ts";
export {
  encodeRetryCallback,
  type RetryCallbackErrorType,
  type RetryCallbackParameters,
  type RetryCallbackReturnType,
  retryCallback,
} from "./retry-callback.ts";
export {
  encodeRevealJob,
  type RevealJobErrorType,
  type RevealJobParameters,
  type RevealJobReturnType,
  revealJob,
} from "./reveal-job.ts";
export {
  encodeRevealSet,
  type RevealSetErrorType,
  type RevealSetParameters,
  type RevealSetReturnType,
  revealSet,
} from "./reveal-set.ts";
export {
  encodeRevokeAgent,
  type RevokeAgentErrorType,
  type RevokeAgentParameters,
  type RevokeAgentReturnType,
  revokeAgent,
} from "./revoke-agent.ts";
export {
  encodeRevokeRoot,
  type RevokeRootErrorType,
  type RevokeRootParameters,
  type RevokeRootReturnType,
  revokeRoot,
} from "./revoke-root.ts";
export {
  type CreateSafeBatchParameters,
  createSafeBatch,
  type SafeBatch,
  type SafeBatchTransaction,
} from "./safe-batch.ts";
export { type SendCallParameters, sendCall } from "./send-call.ts";
export {
  encodeSendGasMoney,
  type SendGasMoneyErrorType,
  type SendGasMoneyParameters,
  type SendGasMoneyReturnType,
  sendGasMoney,
} from "./send-gas-money.ts";
export {
  encodeSetAgentReserve,
  type SetAgentReserveErrorType,
  type SetAgentReserveParameters,
  type SetAgentReserveReturnType,
  setAgentReserve,
} from "./set-agent-reserve.ts";
export {
  encodeSetPublisher,
  type SetPublisherErrorType,
  type SetPublisherParameters,
  type SetPublisherReturnType,
  setPublisher,
} from "./set-publisher.ts";
export {
  encodeSettleJob,
  type SettleJobErrorType,
  type SettleJobParameters,
  type SettleJobReturnType,
  settleJob,
} from "./settle-job.ts";
export {
  type Permit,
  type SignPermitErrorType,
  type SignPermitParameters,
  type SignPermitReturnType,
  signPermit,
} from "./sign-permit.ts";
export {
  type VerifyResultErrorType,
  type VerifyResultParameters,
  type VerifyResultReturnType,
  verifyResult,
} from "./verify-result.ts";
export {
  encodeWithdraw,
  type WithdrawErrorType,
  type WithdrawParameters,
  type WithdrawReturnType,
  withdraw,
} from "./withdraw.ts";
export {
  type WriteNoteErrorType,
  type WriteNoteParameters,
  type WriteNoteReturnType,
  writeNote,
} from "./write-note.ts";
