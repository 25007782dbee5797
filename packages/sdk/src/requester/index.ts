// The single steps of a job.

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
export { browserKeyStore } from "./browser-key-store.ts";
export { type BuildRequestParameters, buildRequest, completeJobOptions, getMaxEscrow } from "./build-request.ts";
export type { CollectOffersOptions, DiagnoseOffersOptions, OfferDiagnosis } from "./collect-offers.ts";
export {
  compareTerms,
  describeChange,
  type PlannedJob,
  roundPrice,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "./compare-terms.ts";
export type { KeeperFallback, RequesterContract } from "./context.ts";
export { type CallOptions, createRequester, type Requester, type RequesterOptions } from "./create-requester.ts";
export type { DeliveryProblem, JobResult } from "./deliveries.ts";
export {
  deriveJobKeys,
  deriveRequesterSecret,
  deriveRequesterSecrets,
  type JobKeys,
  publicSecret,
} from "./derive-job-keys.ts";
export type { ProviderFacts, ReceivedOffer } from "./examine-offer.ts";
export type { FetchResultOptions } from "./fetch-result.ts";
export {
  buildJobView,
  type JobView,
  type KeeperActionView,
  type MessageView,
  type SeatState,
  type SeatView,
} from "./job-view.ts";
export { memoryKeyStore, type RequesterKeyStore } from "./key-store.ts";
export { filterTrusted, type KnownProvider, listProviders } from "./list-providers.ts";
export { type MakePackageParameters, makePackage, type PackageMaker, type PreparedPackage } from "./make-package.ts";
export type { MapOptions, MapParameters, MappedJob } from "./map-tasks.ts";
export { hitLimit, type MeasuredLimits, measureLimits } from "./measure-limits.ts";
export { type OpenedResult, openResult, type SealedResult } from "./open-result.ts";
export type { OpenedJob, OpenSelectedJobOptions } from "./open-selected-job.ts";
export { type PackageRunner, previewPackage } from "./preview-package.ts";
export type { PublishVia } from "./publish.ts";
export { type ReadJobsParameters, readJobs } from "./read-jobs.ts";
export {
  decodeJobRecord,
  encodeJobRecord,
  type JobRecord,
  type SentTransaction,
  type StoredSelection,
} from "./record.ts";
export type { RequestedJob, RequestJobParameters } from "./request-job.ts";
export type { ResumedJob } from "./resume-job.ts";
export type { ChainWait } from "./wait-for-finality.ts";
export type { WatchJobOptions } from "./watch-job.ts";
