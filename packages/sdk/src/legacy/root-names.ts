// Names that the root entry point still exports, for programs that import them from there.

export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnnounceJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnnounceJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnnounceJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  announceJob,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAnnounceJob,
} from "../actions/announce-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  answer,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAnswer,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ProofWords,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ProvedAnswer,
} from "../actions/answer.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerBatchErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerBatchParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AnswerBatchReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  answerBatch,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAnswerBatch,
} from "../actions/answer-batch.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ApproveTokenErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ApproveTokenParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ApproveTokenReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  approveToken,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeApproveToken,
} from "../actions/approve-token.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  ask,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAsk,
} from "../actions/ask.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskWithPermitErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskWithPermitParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AskWithPermitReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  askWithPermit,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAskWithPermit,
} from "../actions/ask-with-permit.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AuthorizeAgentErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AuthorizeAgentParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type AuthorizeAgentReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  authorizeAgent,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeAuthorizeAgent,
} from "../actions/authorize-agent.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CheckOffersErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CheckOffersParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CheckOffersReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  checkOffers,
} from "../actions/check-offers.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ClaimQuarantineErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ClaimQuarantineParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ClaimQuarantineReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  claimQuarantine,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeClaimQuarantine,
} from "../actions/claim-quarantine.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  commitJob,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeCommitJob,
} from "../actions/commit-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobBySigErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobBySigParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CommitJobBySigReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  commitJobBySig,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeCommitJobBySig,
} from "../actions/commit-job-by-sig.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeclineSeatErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeclineSeatParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeclineSeatReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  declineSeat,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeDeclineSeat,
} from "../actions/decline-seat.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeployContractErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeployContractParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DeployContractReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  deployContract,
} from "../actions/deploy-contract.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  deposit,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeDeposit,
} from "../actions/deposit.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositTokensErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositTokensParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositTokensReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  depositTokens,
} from "../actions/deposit-tokens.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositWithPermitErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositWithPermitParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type DepositWithPermitReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  depositWithPermit,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeDepositWithPermit,
} from "../actions/deposit-with-permit.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type EmptyAccountErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type EmptyAccountParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  emptyAccount,
} from "../actions/empty-account.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ExpireErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ExpireParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ExpireReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeExpire,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  expire,
} from "../actions/expire.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type FinishTransactionErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type FinishTransactionParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type FinishTransactionReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  finishTransaction,
} from "../actions/finish-transaction.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type FundAccountErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type FundAccountParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  fundAccount,
} from "../actions/fund-account.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAccountErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAccountParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAccountReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getAccount,
} from "../actions/get-account.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAgentReserveErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAgentReserveParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAgentReserveReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getAgentReserve,
} from "../actions/get-agent-reserve.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAuthorizationErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAuthorizationParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetAuthorizationReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getAuthorization,
} from "../actions/get-authorization.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetDepositCallsErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetDepositCallsParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getDepositCalls,
} from "../actions/get-deposit-calls.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetFundsErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetFundsReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getFunds,
} from "../actions/get-funds.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getJob,
} from "../actions/get-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetQuarantineErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetQuarantineParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetQuarantineReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getQuarantine,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type QuarantineState,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  quarantineStates,
} from "../actions/get-quarantine.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetStandingErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetStandingParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetStandingReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getStanding,
} from "../actions/get-standing.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetTokenErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetTokenParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type GetTokenReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  getToken,
} from "../actions/get-token.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ListAgentsErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ListAgentsParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ListAgentsReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  listAgents,
} from "../actions/list-agents.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeOpenJob,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  openJob,
} from "../actions/open-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeOpenJobWithPermit,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobWithPermitErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobWithPermitParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type OpenJobWithPermitReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  openJobWithPermit,
} from "../actions/open-job-with-permit.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodePromoteSpares,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PromoteSparesErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PromoteSparesParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PromoteSparesReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  promoteSpares,
} from "../actions/promote-spares.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodePublishRoot,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PublishRootErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PublishRootParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type PublishRootReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  publishRoot,
} from "../actions/publish-root.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  decodeQueryMarketLog,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type QueryMarketEvent,
} from "../actions/query-logs.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readAnswer,
} from "../actions/read-answer.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerToErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerToParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadAnswerToReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readAnswerTo,
} from "../actions/read-answer-to.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadDatasetErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadDatasetParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadDatasetReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readDataset,
} from "../actions/read-dataset.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQueryRecordErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQueryRecordParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQueryRecordReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readQueryRecord,
} from "../actions/read-query-record.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQuestionErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQuestionParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadQuestionReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readQuestion,
} from "../actions/read-question.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadRootErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadRootParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type ReadRootReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  readRoot,
} from "../actions/read-root.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRegisterDataset,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RegisterDatasetErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RegisterDatasetParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RegisterDatasetReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  registerDataset,
} from "../actions/register-dataset.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRetryCallback,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RetryCallbackErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RetryCallbackParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RetryCallbackReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  retryCallback,
} from "../actions/retry-callback.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRevealJob,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  revealJob,
} from "../actions/reveal-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRevealSet,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealSetErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealSetParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevealSetReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  revealSet,
} from "../actions/reveal-set.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRevokeAgent,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeAgentErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeAgentParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeAgentReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  revokeAgent,
} from "../actions/revoke-agent.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeRevokeRoot,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeRootErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeRootParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type RevokeRootReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  revokeRoot,
} from "../actions/revoke-root.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type CreateSafeBatchParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  createSafeBatch,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SafeBatch,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SafeBatchTransaction,
} from "../actions/safe-batch.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeSendGasMoney,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SendGasMoneyErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SendGasMoneyParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SendGasMoneyReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  sendGasMoney,
} from "../actions/send-gas-money.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeSetAgentReserve,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetAgentReserveErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetAgentReserveParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetAgentReserveReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  setAgentReserve,
} from "../actions/set-agent-reserve.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeSetPublisher,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetPublisherErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetPublisherParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SetPublisherReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  setPublisher,
} from "../actions/set-publisher.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeSettleJob,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SettleJobErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SettleJobParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SettleJobReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  settleJob,
} from "../actions/settle-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type Permit,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SignPermitErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SignPermitParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type SignPermitReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  signPermit,
} from "../actions/sign-permit.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type VerifyResultErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type VerifyResultParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type VerifyResultReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  verifyResult,
} from "../actions/verify-result.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  encodeWithdraw,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WithdrawErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WithdrawParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WithdrawReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  withdraw,
} from "../actions/withdraw.ts";
export {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WriteNoteErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WriteNoteParameters,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  type WriteNoteReturnType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  writeNote,
} from "../actions/write-note.ts";
export {
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  certificateLinkPart,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  MAX_CERTIFICATE_TITLE,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  parseCertificateTitle,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type ShownPackage,
} from "../certificates/certificate.ts";
export {
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type IdentifiedProgram,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type IdentifyProgramOptions,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  identifyProgram,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type ProgramAlteration,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type ProgramFile,
} from "../certificates/identify-program.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  CertificateProvider,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  Settlement,
} from "../certificates/read-settlement.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type Beacon,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  quicknet,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  testBeacon,
} from "../draws/beacons.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type CheckDrawParameters,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  checkDraw,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type DrawnByBlock,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  drawnByBlock,
} from "../draws/check-draw.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  checkSeed,
} from "../draws/check-seed.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type DeployDrawRegistryErrorType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  deployDrawRegistry,
} from "../draws/deploy-draw-registry.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  parseDrawName,
} from "../draws/draw-name.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  DrawOptions,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  DrawProgress,
} from "../draws/draw-options.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type DrawSeedErrorType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type DrawSeedParameters,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type DrawSeedReturnType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  drawSeed,
} from "../draws/draw-seed.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type FixDrawErrorType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type FixDrawParameters,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type FixDrawReturnType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  findNotedProgram,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  fixDraw,
} from "../draws/fix-draw.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type ReadDrawErrorType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type ReadDrawParameters,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type ReadDrawReturnType,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  readDraw,
} from "../draws/read-draw.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  DRAW_REGISTRY,
} from "../draws/registry.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  toFixedDraw,
} from "../draws/to-fixed-draw.ts";
export {
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type VerifiedDraw,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  type VerifyDrawParameters,
  /** @deprecated Import it from `quorate/sdk/draws`. */
  verifyDraw,
} from "../draws/verify-draw.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  MAX_LABEL,
} from "../internal/schemas.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  findMinedByNonce,
} from "../internal/sending/is-replaced.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/actions`. */
  CallOrCreation,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  Encodable,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  EncodedCall,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  ReadErrorType,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  SignedTransaction,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  WriteErrorCode,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  WriteOptions,
  /** @deprecated Import it from `quorate/sdk/actions`. */
  WriteResult,
} from "../internal/sending/types.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  isDeclinedByUser,
} from "../internal/wallets/classify-wallet-error.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  runBatch,
} from "../jobs/batch/run-batch.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  BatchParameters,
} from "../jobs/batch/types.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  cancelJob,
} from "../jobs/cancel-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  createJobClient,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  type JobClient,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  type JobClientOptions,
} from "../jobs/client.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  type EstimateParameters,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  estimateJob,
} from "../jobs/pricing/estimate.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  resumeRun,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  runJob,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  startRun,
} from "../jobs/run-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  runSeries,
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  type SeriesParameters,
} from "../jobs/series/run-series.ts";
export {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  listRuns,
} from "../jobs/storage/run-record.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  RunParameters,
} from "../jobs/types.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  requireOriginBlocks,
} from "../origins/recipe.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  hasOrigins,
} from "../origins/variables.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type MakePackageParameters,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  makePackage,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type PackageMaker,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type PreparedPackage,
} from "../programs/make-package.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type PackageRunner,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  previewPackage,
} from "../programs/preview-package.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  KeeperFallback,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  RequesterContract,
} from "../requester/context.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type CallOptions,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  createRequester,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type Requester,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type RequesterOptions,
} from "../requester/create-requester.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  CollectOffersOptions,
} from "../requester/offers/collect-offers.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  DiagnoseOffersOptions,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  OfferDiagnosis,
} from "../requester/offers/diagnose-offers.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  ProviderFacts,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  ReceivedOffer,
} from "../requester/offers/examine-offer.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  filterTrusted,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type KnownProvider,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  listProviders,
} from "../requester/offers/list-providers.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  OpenedJob,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  OpenSelectedJobOptions,
} from "../requester/payment/open-selected-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type BuildRequestParameters,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  buildRequest,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  completeJobOptions,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  getMaxEscrow,
} from "../requester/request/build-request.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  compareTerms,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  describeChange,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type PlannedJob,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  roundPrice,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TermsAnswer,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TermsChange,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TermsComparison,
} from "../requester/request/compare-terms.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/jobs`. */
  JobOptions,
} from "../requester/request/job-options.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  hitLimit,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type MeasuredLimits,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  measureLimits,
} from "../requester/request/measure-limits.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  PublishVia,
} from "../requester/request/publish.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  RequestedJob,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  RequestJobParameters,
} from "../requester/request/request-job.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  DeliveryProblem,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  JobResult,
} from "../requester/results/deliveries.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  FetchResultOptions,
} from "../requester/results/fetch-result.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type OpenedResult,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  openResult,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type SealedResult,
} from "../requester/results/open-result.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  ChainWait,
} from "../requester/results/wait-for-finality.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  browserKeyStore,
} from "../requester/storage/browser-key-store.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  deriveJobKeys,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  deriveRequesterSecret,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  deriveRequesterSecrets,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type JobKeys,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  publicSecret,
} from "../requester/storage/derive-job-keys.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  memoryKeyStore,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type RequesterKeyStore,
} from "../requester/storage/key-store.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  decodeJobRecord,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  encodeJobRecord,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type JobRecord,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type SentTransaction,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type StoredSelection,
} from "../requester/storage/record.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  buildJobView,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type JobView,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type KeeperActionView,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type MessageView,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type SeatState,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type SeatView,
  /** @deprecated Only meant for the command line and the web app. */
  statusNames,
} from "../requester/tracking/job-view.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type ReadJobsParameters,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  readJobs,
} from "../requester/tracking/read-jobs.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  ResumedJob,
} from "../requester/tracking/resume-job.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  WatchJobOptions,
} from "../requester/tracking/watch-job.ts";
export {
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type AnnouncedDraw,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  type HashedRules,
  /** @deprecated Import it from `quorate/sdk/certificates`. */
  hashRules,
} from "../rules/hash-rules.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  buildHistory,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  getProviderHistory,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type ProviderHistory,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TrustedHistory,
} from "../trust/history.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  findBackingProblem,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  judgeOffer,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type OfferBacking,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type OfferFacts,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type OfferJudgement,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  offerFaultReason,
} from "../trust/judge-offer.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  planReplication,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type ReplicationPlan,
} from "../trust/plan-replication.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type DeniedProvider,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type HistoryRule,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  parseTrustPolicy,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type ReplicationRule,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TokenLimits,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type TrustedProvider,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  TrustPolicy,
} from "../trust/policy.ts";
export {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type ChosenOffer,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type JudgedOffer,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type Selection,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  selectOffers,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  type UnchosenOffer,
} from "../trust/select-offers.ts";
export type {
  /** @deprecated Import it from `quorate/sdk/steps`. */
  MapOptions,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  MapParameters,
  /** @deprecated Import it from `quorate/sdk/steps`. */
  MappedJob,
} from "./map-tasks.ts";
export type {
  HelpView,
  JobWishes,
  SelfHelp,
} from "./names.ts";
export {
  completeWishes,
  domainOf,
  doubtAbout,
  escrowBoundOf,
  fixedDrawOf,
  historyOf,
  jobViewOf,
  revertDataOf,
  trustedAmong,
} from "./names.ts";
