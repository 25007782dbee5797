// Start here: a connection runs jobs, batches, series and checks.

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
export type { BatchEvent, BatchOptions, BatchOutput } from "./jobs/batch/types.ts";
export type { JobEstimate } from "./jobs/pricing/estimate.ts";
export type { SeriesOptions, SeriesOutput } from "./jobs/series/run-series.ts";
export type { Run, RunEvent, RunOptions, RunOutput, RunProposal } from "./jobs/types.ts";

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
export { type ContractErrorRow, contractErrors, tokenErrors } from "./errors/contract-errors.ts";
export {
  type ContractErrorArguments,
  ContractRefused,
  decodeContractError,
  getRevertData,
  offerFaultName,
  type RefusedOffer,
  toContractError,
} from "./errors/errors.ts";
export { queryContractErrors } from "./errors/query-contract-errors.ts";

// Checking a job's certificate. For a query's receipt, `checkReceipt` is in `quorate/receipt-check`.

export type { CertificateAccepts } from "./certificates/accepts.ts";
export type { CertificateCaveat } from "./certificates/caveats.ts";
export {
  type Certificate,
  type CertificateShows,
  encodeCertificate,
  parseCertificate,
} from "./certificates/certificate.ts";
export {
  type CertificateStep,
  type CheckCertificateOptions,
  type CheckedCertificate,
  checkCertificate,
} from "./certificates/check-certificate.ts";
export type { CertificateFact } from "./certificates/facts.ts";
export type { CertifyOptions } from "./requester/results/certify-job.ts";

// Networks, wallets, programs and their data.

export { hasPrivateSignatures, markSignaturesPrivate, type ProgramResult, readProgramResult } from "@quorate/core";
export type { ProviderSigner } from "./actions/verify-signer.ts";
export { type EthersSigner, fromEthersSigner } from "./client/ethers.ts";
export { getMarketDomain, type MarketClient, type Paymaster, type SigningWallet } from "./client/market-client.ts";
export {
  type FoundingProvider,
  getSharedSettings,
  NETWORK_NAME,
  type Network,
  type NetworkFile,
  networkSchema,
  parseNetworkFile,
} from "./client/network.ts";
export { memorySendingStore, type SendingStore } from "./client/sending-store.ts";
export { isContractAccount } from "./internal/wallets/is-contract-account.ts";
export {
  canBatchCalls,
  getWalletCapabilities,
  type WalletCapabilities,
} from "./internal/wallets/wallet-capabilities.ts";
export {
  type PublishedRewardLink,
  type PublishRewardLinkParameters,
  publishRewardLink,
} from "./links/publish-reward-link.ts";
export { deployResultRegistry, RESULT_REGISTRY } from "./links/result-registry.ts";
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
} from "./origins/recipe.ts";
export type { OriginWording } from "./origins/wording.ts";
export { findPrograms, publishProgram } from "./programs/program-relays.ts";
export { PROGRAM_NAME, type PublishedProgram, readProgram, signProgram } from "./programs/published-program.ts";
export { type CheckRewardJobParameters, checkRewardJob } from "./rewards/check-reward-job.ts";
export {
  type PreviewRewardClaimParameters,
  previewRewardClaim,
  type RewardClaimPreview,
} from "./rewards/preview-reward-claim.ts";
export type { MapTask } from "./tasks/package-tasks.ts";

// Deprecated.

export * from "./legacy/root-names.ts";
