export { fetchOriginsForRun, type RunOrigins } from "../origins/fetch-for-run.ts";
export type { CanceledRequest } from "../requester/cancel-request.ts";
export {
  type GatheredOffers,
  type GatherOffersOptions,
  gatherOffers,
  type PanelPreferences,
  selectPanelAvoiding,
} from "../requester/gather-offers.ts";
export {
  type Bounds,
  getDefaultWindows,
  getQuorumBounds,
  JOB_DEFAULTS,
  JOB_LIMITS,
  type JobOptions,
  type ResolvedJobOptions,
  resolveJobOptions,
} from "../requester/job-options.ts";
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
} from "../requester/job-status.ts";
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
export { browserRunStore } from "./browser-run-store.ts";
export { getMaxJobCost, getMaxRunCost, getSecondPanelOptions } from "./budget.ts";
export { cancelJob } from "./cancel-job.ts";
export { createJobClient, type JobClient, type JobClientOptions } from "./client.ts";
export { type CollectResultOptions, collectResult } from "./collect-result.ts";
export { type JobEnding, listEndings } from "./endings.ts";
export { DEFAULT_SAMPLE_RATE } from "./engine/sample.ts";
export { type EstimateParameters, estimateJob, estimateWithProviders, type JobEstimate } from "./estimate.ts";
export { type CheckedResult, type GetJobResultOptions, getJobResult, waitForSettlement } from "./get-job-result.ts";
export { type AutoLimits, type LimitOptions, resolveLimits } from "./limits.ts";
export { openRequestedJob } from "./open-requested-job.ts";
export { type PackageScriptParameters, packageScript } from "./package-script.ts";
export { getPeriod, listPeriods, type PeriodLength } from "./periods.ts";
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
} from "./prices.ts";
export { readJobCosts } from "./read-job-costs.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  isUnpaid,
  resumeRun,
  runJob,
  startRun,
} from "./run-job.ts";
export {
  findRun,
  getRunCost,
  listRuns,
  /** @deprecated Only meant for the command line and the web app. */
  parseRun,
  /** @deprecated Only meant for the command line and the web app. */
  RUN_PREFIX,
} from "./run-record.ts";
export {
  runSeries,
  type SeriesEvent,
  type SeriesOptions,
  type SeriesOutput,
  type SeriesParameters,
} from "./run-series.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  checkRunKey,
  memoryRunStore,
  type RunStore,
  type Unlock,
} from "./run-store.ts";
export {
  /** @deprecated Only meant for the command line and the web app. */
  needsSecondPanel,
  planSecondPanel,
  type SecondPanelParameters,
} from "./second-panel.ts";
export type { PeriodState, SeriesState, SeriesStore } from "./series-store.ts";
export { suggestSettlementFee } from "./settlement-fee.ts";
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
