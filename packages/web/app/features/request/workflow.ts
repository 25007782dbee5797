// Imported on demand, so that no page loads the workflows before it needs them.
export { cancelJob, resumeRun, runBatch, startRun } from "@quorate/sdk/jobs";
