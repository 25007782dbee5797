// Imported on demand, so that no page loads the workflows before it needs them.
export { getDrawSettings, lockDraw, PLACEHOLDERS } from "@quorate/sdk/internal";
export { cancelJob, getJobResult, resumeRun, runBatch, startTaggedRun } from "@quorate/sdk/internal/jobs";
export { findOpenedJobs } from "@quorate/sdk/internal/steps";
