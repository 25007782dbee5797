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
  EndedRun,
  FinishRunsOptions,
  JobRequest,
  LinkRequest,
  PeriodRequest,
  SeriesRequest,
  StartRequest,
  TableReading,
  TaskOutput,
  Token,
} from "#connect";
export { fromEthersSigner } from "./chain/clients/ethers.ts";
export type { MarketClient, Paymaster } from "./chain/clients/market-client.ts";
export type { Network } from "./chain/clients/network.ts";
export { ContractRefused } from "./chain/errors/errors.ts";
export type { OriginRecipe } from "./chain/origins/recipe.ts";
export { deployResultRegistry, RESULT_REGISTRY } from "./chain/result-registry.ts";
export { connect } from "./client/lazy-connect.ts";
export type { BatchOptions } from "./jobs/batch/types.ts";
export { type FetchedOrigin, type FetchOriginsOptions, fetchOrigins } from "./jobs/origins/fetch-origins.ts";
export type { JobEstimate } from "./jobs/pricing/estimate.ts";
export type { SeriesOptions, SeriesOutput } from "./jobs/series/run-series.ts";
export type { CertifyOptions } from "./jobs/steps/results/certify-job.ts";
export type { Run, RunEvent, RunOptions, RunOutput, RunProposal } from "./jobs/types.ts";
export type { AnnouncedLink, LinkRules } from "./links/announce-link.ts";
export {
  type PublishedRewardLink,
  type PublishRewardLinkParameters,
  publishRewardLink,
} from "./links/publish-reward-link.ts";
export { type CheckRewardJobParameters, checkRewardJob } from "./links/rewards/check-reward-job.ts";
export {
  type PreviewRewardClaimParameters,
  previewRewardClaim,
  type RewardClaimPreview,
} from "./links/rewards/preview-reward-claim.ts";
export type { LinkPlan, RunLinkOptions, RunLinkOutput } from "./links/types.ts";
export type { MapTask } from "./programs/tasks/package-tasks.ts";
export type {
  CheckResult,
  CheckSummary,
  Checks,
  FinishCheckOptions,
  FinishChecksOptions,
  StartCheckParameters,
  StartedCheck,
} from "./queries/checks/types.ts";
export {
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./verify/check-certificate.ts";
export { type CheckedLink, type CheckLinkOptions, checkLink } from "./verify/check-link.ts";
export type { CertificateAccepts } from "./verify/parse/accepts.ts";
export {
  type Certificate,
  type CertificateShows,
  encodeCertificate,
  parseCertificate,
} from "./verify/parse/certificate.ts";
