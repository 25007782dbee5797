export { type ProgramResult, readProgramResult } from "@quorate/core";
export * from "./actions/announceJob.ts";
export * from "./actions/answer.ts";
export * from "./actions/answerBatch.ts";
export * from "./actions/approveToken.ts";
export * from "./actions/ask.ts";
export * from "./actions/askWithPermit.ts";
export * from "./actions/authorizeAgent.ts";
export * from "./actions/checkOffers.ts";
export * from "./actions/claimQuarantine.ts";
export * from "./actions/commitJob.ts";
export * from "./actions/commitJobBySig.ts";
export * from "./actions/declineSeat.ts";
export * from "./actions/deployContract.ts";
export {
  type DepositErrorType,
  type DepositParameters,
  type DepositReturnType,
  deposit,
  encodeDeposit,
} from "./actions/deposit.ts";
export * from "./actions/depositTokens.ts";
export * from "./actions/depositWithPermit.ts";
export * from "./actions/emptyAccount.ts";
export * from "./actions/expire.ts";
export * from "./actions/finishTransaction.ts";
export * from "./actions/fundAccount.ts";
export * from "./actions/getAccount.ts";
export * from "./actions/getAgentReserve.ts";
export * from "./actions/getAuthorization.ts";
export * from "./actions/getFunds.ts";
export * from "./actions/getJob.ts";
export * from "./actions/getQuarantine.ts";
export * from "./actions/getStanding.ts";
export * from "./actions/getToken.ts";
export * from "./actions/listAgents.ts";
export * from "./actions/openJob.ts";
export * from "./actions/openJobWithPermit.ts";
export * from "./actions/promoteSpares.ts";
export * from "./actions/publishRoot.ts";
export * from "./actions/readAnswer.ts";
export * from "./actions/readAnswerTo.ts";
export * from "./actions/readDataset.ts";
export * from "./actions/readQueryRecord.ts";
export * from "./actions/readQuestion.ts";
export * from "./actions/readRoot.ts";
export * from "./actions/registerDataset.ts";
export * from "./actions/retryCallback.ts";
export * from "./actions/revealJob.ts";
export * from "./actions/revealSet.ts";
export * from "./actions/revokeAgent.ts";
export * from "./actions/revokeRoot.ts";
export * from "./actions/sendGasMoney.ts";
export * from "./actions/setAgentReserve.ts";
export * from "./actions/setPublisher.ts";
export * from "./actions/settleJob.ts";
export * from "./actions/signPermit.ts";
export type * from "./actions/types.ts";
export * from "./actions/verifyResult.ts";
export * from "./actions/withdraw.ts";
export * from "./actions/writeNote.ts";
export type { CertificateAccepts } from "./certificates/accepts.ts";
export type { CertificateCaveat } from "./certificates/caveats.ts";
export * from "./certificates/certificate.ts";
export type { CertifyOptions } from "./certificates/certifyJob.ts";
export * from "./certificates/checkCertificate.ts";
export type { CertificateFact } from "./certificates/facts.ts";
export * from "./certificates/identifyProgram.ts";
export type { CertificateProvider, Settlement } from "./certificates/readSettlement.ts";
export * from "./client.ts";
export { type ContractErrorRow, contractErrors, tokenErrors } from "./contractErrors.ts";
export { type Beacon, quicknet, testBeacon } from "./draws/beacons.ts";
export { type CheckDrawParameters, checkDraw, type DrawnByBlock, drawnByBlock } from "./draws/checkDraw.ts";
export * from "./draws/checkSeed.ts";
export { type DeployDrawRegistryErrorType, deployDrawRegistry } from "./draws/deployDrawRegistry.ts";
export { parseDrawName } from "./draws/drawName.ts";
export type * from "./draws/drawOptions.ts";
export * from "./draws/drawSeed.ts";
export * from "./draws/fixDraw.ts";
export { fixedDrawOf } from "./draws/fixedDrawOf.ts";
export * from "./draws/readDraw.ts";
export { DRAW_REGISTRY } from "./draws/registry.ts";
export * from "./draws/verifyDraw.ts";
export {
  type ContractErrorArguments,
  ContractRefused,
  decodeContractError,
  offerFaultName,
  type RefusedOffer,
  revertDataOf,
  toContractError,
} from "./errors.ts";
export * from "./ethers.ts";
export type { ProviderSigner } from "./internal/judgeSigner.ts";
export { canBatchCalls } from "./internal/sendBatch.ts";
export { isContractAccount } from "./isContractAccount.ts";
export * from "./network.ts";
export { findPrograms, publishProgram } from "./programs/programRelays.ts";
export * from "./programs/publishedProgram.ts";
export { queryContractErrors } from "./queryContractErrors.ts";
export { decodeQueryMarketLog, type QueryMarketEvent } from "./queryLogs.ts";
export { browserKeyStore } from "./requester/browserKeyStore.ts";
export * from "./requester/buildRequest.ts";
export type { CollectOffersOptions, DiagnoseOffersOptions, OfferDiagnosis } from "./requester/collectOffers.ts";
export * from "./requester/compareTerms.ts";
export type { SelfHelp } from "./requester/context.ts";
export {
  type CallOptions,
  createRequester,
  type Requester,
  type RequesterOptions,
} from "./requester/createRequester.ts";
export type { DeliveryProblem, JobResult } from "./requester/deliveries.ts";
export * from "./requester/deriveJobKeys.ts";
export type { ProviderFacts, ReceivedOffer } from "./requester/examineOffer.ts";
export type { FetchResultOptions } from "./requester/fetchResult.ts";
export {
  type HelpView,
  type JobView,
  jobViewOf,
  type MessageView,
  type SeatState,
  type SeatView,
  statusNames,
} from "./requester/jobView.ts";
export { memoryKeyStore, type RequesterKeyStore } from "./requester/keyStore.ts";
export * from "./requester/listProviders.ts";
export * from "./requester/makePackage.ts";
export type { MapOptions, MapParameters, MappedJob } from "./requester/mapTasks.ts";
export * from "./requester/measureLimits.ts";
export * from "./requester/openResult.ts";
export type { OpenedJob, OpenSelectedJobOptions } from "./requester/openSelectedJob.ts";
export * from "./requester/previewPackage.ts";
export type { PublishVia } from "./requester/publish.ts";
export { type ReadJobsParameters, readJobs } from "./requester/readJobs.ts";
export {
  decodeJobRecord,
  encodeJobRecord,
  type JobRecord,
  MAX_LABEL,
  type SentTransaction,
  type StoredSelection,
} from "./requester/record.ts";
export type { RequestedJob, RequestJobParameters } from "./requester/requestJob.ts";
export type { ResumedJob } from "./requester/resumeJob.ts";
export type { WatchJobOptions } from "./requester/watchJob.ts";
export * from "./rewards/checkRewardJob.ts";
export * from "./rewards/previewRewardClaim.ts";
export { memorySendingStore, type SendingStore } from "./sendingStore.ts";
export type { MapTask } from "./tasks/packageOfTasks.ts";
export * from "./trust/history.ts";
export * from "./trust/judgeOffer.ts";
export * from "./trust/planReplication.ts";
export * from "./trust/policy.ts";
export * from "./trust/selectOffers.ts";
