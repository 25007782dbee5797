// For Quorate's own packages. Any release may change these.

export * from "../jobs.ts";
export { memoryRunStore, type Unlock } from "../store/run-store.ts";
export type { BatchEvent, BatchProblem, BatchProgress, BatchProposal } from "./batch/types.ts";
export { type CollectResultOptions, collectResult } from "./collect-result.ts";
export { type JobEnding, listEndings } from "./endings.ts";
export { fetchOriginsForRun, type RunOrigins } from "./fetch-origins-for-run.ts";
export { type CheckedResult, getJobResult } from "./get-job-result.ts";
export { type AutoLimits, resolveLimits } from "./limits.ts";
export { openRequestedJob } from "./open-requested-job.ts";
export { getMaxJobCost, getMaxRunCost } from "./pricing/budget.ts";
export { estimateWithProviders } from "./pricing/estimate.ts";
export {
  type CostEstimate,
  estimateCost,
  getPanelCost,
  getSelectionCost,
  type RunTerms,
  suggestMaxPrice,
} from "./pricing/prices.ts";
export { readJobCosts } from "./pricing/read-job-costs.ts";
export { suggestNoResultFee, suggestSettlementFee } from "./pricing/settlement-fee.ts";
export { startRun, startTaggedRun } from "./run-job.ts";
export { getPeriod, listPeriods, type PeriodLength } from "./series/periods.ts";
export {
  type Bounds,
  getDefaultWindows,
  getQuorumBounds,
  JOB_DEFAULTS,
  JOB_LIMITS,
  type ResolvedJobOptions,
  resolveJobOptions,
} from "./steps/request/job-options.ts";
export {
  type BondFate,
  getBondFate,
  getBondFates,
  getJobCost,
  getJobEscrow,
  getJobOutcome,
  getJobStage,
  getVerdictName,
  type JobStage,
} from "./steps/tracking/job-status.ts";
export { findRun, getRunCost, listRuns } from "./storage/run-record.ts";
export type {
  AttemptOutcome,
  Run,
  RunAttempt,
  RunEvent,
  RunProposal,
  SecondPanelPlan,
} from "./types.ts";
