export { runBatch } from "./batch/runBatch.ts";
export { DEFAULT_SAMPLE_RATE } from "./batch/sample.ts";
export type * from "./batch/types.ts";
export * from "./browserRunStore.ts";
export * from "./budget.ts";
export * from "./client.ts";
export * from "./collectResult.ts";
export * from "./endings.ts";
export * from "./estimate.ts";
export { isUnpaid } from "./finishRun.ts";
export {
  type GatheredOffers,
  type GatherOffersOptions,
  gatherOffers,
  type PanelPreferences,
  selectPanelAvoiding,
} from "./gatherOffers.ts";
export * from "./getJobResult.ts";
export * from "./limits.ts";
export { openRequestedJob } from "./openRequestedJob.ts";
export * from "./options.ts";
export * from "./packageScript.ts";
export * from "./periods.ts";
export * from "./prices.ts";
export * from "./readJobCosts.ts";
export { resumeRun, runJob, startRun } from "./runJob.ts";
export { findRun, getRunCost, listRuns, parseRun, RUN_PREFIX } from "./runRecord.ts";
export * from "./runSeries.ts";
export { checkRunKey, memoryRunStore, type RunStore, type Unlock } from "./runStore.ts";
export { needsSecondPanel, planSecondPanel, type SecondPanelParameters } from "./secondPanel.ts";
export type { PeriodState, SeriesState, SeriesStore } from "./seriesStore.ts";
export * from "./status.ts";
export type * from "./types.ts";
export { judgeJob, type LocalState, type VerifyJobOptions, verifyJob } from "./verifyJob.ts";
