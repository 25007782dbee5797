export { browserRunStore } from "../internal/storage/browser-run-store.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  checkRunKey,
  memoryRunStore,
  type RunStore,
  type Unlock,
} from "../internal/storage/run-store.ts";
export {
  type GatheredOffers,
  type GatherOffersOptions,
  gatherOffers,
  type PanelPreferences,
  selectPanelAvoiding,
} from "../requester/offers/gather-offers.ts";
export type { CanceledRequest } from "../requester/request/cancel-request.ts";
export {
  type Bounds,
  getDefaultWindows,
  getQuorumBounds,
  JOB_DEFAULTS,
  JOB_LIMITS,
  type JobOptions,
  type ResolvedJobOptions,
  resolveJobOptions,
} from "../requester/request/job-options.ts";
export {
  type BondFate,
  getBondFate,
  getBondFates,
  getJobCost,
  getJobEscrow,
  getJobOutcome,
  getJobStage,
  getVerdictName,
  type JobOutcome,
  type JobProgress,
  type JobStage,
} from "../requester/tracking/job-status.ts";
export { runBatch } from "./batch/run-batch.ts";
export type {
  BatchEvent,
  BatchOptions,
  BatchOutput,
  BatchParameters,
  BatchProblem,
  BatchProgress,
  BatchProposal,
} from "./batch/types.ts";
export { cancelJob } from "./cancel-job.ts";
export { createJobClient, type JobClient, type JobClientOptions } from "./client.ts";
export { type CollectResultOptions, collectResult } from "./collect-result.ts";
export { type JobEnding, listEndings } from "./endings.ts";
export { DEFAULT_SAMPLE_RATE } from "./engine/sample.ts";
export { fetchOriginsForRun, type RunOrigins } from "./fetch-origins-for-run.ts";
export { type CheckedResult, type GetJobResultOptions, getJobResult, waitForSettlement } from "./get-job-result.ts";
export { type AutoLimits, type LimitOptions, resolveLimits } from "./limits.ts";
export { openRequestedJob } from "./open-requested-job.ts";
export { type PackageScriptParameters, packageScript } from "./package-script.ts";
export { getMaxJobCost, getMaxRunCost, getSecondPanelOptions } from "./pricing/budget.ts";
export { type EstimateParameters, estimateJob, estimateWithProviders, type JobEstimate } from "./pricing/estimate.ts";
export {
  type CostEstimate,
  type CostParts,
  estimateCost,
  getPanelCost,
  getSelectionCost,
  type ResolvedRunTerms,
  type RunTerms,
  resolveRunTerms,
  suggestMaxPrice,
} from "./pricing/prices.ts";
export { readJobCosts } from "./pricing/read-job-costs.ts";
export { suggestNoResultFee, suggestSettlementFee } from "./pricing/settlement-fee.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  isUnpaid,
  resumeRun,
  runJob,
  startRun,
} from "./run-job.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  needsSecondPanel,
  planSecondPanel,
  type SecondPanelParameters,
} from "./second-panel.ts";
export { getPeriod, listPeriods, type PeriodLength } from "./series/periods.ts";
export {
  runSeries,
  type SeriesEvent,
  type SeriesOptions,
  type SeriesOutput,
  type SeriesParameters,
} from "./series/run-series.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  RUN_PREFIX,
} from "./storage/run-index.ts";
export {
  findRun,
  getRunCost,
  listRuns,
  /** @deprecated Only meant for the command line and the web app. */
  parseRun,
} from "./storage/run-record.ts";
export type { PeriodState, SeriesState, SeriesStore } from "./storage/series-store.ts";
export type {
  AttemptOutcome,
  Run,
  RunAttempt,
  RunEvent,
  RunOptions,
  RunOutput,
  RunParameters,
  RunProposal,
  RunSnapshot,
  SecondPanelPlan,
} from "./types.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  judgeJob,
  type LocalState,
  type VerifyJobOptions,
  verifyJob,
} from "./verify-job.ts";
