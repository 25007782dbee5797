export { hasPrivateSignatures, markSignaturesPrivate, type ProgramResult, readProgramResult } from "@quorate/core";
export * from "./actions/announce-job.ts";
export * from "./actions/answer.ts";
export * from "./actions/answer-batch.ts";
export * from "./actions/approve-token.ts";
export * from "./actions/ask.ts";
export * from "./actions/ask-with-permit.ts";
export * from "./actions/authorize-agent.ts";
export * from "./actions/check-offers.ts";
export * from "./actions/claim-quarantine.ts";
export * from "./actions/commit-job.ts";
export * from "./actions/commit-job-by-sig.ts";
export * from "./actions/decline-seat.ts";
export * from "./actions/deploy-contract.ts";
export {
  type DepositErrorType,
  type DepositParameters,
  type DepositReturnType,
  deposit,
  encodeDeposit,
} from "./actions/deposit.ts";
export * from "./actions/deposit-tokens.ts";
export * from "./actions/deposit-with-permit.ts";
export * from "./actions/empty-account.ts";
export * from "./actions/expire.ts";
export * from "./actions/finish-transaction.ts";
export * from "./actions/fund-account.ts";
export * from "./actions/get-account.ts";
export * from "./actions/get-agent-reserve.ts";
export * from "./actions/get-authorization.ts";
export * from "./actions/get-deposit-calls.ts";
export * from "./actions/get-funds.ts";
export * from "./actions/get-job.ts";
export * from "./actions/get-quarantine.ts";
export * from "./actions/get-standing.ts";
export * from "./actions/get-token.ts";
export * from "./actions/list-agents.ts";
export * from "./actions/open-job.ts";
export * from "./actions/open-job-with-permit.ts";
export * from "./actions/promote-spares.ts";
export * from "./actions/publish-root.ts";
export * from "./actions/read-answer.ts";
export * from "./actions/read-answer-to.ts";
export * from "./actions/read-dataset.ts";
export * from "./actions/read-query-record.ts";
export * from "./actions/read-question.ts";
export * from "./actions/read-root.ts";
export * from "./actions/register-dataset.ts";
export * from "./actions/retry-callback.ts";
export * from "./actions/reveal-job.ts";
export * from "./actions/reveal-set.ts";
export * from "./actions/revoke-agent.ts";
export * from "./actions/revoke-root.ts";
export * from "./actions/send-gas-money.ts";
export * from "./actions/set-agent-reserve.ts";
export * from "./actions/set-publisher.ts";
export * from "./actions/settle-job.ts";
export * from "./actions/sign-permit.ts";
export type * from "./actions/types.ts";
export * from "./actions/verify-result.ts";
export * from "./actions/withdraw.ts";
export * from "./actions/write-note.ts";
export type { CertificateAccepts } from "./certificates/accepts.ts";
export type { CertificateCaveat } from "./certificates/caveats.ts";
export * from "./certificates/certificate.ts";
export type { CertifyOptions } from "./certificates/certify-job.ts";
export * from "./certificates/check-certificate.ts";
export type { CertificateFact } from "./certificates/facts.ts";
export * from "./certificates/identify-program.ts";
export type { CertificateProvider, Settlement } from "./certificates/read-settlement.ts";
export * from "./client.ts";
export { type ContractErrorRow, contractErrors, tokenErrors } from "./contract-errors.ts";
export { type Beacon, quicknet, testBeacon } from "./draws/beacons.ts";
export { type CheckDrawParameters, checkDraw, type DrawnByBlock, drawnByBlock } from "./draws/check-draw.ts";
export * from "./draws/check-seed.ts";
export { type DeployDrawRegistryErrorType, deployDrawRegistry } from "./draws/deploy-draw-registry.ts";
export { parseDrawName } from "./draws/draw-name.ts";
export type * from "./draws/draw-options.ts";
export * from "./draws/draw-seed.ts";
export * from "./draws/fix-draw.ts";
export * from "./draws/read-draw.ts";
export { DRAW_REGISTRY } from "./draws/registry.ts";
export { fixedDrawOf, toFixedDraw } from "./draws/to-fixed-draw.ts";
export * from "./draws/verify-draw.ts";
export {
  type ContractErrorArguments,
  ContractRefused,
  decodeContractError,
  getRevertData,
  offerFaultName,
  type RefusedOffer,
  revertDataOf,
  toContractError,
} from "./errors.ts";
export * from "./ethers.ts";
export { isDeclinedByUser } from "./internal/classify-wallet-error.ts";
export { findMinedByNonce } from "./internal/is-replaced.ts";
export type { ProviderSigner } from "./internal/verify-signer.ts";
export { canBatchCalls, getWalletCapabilities, type WalletCapabilities } from "./internal/wallet-capabilities.ts";
export { isContractAccount } from "./is-contract-account.ts";
export * from "./network.ts";
export type { CheckedOrigin } from "./origins/check-origins.ts";
export type { OriginEndpoints } from "./origins/endpoints.ts";
export * from "./origins/fetch-origins.ts";
export {
  type CallsRecipe,
  type EventsRecipe,
  encodeOrigins,
  type JobRecipe,
  type Origin,
  type OriginRecipe,
  parseOriginRecipe,
  requireOriginBlocks,
} from "./origins/recipe.ts";
export { hasOrigins } from "./origins/variables.ts";
export type { OriginWording } from "./origins/wording.ts";
export { findPrograms, publishProgram } from "./programs/program-relays.ts";
export * from "./programs/published-program.ts";
export { queryContractErrors } from "./query-contract-errors.ts";
export { decodeQueryMarketLog, type QueryMarketEvent } from "./query-logs.ts";
export { browserKeyStore } from "./requester/browser-key-store.ts";
export * from "./requester/build-request.ts";
export type { CollectOffersOptions, DiagnoseOffersOptions, OfferDiagnosis } from "./requester/collect-offers.ts";
export * from "./requester/compare-terms.ts";
export type { KeeperFallback, RequesterContract, SelfHelp } from "./requester/context.ts";
export {
  type CallOptions,
  createRequester,
  type Requester,
  type RequesterOptions,
} from "./requester/create-requester.ts";
export type { DeliveryProblem, JobResult } from "./requester/deliveries.ts";
export * from "./requester/derive-job-keys.ts";
export type { ProviderFacts, ReceivedOffer } from "./requester/examine-offer.ts";
export type { FetchResultOptions } from "./requester/fetch-result.ts";
export {
  buildJobView,
  type HelpView,
  type JobView,
  jobViewOf,
  type KeeperActionView,
  type MessageView,
  type SeatState,
  type SeatView,
  statusNames,
} from "./requester/job-view.ts";
export { memoryKeyStore, type RequesterKeyStore } from "./requester/key-store.ts";
export * from "./requester/list-providers.ts";
export * from "./requester/make-package.ts";
export type { MapOptions, MapParameters, MappedJob } from "./requester/map-tasks.ts";
export * from "./requester/measure-limits.ts";
export * from "./requester/open-result.ts";
export type { OpenedJob, OpenSelectedJobOptions } from "./requester/open-selected-job.ts";
export * from "./requester/preview-package.ts";
export type { PublishVia } from "./requester/publish.ts";
export { type ReadJobsParameters, readJobs } from "./requester/read-jobs.ts";
export {
  decodeJobRecord,
  encodeJobRecord,
  type JobRecord,
  MAX_LABEL,
  type SentTransaction,
  type StoredSelection,
} from "./requester/record.ts";
export type { RequestedJob, RequestJobParameters } from "./requester/request-job.ts";
export type { ResumedJob } from "./requester/resume-job.ts";
export type { ChainWait } from "./requester/wait-for-finality.ts";
export type { WatchJobOptions } from "./requester/watch-job.ts";
export * from "./rewards/check-reward-job.ts";
export * from "./rewards/preview-reward-claim.ts";
export { type AnnouncedDraw, type HashedRules, hashRules } from "./rules/hash-rules.ts";
export * from "./safe-batch.ts";
export { memorySendingStore, type SendingStore } from "./sending-store.ts";
export type { MapTask } from "./tasks/package-tasks.ts";
export * from "./trust/history.ts";
export * from "./trust/judge-offer.ts";
export * from "./trust/plan-replication.ts";
export * from "./trust/policy.ts";
export * from "./trust/select-offers.ts";
