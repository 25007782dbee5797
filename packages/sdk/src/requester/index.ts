// The single steps of a job.

export type { MapOptions, MapParameters, MappedJob } from "../legacy/map-tasks.ts";
export {
  type MakePackageParameters,
  makePackage,
  type PackageMaker,
  type PreparedPackage,
} from "../programs/make-package.ts";
export { type PackageRunner, previewPackage } from "../programs/preview-package.ts";
export { buildHistory, getProviderHistory, type ProviderHistory, type TrustedHistory } from "../trust/history.ts";
export {
  findBackingProblem,
  judgeOffer,
  type OfferBacking,
  type OfferFacts,
  type OfferJudgement,
  offerFaultReason,
} from "../trust/judge-offer.ts";
export { planReplication, type ReplicationPlan } from "../trust/plan-replication.ts";
export {
  type DeniedProvider,
  type HistoryRule,
  parseTrustPolicy,
  type ReplicationRule,
  type TokenLimits,
  type TrustedProvider,
  TrustPolicy,
} from "../trust/policy.ts";
export {
  type ChosenOffer,
  type JudgedOffer,
  type Selection,
  selectOffers,
  type UnchosenOffer,
} from "../trust/select-offers.ts";
export type { KeeperFallback, RequesterContract } from "./context.ts";
export { type CallOptions, createRequester, type Requester, type RequesterOptions } from "./create-requester.ts";
export type { CollectOffersOptions } from "./offers/collect-offers.ts";
export type { DiagnoseOffersOptions, OfferDiagnosis } from "./offers/diagnose-offers.ts";
export type { ProviderFacts, ReceivedOffer } from "./offers/examine-offer.ts";
export { filterTrusted, type KnownProvider, listProviders } from "./offers/list-providers.ts";
export type { OpenedJob, OpenSelectedJobOptions } from "./payment/open-selected-job.ts";
export {
  type BuildRequestParameters,
  buildRequest,
  completeJobOptions,
  getMaxEscrow,
} from "./request/build-request.ts";
export {
  compareTerms,
  describeChange,
  type PlannedJob,
  roundPrice,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "./request/compare-terms.ts";
export { hitLimit, type MeasuredLimits, measureLimits } from "./request/measure-limits.ts";
export type { PublishVia } from "./request/publish.ts";
export type { RequestedJob, RequestJobParameters } from "./request/request-job.ts";
export type { DeliveryProblem, JobResult } from "./results/deliveries.ts";
export type { FetchResultOptions } from "./results/fetch-result.ts";
export { type OpenedResult, openResult, type SealedResult } from "./results/open-result.ts";
export type { ChainWait } from "./results/wait-for-finality.ts";
export { browserKeyStore } from "./storage/browser-key-store.ts";
export {
  deriveJobKeys,
  deriveRequesterSecret,
  deriveRequesterSecrets,
  type JobKeys,
  publicSecret,
} from "./storage/derive-job-keys.ts";
export { memoryKeyStore, type RequesterKeyStore } from "./storage/key-store.ts";
export {
  decodeJobRecord,
  encodeJobRecord,
  type JobRecord,
  type SentTransaction,
  type StoredSelection,
} from "./storage/record.ts";
export {
  buildJobView,
  type JobView,
  type KeeperActionView,
  type MessageView,
  type SeatState,
  type SeatView,
} from "./tracking/job-view.ts";
export { type ReadJobsParameters, readJobs } from "./tracking/read-jobs.ts";
export type { ResumedJob } from "./tracking/resume-job.ts";
export type { WatchJobOptions } from "./tracking/watch-job.ts";
