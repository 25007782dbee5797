// Start here: a connection runs jobs, batches and series.

export type {
  Amount,
  BatchRequest,
  BatchResult,
  Connection,
  ConnectOptions,
  EstimateRequest,
  JobRequest,
  PeriodRequest,
  SeriesRequest,
  TableReading,
  TaskOutput,
  Token,
  WithTables,
  WithWarnings,
} from "#connect";
export type {
  CheckLifecycle,
  CheckResult,
  CheckSummary,
  Checks,
  FinishCheckOptions,
  FinishChecksOptions,
  StartCheckParameters,
  StartedCheck,
} from "./checks/types.ts";
export { connect } from "./connect/lazy-connect.ts";

// The same workflows for a client of your own, as in a browser. `sdk/jobs` has their stores and prices.

export { runBatch } from "./jobs/batch/run-batch.ts";
export type { BatchEvent, BatchOptions, BatchOutput, BatchParameters } from "./jobs/batch/types.ts";
export { cancelJob } from "./jobs/cancel-job.ts";
export { createJobClient, type JobClient, type JobClientOptions } from "./jobs/client.ts";
export { type EstimateParameters, estimateJob, type JobEstimate } from "./jobs/pricing/estimate.ts";
export { resumeRun, runJob, startRun } from "./jobs/run-job.ts";
export { runSeries, type SeriesOptions, type SeriesOutput, type SeriesParameters } from "./jobs/series/run-series.ts";
export { listRuns } from "./jobs/storage/run-record.ts";
export type { Run, RunEvent, RunOptions, RunOutput, RunParameters, RunProposal } from "./jobs/types.ts";
export type { JobOptions } from "./requester/request/job-options.ts";

// Errors.

export {
  type ErrorCode,
  type ErrorDetailsByCode,
  type ErrorWithCode,
  FatalError,
  isQuorateError,
  QuorateError,
  RetryableError,
  type Store,
} from "@quorate/core";
export { type ContractErrorRow, contractErrors, tokenErrors } from "./contract-errors.ts";
export {
  type ContractErrorArguments,
  ContractRefused,
  decodeContractError,
  getRevertData,
  offerFaultName,
  type RefusedOffer,
  toContractError,
} from "./errors.ts";
export { revertDataOf } from "./legacy/names.ts";
export { queryContractErrors } from "./query-contract-errors.ts";

// Networks, wallets, programs and their data.

export { hasPrivateSignatures, markSignaturesPrivate, type ProgramResult, readProgramResult } from "@quorate/core";
export { getMarketDomain, type MarketClient, type Paymaster, type SigningWallet } from "./client.ts";
export { type EthersSigner, fromEthersSigner } from "./ethers.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  findMinedByNonce,
} from "./internal/sending/is-replaced.ts";
export type { ProviderSigner } from "./internal/verify-signer.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  isDeclinedByUser,
} from "./internal/wallets/classify-wallet-error.ts";
export {
  canBatchCalls,
  getWalletCapabilities,
  type WalletCapabilities,
} from "./internal/wallets/wallet-capabilities.ts";
export { isContractAccount } from "./is-contract-account.ts";
export { domainOf } from "./legacy/names.ts";
export {
  type FoundingProvider,
  getSharedSettings,
  NETWORK_NAME,
  type Network,
  type NetworkFile,
  networkSchema,
  parseNetworkFile,
} from "./network.ts";
export type { CheckedOrigin } from "./origins/check-origins.ts";
export type { OriginEndpoints } from "./origins/endpoints.ts";
export { type FetchedOrigin, type FetchOriginsOptions, fetchOrigins, findChainTable } from "./origins/fetch-origins.ts";
export {
  type CallsRecipe,
  type EventsRecipe,
  encodeOrigins,
  type JobRecipe,
  type Origin,
  type OriginRecipe,
  parseOriginRecipe,
  /** @deprecated Only meant for the command line and the web app. */
  requireOriginBlocks,
} from "./origins/recipe.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  hasOrigins,
} from "./origins/variables.ts";
export type { OriginWording } from "./origins/wording.ts";
export { findPrograms, publishProgram } from "./programs/program-relays.ts";
export { PROGRAM_NAME, type PublishedProgram, readProgram, signProgram } from "./programs/published-program.ts";
export { type CheckRewardJobParameters, checkRewardJob } from "./rewards/check-reward-job.ts";
export {
  type PreviewRewardClaimParameters,
  previewRewardClaim,
  type RewardClaimPreview,
} from "./rewards/preview-reward-claim.ts";
export { memorySendingStore, type SendingStore } from "./sending-store.ts";
export type { MapTask } from "./tasks/package-tasks.ts";

// Contract calls and reads, as in `sdk/actions`.

export {
  type AnnounceJobErrorType,
  type AnnounceJobParameters,
  type AnnounceJobReturnType,
  announceJob,
  encodeAnnounceJob,
} from "./actions/announce-job.ts";
export {
  type AnswerErrorType,
  type AnswerParameters,
  type AnswerReturnType,
  answer,
  encodeAnswer,
  type ProofWords,
  type ProvedAnswer,
} from "./actions/answer.ts";
export {
  type AnswerBatchErrorType,
  type AnswerBatchParameters,
  type AnswerBatchReturnType,
  answerBatch,
  encodeAnswerBatch,
} from "./actions/answer-batch.ts";
export {
  type ApproveTokenErrorType,
  type ApproveTokenParameters,
  type ApproveTokenReturnType,
  approveToken,
  encodeApproveToken,
} from "./actions/approve-token.ts";
export { type AskErrorType, type AskParameters, type AskReturnType, ask, encodeAsk } from "./actions/ask.ts";
export {
  type AskWithPermitErrorType,
  type AskWithPermitParameters,
  type AskWithPermitReturnType,
  askWithPermit,
  encodeAskWithPermit,
} from "./actions/ask-with-permit.ts";
export {
  type AuthorizeAgentErrorType,
  type AuthorizeAgentParameters,
  type AuthorizeAgentReturnType,
  authorizeAgent,
  encodeAuthorizeAgent,
} from "./actions/authorize-agent.ts";
export {
  type CheckOffersErrorType,
  type CheckOffersParameters,
  type CheckOffersReturnType,
  checkOffers,
} from "./actions/check-offers.ts";
export {
  type ClaimQuarantineErrorType,
  type ClaimQuarantineParameters,
  type ClaimQuarantineReturnType,
  claimQuarantine,
  encodeClaimQuarantine,
} from "./actions/claim-quarantine.ts";
export {
  type CommitJobErrorType,
  type CommitJobParameters,
  type CommitJobReturnType,
  commitJob,
  encodeCommitJob,
} from "./actions/commit-job.ts";
export {
  type CommitJobBySigErrorType,
  type CommitJobBySigParameters,
  type CommitJobBySigReturnType,
  commitJobBySig,
  encodeCommitJobBySig,
} from "./actions/commit-job-by-sig.ts";
export {
  type DeclineSeatErrorType,
  type DeclineSeatParameters,
  type DeclineSeatReturnType,
  declineSeat,
  encodeDeclineSeat,
} from "./actions/decline-seat.ts";
export {
  type DeployContractErrorType,
  type DeployContractParameters,
  type DeployContractReturnType,
  deployContract,
} from "./actions/deploy-contract.ts";
export {
  type DepositErrorType,
  type DepositParameters,
  type DepositReturnType,
  deposit,
  encodeDeposit,
} from "./actions/deposit.ts";
export {
  type DepositTokensErrorType,
  type DepositTokensParameters,
  type DepositTokensReturnType,
  depositTokens,
} from "./actions/deposit-tokens.ts";
export {
  type DepositWithPermitErrorType,
  type DepositWithPermitParameters,
  type DepositWithPermitReturnType,
  depositWithPermit,
  encodeDepositWithPermit,
} from "./actions/deposit-with-permit.ts";
export { type EmptyAccountErrorType, type EmptyAccountParameters, emptyAccount } from "./actions/empty-account.ts";
export {
  type ExpireErrorType,
  type ExpireParameters,
  type ExpireReturnType,
  encodeExpire,
  expire,
} from "./actions/expire.ts";
export {
  type FinishTransactionErrorType,
  type FinishTransactionParameters,
  type FinishTransactionReturnType,
  finishTransaction,
} from "./actions/finish-transaction.ts";
export { type FundAccountErrorType, type FundAccountParameters, fundAccount } from "./actions/fund-account.ts";
export {
  type GetAccountErrorType,
  type GetAccountParameters,
  type GetAccountReturnType,
  getAccount,
} from "./actions/get-account.ts";
export {
  type GetAgentReserveErrorType,
  type GetAgentReserveParameters,
  type GetAgentReserveReturnType,
  getAgentReserve,
} from "./actions/get-agent-reserve.ts";
export {
  type GetAuthorizationErrorType,
  type GetAuthorizationParameters,
  type GetAuthorizationReturnType,
  getAuthorization,
} from "./actions/get-authorization.ts";
export {
  type GetDepositCallsErrorType,
  type GetDepositCallsParameters,
  getDepositCalls,
} from "./actions/get-deposit-calls.ts";
export { type GetFundsErrorType, type GetFundsReturnType, getFunds } from "./actions/get-funds.ts";
export { type GetJobErrorType, type GetJobParameters, type GetJobReturnType, getJob } from "./actions/get-job.ts";
export {
  type GetQuarantineErrorType,
  type GetQuarantineParameters,
  type GetQuarantineReturnType,
  getQuarantine,
  type QuarantineState,
  quarantineStates,
} from "./actions/get-quarantine.ts";
export {
  type GetStandingErrorType,
  type GetStandingParameters,
  type GetStandingReturnType,
  getStanding,
} from "./actions/get-standing.ts";
export {
  type GetTokenErrorType,
  type GetTokenParameters,
  type GetTokenReturnType,
  getToken,
} from "./actions/get-token.ts";
export {
  type ListAgentsErrorType,
  type ListAgentsParameters,
  type ListAgentsReturnType,
  listAgents,
} from "./actions/list-agents.ts";
export {
  encodeOpenJob,
  type OpenJobErrorType,
  type OpenJobParameters,
  type OpenJobReturnType,
  openJob,
} from "./actions/open-job.ts";
export {
  encodeOpenJobWithPermit,
  type OpenJobWithPermitErrorType,
  type OpenJobWithPermitParameters,
  type OpenJobWithPermitReturnType,
  openJobWithPermit,
} from "./actions/open-job-with-permit.ts";
export {
  encodePromoteSpares,
  type PromoteSparesErrorType,
  type PromoteSparesParameters,
  type PromoteSparesReturnType,
  promoteSpares,
} from "./actions/promote-spares.ts";
export {
  encodePublishRoot,
  type PublishRootErrorType,
  type PublishRootParameters,
  type PublishRootReturnType,
  publishRoot,
} from "./actions/publish-root.ts";
export {
  type ReadAnswerErrorType,
  type ReadAnswerParameters,
  type ReadAnswerReturnType,
  readAnswer,
} from "./actions/read-answer.ts";
export {
  type ReadAnswerToErrorType,
  type ReadAnswerToParameters,
  type ReadAnswerToReturnType,
  readAnswerTo,
} from "./actions/read-answer-to.ts";
export {
  type ReadDatasetErrorType,
  type ReadDatasetParameters,
  type ReadDatasetReturnType,
  readDataset,
} from "./actions/read-dataset.ts";
export {
  type ReadQueryRecordErrorType,
  type ReadQueryRecordParameters,
  type ReadQueryRecordReturnType,
  readQueryRecord,
} from "./actions/read-query-record.ts";
export {
  type ReadQuestionErrorType,
  type ReadQuestionParameters,
  type ReadQuestionReturnType,
  readQuestion,
} from "./actions/read-question.ts";
export {
  type ReadRootErrorType,
  type ReadRootParameters,
  type ReadRootReturnType,
  readRoot,
} from "./actions/read-root.ts";
export {
  encodeRegisterDataset,
  type RegisterDatasetErrorType,
  type RegisterDatasetParameters,
  type RegisterDatasetReturnType,
  registerDataset,
} from "./actions/register-dataset.ts";
export {
  encodeRetryCallback,
  type RetryCallbackErrorType,
  type RetryCallbackParameters,
  type RetryCallbackReturnType,
  retryCallback,
} from "./actions/retry-callback.ts";
export {
  encodeRevealJob,
  type RevealJobErrorType,
  type RevealJobParameters,
  type RevealJobReturnType,
  revealJob,
} from "./actions/reveal-job.ts";
export {
  encodeRevealSet,
  type RevealSetErrorType,
  type RevealSetParameters,
  type RevealSetReturnType,
  revealSet,
} from "./actions/reveal-set.ts";
export {
  encodeRevokeAgent,
  type RevokeAgentErrorType,
  type RevokeAgentParameters,
  type RevokeAgentReturnType,
  revokeAgent,
} from "./actions/revoke-agent.ts";
export {
  encodeRevokeRoot,
  type RevokeRootErrorType,
  type RevokeRootParameters,
  type RevokeRootReturnType,
  revokeRoot,
} from "./actions/revoke-root.ts";
export {
  encodeSendGasMoney,
  type SendGasMoneyErrorType,
  type SendGasMoneyParameters,
  type SendGasMoneyReturnType,
  sendGasMoney,
} from "./actions/send-gas-money.ts";
export {
  encodeSetAgentReserve,
  type SetAgentReserveErrorType,
  type SetAgentReserveParameters,
  type SetAgentReserveReturnType,
  setAgentReserve,
} from "./actions/set-agent-reserve.ts";
export {
  encodeSetPublisher,
  type SetPublisherErrorType,
  type SetPublisherParameters,
  type SetPublisherReturnType,
  setPublisher,
} from "./actions/set-publisher.ts";
export {
  encodeSettleJob,
  type SettleJobErrorType,
  type SettleJobParameters,
  type SettleJobReturnType,
  settleJob,
} from "./actions/settle-job.ts";
export {
  type Permit,
  type SignPermitErrorType,
  type SignPermitParameters,
  type SignPermitReturnType,
  signPermit,
} from "./actions/sign-permit.ts";
export type {
  CallOrCreation,
  Encodable,
  EncodedCall,
  ReadErrorType,
  SignedTransaction,
  WriteErrorCode,
  WriteOptions,
  WriteResult,
} from "./actions/types.ts";
export {
  type VerifyResultErrorType,
  type VerifyResultParameters,
  type VerifyResultReturnType,
  verifyResult,
} from "./actions/verify-result.ts";
export {
  encodeWithdraw,
  type WithdrawErrorType,
  type WithdrawParameters,
  type WithdrawReturnType,
  withdraw,
} from "./actions/withdraw.ts";
export {
  type WriteNoteErrorType,
  type WriteNoteParameters,
  type WriteNoteReturnType,
  writeNote,
} from "./actions/write-note.ts";
export { decodeQueryMarketLog, type QueryMarketEvent } from "./query-logs.ts";
export {
  type CreateSafeBatchParameters,
  createSafeBatch,
  type SafeBatch,
  type SafeBatchTransaction,
} from "./safe-batch.ts";

// The single steps of a job, as in `sdk/steps`.

export type { HelpView, JobWishes, SelfHelp } from "./legacy/names.ts";
export { completeWishes, doubtAbout, escrowBoundOf, historyOf, jobViewOf, trustedAmong } from "./legacy/names.ts";
export type { KeeperFallback, RequesterContract } from "./requester/context.ts";
export {
  type CallOptions,
  createRequester,
  type Requester,
  type RequesterOptions,
} from "./requester/create-requester.ts";
export type { CollectOffersOptions } from "./requester/offers/collect-offers.ts";
export type { DiagnoseOffersOptions, OfferDiagnosis } from "./requester/offers/diagnose-offers.ts";
export type { ProviderFacts, ReceivedOffer } from "./requester/offers/examine-offer.ts";
export { filterTrusted, type KnownProvider, listProviders } from "./requester/offers/list-providers.ts";
export type { OpenedJob, OpenSelectedJobOptions } from "./requester/payment/open-selected-job.ts";
export {
  type BuildRequestParameters,
  buildRequest,
  completeJobOptions,
  getMaxEscrow,
} from "./requester/request/build-request.ts";
export {
  compareTerms,
  describeChange,
  type PlannedJob,
  roundPrice,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "./requester/request/compare-terms.ts";
export {
  type MakePackageParameters,
  makePackage,
  type PackageMaker,
  type PreparedPackage,
} from "./requester/request/make-package.ts";
export type { MapOptions, MapParameters, MappedJob } from "./requester/request/map-tasks.ts";
export { hitLimit, type MeasuredLimits, measureLimits } from "./requester/request/measure-limits.ts";
export { type PackageRunner, previewPackage } from "./requester/request/preview-package.ts";
export type { PublishVia } from "./requester/request/publish.ts";
export type { RequestedJob, RequestJobParameters } from "./requester/request/request-job.ts";
export type { DeliveryProblem, JobResult } from "./requester/results/deliveries.ts";
export type { FetchResultOptions } from "./requester/results/fetch-result.ts";
export { type OpenedResult, openResult, type SealedResult } from "./requester/results/open-result.ts";
export type { ChainWait } from "./requester/results/wait-for-finality.ts";
export { browserKeyStore } from "./requester/storage/browser-key-store.ts";
export {
  deriveJobKeys,
  deriveRequesterSecret,
  deriveRequesterSecrets,
  type JobKeys,
  publicSecret,
} from "./requester/storage/derive-job-keys.ts";
export { memoryKeyStore, type RequesterKeyStore } from "./requester/storage/key-store.ts";
export {
  decodeJobRecord,
  encodeJobRecord,
  type JobRecord,
  /** @deprecated Only meant for the command line and the web app. */
  MAX_LABEL,
  type SentTransaction,
  type StoredSelection,
} from "./requester/storage/record.ts";
export {
  buildJobView,
  type JobView,
  type KeeperActionView,
  type MessageView,
  type SeatState,
  type SeatView,
  /** @deprecated Only meant for the command line and the web app. */
  statusNames,
} from "./requester/tracking/job-view.ts";
export { type ReadJobsParameters, readJobs } from "./requester/tracking/read-jobs.ts";
export type { ResumedJob } from "./requester/tracking/resume-job.ts";
export type { WatchJobOptions } from "./requester/tracking/watch-job.ts";
export {
  buildHistory,
  getProviderHistory,
  type ProviderHistory,
  type TrustedHistory,
} from "./trust/history.ts";
export {
  findBackingProblem,
  judgeOffer,
  type OfferBacking,
  type OfferFacts,
  type OfferJudgement,
  offerFaultReason,
} from "./trust/judge-offer.ts";
export { planReplication, type ReplicationPlan } from "./trust/plan-replication.ts";
export {
  type DeniedProvider,
  type HistoryRule,
  parseTrustPolicy,
  type ReplicationRule,
  type TokenLimits,
  type TrustedProvider,
  TrustPolicy,
} from "./trust/policy.ts";
export {
  type ChosenOffer,
  type JudgedOffer,
  type Selection,
  selectOffers,
  type UnchosenOffer,
} from "./trust/select-offers.ts";

// Certificates of results, as in `sdk/certificates`.

export type { CertificateAccepts } from "./certificates/accepts.ts";
export type { CertificateCaveat } from "./certificates/caveats.ts";
export {
  type Certificate,
  type CertificateShows,
  certificateLinkPart,
  encodeCertificate,
  MAX_CERTIFICATE_TITLE,
  parseCertificate,
  parseCertificateTitle,
  type ShownPackage,
} from "./certificates/certificate.ts";
export type { CertifyOptions } from "./certificates/certify-job.ts";
export {
  type CertificateStep,
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./certificates/check-certificate.ts";
export type { CertificateFact } from "./certificates/facts.ts";
export {
  type IdentifiedProgram,
  type IdentifyProgramOptions,
  identifyProgram,
  type ProgramAlteration,
  type ProgramFile,
} from "./certificates/identify-program.ts";
export type { CertificateProvider, Settlement } from "./certificates/read-settlement.ts";
export { type AnnouncedDraw, type HashedRules, hashRules } from "./rules/hash-rules.ts";

// Verifiable draws, as in `sdk/draws`.

export { type Beacon, quicknet, testBeacon } from "./draws/beacons.ts";
export { type CheckDrawParameters, checkDraw, type DrawnByBlock, drawnByBlock } from "./draws/check-draw.ts";
export { checkSeed } from "./draws/check-seed.ts";
export { type DeployDrawRegistryErrorType, deployDrawRegistry } from "./draws/deploy-draw-registry.ts";
export { parseDrawName } from "./draws/draw-name.ts";
export type { DrawOptions, DrawProgress } from "./draws/draw-options.ts";
export {
  type DrawSeedErrorType,
  type DrawSeedParameters,
  type DrawSeedReturnType,
  drawSeed,
} from "./draws/draw-seed.ts";
export {
  type FixDrawErrorType,
  type FixDrawParameters,
  type FixDrawReturnType,
  findNotedProgram,
  fixDraw,
} from "./draws/fix-draw.ts";
export {
  type ReadDrawErrorType,
  type ReadDrawParameters,
  type ReadDrawReturnType,
  readDraw,
} from "./draws/read-draw.ts";
export { DRAW_REGISTRY } from "./draws/registry.ts";
export { toFixedDraw } from "./draws/to-fixed-draw.ts";
export { type VerifiedDraw, type VerifyDrawParameters, verifyDraw } from "./draws/verify-draw.ts";
export { fixedDrawOf } from "./legacy/names.ts";
