export * from "../origins/fetch-for-run.ts";
export type { CanceledRequest } from "../requester/cancel-request.ts";
export {
  type GatheredOffers,
  type GatherOffersOptions,
  gatherOffers,
  type PanelPreferences,
  selectPanelAvoiding,
} from "../requester/gather-offers.ts";
export * from "../requester/job-options.ts";
export * from "../requester/job-status.ts";
export { runBatch } from "./batch/run-batch.ts";
export type * from "./batch/types.ts";
export * from "./browser-run-store.ts";
export * from "./budget.ts";
export { cancelJob } from "./cancel-job.ts";
export { createJobClient, type JobClient, type JobClientOptions } from "./client.ts";
export * from "./collect-result.ts";
export * from "./endings.ts";
export { DEFAULT_SAMPLE_RATE } from "./engine/sample.ts";
export * from "./estimate.ts";
export * from "./get-job-result.ts";
export * from "./limits.ts";
export { openRequestedJob } from "./open-requested-job.ts";
export * from "./package-script.ts";
export * from "./periods.ts";
export * from "./prices.ts";
export * from "./read-job-costs.ts";
export { isUnpaid, resumeRun, runJob, startRun } from "./run-job.ts";
export { findRun, getRunCost, listRuns, parseRun, RUN_PREFIX } from "./run-record.ts";
export * from "./run-series.ts";
export { checkRunKey, memoryRunStore, type RunStore, type Unlock } from "./run-store.ts";
export { needsSecondPanel, planSecondPanel, type SecondPanelParameters } from "./second-panel.ts";
export type { PeriodState, SeriesState, SeriesStore } from "./series-store.ts";
export type * from "./types.ts";
export { judgeJob, type LocalState, type VerifyJobOptions, verifyJob } from "./verify-job.ts";
