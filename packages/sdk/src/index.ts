// Start here: a connection runs jobs, batches, series and checks.

export { FatalError, isQuorateError, QuorateError, RetryableError } from "@quorate/core";
export {
  type ErrorCode,
  hasPrivateSignatures,
  markSignaturesPrivate,
  type ProgramResult,
  readProgramResult,
  type Store,
} from "@quorate/core/internal";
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
} from "#connect";
export type { CertificateAccepts } from "./certificates/accepts.ts";
export {
  type Certificate,
  type CertificateShows,
  encodeCertificate,
  parseCertificate,
} from "./certificates/certificate.ts";
export {
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./certificates/check-certificate.ts";
export type {
  CheckResult,
  CheckSummary,
  Checks,
  FinishCheckOptions,
  FinishChecksOptions,
  StartCheckParameters,
  StartedCheck,
} from "./checks/types.ts";
export { fromEthersSigner } from "./client/ethers.ts";
export type { MarketClient, Paymaster } from "./client/market-client.ts";
export type { Network } from "./client/network.ts";
export { connect } from "./connect/lazy-connect.ts";
export { ContractRefused } from "./errors/errors.ts";
export type { BatchOptions } from "./jobs/batch/types.ts";
export type { JobEstimate } from "./jobs/pricing/estimate.ts";
export type { SeriesOptions, SeriesOutput } from "./jobs/series/run-series.ts";
export type { Run, RunEvent, RunOptions, RunOutput, RunProposal } from "./jobs/types.ts";
export {
  type PublishedRewardLink,
  type PublishRewardLinkParameters,
  publishRewardLink,
} from "./links/publish-reward-link.ts";
export { deployResultRegistry, RESULT_REGISTRY } from "./links/result-registry.ts";
export { type FetchedOrigin, type FetchOriginsOptions, fetchOrigins } from "./origins/fetch-origins.ts";
export type { OriginRecipe } from "./origins/recipe.ts";
export type { CertifyOptions } from "./requester/results/certify-job.ts";
export { type CheckRewardJobParameters, checkRewardJob } from "./rewards/check-reward-job.ts";
export {
  type PreviewRewardClaimParameters,
  previewRewardClaim,
  type RewardClaimPreview,
} from "./rewards/preview-reward-claim.ts";
export type { MapTask } from "./tasks/package-tasks.ts";
