// For Quorate's own packages. Any release may change these.

export { getProviderHistory } from "../../market/trust/history.ts";
export { judgeOffer, type OfferJudgement } from "../../market/trust/judge-offer.ts";
export { planReplication, type ReplicationPlan } from "../../market/trust/plan-replication.ts";
export type { ChosenOffer, JudgedOffer } from "../../market/trust/select-offers.ts";
export type { PackageMaker } from "../../programs/make-package.ts";
export { type PackageRunner, previewPackage } from "../../programs/preview-package.ts";
export * from "../../steps.ts";
export type { OfferDiagnosis } from "./offers/diagnose-offers.ts";
export type { ReceivedOffer } from "./offers/examine-offer.ts";
export { filterTrusted, type KnownProvider, listProviders } from "./offers/list-providers.ts";
export { findOpenedJobs, type OpenedJobs, type SearchStart } from "./payment/opened-jobs.ts";
export { buildRequest } from "./request/build-request.ts";
export {
  compareTerms,
  type PlannedJob,
  type TermsAnswer,
  type TermsChange,
  type TermsComparison,
} from "./request/compare-terms.ts";
export { hitLimit, type MeasuredLimits, measureLimits } from "./request/measure-limits.ts";
export type { PublishVia } from "./request/publish.ts";
export type { RequestedJob } from "./request/request-job.ts";
export { NO_EVIDENCE_WARNING } from "./results/certify-job.ts";
export { type OpenedResult, openResult, type SealedResult } from "./results/open-result.ts";
export type { ChainWait } from "./results/wait-for-finality.ts";
export { deriveJobKeys, publicSecret } from "./storage/derive-job-keys.ts";
export { memoryKeyStore, sortRecords, toKeyStore } from "./storage/key-store.ts";
export { decodeJobRecord, encodeJobRecord, type JobRecord } from "./storage/record.ts";
export { buildJobView, type JobView, type SeatState, type SeatView } from "./tracking/job-view.ts";
