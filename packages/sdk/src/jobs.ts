// The job workflows, for a client that you assemble yourself.

export { runBatch } from "./jobs/batch/run-batch.ts";
export type { BatchOptions, BatchOutput, BatchParameters } from "./jobs/batch/types.ts";
export { cancelJob } from "./jobs/cancel-job.ts";
export { createJobClient, type JobClient, type JobClientOptions } from "./jobs/client.ts";
export { waitForSettlement } from "./jobs/get-job-result.ts";
export { packageScript } from "./jobs/package-script.ts";
export { type EstimateParameters, estimateJob, type JobEstimate } from "./jobs/pricing/estimate.ts";
export { resumeRun, runJob } from "./jobs/run-job.ts";
export { runSeries, type SeriesOptions, type SeriesOutput, type SeriesParameters } from "./jobs/series/run-series.ts";
export { gatherOffers } from "./jobs/steps/offers/gather-offers.ts";
export type { JobOptions } from "./jobs/steps/request/job-options.ts";
export type { RunOptions, RunOutput, RunParameters } from "./jobs/types.ts";
export { browserRunStore } from "./store/browser-run-store.ts";
export type { RunStore } from "./store/run-store.ts";
